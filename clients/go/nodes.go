package flagsmesh

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// roundMin is the number of attempts in a round with one URL. A load balancer selects another node for each.
	roundMin = 3
	// failuresPerSide is the number of consecutive failures after which the client changes between near and distant nodes.
	failuresPerSide = 2
	// rest is the time for which a node that has failed comes last, even if it is near.
	rest = 10 * time.Second
)

// nodes are the nodes that a client knows. It is safe for concurrent use.
type nodes struct {
	options  Options
	mutex    sync.Mutex
	selected string
	failedAt map[string]time.Time // Has all known nodes.
	distant  []string             // The nodes in other regions.
}

func newNodes(options Options) *nodes {
	n := &nodes{options: options, selected: options.URLs[rand.N(len(options.URLs))]}
	n.know(options.URLs)
	return n
}

func (n *nodes) current() string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.selected
}

func (n *nodes) moveTo(node string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.selected = node
}

// shuffled returns all nodes in random order.
func (n *nodes) shuffled() []string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	all := slices.Collect(maps.Keys(n.failedAt))
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// leave selects the next node after this number of consecutive failures.
func (n *nodes) leave(failed string, failures int) {
	all, wantsNear := n.shuffled(), (failures-1)%(2*failuresPerSide) < failuresPerSide
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.failedAt[failed] = time.Now()
	rank := func(node string) (rank int) {
		if time.Since(n.failedAt[node]) < rest {
			rank += 2
		}
		if slices.Contains(n.distant, node) == wantsNear {
			rank++
		}
		return rank
	}
	n.selected = slices.MinFunc(all, func(a, b string) int {
		return cmp.Or(rank(a)-rank(b), n.failedAt[a].Compare(n.failedAt[b]))
	})
}

// atAny tries one node after the other, until one accepts or rejects the request.
func (n *nodes) atAny(ctx context.Context, send func(node string) error) (err error) {
	for attempt := range roundMin {
		node := n.current()
		if err = send(node); err == nil || ctx.Err() != nil || isRefusedKey(err) || isRefusedContent(err) {
			break
		}
		n.leave(node, attempt+1)
	}
	return err
}

func (n *nodes) learn(sender string, header http.Header) {
	if n.options.DisableDiscovery || header.Values("Flags-Nodes") == nil {
		return
	}
	isSecure := func(node string) bool { return strings.HasPrefix(node, "https:") }
	named := append([]string{sender}, n.options.URLs...)
	for _, node := range strings.Split(header.Get("Flags-Nodes"), ",") {
		// A client with HTTPS never sends its key unencrypted.
		if node = strings.TrimSpace(node); isNodeURL(node) && (isSecure(node) || !slices.ContainsFunc(n.options.URLs, isSecure)) {
			named = append(named, node)
		}
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if slices.Contains(n.distant, sender) {
		// A distant node does not know what is near the client.
		n.distant = slices.DeleteFunc(slices.Clone(named), func(node string) bool {
			_, isKnown := n.failedAt[node]
			return isKnown && !slices.Contains(n.distant, node)
		})
	} else {
		n.distant = strings.Fields(strings.ReplaceAll(header.Get("Flags-Distant-Nodes"), ",", " "))
	}
	n.know(named)
}

func (n *nodes) know(named []string) {
	failedAt := make(map[string]time.Time, len(named))
	for _, node := range named {
		failedAt[node] = n.failedAt[node]
	}
	n.failedAt = failedAt
}

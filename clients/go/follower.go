package flagsmesh

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	schema = "schema=3"
	// firstPatience is the timeout for the start of a stream. It doubles with each round in which all nodes fail.
	firstPatience = 500 * time.Millisecond
	patienceMax   = 10 * time.Second
	// silence is the timeout of a stream whose node names no heartbeat. Such nodes send a comment every 15 s.
	silence          = 40 * time.Second
	missedHeartbeats = 3
	// shortLived is the time before which the end of a stream counts as a failure.
	shortLived = 2 * time.Second
	delayMax   = 5 * time.Second
	// recheckInterval applies while the node is isolated, or the client is ahead of it or behind it.
	recheckInterval = 5 * time.Second
	staleAfter      = 5 * time.Second
	// roundMin is the number of attempts in a round with one URL. A load balancer selects another node for each.
	roundMin      = 3
	eventBytesMax = 1 << 20
	// failuresPerSide is the number of consecutive failures after which the client changes between near and distant nodes.
	failuresPerSide = 2
	// rest is the time for which a node that has failed comes last, even if it is near.
	rest = 10 * time.Second
)

// contact is the state of a follower that other goroutines can read.
type contact struct {
	node, warning string
	err           error
	isIsolated    bool
	freshUntil    time.Time
}

// follower keeps the store current. It follows the stream of one node, and moves to another one when it fails.
type follower struct {
	contact
	published atomic.Pointer[contact]
	// settled is closed when the client has flags of a node, or when waiting for them is useless.
	settled           chan struct{}
	settle            func()
	options           Options
	store             *store
	transport         *transport
	failedAt          map[string]time.Time // Has all known nodes.
	distant           []string             // The nodes in other regions.
	failures          int
	hasLoaded         bool
	position          position
	saved             *snapshot
	saveAt, recheckAt time.Time
}

func newFollower(options Options, s *store, t *transport) *follower {
	f := &follower{options: options, store: s, transport: t, settled: make(chan struct{}), saved: s.current.Load()}
	f.settle = sync.OnceFunc(func() { close(f.settled) })
	f.know(options.URLs)
	f.node = f.candidates()[0]
	f.publish()
	return f
}

func (f *follower) publish() {
	copied := f.contact
	f.published.Store(&copied)
}

func (f *follower) currentNode() string { return f.published.Load().node }

func (f *follower) run(ctx context.Context) {
	for ctx.Err() == nil {
		var err error
		// The load after a failed round is also the poll for proxies that block streams.
		if f.hasLoaded && f.rounds() == 0 {
			err = f.follow(ctx, f.patience())
		} else if err = f.load(ctx, false); err == nil {
			err = f.follow(ctx, f.loadTimeout())
		}
		if f.save(); err != nil && ctx.Err() == nil {
			pause(ctx, f.failOver(err))
		}
	}
}

func (f *follower) rounds() int { return min(f.failures/max(roundMin, len(f.failedAt)), 10) }

func (f *follower) patience() time.Duration { return min(firstPatience<<f.rounds(), patienceMax) }

func (f *follower) loadTimeout() time.Duration { return min(4*f.patience(), patienceMax) }

// candidates returns the nodes in random order, but near ones first, and those that have failed last.
func (f *follower) candidates() []string {
	nodes := slices.Collect(maps.Keys(f.failedAt))
	rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	wantsNear := (f.failures-1)%(2*failuresPerSide) < failuresPerSide
	rank := func(node string) (rank int) {
		if time.Since(f.failedAt[node]) < rest {
			rank += 2
		}
		if slices.Contains(f.distant, node) == wantsNear {
			rank++
		}
		return rank
	}
	slices.SortStableFunc(nodes, func(a, b string) int {
		return cmp.Or(rank(a)-rank(b), f.failedAt[a].Compare(f.failedAt[b]))
	})
	return nodes
}

// failOver selects the next node, and returns the delay before the next attempt.
func (f *follower) failOver(err error) time.Duration {
	f.failures++
	f.failedAt[f.node] = time.Now()
	if limit := time.Now().Add(staleAfter); limit.Before(f.freshUntil) {
		f.freshUntil = limit
	}
	// The end of one stream is normal.
	if isRefusedKey(err) || f.rounds() > 0 || !f.hasLoaded {
		if f.err == nil || isRefusedKey(f.err) != isRefusedKey(err) {
			f.options.Logger.Warn("cannot follow the changes of flags", "error", err)
		}
		f.err = err
	}
	f.node = f.candidates()[0]
	f.publish()
	if isRefusedKey(err) || (f.store.current.Load().root != "" && f.failures >= len(f.failedAt)) {
		f.settle()
	}
	delay := min(150*time.Millisecond<<f.rounds(), delayMax)
	if isRefusedKey(err) {
		delay = delayMax
	}
	if delay -= rand.N(delay * 4 / 5); f.rounds() > 0 {
		delay += retryAfter(err)
	}
	return delay
}

func (f *follower) load(ctx context.Context, isWhole bool) error {
	r := request{path: "/ruleset", timeout: f.loadTimeout(), headers: map[string]string{"Accept": "application/json;" + schema}}
	// The cache can contain versions that the mesh has lost, so the first request is for all flags.
	if isWhole = isWhole || !f.hasLoaded; !isWhole {
		root := f.store.current.Load().root
		r.query, r.headers["If-None-Match"] = map[string]string{"since": root}, strconv.Quote(root)
	}
	var received *document
	header, err := f.transport.send(ctx, f.node, r, &received)
	if err == nil && (received != nil || isWhole) {
		err = f.store.take(cmp.Or(received, new(document)), header)
	}
	if err != nil {
		return err
	}
	if !isWhole && f.store.isAhead && f.store.isComplete(header) {
		return f.load(ctx, true)
	}
	wasBehind := f.position.isBehind
	if f.position.loaded(f.store.current.Load().root, header); f.position.isBehind && !wasBehind {
		f.recheckAt = time.Now().Add(recheckInterval / 10)
	}
	warning := header.Get("Flags-Warning")
	if warning != "" && warning != f.warning {
		f.options.Logger.Warn("the node warns of a probable mistake", "warning", warning)
	}
	f.warning, f.hasLoaded = warning, true
	f.learn(header)
	f.noteContact(staleAfter)
	return nil
}

// follow returns nil if the client has found a better node.
func (f *follower) follow(ctx context.Context, timeout time.Duration) error {
	stream, err := f.transport.open(ctx, f.node, request{
		path:    "/stream",
		timeout: timeout,
		query:   map[string]string{"definitions": "true"},
		headers: map[string]string{
			"Accept":          "text/event-stream;" + schema,
			"Last-Event-ID":   f.store.current.Load().root,
			"Flags-Heartbeat": "true",
		},
	})
	if err != nil {
		return err
	}
	defer stream.Close()
	f.learn(stream.Header)
	f.position = position{root: f.store.current.Load().root, announcedAt: time.Now()}
	stream.timeout = silence
	if ms, err := strconv.Atoi(stream.Header.Get("Flags-Heartbeat")); err == nil {
		stream.timeout = max(missedHeartbeats*time.Duration(ms)*time.Millisecond, f.patience())
	}
	isIsolated, started, fields, lines := f.isIsolated, time.Now(), map[string]string{}, bufio.NewScanner(stream)
	lines.Buffer(nil, eventBytesMax)
	for lines.Scan() {
		if name, value, ok := strings.Cut(lines.Text(), ":"); ok {
			fields[name] = strings.TrimSpace(value)
			continue
		}
		if err := f.handle(ctx, fields["event"], []byte(fields["data"])); err != nil {
			return err
		}
		// Behind a load balancer, other responses can come from other nodes than the stream.
		isIsolated = isIsolated || fields["event"] == "isolated"
		f.isIsolated = isIsolated
		clear(fields)
		f.noteContact(stream.timeout + staleAfter)
		if time.Since(started) > shortLived {
			f.failures = 0
		}
		if f.recheck(ctx) {
			return nil
		}
	}
	return fmt.Errorf("the stream of %s has ended: %w", f.node, cmp.Or(lines.Err(), io.EOF))
}

func (f *follower) handle(ctx context.Context, event string, data []byte) error {
	if event == "confirm" {
		// The node repeats its question if the answer is lost.
		_, _ = f.transport.send(ctx, f.node, request{path: "/stream", timeout: f.patience(), body: data}, nil)
	}
	if event != "change" && event != "resync" {
		return nil
	}
	var change struct {
		Root    string
		Flags   map[string]*string
		Ruleset *document
	}
	if err := json.Unmarshal(data, &change); err != nil {
		return err
	}
	for key, version := range change.Flags {
		if version == nil {
			f.store.noteDeleted(key)
		}
	}
	f.position.announce(change.Root)
	// Only a response shows whether a warning still applies.
	if change.Ruleset == nil || f.warning != "" || f.position.isBehind {
		return f.load(ctx, false)
	}
	return f.store.take(change.Ruleset, nil)
}

// recheck reports whether the client leaves an isolated node. It stays if all others have failed.
func (f *follower) recheck(ctx context.Context) bool {
	if !(f.isIsolated || f.store.isAhead || f.position.isBehind) || time.Now().Before(f.recheckAt) {
		return false
	}
	f.recheckAt = time.Now().Add(recheckInterval/2 + rand.N(recheckInterval))
	if !f.isIsolated {
		// The next check repeats a failed load.
		_ = f.load(ctx, false)
		return false
	}
	// An empty confirmation is the smallest request that every client may send.
	probe := request{path: "/stream", timeout: f.patience(), body: []byte(`{"confirm":""}`)}
	for _, node := range f.candidates()[:min(roundMin, len(f.failedAt))] {
		if header, err := f.transport.send(ctx, node, probe, nil); err == nil && !isIsolated(header) {
			f.node = node
			return true
		}
		f.failedAt[node] = time.Now()
	}
	return false
}

func (f *follower) learn(header http.Header) {
	f.isIsolated = isIsolated(header)
	if f.options.DisableDiscovery || header.Values("Flags-Nodes") == nil {
		return
	}
	isSecure := func(node string) bool { return strings.HasPrefix(node, "https:") }
	nodes := append([]string{f.node}, f.options.URLs...)
	for _, node := range strings.Split(header.Get("Flags-Nodes"), ",") {
		// A client with HTTPS never sends its key unencrypted.
		if node = strings.TrimSpace(node); isNodeURL(node) && (isSecure(node) || !slices.ContainsFunc(f.options.URLs, isSecure)) {
			nodes = append(nodes, node)
		}
	}
	if slices.Contains(f.distant, f.node) {
		// A distant node does not know what is near the client.
		isNear := func(node string) bool {
			_, isKnown := f.failedAt[node]
			return isKnown && !slices.Contains(f.distant, node)
		}
		f.distant = slices.DeleteFunc(slices.Clone(nodes), isNear)
	} else {
		f.distant = strings.Fields(strings.ReplaceAll(header.Get("Flags-Distant-Nodes"), ",", " "))
	}
	f.know(nodes)
}

func (f *follower) know(nodes []string) {
	failedAt := make(map[string]time.Time, len(nodes))
	for _, node := range nodes {
		failedAt[node] = f.failedAt[node]
	}
	f.failedAt = failedAt
}

func (f *follower) noteContact(freshFor time.Duration) {
	f.err, f.freshUntil = nil, time.Now().Add(freshFor)
	f.publish()
	if time.Now().After(f.saveAt) {
		f.save()
	}
	f.settle()
}

func (f *follower) save() {
	if held := f.store.current.Load(); f.options.Cache != "" && held != f.saved {
		f.saved, f.saveAt = held, time.Now().Add(time.Second)
		if err := f.store.save(f.options.Cache, f.options.scope().Encode()); err != nil {
			f.options.Logger.Warn("cannot write the cache of flags", "error", err)
		}
	}
}

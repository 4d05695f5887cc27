package flagsmesh

import (
	"net/http"
	"strings"
	"time"
)

// position compares what a client has loaded with what its stream has announced. A node announces each change once,
// but a load balancer can pass the load to a node that does not have it yet.
type position struct {
	// isBehind is true while the client may lack an announced change. It must then load again, and cannot build on events.
	isBehind    bool
	root        string
	announcedAt time.Time
}

func (p *position) announce(root string) {
	// Scheduled changes add their time, which responses do not have.
	p.root, _, _ = strings.Cut(root, ".")
	p.announcedAt = time.Now()
}

// loaded notes the root of a response. If it differs from the announced one, it can be older or newer. It counts as
// newer after the nodes have had time to agree.
func (p *position) loaded(root string, header http.Header) {
	p.isBehind = p.root != "" && root != p.root && (time.Since(p.announcedAt) < agreement || lacksPeers(header))
}

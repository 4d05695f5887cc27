package flagsmesh

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"flagsmesh/internal/engine"
)

const (
	rulesetFormat = 1
	stampDigits   = 32
	deletionsMax  = 100
	// agreement is the time for which a node must agree with its peers. It needs a few seconds to notice a partition.
	agreement = 10 * time.Second
)

// document is a whole ruleset, or with Removed a change.
type document struct {
	Format      int                                 `json:"format"`
	Root        string                              `json:"root"`
	Namespace   string                              `json:"namespace"`
	Environment string                              `json:"environment"`
	Flags       []*engine.Definition                `json:"flags"`
	Segments    []*engine.Definition                `json:"segments"`
	Removed     *struct{ Flags, Segments []string } `json:"removed,omitempty"`
}

type snapshot struct {
	*engine.Ruleset
	root                   string // Empty until the client has flags.
	namespace, environment string
}

type deletion struct{ Key, Version string }

// store is the ruleset of a client. Only the goroutine of the follower changes it. Invariants:
//
//  1. An older version replaces a newer one only if the mesh has lost the newer one, as after a restored backup.
//  2. isAhead is true while the client has a version that its node did not send.
type store struct {
	current     atomic.Pointer[snapshot]
	tallies     engine.Tallies
	listeners   sync.Map // The keys have the type *func([]string).
	isAhead     bool
	deleted     []deletion
	agreedSince time.Time
}

func newStore() *store {
	s := new(store)
	s.current.Store(&snapshot{Ruleset: engine.NewRuleset(&s.tallies, func() int64 { return time.Now().UnixMilli() })})
	return s
}

// take applies a document. The header is that of its response, or nil.
func (s *store) take(d *document, header http.Header) error {
	if d.Format > rulesetFormat {
		return fmt.Errorf("the ruleset has the format %d: upgrade the client", d.Format)
	}
	if d.Root == "" {
		return errors.New("the response is not a ruleset")
	}
	held, definitions := s.current.Load(), engine.Index(d.Flags, d.Segments)
	next := &snapshot{root: d.Root, namespace: d.Namespace, environment: d.Environment}
	if d.Removed != nil {
		definitions = s.changed(held.Definitions, definitions, d)
		next.namespace, next.environment = held.namespace, held.environment
	} else if header != nil && d.Namespace == held.namespace && d.Environment == held.environment {
		definitions = s.merged(held.Definitions, definitions, header)
	}
	var keys []string
	next.Ruleset, keys = held.With(definitions)
	s.current.Store(next)
	if len(keys) > 0 {
		for listener := range s.listeners.Range {
			(*listener.(*func([]string)))(slices.Clone(keys))
		}
	}
	return nil
}

func (s *store) noteDeleted(key string) {
	if held := s.current.Load().Definitions[engine.Name{Key: key}]; held != nil {
		s.deleted = append(s.deleted[max(0, len(s.deleted)+1-deletionsMax):], deletion{key, held.Version})
	}
}

func (s *store) isDeleted(name engine.Name, definition *engine.Definition) bool {
	return !name.IsSegment && slices.ContainsFunc(s.deleted, func(d deletion) bool {
		return d.Key == name.Key && definition.Version <= d.Version
	})
}

// isComplete reports whether no node of the mesh has a version that the sender of a response lacks.
func (s *store) isComplete(header http.Header) bool {
	if lacksPeers(header) {
		s.agreedSince = time.Time{}
		return false
	}
	if s.agreedSince.IsZero() {
		s.agreedSince = time.Now()
	}
	return header.Get("Flags-Peers") == "" || time.Since(s.agreedSince) >= agreement
}

func (s *store) changed(held, sent engine.Definitions, d *document) engine.Definitions {
	definitions := maps.Clone(held)
	for _, key := range d.Removed.Flags {
		delete(definitions, engine.Name{Key: key})
	}
	for _, key := range d.Removed.Segments {
		delete(definitions, engine.Name{IsSegment: true, Key: key})
	}
	for name, definition := range sent {
		isOlder := definitions[name] != nil && stampOf(definition) < stampOf(definitions[name])
		if !isOlder && !(s.isAhead && s.isDeleted(name, definition)) {
			definitions[name] = definition
		}
	}
	return definitions
}

func (s *store) merged(held, sent engine.Definitions, header http.Header) engine.Definitions {
	if !s.isAhead {
		s.agreedSince = time.Time{}
	}
	if s.isComplete(header) {
		s.isAhead, s.deleted = false, nil
		return sent
	}
	merged, newest := maps.Clone(sent), ""
	maps.DeleteFunc(merged, s.isDeleted)
	s.isAhead = len(merged) < len(sent)
	for _, definition := range sent {
		newest = max(newest, definition.Version)
	}
	for name, own := range held {
		// An absent definition was deleted, unless the node may not have received it.
		isNewer := (isIsolated(header) || (lacksPeers(header) && own.Version > newest)) && !s.isDeleted(name, own)
		if other := merged[name]; other != nil {
			isNewer = own.Version > other.Version
		}
		if isNewer {
			merged[name], s.isAhead = own, true
		}
	}
	// The flags that the client keeps can refer to segments that the node does not send.
	for name, own := range held {
		if s.isAhead && name.IsSegment && merged[name] == nil {
			merged[name] = own
		}
	}
	return merged
}

func stampOf(d *engine.Definition) string { return d.Version[:min(len(d.Version), stampDigits)] }

func isIsolated(header http.Header) bool { return header.Get("Flags-Stale") != "" }

func lacksPeers(header http.Header) bool {
	return isIsolated(header) || header.Get("Flags-Peers") == "missing"
}

package flagsmesh

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync/atomic"
	"time"

	"flagsmesh/internal/engine"
)

const (
	rulesetFormat = 1
	stampDigits   = 32
)

// origin identifies the content of a client.
type origin struct {
	Root        string `json:"root"` // Empty until the client has flags.
	Position    string `json:"position"`
	Namespace   string `json:"namespace"`
	Environment string `json:"environment"`
}

// document is a whole ruleset, or with Removed a change.
type document struct {
	origin
	Format   int                                 `json:"format"`
	Ahead    string                              `json:"ahead,omitempty"`
	Flags    []*engine.Definition                `json:"flags"`
	Segments []*engine.Definition                `json:"segments"`
	Removed  *struct{ Flags, Segments []string } `json:"removed,omitempty"`
}

type snapshot struct {
	*engine.Ruleset
	origin
}

// store is the ruleset of a client. Only the follower changes it.
type store struct {
	current   atomic.Pointer[snapshot]
	tallies   engine.Tallies
	listeners listeners
	log       *slog.Logger
}

func newStore(log *slog.Logger) *store {
	s := &store{log: log, listeners: listeners{log: log}}
	s.current.Store(&snapshot{Ruleset: engine.NewRuleset(&s.tallies, func() int64 { return time.Now().UnixMilli() })})
	return s
}

// take applies the JSON of a document.
func (s *store) take(content []byte) error {
	var d document
	if err := json.Unmarshal(content, &d); err != nil {
		return err
	}
	if d.Format > rulesetFormat {
		return fmt.Errorf("the ruleset has the format %d: upgrade the client", d.Format)
	}
	if d.Root == "" {
		return errors.New("the response is not a ruleset")
	}
	held := s.current.Load()
	ruleset, keys := held.With(d.appliedTo(held.Definitions))
	s.current.Store(&snapshot{ruleset, d.origin})
	if len(keys) > 0 {
		s.listeners.notify(keys)
	}
	return nil
}

func (d *document) appliedTo(held engine.Definitions) engine.Definitions {
	sent := engine.Index(d.Flags, d.Segments)
	if d.Removed == nil {
		return sent
	}
	definitions := maps.Clone(held)
	for _, key := range d.Removed.Flags {
		delete(definitions, engine.Name{Key: key})
	}
	for _, key := range d.Removed.Segments {
		delete(definitions, engine.Name{IsSegment: true, Key: key})
	}
	for name, definition := range sent {
		// The write that the node lacks can have deleted a flag.
		isOlder := !name.IsSegment && stampOf(definition) < d.Ahead
		if own := held[name]; own != nil {
			isOlder = d.Ahead != "" && stampOf(definition) < stampOf(own)
		}
		if !isOlder {
			definitions[name] = definition
		}
	}
	return definitions
}

func stampOf(d *engine.Definition) string { return d.Version[:min(len(d.Version), stampDigits)] }

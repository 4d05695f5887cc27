package flagsmesh

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"flagsmesh/internal/engine"
)

const (
	countsPerReport = 1000
	eventsPerReport = 500
	reportBytesMax  = 100_000
	// waitingBytesMax limits the events that no node has received. Beyond it, the client drops the oldest.
	waitingBytesMax = 64 << 20
	reportTimeout   = 2 * time.Second
	reportRetry     = 2 * time.Second
	rejectionsMax   = 3
)

// probeReport is a report that every node accepts without counting anything.
var probeReport = request{path: "/track", timeout: reportTimeout, body: []byte(`{"events":[{}]}`), isReport: true}

type event struct {
	Event    string    `json:"event"`
	Context  Context   `json:"context"`
	Value    *float64  `json:"value,omitempty"`
	Exposure *exposure `json:"exposure,omitempty"`
}

type exposure struct {
	Flag      string `json:"flag"`
	Variation string `json:"variation"`
}

// reporter sends counts and events. It repeats a report until a node accepts it, and nodes count it once.
type reporter struct {
	transport *transport
	tallies   *engine.Tallies
	nodes     *nodes
	log       *slog.Logger
	name      string
	due       chan struct{}
	err       atomic.Pointer[error]

	// exposures has the hashes of recent exposures. The client reports a displaced one again, and nodes count it once.
	exposures [16384]atomic.Uint64
	seed      maphash.Seed

	mutex         sync.Mutex // Guards the next three fields.
	events        []json.RawMessage
	waitingBytes  int
	isOverflowing bool

	sending     chan struct{} // A lock for the next two fields, for which a caller can stop waiting.
	sequence    int
	unconfirmed map[string][]request // By path.
}

func newReporter(t *transport, tallies *engine.Tallies, n *nodes) *reporter {
	return &reporter{
		transport: t, tallies: tallies, nodes: n, log: t.options.Logger,
		name: fmt.Sprintf("%x", rand.Uint64()), seed: maphash.MakeSeed(),
		due: make(chan struct{}, 1), sending: make(chan struct{}, 1), unconfirmed: map[string][]request{},
	}
}

func (r *reporter) expose(outcome *engine.Outcome, c Context) {
	subject, _ := outcome.Exposed(c)
	var hash uint64
	for _, part := range [...]string{outcome.Flag, outcome.Version, outcome.Variation, subject} {
		hash = hash*31 + maphash.String(r.seed, part)
	}
	if place := &r.exposures[hash%uint64(len(r.exposures))]; place.Load() != hash && place.Swap(hash) != hash {
		r.add(event{Event: "flags.exposure", Context: c, Exposure: &exposure{outcome.Flag, outcome.Variation}})
	}
}

func (r *reporter) add(e event) {
	if e.Context == nil {
		e.Context = Context{}
	}
	encoded, err := json.Marshal(e)
	if err != nil {
		r.log.Warn("dropped an event without a form in JSON", "event", e.Event, "error", err)
		return
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.events, r.waitingBytes = append(r.events, encoded), r.waitingBytes+len(encoded)
	for r.waitingBytes > waitingBytesMax {
		if r.removeEvents(1); !r.isOverflowing {
			r.isOverflowing = true
			r.log.Warn("dropping the oldest events, because no node accepts them")
		}
	}
	if len(r.events) >= eventsPerReport {
		r.sendSoon()
	}
}

// removeEvents returns the oldest events, at most those of one report. The caller holds the mutex.
func (r *reporter) removeEvents(most int) []json.RawMessage {
	count, bytes := 0, 0
	for ; count < min(most, len(r.events)) && bytes < reportBytesMax; count++ {
		bytes += len(r.events[count])
	}
	removed := slices.Clone(r.events[:count])
	clear(r.events[:count])
	r.events, r.waitingBytes = r.events[count:], r.waitingBytes-bytes
	return removed
}

func (r *reporter) sendSoon() {
	select {
	case r.due <- struct{}{}:
	default:
	}
}

func (r *reporter) run(ctx context.Context) {
	interval := r.transport.options.ReportInterval
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.due:
		case <-time.After(interval - rand.N(interval/2+1)):
		}
		if err := r.flush(ctx); err != nil {
			if pause(ctx, cmp.Or(retryAfter(err), reportRetry)); !isRefusedKey(err) {
				r.sendSoon()
			}
		}
	}
}

func (r *reporter) fail(err error) {
	if r.err.Swap(&err) == nil {
		r.log.Warn("cannot send reports", "error", err)
	}
}

func (r *reporter) lastError() error { return *cmp.Or(r.err.Load(), new(error)) }

// flush sends everything that exists at its start.
func (r *reporter) flush(ctx context.Context) error {
	select {
	case r.sending <- struct{}{}:
		defer func() { <-r.sending }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := r.flushPath(ctx, "/usage", r.prepareCounts); err != nil {
		return err
	}
	if err := r.flushPath(ctx, "/track", r.prepareEvents); err != nil {
		return err
	}
	r.err.Store(nil)
	return nil
}

func (r *reporter) flushPath(ctx context.Context, path string, prepare func()) error {
	// During an outage, the counts stay in their counters, and the events in their limited queue.
	if err := r.sendUnconfirmed(ctx, path); err != nil {
		return err
	}
	prepare()
	return r.sendUnconfirmed(ctx, path)
}

func (r *reporter) prepareCounts() {
	type row struct {
		engine.Cell
		Count int64 `json:"count"`
	}
	var rows []row
	for cell, count := range r.tallies.Drain {
		rows = append(rows, row{cell, count})
	}
	for counts := range slices.Chunk(rows, countsPerReport) {
		r.prepare("/usage", map[string]any{"client": r.name, "sequence": r.sequence, "counts": counts})
	}
}

func (r *reporter) prepareEvents() {
	var batches [][]json.RawMessage
	r.mutex.Lock()
	for r.isOverflowing = false; len(r.events) > 0; {
		batches = append(batches, r.removeEvents(eventsPerReport))
	}
	r.mutex.Unlock()
	for _, events := range batches {
		r.prepare("/track", map[string]any{"batch": fmt.Sprint(r.name, "-", r.sequence), "events": events})
	}
}

func (r *reporter) prepare(path string, report map[string]any) {
	// Reports contain only strings, integers and valid JSON.
	body, _ := json.Marshal(report)
	r.sequence++
	r.unconfirmed[path] = append(r.unconfirmed[path], request{path: path, timeout: reportTimeout, body: body, isReport: true})
}

func (r *reporter) sendUnconfirmed(ctx context.Context, path string) error {
	for len(r.unconfirmed[path]) > 0 {
		err := r.nodes.atAny(ctx, func(node string) error { return r.deliver(ctx, node, r.unconfirmed[path][0]) })
		if err != nil {
			if ctx.Err() == nil {
				r.fail(err)
			}
			return err
		}
		r.unconfirmed[path] = slices.Delete(r.unconfirmed[path], 0, 1)
	}
	return nil
}

// deliver only counts a rejection while a node accepts the probe, because it may come from a broken proxy.
func (r *reporter) deliver(ctx context.Context, node string, report request) error {
	for attempt := 1; ; attempt++ {
		var result struct{ Errors []any }
		_, err := r.transport.send(ctx, node, report, &result)
		if len(result.Errors) > 0 {
			r.log.Warn("the node rejected invalid events", "errors", result.Errors)
		}
		if !isRefusedContent(err) {
			return err
		}
		if attempt == rejectionsMax {
			r.log.Warn("dropped a rejected report", "error", err)
			return nil
		}
		if _, err := r.transport.send(ctx, node, probeReport, nil); err != nil {
			return err
		}
	}
}

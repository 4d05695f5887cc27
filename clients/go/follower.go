package flagsmesh

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	accepted = "schema=3;protocol=2;portable=true;goodbye=true"
	// firstPatience is the timeout for the start of a stream. It doubles with each round in which all nodes fail.
	firstPatience = 500 * time.Millisecond
	patienceMax   = 10 * time.Second
	// silence is the timeout of a stream whose node names no heartbeat. Such nodes send a comment every 15 s.
	silence          = 40 * time.Second
	missedHeartbeats = 3
	// shortLived is the time before which the end of a stream counts as a failure.
	shortLived = 2 * time.Second
	delayMax   = 5 * time.Second
	// searchInterval is the time after which a stale client looks for a better node again.
	searchInterval = 5 * time.Second
	staleAfter     = 5 * time.Second
	goodbyeTimeout = time.Second
	eventBytesMax  = 256 << 20
)

// contact is the condition of a client. The exported fields are those of the event "state".
type contact struct {
	State      State // Empty until a node has responded.
	Warning    string
	err        error
	freshUntil time.Time
}

// follower keeps the store current. One goroutine at a time uses it, and all can read published.
type follower struct {
	contact
	published atomic.Pointer[contact]
	// settled is closed when the client has flags of a node, or when waiting for them is useless.
	settled          chan struct{}
	settle           func()
	options          Options
	store            *store
	transport        *transport
	nodes            *nodes
	id               uint64
	failures         int
	saved            *snapshot
	saveAt, searchAt time.Time
}

func newFollower(options Options, s *store, t *transport) *follower {
	f := &follower{id: rand.Uint64(), options: options, store: s, transport: t, nodes: newNodes(options), settled: make(chan struct{})}
	f.settle, f.saved = sync.OnceFunc(func() { close(f.settled) }), s.current.Load()
	f.publish()
	return f
}

func (f *follower) publish() {
	copied := f.contact
	f.published.Store(&copied)
}

func (f *follower) run(ctx context.Context) {
	for ctx.Err() == nil {
		var err error
		// A proxy can hold streams back.
		node, started := f.nodes.current(), time.Now()
		if f.State != "" && f.rounds() == 0 {
			err = f.follow(ctx, node, f.patience(1))
		} else if err = f.poll(ctx, node); err == nil {
			err = f.follow(ctx, node, f.patience(4))
		}
		if f.save(); err != nil && ctx.Err() == nil {
			delay := f.failOver(node, err)
			if f.rounds() > 0 {
				// Waiting for a held stream counts toward the delay, so that receipts do not lose sight of the client.
				delay -= time.Since(started)
			}
			pause(ctx, delay)
		}
	}
}

// refresh replaces run in a serverless client.
func (f *follower) refresh(ctx context.Context) {
	if err := f.nodes.atAny(ctx, func(node string) error { return f.poll(ctx, node) }); err != nil {
		f.fail(err)
	} else if f.State != Ready {
		f.nodes.leave(f.nodes.current(), 1)
	}
}

// sayGoodbye tells receipts to stop waiting for this client. If it fails, they stop after a timeout.
func (f *follower) sayGoodbye(ctx context.Context) {
	if f.options.Serverless || f.State == "" {
		return
	}
	goodbye := request{path: "/stream", timeout: goodbyeTimeout, body: fmt.Appendf(nil, `{"confirm":"goodbye:%x"}`, f.id)}
	// Services often pass Close the context that their shutdown signal has already canceled.
	_, _ = f.transport.send(context.WithoutCancel(ctx), f.nodes.current(), goodbye, nil)
}

func (f *follower) fail(err error) {
	f.freshUntil = time.Time{}
	f.report(err)
	f.publish()
}

func (f *follower) rounds() int { return min(f.failures/max(roundMin, len(f.nodes.shuffled())), 10) }

func (f *follower) patience(factor time.Duration) time.Duration {
	return min(factor*firstPatience<<f.rounds(), patienceMax)
}

// failOver selects the next node, and returns the delay before the next attempt.
func (f *follower) failOver(node string, err error) time.Duration {
	f.failures++
	if limit := time.Now().Add(staleAfter); limit.Before(f.freshUntil) {
		f.freshUntil = limit
	}
	// The end of one stream is normal.
	if isRefusedKey(err) || f.rounds() > 0 || f.State == "" {
		f.report(err)
	}
	f.nodes.leave(node, f.failures)
	f.publish()
	if isRefusedKey(err) || (f.store.current.Load().Root != "" && f.failures >= len(f.nodes.shuffled())) {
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

func (f *follower) report(err error) {
	if f.err == nil || isRefusedKey(f.err) != isRefusedKey(err) {
		f.options.Logger.Warn("cannot follow the changes of flags", "error", err)
	}
	f.err = err
}

func (f *follower) request(path, mediaType string, timeout time.Duration) request {
	return request{path: path, timeout: timeout, headers: map[string]string{
		"Accept":          fmt.Sprintf("%s;%s;transient=%t;client=%x", mediaType, accepted, f.options.Serverless, f.id),
		"Last-Event-ID":   cmp.Or(f.store.current.Load().Position, "none"),
		"Flags-Heartbeat": "true",
	}}
}

func (f *follower) poll(ctx context.Context, node string) error {
	var received json.RawMessage
	header, err := f.transport.send(ctx, node, f.request("/ruleset", "application/json", f.patience(4)), &received)
	if err == nil && received != nil {
		err = f.store.take(received)
	}
	if err != nil {
		return err
	}
	state := contact{State: Ready, Warning: header.Get("Flags-Warning")}
	if header.Get("Flags-Stale") != "" {
		state.State = Stale
	}
	f.nodes.learn(node, header)
	f.noteState(state, silence)
	return nil
}

// follow returns nil if the client has found a better node.
func (f *follower) follow(ctx context.Context, node string, timeout time.Duration) error {
	stream, err := f.transport.open(ctx, node, f.request("/stream", "text/event-stream", timeout))
	if err != nil {
		return err
	}
	defer stream.Close()
	f.nodes.learn(node, stream.Header)
	stream.timeout = silence
	if ms, err := strconv.Atoi(stream.Header.Get("Flags-Heartbeat")); err == nil {
		stream.timeout = max(missedHeartbeats*time.Duration(ms)*time.Millisecond, f.patience(1))
	}
	state, started, fields, lines := contact{}, time.Now(), map[string]string{}, bufio.NewScanner(stream)
	lines.Buffer(nil, eventBytesMax)
	for lines.Scan() {
		if name, value, ok := strings.Cut(lines.Text(), ":"); ok {
			fields[name] = strings.TrimSpace(value)
			continue
		}
		if err := f.handle(ctx, node, fields["event"], []byte(fields["data"]), &state); err != nil {
			return err
		}
		if clear(fields); time.Since(started) > shortLived {
			f.failures = 0
		}
		if state.State != "" {
			f.noteState(state, stream.timeout)
		}
		if state.State == Stale && f.findsBetterNode(ctx) {
			return nil
		}
	}
	return fmt.Errorf("the stream of %s has ended: %w", node, cmp.Or(lines.Err(), io.EOF))
}

func (f *follower) handle(ctx context.Context, node, event string, data []byte, state *contact) (err error) {
	switch event {
	case "flags":
		err = f.store.take(data)
	case "state":
		*state = contact{}
		err = json.Unmarshal(data, state)
	case "confirm":
		// The node repeats its question if the answer is lost.
		_, _ = f.transport.send(ctx, node, request{path: "/stream", timeout: f.patience(1), body: data}, nil)
	case "change", "resync", "isolated":
		// The events of earlier releases have no content.
		err = f.poll(ctx, node)
		*state = f.contact
	}
	return err
}

func (f *follower) findsBetterNode(ctx context.Context) bool {
	if time.Now().Before(f.searchAt) {
		return false
	}
	f.searchAt = time.Now().Add(searchInterval/2 + rand.N(searchInterval))
	// An empty confirmation is the smallest request that every client may send.
	probe, known := request{path: "/stream", timeout: f.patience(1), body: []byte(`{"confirm":""}`)}, f.nodes.shuffled()
	for _, node := range known[:min(roundMin, len(known))] {
		if header, err := f.transport.send(ctx, node, probe, nil); err == nil && header.Get("Flags-Stale") == "" {
			f.nodes.moveTo(node)
			return true
		}
	}
	return false
}

func (f *follower) noteState(state contact, timeout time.Duration) {
	if state.Warning != "" && state.Warning != f.Warning {
		f.options.Logger.Warn("the node warns of a probable mistake", "warning", state.Warning)
	}
	f.contact = contact{State: state.State, Warning: state.Warning, freshUntil: time.Now().Add(timeout + staleAfter)}
	if f.publish(); time.Now().After(f.saveAt) {
		f.save()
	}
	f.settle()
}

func (f *follower) save() {
	if held := f.store.current.Load(); f.options.Cache != "" && held != f.saved {
		f.saved, f.saveAt = held, time.Now().Add(time.Second)
		if err := f.store.save(f.options.Cache, f.options); err != nil {
			f.options.Logger.Warn("cannot write the cache of flags", "error", err)
		}
	}
}

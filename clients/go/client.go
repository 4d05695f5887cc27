// Package flagsmesh evaluates the feature flags of a Flags mesh in process.
//
//	flags, err := flagsmesh.Connect(ctx, flagsmesh.Options{URLs: []string{"http://127.0.0.1:8080"}, APIKey: key})
//	flags.IsEnabled("new-checkout", flagsmesh.Context{"targetingKey": "user-4", "country": "DE"})
package flagsmesh

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"math"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"flagsmesh/internal/engine"
)

const (
	connectTimeout = 5 * time.Second
	// unknownKeysMax limits the counted keys without a flag, so that generated keys cannot fill the memory.
	unknownKeysMax = 1000
	keyBytesMax    = 128
)

// Context is the set of attributes of a user or another subject. "targetingKey" identifies it.
// Rules read each value as its JSON.
type Context = map[string]any

// Evaluation is the result of a flag, with the fields Value, Variation, Reason, RuleID, ErrorCode and ErrorDetails.
// Value is nil if the default of the caller applies.
type Evaluation = engine.Evaluation

var (
	notReady = Evaluation{Reason: "DEFAULT", ErrorCode: "PROVIDER_NOT_READY", ErrorDetails: "No node has sent the flags yet."}
	notFound = Evaluation{Reason: "DEFAULT", ErrorCode: "FLAG_NOT_FOUND", ErrorDetails: "The flag does not exist."}
)

// Client evaluates flags. It is safe for concurrent use. Evaluations wait only for Status.RemoteFlags.
type Client struct {
	store *store
	// The next three are nil for fixed flags.
	follower *follower
	reporter *reporter
	remote   *remoteEvaluator

	mistypedKeys     sync.Map
	unknownKeys      sync.Map
	unknownKeysCount atomic.Int64
	isClosed         atomic.Bool
	stop             context.CancelFunc
	running          sync.WaitGroup
	refreshing       chan struct{} // A lock for the follower of a serverless client.
}

// Connect returns a client when a node has sent the flags, at the latest when ctx ends, and without a deadline after
// 5 seconds. It fails only for invalid options. If no node responds, the client continues to try until Close.
func Connect(ctx context.Context, options Options) (*Client, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, err
	}
	s, t := newStore(options.Logger), newTransport(options)
	s.listeners.isServerless = options.Serverless
	if options.Cache != "" {
		if err := s.restore(options.Cache, options); err != nil && !errors.Is(err, fs.ErrNotExist) {
			options.Logger.Warn("cannot read the cache of flags", "path", options.Cache, "error", err)
		}
	}
	f := newFollower(options, s, t)
	c := &Client{store: s, follower: f, reporter: newReporter(t, &s.tallies, f.nodes), refreshing: make(chan struct{}, 1)}
	c.remote = &remoteEvaluator{transport: t, tallies: &s.tallies, node: f.nodes.current, results: map[string]remoteResult{}}
	var background context.Context
	background, c.stop = context.WithCancel(context.Background())
	if options.Serverless {
		c.Refresh(ctx)
		return c, nil
	}
	c.running.Add(2)
	go func() { defer c.running.Done(); supervise(background, f.run, f.fail) }()
	go func() { defer c.running.Done(); supervise(background, c.reporter.run, c.reporter.fail) }()
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, connectTimeout)
		defer cancel()
	}
	select {
	case <-f.settled:
	case <-ctx.Done():
		options.Logger.Warn("no node has sent the flags yet")
	}
	return c, nil
}

// Fixed returns a client for unit tests, which serves these values to all contexts and contacts no node.
// It panics if a value has no form in JSON.
func Fixed(values map[string]any) *Client {
	type object = map[string]any
	var flags []object
	for key, value := range values {
		served := object{"variation": "fixed"}
		flags = append(flags, object{"key": key, "enabled": true, "variations": object{"fixed": value}, "fallthrough": served})
	}
	c := &Client{store: newStore(slog.Default())}
	encoded, err := json.Marshal(object{"root": "fixed", "flags": flags})
	if err = cmp.Or(err, c.store.take(encoded)); err != nil {
		panic(fmt.Errorf("flagsmesh: invalid fixed value: %w", err))
	}
	return c
}

// IsEnabled reports whether the value of a flag is true.
func (c *Client) IsEnabled(key string, attributes Context) bool {
	return c.Bool(key, attributes, false)
}

// Bool returns the value of a flag. Like all getters, it returns fallback without a value of its type.
func (c *Client) Bool(key string, attributes Context, fallback bool) bool {
	return valueOr(c, key, attributes, fallback)
}

// String returns the value of a flag.
func (c *Client) String(key string, attributes Context, fallback string) string {
	return valueOr(c, key, attributes, fallback)
}

// Float returns the value of a flag.
func (c *Client) Float(key string, attributes Context, fallback float64) float64 {
	return valueOr(c, key, attributes, fallback)
}

// Int returns the value of a flag if it is a whole number.
func (c *Client) Int(key string, attributes Context, fallback int) int {
	number := c.Float(key, attributes, math.NaN())
	if number == float64(int(number)) {
		return int(number)
	}
	if !math.IsNaN(number) {
		c.warnOfType(key, "not an int")
	}
	return fallback
}

// Decode returns the value of a flag as json.Unmarshal reads it into a T, or fallback if there is none that fits.
func Decode[T any](c *Client, key string, attributes Context, fallback T) T {
	value := c.evaluate(context.Background(), key, attributes).Value
	if value == nil {
		return fallback
	}
	var decoded T
	encoded, err := json.Marshal(value)
	if err = cmp.Or(err, json.Unmarshal(encoded, &decoded)); err != nil {
		c.warnOfType(key, err)
		return fallback
	}
	return decoded
}

func valueOr[T any](c *Client, key string, attributes Context, fallback T) T {
	value := c.evaluate(context.Background(), key, attributes).Value
	if typed, ok := value.(T); ok {
		return typed
	}
	if value != nil {
		c.warnOfType(key, reflect.TypeOf(value))
	}
	return fallback
}

func (c *Client) warnOfType(key string, cause any) {
	if _, isKnown := c.mistypedKeys.Load(key); !isKnown {
		c.mistypedKeys.Store(key, nil)
		c.store.log.Warn("a flag's value does not fit the requested type, so its default applies", "flag", key, "cause", fmt.Sprint(cause))
	}
}

// Evaluate returns the value with its variation and reason. Only Status.RemoteFlags use ctx.
func (c *Client) Evaluate(ctx context.Context, key string, attributes Context) Evaluation {
	evaluation := *c.evaluate(ctx, key, attributes)
	evaluation.Value = copyOf(evaluation.Value)
	return evaluation
}

// copyOf keeps a caller that changes a value from changing it for other users.
func copyOf(value any) any {
	switch typed := value.(type) {
	case map[string]any:
		copied := make(map[string]any, len(typed))
		for name, item := range typed {
			copied[name] = copyOf(item)
		}
		return copied
	case []any:
		copied := make([]any, len(typed))
		for index, item := range typed {
			copied[index] = copyOf(item)
		}
		return copied
	}
	return value
}

func (c *Client) evaluate(ctx context.Context, key string, attributes Context) (result *Evaluation) {
	held := c.store.current.Load()
	flag := held.Flags[key]
	if flag == nil {
		if held.Root == "" {
			return &notReady
		}
		c.countUnknown(key)
		return &notFound
	}
	// The method MarshalJSON of an attribute can panic.
	defer func() {
		if reason := recover(); reason != nil {
			failure := engine.Failure("GENERAL", fmt.Sprint("Cannot evaluate the flag: ", reason))
			result = &failure
		}
	}()
	if outcome := flag.Evaluate(attributes, c.count); outcome != nil {
		return &outcome.Evaluation
	}
	answer := c.remote.evaluate(ctx, flag, attributes)
	return &answer
}

func (c *Client) count(outcome *engine.Outcome, attributes Context) {
	outcome.Tally.Add(1)
	if outcome.Exposed != nil {
		c.reporter.expose(outcome, attributes)
	}
}

func (c *Client) countUnknown(key string) {
	counter, ok := c.unknownKeys.Load(key)
	if !ok {
		if c.reporter == nil || key == "" || len(key) > keyBytesMax || c.unknownKeysCount.Add(1) > unknownKeysMax {
			return
		}
		if counter, ok = c.unknownKeys.LoadOrStore(key, c.store.tallies.Of(key, notFound)); !ok {
			c.reporter.log.Warn("a flag does not exist, so its default applies", "flag", key)
		}
	}
	counter.(*atomic.Int64).Add(1)
}

// Metadata returns the metadata of a flag, with its "version".
func (c *Client) Metadata(key string) map[string]any {
	held, metadata := c.store.current.Load(), map[string]any{}
	if flag := held.Flags[key]; flag != nil {
		metadata["version"] = held.Definitions[engine.Name{Key: key}].Version
		maps.Copy(metadata, flag.Metadata)
	}
	return metadata
}

// Track records an event for experiments and guards. The client sends it in the background.
func (c *Client) Track(name string, attributes Context) {
	c.track(event{Event: name, Context: attributes})
}

// TrackValue records an event with an amount, such as the price of a purchase.
func (c *Client) TrackValue(name string, attributes Context, value float64) {
	c.track(event{Event: name, Context: attributes, Value: &value})
}

func (c *Client) track(e event) {
	if c.reporter != nil && !c.isClosed.Load() {
		c.reporter.add(e)
	}
}

// OnChange calls listener with the keys of changed flags until stop is called. Later changes wait up to 2 s for it.
func (c *Client) OnChange(listener func(keys []string)) (stop func()) {
	c.store.listeners.all.Store(&listener, nil)
	return func() { c.store.listeners.all.Delete(&listener) }
}

// State is the condition of a client.
type State string

const (
	Starting State = "starting" // Evaluations return their fallbacks.
	Ready    State = "ready"    // The client follows a node.
	Stale    State = "stale"    // Evaluations use flags that can be outdated.
	Closed   State = "closed"   // Evaluations use the last flags.
)

// Status is the condition of a client, with its reasons.
type Status struct {
	State       State
	Root        string // The version of the ruleset.
	Node        string
	Err         error    // The current failure, such as a *NodeError for a rejected key.
	Warning     string   // A probable mistake, such as an environment that no flag has.
	RemoteFlags []string // The flags for which some evaluations wait for a node.
}

// Status returns the current status.
func (c *Client) Status() Status {
	held := c.store.current.Load()
	status := Status{State: c.State(), Root: held.Root}
	for key, flag := range held.Flags {
		if flag.NeedsNode {
			status.RemoteFlags = append(status.RemoteFlags, key)
		}
	}
	slices.Sort(status.RemoteFlags)
	if c.follower != nil {
		last := c.follower.published.Load()
		blocked, failure := c.store.listeners.warnings()
		status.Node, status.Warning = c.follower.nodes.current(), cmp.Or(blocked, last.Warning, failure)
		status.Err = cmp.Or(last.err, c.remote.lastError(), c.reporter.lastError())
	}
	return status
}

// State returns the state of Status, without reading all flags.
func (c *Client) State() State {
	switch {
	case c.isClosed.Load():
		return Closed
	case c.store.current.Load().Root == "":
		return Starting
	case c.follower == nil:
		return Ready
	}
	if last := c.follower.published.Load(); last.State == Ready && time.Now().Before(last.freshUntil) {
		return Ready
	}
	return Stale
}

// Refresh makes a client with Options.Serverless ask a node for changes. Status and the log report a failure.
func (c *Client) Refresh(ctx context.Context) {
	if c.follower == nil || !c.follower.options.Serverless {
		return
	}
	select {
	case c.refreshing <- struct{}{}:
		defer func() { <-c.refreshing }()
		c.follower.refresh(ctx)
	case <-ctx.Done():
	}
}

// Flush sends usage and events now. After a failure, the client sends them later.
func (c *Client) Flush(ctx context.Context) error {
	if c.reporter == nil {
		return nil
	}
	return c.reporter.flush(ctx)
}

// Close sends the last reports and disconnects. It returns an error if no node has accepted the reports.
func (c *Client) Close(ctx context.Context) error {
	if c.isClosed.Swap(true) || c.follower == nil {
		return nil
	}
	err := c.Flush(ctx)
	c.stop()
	c.running.Wait()
	c.follower.sayGoodbye(ctx)
	c.follower.transport.client.CloseIdleConnections()
	return err
}

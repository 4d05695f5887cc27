// Package openfeature has a provider for OpenFeature. It is a separate module, so that the client has no dependencies.
package openfeature

import (
	"cmp"
	"context"
	"errors"
	"math"
	"reflect"
	"sync/atomic"
	"time"

	"flagsmesh"

	of "github.com/open-feature/go-sdk/openfeature"
)

const (
	name = "flags-mesh"
	// stateInterval is the time between checks of the client, which becomes stale without any message.
	stateInterval = 100 * time.Millisecond
)

// Provider evaluates with a client, which its caller closes.
type Provider struct {
	client *flagsmesh.Client
	events chan of.Event
	stop   atomic.Pointer[context.CancelFunc]
}

var _ interface {
	of.FeatureProvider
	of.StateHandler
	of.EventHandler
	of.Tracker
} = (*Provider)(nil)

// NewProvider returns a provider for of.SetProviderAndWait.
func NewProvider(client *flagsmesh.Client) *Provider {
	return &Provider{client: client, events: make(chan of.Event, 64)}
}

func (p *Provider) Metadata() of.Metadata         { return of.Metadata{Name: name} }
func (p *Provider) Hooks() []of.Hook              { return nil }
func (p *Provider) EventChannel() <-chan of.Event { return p.events }

// Init fails without flags. The provider becomes ready when a node sends them.
func (p *Provider) Init(of.EvaluationContext) error {
	ctx, stop := context.WithCancel(context.Background())
	p.replaceStop(&stop)
	context.AfterFunc(ctx, p.client.OnChange(func(keys []string) {
		p.emit(of.ProviderConfigChange, of.ProviderEventDetails{FlagChanges: keys})
	}))
	status := p.client.Status()
	if status.State != flagsmesh.Starting {
		go p.emitStates(ctx, flagsmesh.Ready)
		return nil
	}
	go p.emitStates(ctx, flagsmesh.Starting)
	if rejection, ok := errors.AsType[*flagsmesh.NodeError](status.Err); ok && (rejection.Status == 401 || rejection.Status == 403) {
		return &of.ProviderInitError{ErrorCode: of.ProviderFatalCode, Message: rejection.Error()}
	}
	return cmp.Or(status.Err, errors.New("no node has sent the flags yet"))
}

// Shutdown sends the last reports. The client keeps those that no node accepts.
func (p *Provider) Shutdown() {
	p.replaceStop(nil)
	_ = p.client.Flush(context.Background())
}

func (p *Provider) replaceStop(stop *context.CancelFunc) {
	if earlier := p.stop.Swap(stop); earlier != nil {
		(*earlier)()
	}
}

var stateEvents = map[flagsmesh.State]of.EventType{flagsmesh.Ready: of.ProviderReady, flagsmesh.Stale: of.ProviderStale}

func (p *Provider) emitStates(ctx context.Context, signaled flagsmesh.State) {
	for range time.Tick(stateInterval) {
		state := p.client.State()
		if ctx.Err() != nil || state == flagsmesh.Closed {
			return
		}
		if state != signaled && p.emit(stateEvents[state], of.ProviderEventDetails{}) {
			signaled = state
		}
	}
}

// emit returns false if the handlers are too slow. The client must not wait for them.
func (p *Provider) emit(kind of.EventType, details of.ProviderEventDetails) bool {
	select {
	case p.events <- of.Event{ProviderName: name, EventType: kind, ProviderEventDetails: details}:
		return true
	default:
		return false
	}
}

// Track sends the value of the details, but not their attributes.
func (p *Provider) Track(_ context.Context, event string, c of.EvaluationContext, details of.TrackingEventDetails) {
	attributes := c.Attributes()
	if key := c.TargetingKey(); key != "" {
		attributes[of.TargetingKey] = key
	}
	p.client.TrackValue(event, attributes, details.Value())
}

func (p *Provider) BooleanEvaluation(ctx context.Context, key string, fallback bool, c of.FlattenedContext) of.BoolResolutionDetail {
	return resolve(p, key, p.client.Evaluate(ctx, key, c), fallback)
}

func (p *Provider) StringEvaluation(ctx context.Context, key, fallback string, c of.FlattenedContext) of.StringResolutionDetail {
	return resolve(p, key, p.client.Evaluate(ctx, key, c), fallback)
}

func (p *Provider) FloatEvaluation(ctx context.Context, key string, fallback float64, c of.FlattenedContext) of.FloatResolutionDetail {
	return resolve(p, key, p.client.Evaluate(ctx, key, c), fallback)
}

func (p *Provider) IntEvaluation(ctx context.Context, key string, fallback int64, c of.FlattenedContext) of.IntResolutionDetail {
	evaluation := p.client.Evaluate(ctx, key, c)
	if number, ok := evaluation.Value.(float64); ok && number == math.Trunc(number) && math.Abs(number) < 1<<63 {
		evaluation.Value = int64(number)
	}
	return resolve(p, key, evaluation, fallback)
}

func (p *Provider) ObjectEvaluation(ctx context.Context, key string, fallback any, c of.FlattenedContext) of.InterfaceResolutionDetail {
	return resolve(p, key, p.client.Evaluate(ctx, key, c), fallback)
}

var resolutionErrors = map[string]func(string) of.ResolutionError{
	"FLAG_NOT_FOUND":        of.NewFlagNotFoundResolutionError,
	"PROVIDER_NOT_READY":    of.NewProviderNotReadyResolutionError,
	"INVALID_CONTEXT":       of.NewInvalidContextResolutionError,
	"TARGETING_KEY_MISSING": of.NewTargetingKeyMissingResolutionError,
	"TYPE_MISMATCH":         of.NewTypeMismatchResolutionError,
	"PARSE_ERROR":           func(details string) of.ResolutionError { return of.NewParseErrorResolutionError(details) },
}

func isStructure(value any) bool {
	kind := reflect.ValueOf(value).Kind()
	return kind == reflect.Map || kind == reflect.Slice || kind == reflect.Struct || kind == reflect.Pointer
}

func resolve[T any](p *Provider, key string, e flagsmesh.Evaluation, fallback T) of.GenericResolutionDetail[T] {
	result := of.GenericResolutionDetail[T]{Value: fallback}
	value, fits := e.Value.(T)
	// Any value fits ObjectEvaluation, so the fallback shows what the caller expects.
	fits = fits && (isStructure(e.Value) || !isStructure(fallback))
	if e.SubjectMissing {
		e.ErrorCode, e.ErrorDetails = "TARGETING_KEY_MISSING", "The context lacks the subject of the rollout."
	}
	if e.ErrorCode == "" && e.Value != nil && !fits {
		e.ErrorCode, e.ErrorDetails = "TYPE_MISMATCH", "The variation "+e.Variation+" has another type."
	}
	if e.ErrorCode != "" {
		result.Reason, result.ResolutionError = of.ErrorReason, of.NewGeneralResolutionError(e.ErrorDetails)
		if create := resolutionErrors[e.ErrorCode]; create != nil {
			result.ResolutionError = create(e.ErrorDetails)
		}
		return result
	}
	if fits {
		result.Value = value
	}
	result.Reason, result.Variant, result.FlagMetadata = of.Reason(e.Reason), e.Variation, p.client.Metadata(key)
	if e.RuleID != "" {
		result.FlagMetadata["ruleId"] = e.RuleID
	}
	return result
}

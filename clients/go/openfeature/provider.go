// Package openfeature has a provider for OpenFeature. It is a separate module, so that the client has no dependencies.
package openfeature

import (
	"context"
	"math"

	"flagsmesh"

	of "github.com/open-feature/go-sdk/openfeature"
)

const name = "flags-mesh"

// Provider evaluates with a client, and closes it at its shutdown. Client.Status has the state of the connection.
type Provider struct {
	client *flagsmesh.Client
	events chan of.Event
}

var _ interface {
	of.FeatureProvider
	of.StateHandler
	of.EventHandler
	of.Tracker
} = (*Provider)(nil)

// NewProvider returns a provider for of.SetProviderAndWait.
func NewProvider(client *flagsmesh.Client) *Provider {
	p := &Provider{client, make(chan of.Event, 64)}
	client.OnChange(func(keys []string) {
		details := of.ProviderEventDetails{FlagChanges: keys}
		// The client must not wait for a slow handler.
		select {
		case p.events <- of.Event{ProviderName: name, EventType: of.ProviderConfigChange, ProviderEventDetails: details}:
		default:
		}
	})
	return p
}

func (p *Provider) Metadata() of.Metadata           { return of.Metadata{Name: name} }
func (p *Provider) Hooks() []of.Hook                { return nil }
func (p *Provider) EventChannel() <-chan of.Event   { return p.events }
func (p *Provider) Init(of.EvaluationContext) error { return nil }

// Shutdown cannot return the failure of the last reports. To receive it, close the client first.
func (p *Provider) Shutdown() { _ = p.client.Close(context.Background()) }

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
	"FLAG_NOT_FOUND":     of.NewFlagNotFoundResolutionError,
	"PROVIDER_NOT_READY": of.NewProviderNotReadyResolutionError,
	"INVALID_CONTEXT":    of.NewInvalidContextResolutionError,
	"TYPE_MISMATCH":      of.NewTypeMismatchResolutionError,
	"PARSE_ERROR":        func(details string) of.ResolutionError { return of.NewParseErrorResolutionError(details) },
}

func resolve[T any](p *Provider, key string, e flagsmesh.Evaluation, fallback T) of.GenericResolutionDetail[T] {
	result := of.GenericResolutionDetail[T]{Value: fallback}
	value, fits := e.Value.(T)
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

package main

import (
	"context"
	"slices"
	"sync"

	"flagsmesh"
	"flagsmesh/openfeature"

	of "github.com/open-feature/go-sdk/openfeature"
)

func providerRoutes(flags *flagsmesh.Client) {
	var mutex sync.Mutex
	var changed []string
	note := func(event of.EventDetails) {
		mutex.Lock()
		defer mutex.Unlock()
		changed = append(changed, event.FlagChanges...)
	}
	of.AddHandler(of.ProviderConfigChange, &note)
	client := of.NewDefaultClient()
	userIn := func(b body) of.EvaluationContext {
		key, _ := b.Context["targetingKey"].(string)
		return of.NewEvaluationContext(key, b.Context)
	}
	route("/provider/start", func(context.Context, body) any {
		return map[string]bool{"started": of.SetProviderAndWait(openfeature.NewProvider(flags)) == nil}
	})
	route("/provider/status", func(context.Context, body) any {
		mutex.Lock()
		defer mutex.Unlock()
		return map[string]any{"status": client.State(), "changed": slices.Clone(changed)}
	})
	route("/provider/evaluate", func(ctx context.Context, b body) any {
		switch b.Type {
		case "String":
			return describe(client.StringValueDetails(ctx, b.Flag, b.Fallback.(string), userIn(b)))
		case "Integer":
			return describe(client.IntValueDetails(ctx, b.Flag, int64(b.Fallback.(float64)), userIn(b)))
		case "Float":
			return describe(client.FloatValueDetails(ctx, b.Flag, b.Fallback.(float64), userIn(b)))
		case "Object":
			return describe(client.ObjectValueDetails(ctx, b.Flag, b.Fallback, userIn(b)))
		}
		return describe(client.BooleanValueDetails(ctx, b.Flag, b.Fallback.(bool), userIn(b)))
	})
	route("/provider/track", func(ctx context.Context, b body) any {
		client.Track(ctx, b.Event, userIn(b), of.NewTrackingEventDetails(b.Value))
		return nil
	})
	route("/provider/stop", func(context.Context, body) any {
		of.Shutdown()
		return nil
	})
}

func describe[T any](d of.GenericEvaluationDetails[T], _ error) any {
	// JSON would hide the type of a whole number.
	if _, err := d.FlagMetadata.GetFloat("tier"); err != nil {
		delete(d.FlagMetadata, "tier")
	}
	return map[string]any{"value": d.Value, "variant": d.Variant, "reason": d.Reason, "errorCode": d.ErrorCode, "flagMetadata": d.FlagMetadata}
}

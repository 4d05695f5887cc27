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
		return of.NewEvaluationContext(key, nil)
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
		details, _ := client.BooleanValueDetails(ctx, b.Flag, true, userIn(b))
		return map[string]any{"value": details.Value, "errorCode": details.ErrorCode}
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

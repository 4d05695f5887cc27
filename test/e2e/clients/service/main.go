// The service of the contract. See ../README.md.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"flagsmesh"
)

type body struct {
	Flag, Event, Type string
	Fallback          any
	Context           flagsmesh.Context
	Value             float64
}

func route(path string, handle func(context.Context, body) any) {
	http.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
		var sent body
		if err := json.NewDecoder(r.Body).Decode(&sent); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(handle(r.Context(), sent))
	})
}

func main() {
	var options struct {
		flagsmesh.Options
		Discover        *bool
		RemoteTimeoutMs time.Duration
	}
	if err := json.Unmarshal([]byte(os.Getenv("CLIENT_OPTIONS")), &options); err != nil {
		log.Fatal(err)
	}
	options.DisableDiscovery = options.Discover != nil && !*options.Discover
	options.RemoteTimeout, options.ReportInterval = options.RemoteTimeoutMs*time.Millisecond, time.Second
	flags, err := flagsmesh.Connect(context.Background(), options.Options)
	if err != nil {
		log.Fatal(err)
	}
	flags.OnChange(func(keys []string) {
		for _, key := range keys {
			if strings.HasSuffix(key, "-export") {
				fmt.Println(os.Getpid(), key, flags.IsEnabled(key, flagsmesh.Context{"targetingKey": "ann"}))
			}
		}
	})
	evaluate := func(ctx context.Context, b body) any {
		evaluation := flags.Evaluate(ctx, b.Flag, b.Context)
		response, _ := json.Marshal(evaluation)
		if object, ok := evaluation.Value.(map[string]any); ok {
			object["color"] = "red"
		}
		return json.RawMessage(response)
	}
	route("/evaluate", evaluate)
	route("/call", func(ctx context.Context, b body) any {
		flags.Refresh(ctx)
		defer flags.Flush(ctx)
		return evaluate(ctx, b)
	})
	route("/close", func(ctx context.Context, _ body) any { return flags.Close(ctx) })
	providerRoutes(flags)
	route("/fault/listener", func(context.Context, body) any {
		flags.OnChange(func([]string) { panic("the database is down") })
		flags.OnChange(func([]string) { runtime.Goexit() })
		return nil
	})
	unblocked := make(chan struct{})
	route("/fault/block", func(context.Context, body) any {
		flags.OnChange(func(keys []string) {
			if slices.Contains(keys, "block") {
				<-unblocked
			}
		})
		return nil
	})
	route("/fault/unblock", func(context.Context, body) any {
		unblocked <- struct{}{}
		return nil
	})
	route("/track", func(_ context.Context, b body) any {
		flags.TrackValue(b.Event, b.Context, b.Value)
		return nil
	})
	route("/status", func(context.Context, body) any {
		now := flags.Status()
		return map[string]any{"state": now.State, "node": now.Node, "error": fmt.Sprint(now.Err), "warning": now.Warning}
	})
	log.Fatal(http.ListenAndServe(os.Args[1], nil))
}

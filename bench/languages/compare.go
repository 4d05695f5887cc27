// Prints the nanoseconds per evaluation of each SDK in each round, as JSON. main.ts passes the arguments.
package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"time"

	"flagsmesh"

	"github.com/Unleash/unleash-go-sdk/v6"
	unleashcontext "github.com/Unleash/unleash-go-sdk/v6/context"
	growthbook "github.com/growthbook/growthbook-golang"
	"github.com/launchdarkly/go-sdk-common/v3/ldcontext"
	launchdarkly "github.com/launchdarkly/go-server-sdk/v7"
	"github.com/launchdarkly/go-server-sdk/v7/ldcomponents"
)

//go:embed growthbook.json
var growthbookFeatures string

type user = map[string]string

// sdk returns the evaluation for a user. The measurement does not include the creation of the context.
type sdk func(user) func() bool

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func attributesOf(u user) map[string]any {
	return map[string]any{"targetingKey": u["id"], "id": u["id"], "country": u["country"], "plan": u["plan"], "email": u["email"]}
}

func connect(url string, keys map[string]string) map[string]sdk {
	ctx := context.Background()
	flags := must(flagsmesh.Connect(ctx, flagsmesh.Options{URLs: []string{url}, APIKey: keys["flags"]}))
	ld := must(launchdarkly.MakeCustomClient(keys["launchdarkly"], launchdarkly.Config{
		ServiceEndpoints: ldcomponents.RelayProxyEndpoints(url + "/ld"),
		Logging:          ldcomponents.NoLogging(),
		DiagnosticOptOut: true,
	}, time.Minute))
	toggles := must(unleash.NewClient(
		unleash.WithUrl(url+"/api"),
		unleash.WithAppName("bench"),
		unleash.WithCustomHeaders(http.Header{"Authorization": {keys["unleash"]}}),
		unleash.WithStorage(&unleash.BootstrapStorage{}),
	))
	toggles.WaitForReady()
	features := must(growthbook.NewClient(ctx, growthbook.WithJsonFeatures(growthbookFeatures)))
	return map[string]sdk{
		"flags": func(u user) func() bool {
			c := attributesOf(u)
			return func() bool { return flags.IsEnabled("checkout", c) }
		},
		"launchdarkly": func(u user) func() bool {
			builder := ldcontext.NewBuilder(u["id"])
			for name, value := range u {
				builder.SetString(name, value)
			}
			c := builder.Build()
			return func() bool { return must(ld.BoolVariation("checkout", c, false)) }
		},
		"unleash": func(u user) func() bool {
			options := unleash.FeatureOptions{Ctx: unleashcontext.Context{UserId: u["id"], Properties: u}}
			return func() bool { return toggles.IsEnabled("checkout", options) }
		},
		"growthbook": func(u user) func() bool {
			own := must(features.WithAttributes(attributesOf(u)))
			return func() bool { return own.EvalFeature(ctx, "checkout").On }
		},
	}
}

type result struct {
	On          int       `json:"on"`
	Ns          []float64 `json:"ns"`
	evaluations []func() bool
}

func main() {
	var keys map[string]string
	var users []user
	must(0, json.Unmarshal([]byte(os.Args[2]), &keys))
	must(0, json.Unmarshal([]byte(os.Args[3]), &users))
	results := map[string]*result{}
	for name, prepare := range connect(os.Args[1], keys) {
		r := new(result)
		for _, u := range users {
			evaluate := prepare(u)
			if r.evaluations = append(r.evaluations, evaluate); evaluate() {
				r.On++
			}
		}
		results[name] = r
	}
	const repetitions = 100
	for range must(strconv.Atoi(os.Args[4])) {
		for _, r := range results {
			// Lets the goroutines of the last SDK finish, and removes its garbage.
			time.Sleep(50 * time.Millisecond)
			runtime.GC()
			started := time.Now()
			for range repetitions {
				for _, evaluate := range r.evaluations {
					evaluate()
				}
			}
			r.Ns = append(r.Ns, float64(time.Since(started))/float64(repetitions*len(users)))
		}
	}
	must(0, json.NewEncoder(os.Stdout).Encode(results))
}

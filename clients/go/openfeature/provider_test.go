package openfeature

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"flagsmesh"

	of "github.com/open-feature/go-sdk/openfeature"
)

func TestTheProviderReturnsDetailsAndErrors(t *testing.T) {
	flags := flagsmesh.Fixed(map[string]any{"limit": 3, "share": 0.5})
	if err := of.SetProviderAndWait(NewProvider(flags)); err != nil {
		t.Fatal(err)
	}
	client, ctx, ann := of.NewDefaultClient(), context.Background(), of.NewEvaluationContext("ann", nil)
	details, err := client.IntValueDetails(ctx, "limit", 9, ann)
	if err != nil || details.Value != 3 || details.Variant != "fixed" || details.Reason != of.StaticReason {
		t.Error(details, err)
	}
	for key, code := range map[string]of.ErrorCode{"share": of.TypeMismatchCode, "missing": of.FlagNotFoundCode} {
		if details, _ := client.IntValueDetails(ctx, key, 9, ann); details.Value != 9 || details.ErrorCode != code {
			t.Error(details)
		}
	}
	if of.Shutdown(); flags.Status().State != flagsmesh.Closed {
		t.Error("the client is open")
	}
}

func TestTheProviderTracksEventsWithTheirUserAndValue(t *testing.T) {
	tracked := make(chan string, 10)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.HasSuffix(r.URL.Path, "/track") {
			tracked <- string(body)
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"root": "empty", "flags": [], "segments": []}`)
	}))
	defer node.Close()
	ctx := context.Background()
	flags, err := flagsmesh.Connect(ctx, flagsmesh.Options{URLs: []string{node.URL}})
	if err != nil {
		t.Fatal(err)
	}
	user := of.NewEvaluationContext("user-4", map[string]any{"plan": "pro"})
	NewProvider(flags).Track(ctx, "purchase", user, of.NewTrackingEventDetails(9.5))
	if err := flags.Close(ctx); err != nil || len(tracked) == 0 {
		t.Fatal("the node received no event", err)
	}
	body := <-tracked
	for _, field := range []string{`"event":"purchase"`, `"targetingKey":"user-4"`, `"plan":"pro"`, `"value":9.5`} {
		if !strings.Contains(body, field) {
			t.Errorf("%s lacks %s", body, field)
		}
	}
}

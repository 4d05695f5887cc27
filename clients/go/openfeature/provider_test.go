package openfeature

import (
	"context"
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
}

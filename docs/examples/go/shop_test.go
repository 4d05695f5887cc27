package main

import (
	"testing"

	"flagsmesh"
)

func TestTheFlagSelectsTheNewCheckout(t *testing.T) {
	if page := checkoutPage(flagsmesh.Fixed(map[string]any{"new-checkout": true}), "ann"); page != "new" {
		t.Error(page)
	}
}

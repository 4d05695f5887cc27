package flagsmesh

import (
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestAClientContinuesAtANearNodeAndThenInAnotherRegion(t *testing.T) {
	n := newNodes(Options{URLs: []string{"http://eu-1"}})
	n.learn(n.current(), http.Header{
		"Flags-Nodes":         {"http://eu-2, http://eu-3, http://eu-4, http://eu-5, http://us-1, http://us-2"},
		"Flags-Distant-Nodes": {"http://us-1, http://us-2"},
	})
	var tried []string
	for attempt := range 5 {
		n.leave(n.current(), attempt+1)
		tried = append(tried, strings.TrimPrefix(n.current(), "http://")[:2])
	}
	if want := []string{"eu", "eu", "us", "us", "eu"}; !slices.Equal(tried, want) {
		t.Errorf("tried %v, want %v", tried, want)
	}
}

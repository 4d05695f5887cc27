package flagsmesh

import (
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestAClientContinuesAtANearNodeAndThenInAnotherRegion(t *testing.T) {
	options := Options{URLs: []string{"http://eu-1"}, Logger: slog.Default()}
	s := &store{}
	s.current.Store(&snapshot{})
	f := newFollower(options, s, nil)
	f.hasLoaded = true
	f.learn(http.Header{
		"Flags-Nodes":         {"http://eu-2, http://eu-3, http://eu-4, http://eu-5, http://us-1, http://us-2"},
		"Flags-Distant-Nodes": {"http://us-1, http://us-2"},
	})
	var tried []string
	for range 5 {
		f.failOver(errors.New("no response"))
		tried = append(tried, strings.TrimPrefix(f.node, "http://")[:2])
	}
	if want := []string{"eu", "eu", "us", "us", "eu"}; !slices.Equal(tried, want) {
		t.Errorf("tried %v, want %v", tried, want)
	}
}

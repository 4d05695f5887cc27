package flagsmesh

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"
)

func take(t *testing.T, c *Client, flags string) {
	t.Helper()
	if err := c.store.take([]byte(`{"root": "test", ` + flags[1:])); err != nil {
		t.Fatal(err)
	}
}

func clientWith(t *testing.T, condition string) *Client {
	c := Fixed(nil)
	take(t, c, `{"flags": [{"key": "flag", "enabled": true, "variations": {"on": true},
		"rules": [{"if": `+condition+`, "serve": {"variation": "on"}}]}]}`)
	return c
}

func TestGettersReturnTheFallbackWithoutAValueOfTheirType(t *testing.T) {
	type menu struct{ Items []string }
	c := Fixed(map[string]any{"on": true, "limit": 3, "share": 0.5, "color": "blue", "menu": menu{[]string{"a"}}})
	actual := fmt.Sprintln(
		c.IsEnabled("on", nil), c.IsEnabled("limit", nil), c.Bool("missing", nil, true),
		c.Int("limit", nil, 9), c.Int("share", nil, 9), c.Int("on", nil, 9), c.Float("share", nil, 9),
		c.String("color", nil, "red"), c.String("limit", nil, "red"),
		Decode(c, "menu", nil, menu{}), Decode(c, "color", nil, menu{[]string{"b"}}),
		c.Evaluate(context.Background(), "missing", nil).ErrorCode,
	)
	if actual != "true false true 3 9 9 0.5 blue red {[a]} {[b]} FLAG_NOT_FOUND\n" {
		t.Error(actual)
	}
}

type plan string

type broken struct{}

func (broken) MarshalJSON() ([]byte, error) { panic("broken") }

func TestRulesReadTheTypesOfGo(t *testing.T) {
	text := "pro"
	for _, c := range []struct {
		actual    any
		op, value string
	}{
		{plan("pro"), "eq", `"pro"`},
		{&text, "eq", `"pro"`},
		{(*string)(nil), "neq", `"pro"`},
		{uint8(3), "gt", `2`},
		{float32(0.1), "eq", `0.1`},
		{int64(1<<62 + 1), "eq", `"4611686018427387905"`},
		{uint64(1<<63 + 1), "eq", `"9223372036854775809"`},
		{json.Number("2.5"), "eq", `2.5`},
		{time.Date(2026, 1, 2, 0, 0, 0, 1, time.UTC), "after", `"2026-01-01"`},
		{netip.MustParseAddr("10.0.0.1"), "cidr", `"10.0.0.0/8"`},
		{[]string{"a", "b"}, "arrayContainsAll", `"b"`},
		{[]int{1, 2}, "in", `2`},
		{map[string]int{"a": 1}, "eqJson", `{"a": 1}`},
	} {
		condition := fmt.Sprintf(`{"attribute": "a", "op": %q, "values": [%s]}`, c.op, c.value)
		if !clientWith(t, condition).IsEnabled("flag", Context{"a": c.actual}) {
			t.Errorf("%#v does not match %s", c.actual, condition)
		}
	}
}

func TestAnAttributeThatPanicsGetsTheFallback(t *testing.T) {
	c := clientWith(t, `{"attribute": "a", "op": "exists"}`)
	if result := c.Evaluate(context.Background(), "flag", Context{"a": broken{}}); result.ErrorCode != "GENERAL" {
		t.Error(result)
	}
}

func TestTheStatusNamesFlagsThatNeedANode(t *testing.T) {
	for _, condition := range []string{`{"jsonLogic": true}`, `{"attribute": "a", "op": "future"}`, `{"segment": {}}`} {
		if keys := clientWith(t, `{"not": `+condition+`}`).Status().RemoteFlags; !slices.Equal(keys, []string{"flag"}) {
			t.Error(condition, keys)
		}
	}
}

func TestInvalidURLsAreRejected(t *testing.T) {
	for _, urls := range [][]string{nil, {"localhost:8080"}, {"http://127.0.0.1:port"}} {
		if _, err := Connect(context.Background(), Options{URLs: urls}); err == nil {
			t.Error(urls)
		}
	}
}

const usualRuleset = `{
	"segments": [{"key": "staff", "included": ["ann"], "if": {"attribute": "email", "op": "endsWith", "values": [".org"]}}],
	"flags": [{"key": "flag", "version": "%d", "enabled": true, "variations": {"on": true, "off": false}, "experiment": {},
		"overrides": {"targetingKey": {"bob": "off"}},
		"rules": [{"serve": {"variation": "off"}, "if": {"any": [
			{"segment": "staff"},
			{"attribute": "device.os", "op": "in", "values": ["ios"]},
			{"attribute": "roles", "op": "in", "values": ["admin"]},
			{"attribute": "age", "op": "lt", "values": [18]},
			{"attribute": "version", "op": "semverRange", "values": ["^2.1"]},
			{"attribute": "since", "op": "after", "values": ["-30d"]},
			{"attribute": "address", "op": "cidr", "values": ["10.0.0.0/8"]},
			{"bucket": {"algorithm": "launchdarkly", "salt": "salt", "below": 0}}]}}],
		"fallthrough": {"rollout": {"weights": [{"variation": "on", "weight": 10000}]}}}]}`

var usualContext = Context{
	"targetingKey": "user-4", "email": "a@example.com", "device": Context{"os": "android"}, "roles": []string{"buyer"},
	"age": 300, "version": "1.2.3-rc.1", "since": "2020-01-02T03:04:05Z", "address": "192.168.0.1",
}

func usualClient(t *testing.T) *Client {
	c := Fixed(nil)
	c.reporter = newReporter(&transport{}, &c.store.tallies, nil)
	take(t, c, fmt.Sprintf(usualRuleset, 0))
	return c
}

func TestAnOrdinaryEvaluationAllocatesNothing(t *testing.T) {
	c := usualClient(t)
	// The average is rounded down. With the race detector, sync.Pool drops a fourth of its items.
	if count := testing.AllocsPerRun(1000, func() { c.IsEnabled("flag", usualContext) }); count > 0 {
		t.Errorf("%v allocations", count)
	}
}

func TestEvaluationsDuringChangesAreCorrectAndCounted(t *testing.T) {
	c := usualClient(t)
	var evaluating sync.WaitGroup
	for range 4 {
		evaluating.Add(1)
		go func() {
			defer evaluating.Done()
			for range 1000 {
				if !c.IsEnabled("flag", usualContext) {
					t.Error("the flag is off")
				}
			}
		}()
	}
	for version := range 50 {
		take(t, c, fmt.Sprintf(usualRuleset, version))
	}
	evaluating.Wait()
	var total int64
	for _, count := range c.store.tallies.Drain {
		total += count
	}
	if total != 4000 {
		t.Errorf("%d evaluations", total)
	}
}

func TestASubjectIsReportedOnceForEachVersion(t *testing.T) {
	c := usualClient(t)
	for _, version := range []int{7, 7, 8} {
		take(t, c, fmt.Sprintf(usualRuleset, version))
		c.IsEnabled("flag", usualContext)
	}
	if len(c.reporter.events) != 2 {
		t.Errorf("%d exposures", len(c.reporter.events))
	}
}

package engine

import (
	"cmp"
	"encoding/json"
	"os"
	"reflect"
	"strconv"
	"testing"
)

type suite struct {
	Name            string
	Flags, Segments []*Definition
	Results         []Evaluation
	Cases           []struct {
		Context Context
		NowMs   int64
		Results []int
	}
}

func TestEachResultEqualsThatOfANode(t *testing.T) {
	file, err := os.Open(cmp.Or(os.Getenv("FLAGS_VECTORS"), "../../../vectors.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var nowMs int64
	// Each suite replaces the one before it, which also tests that changes reach all dependent flags.
	ruleset, evaluations := NewRuleset(new(Tallies), func() int64 { return nowMs }), 0
	for decoder := json.NewDecoder(file); decoder.More(); {
		var s suite
		if err := decoder.Decode(&s); err != nil {
			t.Fatal(err)
		}
		ruleset, _ = ruleset.With(Index(s.Flags, s.Segments))
		for _, c := range s.Cases {
			nowMs = c.NowMs
			for index, flag := range s.Flags {
				outcome := ruleset.Flags[flag.Key].Evaluate(c.Context, func(*Outcome, Context) {})
				if outcome == nil {
					t.Fatalf("%s: %s needs a node", s.Name, flag.source)
				}
				actual, wanted := outcome.Evaluation, s.Results[c.Results[index]]
				if actual.ErrorDetails = ""; !reflect.DeepEqual(actual, wanted) {
					t.Fatalf("%s: %s returns %v, not %v, for %#v at %d", s.Name, flag.source, actual, wanted, c.Context, nowMs)
				}
				evaluations++
			}
		}
	}
	if least, _ := strconv.Atoi(cmp.Or(os.Getenv("FLAGS_EVALUATIONS"), "40000")); evaluations < least {
		t.Fatalf("the vectors have only %d evaluations", evaluations)
	}
}

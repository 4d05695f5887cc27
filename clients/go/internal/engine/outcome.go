package engine

import (
	"sync"
	"sync/atomic"
)

// Evaluation is the result of a flag for a context.
type Evaluation struct {
	// Value is a bool, float64, string, []any or map[string]any. It is nil if the default of the caller applies.
	Value any `json:"value"`
	// Variation is the name of the value, or "" if there is none.
	Variation string `json:"variation,omitempty"`
	// Reason is STATIC, TARGETING_MATCH, SPLIT, DEFAULT, DISABLED or ERROR.
	Reason string `json:"reason"`
	RuleID string `json:"ruleId,omitempty"`
	// ErrorCode is "" or an error code of OpenFeature, such as FLAG_NOT_FOUND.
	ErrorCode    string `json:"errorCode,omitempty"`
	ErrorDetails string `json:"errorDetails,omitempty"`
	// SubjectMissing is true if a percentage has decided for a context without its subject, such as "targetingKey".
	SubjectMissing bool `json:"subjectMissing,omitempty"`
}

// Failure returns an evaluation without a value.
func Failure(code, details string) Evaluation {
	return Evaluation{Reason: "ERROR", ErrorCode: code, ErrorDetails: details}
}

// Cell identifies evaluations that share a count.
type Cell struct {
	Flag      string `json:"flag"`
	Variation string `json:"variation,omitempty"`
	Reason    string `json:"reason"`
}

// Tallies is the set of counters of a client. They outlive the versions of a flag.
type Tallies struct{ counters sync.Map }

// Of returns the counter of an evaluation.
func (t *Tallies) Of(flag string, evaluation Evaluation) *atomic.Int64 {
	cell := Cell{flag, evaluation.Variation, evaluation.Reason}
	counter, ok := t.counters.Load(cell)
	if !ok {
		counter, _ = t.counters.LoadOrStore(cell, new(atomic.Int64))
	}
	return counter.(*atomic.Int64)
}

// Drain yields and resets the counts since its last call.
func (t *Tallies) Drain(yield func(Cell, int64) bool) {
	t.counters.Range(func(cell, counter any) bool {
		count := counter.(*atomic.Int64).Swap(0)
		return count == 0 || yield(cell.(Cell), count)
	})
}

// Outcome is a possible result of a flag. The compiler creates all of them, so that evaluations create none.
type Outcome struct {
	Evaluation
	Flag  string
	Tally *atomic.Int64
	// Exposed returns the subject if an experiment, a guard or a bandit compares the variations. Otherwise it is nil.
	Exposed func(Context) (string, bool)
	// Version is that of an exposing flag. After a change, such as a new step, nodes can need its subjects again.
	Version string
}

// memo has the results of the flags and segments to which one evaluation has referred.
type memo struct {
	flags    []*Outcome
	segments map[*segment]verdict
}

var memos = sync.Pool{New: func() any { return &memo{segments: map[*segment]verdict{}} }}

// verdict is the result of a condition.
type verdict uint8

const (
	no        verdict = iota
	yes               // The condition matches.
	invalid           // It refers to something that is missing or circular, or to a flag that returns an error.
	undecided         // Only a node can evaluate it.
)

func verdictOf(holds bool) verdict {
	if holds {
		return yes
	}
	return no
}

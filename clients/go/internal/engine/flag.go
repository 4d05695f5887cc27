package engine

import (
	"cmp"
	"maps"
	"slices"
)

// newerSchema is the variation that a node sends instead of rules that this client would misread.
const newerSchema = "requires a newer client"

// askNode is the outcome of a part that only a node can evaluate.
var askNode = new(Outcome)

// step is a compiled part of a flag. It returns nil to leave the decision to a later part.
type step func(Context, *memo) *Outcome

func serving(outcome *Outcome) step { return func(Context, *memo) *Outcome { return outcome } }

// Flag is a compiled flag.
type Flag struct {
	Key       string
	Metadata  map[string]any
	NeedsNode bool // Some contexts need a node.
	refers    bool // The flag refers to other flags or segments.
	decide    step
	isOn      func() bool
}

// Evaluate returns nil if only a node can evaluate the flag for this context. Otherwise it passes the outcome to
// count, and also those of the flags to which it has referred.
func (f *Flag) Evaluate(c Context, count func(*Outcome, Context)) *Outcome {
	var m *memo
	if f.refers {
		m = memos.Get().(*memo)
		defer memos.Put(m)
		m.flags = m.flags[:0]
		clear(m.segments)
	}
	outcome := f.decide(c, m)
	if outcome == askNode {
		return nil
	}
	count(outcome, c)
	if m != nil {
		for _, referenced := range m.flags {
			count(referenced, c)
		}
	}
	return outcome
}

func (f *Flag) decideOnce(c Context, m *memo) *Outcome {
	for _, known := range m.flags {
		if known.Flag == f.Key {
			return known
		}
	}
	outcome := f.decide(c, m)
	m.flags = append(m.flags, outcome)
	return outcome
}

type flagCompiler struct {
	conditionCompiler
	*flagDefinition
}

// compileFlag leaves the flag to a node if its definition is nil.
func compileFlag(key string, definition *flagDefinition, b *builder) *Flag {
	if definition == nil {
		return &Flag{Key: key, NeedsNode: true, decide: serving(askNode), isOn: func() bool { return true }}
	}
	fc := flagCompiler{conditionCompiler{builder: b}, definition}
	flag := &Flag{Key: key, Metadata: definition.Metadata, refers: len(b.references[Name{false, key}]) > 0}
	flag.isOn, flag.decide = fc.switched()
	flag.NeedsNode = fc.needsNode
	return flag
}

func (fc *flagCompiler) switched() (isOn func() bool, decide step) {
	off, clock := fc.off("DISABLED"), fc.builder.clock
	states, starts := []bool{fc.Enabled}, timeline{}
	for _, planned := range fc.SwitchSchedule {
		states, starts = append(states, planned.Enabled), starts.with(planned.At)
	}
	if len(starts) == 0 {
		if decide = serving(off); fc.Enabled {
			decide = fc.targeting(off)
		}
		return func() bool { return states[0] }, decide
	}
	on := fc.targeting(off)
	isOn = func() bool { return states[starts.passed(clock())] }
	return isOn, func(c Context, m *memo) *Outcome {
		if isOn() {
			return on(c, m)
		}
		return off
	}
}

func (fc *flagCompiler) targeting(off *Outcome) step {
	var steps []step
	for _, required := range fc.Prerequisites {
		steps = append(steps, fc.prerequisite(required, off))
	}
	if targets := fc.targets(); targets != nil {
		steps = append(steps, targets)
	}
	reason := "DEFAULT"
	if len(steps)+len(fc.Rules) == 0 {
		reason = "STATIC"
	}
	last := fc.defaultRule(reason)
	for index := range fc.Rules {
		rule := &fc.Rules[index]
		steps = append(steps, fc.rule(fc.compile(&rule.If), rule.Serve, rule.ID, last))
	}
	return func(c Context, m *memo) *Outcome {
		for _, decide := range steps {
			if outcome := decide(c, m); outcome != nil {
				return outcome
			}
		}
		return last(c, m)
	}
}

func (fc *flagCompiler) prerequisite(required prerequisite, off *Outcome) step {
	failure := Failure("PARSE_ERROR", "The prerequisite "+required.Flag+" is missing, is circular or returns an error.")
	failure.Value, failure.Variation = off.Value, off.Variation
	offWithError := fc.outcome(failure)
	flag := fc.builder.referencedFlag(required.Flag)
	if flag == nil {
		return serving(offWithError)
	}
	fc.needsNode = fc.needsNode || flag.NeedsNode
	return func(c Context, m *memo) *Outcome {
		switch outcome := flag.decideOnce(c, m); {
		case outcome == askNode:
			return askNode
		case outcome.ErrorCode != "":
			return offWithError
		case slices.Contains(required.Variations, outcome.Variation) && (!required.Enabled || flag.isOn()):
			return nil
		}
		return off
	}
}

var targetPriority = map[string]int{"version": 1, "group": 2, "targetingKey": 3}

// targets returns nil if the flag has no individual targets. The off variation wins, and otherwise the last match.
func (fc *flagCompiler) targets() step {
	type target struct {
		outcome *Outcome
		isOff   bool
	}
	type level struct {
		read    reader
		targets map[string]target
	}
	var levels []level
	byPriority := func(a, b string) int { return cmp.Or(targetPriority[a]-targetPriority[b], compareUTF16(a, b)) }
	for _, name := range slices.SortedFunc(maps.Keys(fc.Overrides), byPriority) {
		targets := map[string]target{}
		for id, variation := range fc.Overrides[name] {
			isOff := fc.OffVariation != nil && variation == *fc.OffVariation
			targets[id] = target{fc.fixed(variation, "TARGETING_MATCH", ""), isOff}
		}
		if len(targets) > 0 {
			delete(targets, "")
			levels = append(levels, level{compileAttribute(name), targets})
		}
	}
	if levels == nil {
		return nil
	}
	if fc.IDSalt != "" {
		return fc.leaveToNode()
	}
	return func(c Context, _ *memo) (chosen *Outcome) {
		for _, level := range levels {
			ids := level.read(c)
			for index := range ids.size() {
				if found, ok := level.targets[ids.item(index).subject()]; found.isOff {
					return found.outcome
				} else if ok {
					chosen = found.outcome
				}
			}
		}
		return chosen
	}
}

func (fc *flagCompiler) rule(holds test, s serve, id string, last step) step {
	serves, covers := fc.serve(s, "TARGETING_MATCH", id), coverage(s.Rollout, fc.Key)
	var failed *Outcome
	if len(fc.builder.references[Name{false, fc.Key}]) > 0 {
		failed = fc.outcome(Failure("PARSE_ERROR", "A rule refers to something that is missing, circular or invalid."))
	}
	return func(c Context, m *memo) *Outcome {
		switch result := holds(c, m); {
		case result == undecided:
			return askNode
		case result == invalid:
			return failed
		case result == no || !covers(c):
			return nil
		}
		if outcome := serves(c, m); outcome != nil {
			return outcome
		}
		return last(c, m)
	}
}

func (fc *flagCompiler) defaultRule(reason string) step {
	nothing := fc.outcome(Evaluation{Reason: "DEFAULT"})
	if fc.Fallthrough == nil {
		return serving(nothing)
	}
	serves, covers := fc.serve(*fc.Fallthrough, reason, ""), coverage(fc.Fallthrough.Rollout, fc.Key)
	off := fc.off("DEFAULT")
	return func(c Context, m *memo) *Outcome {
		if !covers(c) {
			return off
		}
		return cmp.Or(serves(c, m), nothing)
	}
}

func (fc *flagCompiler) serve(s serve, reason, ruleID string) step {
	if s.Rollout != nil {
		return fc.rollout(s.Rollout, reason, ruleID)
	}
	if s.Variation == nil || *s.Variation == newerSchema {
		return fc.leaveToNode()
	}
	return serving(fc.fixed(*s.Variation, reason, ruleID))
}

func (fc *flagCompiler) leaveToNode() step {
	fc.needsNode = true
	return serving(askNode)
}

func (fc *flagCompiler) off(reason string) *Outcome {
	if fc.OffVariation == nil {
		return fc.outcome(Evaluation{Reason: reason})
	}
	return fc.fixed(*fc.OffVariation, reason, "")
}

func (fc *flagCompiler) fixed(variation, reason, ruleID string) *Outcome {
	value, ok := fc.Variations[variation]
	if !ok {
		return fc.outcome(Failure("PARSE_ERROR", "The variation "+variation+" does not exist."))
	}
	return fc.outcome(Evaluation{Value: value, Variation: variation, Reason: reason, RuleID: ruleID})
}

func (fc *flagCompiler) outcome(evaluation Evaluation) *Outcome {
	return &Outcome{Evaluation: evaluation, Flag: fc.Key, Tally: fc.builder.tallies.Of(fc.Key, evaluation)}
}

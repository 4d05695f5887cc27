package engine

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// test is a compiled condition. The memo is nil if the flag refers to no other flag or segment.
type test func(Context, *memo) verdict

func always(result verdict) test { return func(Context, *memo) verdict { return result } }

// conditionCompiler compiles the conditions of one flag or segment.
type conditionCompiler struct {
	builder   *builder
	needsNode bool
}

func (cc *conditionCompiler) compile(c *condition) test {
	var compiled test
	switch {
	case c.AsText != nil:
		compiled = asText(compileAttribute(c.Attribute), cc.compile(c.AsText))
	case c.Op != "":
		compiled = compileComparison(c, cc.builder.clock)
	case c.All != nil:
		compiled = cc.sequence(c.All, yes)
	case c.Any != nil:
		compiled = cc.sequence(c.Any, no)
	case c.Not != nil:
		compiled = negation(cc.compile(c.Not))
	case c.Some != "" && c.If != nil:
		compiled = ofItems(compileAttribute(c.Some), cc.compile(c.If), no)
	case c.Every != "" && c.If != nil:
		compiled = ofItems(compileAttribute(c.Every), cc.compile(c.If), yes)
	case c.Segment != "":
		compiled = cc.inSegment(c.Segment)
	case c.Flag != "":
		compiled = cc.flagReturns(c.Flag, c.Variations)
	case c.Bucket != nil:
		compiled = belowBucket(compileBuckets(c.Bucket.bucketing, "", cc.builder.clock), c.Bucket.Below)
	case len(c.NullAt) > 0:
		compiled = nullAt(c.NullAt)
	case c.During != nil:
		compiled = during(c.During, cc.builder.clock)
	}
	if compiled == nil {
		cc.needsNode = true
		return always(undecided)
	}
	return compiled
}

func compileComparison(c *condition, clock Clock) test {
	compile, read := operators[c.Op], compileAttribute(c.Attribute)
	if compile == nil {
		return nil
	}
	holds := compile(operands{c.Values, c.CaseInsensitive, clock})
	if holds == nil {
		return nil
	}
	return func(c Context, _ *memo) verdict { return verdictOf(holds(read(c))) }
}

// sequence returns the first verdict that differs from usual.
func (cc *conditionCompiler) sequence(conditions []condition, usual verdict) test {
	tests := make([]test, len(conditions))
	for index := range conditions {
		tests[index] = cc.compile(&conditions[index])
	}
	return func(c Context, m *memo) verdict {
		for _, holds := range tests {
			if result := holds(c, m); result != usual {
				return result
			}
		}
		return usual
	}
}

func asText(read reader, holds test) test {
	return func(c Context, m *memo) verdict { return holds(Context{"text": read(c).anyText()}, m) }
}

// nullAt matches an attribute that is present and null.
func nullAt(path []string) test {
	return func(c Context, _ *memo) verdict {
		for _, parent := range path[:len(path)-1] {
			c, _ = valueOf(c[parent]).nested.(Context)
		}
		raw, ok := c[path[len(path)-1]]
		return verdictOf(ok && valueOf(raw).kind == kindMissing)
	}
}

func negation(holds test) test {
	return func(c Context, m *memo) verdict {
		result := holds(c, m)
		if result > yes {
			return result
		}
		return verdictOf(result == no)
	}
}

// ofItems returns the first verdict for an item that differs from usual. An empty list never matches.
func ofItems(read reader, holds test, usual verdict) test {
	return func(c Context, m *memo) verdict {
		list := read(c)
		for index := range list.size() {
			item := list.item(index)
			attributes, isObject := item.nested.(Context)
			if !isObject {
				attributes = Context{"item": item.raw()}
			}
			if result := holds(attributes, m); result != usual {
				return result
			}
		}
		return verdictOf(usual == yes && list.size() > 0)
	}
}

func (cc *conditionCompiler) inSegment(key string) test {
	segment := cc.builder.referencedSegment(key)
	if segment == nil {
		return always(invalid)
	}
	cc.needsNode = cc.needsNode || segment.needsNode
	return segment.includes
}

func (cc *conditionCompiler) flagReturns(key string, variations []string) test {
	flag := cc.builder.referencedFlag(key)
	if flag == nil {
		return always(invalid)
	}
	cc.needsNode = cc.needsNode || flag.NeedsNode
	return func(c Context, m *memo) verdict {
		outcome := flag.decideOnce(c, m)
		if outcome == askNode {
			return undecided
		}
		if outcome.ErrorCode != "" {
			return invalid
		}
		return verdictOf(slices.Contains(variations, outcome.Variation))
	}
}

func belowBucket(b *buckets, below float64) test {
	if b == nil {
		return nil
	}
	return func(c Context, _ *memo) verdict {
		if subject, ok := b.subject(c); ok {
			return verdictOf(b.bucket(subject) < below)
		}
		return verdictOf(b.withoutSubject == firstWeight && below > 0)
	}
}

func during(w *window, clock Clock) test {
	zone, err := time.LoadLocation(w.TimeZone)
	if err != nil {
		return nil
	}
	var days [7]bool
	for day := range days {
		days[day] = w.Days == nil || slices.Contains(w.Days, strings.ToLower(time.Weekday(day).String()[:3]))
	}
	first, last := minutesOf(cmp.Or(w.From, "00:00")), minutesOf(cmp.Or(w.To, "24:00"))
	return func(Context, *memo) verdict {
		local := time.UnixMilli(clock()).In(zone)
		minute, day := local.Hour()*60+local.Minute(), local.Weekday()
		if first < last {
			return verdictOf(minute >= first && minute < last && days[day])
		}
		// A window past midnight belongs to the day on which it begins.
		return verdictOf((minute >= first && days[day]) || (minute < last && days[(day+6)%7]))
	}
}

func minutesOf(clockTime string) int {
	s := digitScanner{rest: clockTime}
	return s.number("", 2, 24)*60 + s.number(":", 2, 59)
}

type segment struct {
	listed    map[string]verdict
	holds     test
	needsNode bool
}

func compileSegment(definition *segmentDefinition, b *builder) *segment {
	if definition == nil || definition.IDSalt != "" {
		return &segment{holds: always(undecided), needsNode: true}
	}
	compiled := &segment{listed: make(map[string]verdict, len(definition.Included)), holds: always(no)}
	for _, id := range definition.Included {
		compiled.listed[id] = yes
	}
	for _, id := range definition.Excluded {
		compiled.listed[id] = no
	}
	delete(compiled.listed, "")
	if definition.If != nil {
		compiler := conditionCompiler{builder: b}
		compiled.holds = compiler.compile(definition.If)
		compiled.needsNode = compiler.needsNode
	}
	return compiled
}

func (s *segment) includes(c Context, m *memo) verdict {
	if result, ok := s.listed[readTargetingKey(c).subject()]; ok {
		return result
	}
	result, ok := m.segments[s]
	if !ok {
		result = s.holds(c, m)
		m.segments[s] = result
	}
	return result
}

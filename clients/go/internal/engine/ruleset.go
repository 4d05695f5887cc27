package engine

import (
	"encoding/json"
	"maps"
	"slices"
)

// chainMax is the length of the longest valid chain of references.
const chainMax = 16

// Ruleset is a set of compiled flags. It never changes, so that evaluations need no lock.
type Ruleset struct {
	Definitions Definitions
	Flags       map[string]*Flag
	segments    map[string]*segment
	references  map[Name][]Name
	tallies     *Tallies
	clock       Clock
}

// NewRuleset returns an empty ruleset.
func NewRuleset(tallies *Tallies, clock Clock) *Ruleset {
	return &Ruleset{Definitions{}, map[string]*Flag{}, map[string]*segment{}, map[Name][]Name{}, tallies, clock}
}

// With returns a ruleset with other definitions, and the keys of the flags whose results can differ.
// It compiles only these flags.
func (r *Ruleset) With(definitions Definitions) (*Ruleset, []string) {
	b := builder{
		Ruleset: &Ruleset{definitions, maps.Clone(r.Flags), maps.Clone(r.segments), maps.Clone(r.references), r.tallies, r.clock},
		parsed:  map[Name]any{},
	}
	affected := map[Name]bool{}
	for name := range r.Definitions {
		if definitions[name] == nil {
			affected[name] = true
			delete(b.references, name)
		}
	}
	for name, definition := range definitions {
		if !definition.Equal(r.Definitions[name]) {
			affected[name] = true
			b.noteReferences(name)
		}
	}
	b.addDependents(affected)
	var changed []string
	for name := range affected {
		if name.IsSegment {
			delete(b.segments, name.Key)
		} else {
			delete(b.Flags, name.Key)
			changed = append(changed, name.Key)
		}
	}
	slices.Sort(changed)
	for _, key := range changed {
		b.flag(key)
	}
	return b.Ruleset, changed
}

// builder completes a ruleset before evaluations can read it.
type builder struct {
	*Ruleset
	parsed map[Name]any
}

// parse returns nil if the definition has an unknown form.
func parse[T any](b *builder, name Name) *T {
	parsed, ok := b.parsed[name].(*T)
	if !ok {
		if json.Unmarshal(b.Definitions[name].source, &parsed) != nil {
			parsed = nil
		}
		b.parsed[name] = parsed
	}
	return parsed
}

func (b *builder) noteReferences(name Name) {
	var references []Name
	if name.IsSegment {
		if definition := parse[segmentDefinition](b, name); definition != nil {
			references = definition.If.references(nil)
		}
	} else if definition := parse[flagDefinition](b, name); definition != nil {
		references = definition.references()
	}
	if b.references[name] = references; references == nil {
		delete(b.references, name)
	}
}

func (b *builder) addDependents(names map[Name]bool) {
	for count := 0; count < len(names); {
		count = len(names)
		for name, others := range b.references {
			if slices.ContainsFunc(others, func(other Name) bool { return names[other] }) {
				names[name] = true
			}
		}
	}
}

func (b *builder) flag(key string) *Flag {
	if name := (Name{false, key}); b.Flags[key] == nil && b.Definitions[name] != nil {
		b.Flags[key] = compileFlag(key, parse[flagDefinition](b, name), b)
	}
	return b.Flags[key]
}

// referencedFlag returns nil if the flag is missing or its references are circular.
func (b *builder) referencedFlag(key string) *Flag {
	if b.isEndless(Name{false, key}) {
		return nil
	}
	return b.flag(key)
}

// referencedSegment returns nil if the segment is missing or its references are circular.
func (b *builder) referencedSegment(key string) *segment {
	name := Name{true, key}
	if b.Definitions[name] == nil || b.isEndless(name) {
		return nil
	}
	if b.segments[key] == nil {
		b.segments[key] = compileSegment(parse[segmentDefinition](b, name), b)
	}
	return b.segments[key]
}

// isEndless reports whether a chain of references of the same kind is circular or too long.
func (b *builder) isEndless(start Name) bool {
	level := map[Name]bool{start: true}
	for length := 0; length < chainMax && len(level) > 0; length++ {
		next := map[Name]bool{}
		for name := range level {
			for _, other := range b.references[name] {
				if other.IsSegment == start.IsSegment {
					next[other] = true
				}
			}
		}
		level = next
	}
	return len(level) > 0
}

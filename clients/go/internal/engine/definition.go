package engine

import "encoding/json"

// Name identifies a flag or a segment.
type Name struct {
	IsSegment bool
	Key       string
}

// Definition is a flag or a segment of GET /ruleset.
type Definition struct {
	Key     string
	Version string
	source  json.RawMessage
}

// UnmarshalJSON reads only the identity, so that a flag with a newer schema does not affect other flags.
func (d *Definition) UnmarshalJSON(source []byte) error {
	var identity struct{ Key, Version string }
	err := json.Unmarshal(source, &identity)
	*d = Definition{identity.Key, identity.Version, append(json.RawMessage(nil), source...)}
	return err
}

// MarshalJSON returns the definition as the node has sent it.
func (d *Definition) MarshalJSON() ([]byte, error) { return d.source, nil }

// Equal reports whether two definitions have the same JSON. The other one can be nil.
func (d *Definition) Equal(other *Definition) bool {
	return d == other || (other != nil && string(d.source) == string(other.source))
}

// Definitions is the content of a ruleset.
type Definitions map[Name]*Definition

// Index returns the definitions by name.
func Index(flags, segments []*Definition) Definitions {
	definitions := make(Definitions, len(flags)+len(segments))
	for index, list := range [][]*Definition{flags, segments} {
		for _, definition := range list {
			if definition != nil {
				definitions[Name{index == 1, definition.Key}] = definition
			}
		}
	}
	return definitions
}

type flagDefinition struct {
	Key            string
	Version        string
	Enabled        bool
	SwitchSchedule []struct {
		At      string
		Enabled bool
	}
	Variations    map[string]any
	OffVariation  *string
	Prerequisites []prerequisite
	Overrides     map[string]map[string]string
	Rules         []struct {
		ID    string
		If    condition
		Serve serve
	}
	Fallthrough *serve
	Experiment  any
	Metadata    map[string]any
	IDSalt      string
}

type segmentDefinition struct {
	Included, Excluded []string
	If                 *condition
	IDSalt             string
}

type prerequisite struct {
	Flag       string
	Variations []string
	Enabled    bool
}

// condition has the properties of one kind of condition.
type condition struct {
	Attribute, Op   string
	Values          []any
	CaseInsensitive bool
	All, Any        []condition
	Not, If         *condition
	Some, Every     string
	Segment, Flag   string
	Variations      []string
	Bucket          *struct {
		bucketing
		Below float64
	}
	During *window
	NullAt []string
	AsText *condition
}

type window struct {
	Days               []string
	From, To, TimeZone string
}

type serve struct {
	Variation *string
	Rollout   *rollout
}

type bucketing struct {
	Algorithm string
	BucketBy  any // A name or a list of names.
	Salt      *string
	Buckets   uint64
}

type rollout struct {
	bucketing
	Coverage *float64
	Weights  []weight
	Schedule []struct {
		At      string
		Weights []weight
	}
	Curve          string
	Guards, Bandit any
	WaitingSteps   any
}

type weight struct {
	Variation string
	Weight    float64
}

// references returns the flags and segments that a condition names.
func (c *condition) references(found []Name) []Name {
	switch {
	case c == nil:
		return found
	case c.Segment != "":
		return append(found, Name{true, c.Segment})
	case c.Flag != "":
		return append(found, Name{false, c.Flag})
	}
	for _, list := range [][]condition{c.All, c.Any} {
		for index := range list {
			found = list[index].references(found)
		}
	}
	return c.Not.references(found)
}

func (f *flagDefinition) references() (found []Name) {
	for _, required := range f.Prerequisites {
		found = append(found, Name{false, required.Flag})
	}
	for index := range f.Rules {
		found = f.Rules[index].If.references(found)
	}
	return found
}

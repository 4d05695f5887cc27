package engine

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Clock returns the milliseconds since 1970.
type Clock func() int64

type operands struct {
	values      []any
	ignoresCase bool
	clock       Clock
}

// comparison tests an attribute.
type comparison func(value) bool

// operator compiles the values of a condition. It returns nil if it cannot read them.
type operator func(operands) comparison

var orders = map[string]func(order int) bool{
	"<":  func(order int) bool { return order < 0 },
	"<=": func(order int) bool { return order <= 0 },
	">":  func(order int) bool { return order > 0 },
	">=": func(order int) bool { return order >= 0 },
	"=":  func(order int) bool { return order == 0 },
}

var operators = map[string]operator{
	"eq":               equal,
	"neq":              negated(equal),
	"in":               equal,
	"notIn":            negated(equal),
	"contains":         textual(strings.Contains),
	"notContains":      negated(textual(strings.Contains)),
	"startsWith":       textual(strings.HasPrefix),
	"endsWith":         textual(strings.HasSuffix),
	"matches":          matches,
	"lt":               numeric("<"),
	"lte":              numeric("<="),
	"gt":               numeric(">"),
	"gte":              numeric(">="),
	"between":          ofPair(func(number, low, high float64) bool { return number >= low && number <= high }),
	"modulo":           ofPair(leavesRemainder),
	"before":           temporal("<"),
	"after":            temporal(">"),
	"semverEq":         versioned("="),
	"semverNeq":        negated(versioned("=")),
	"semverLt":         versioned("<"),
	"semverLte":        versioned("<="),
	"semverGt":         versioned(">"),
	"semverGte":        versioned(">="),
	"semverRange":      comparing(toVersion, toRange, inRange),
	"cidr":             comparing(toAddress, toBlock, inBlock),
	"notCidr":          negated(comparing(toAddress, toBlock, inBlock)),
	"exists":           exists,
	"notExists":        negated(exists),
	"arrayContainsAny": equal,
	"arrayContainsAll": containsAll,
	"textLt":           textual(ordered(compareUTF16, "<")),
	"textLte":          textual(ordered(compareUTF16, "<=")),
	"textGt":           textual(ordered(compareUTF16, ">")),
	"textGte":          textual(ordered(compareUTF16, ">=")),
	"sizeEq":           sized("="),
	"sizeGt":           sized(">"),
	"sizeLt":           sized("<"),
	"eqJson":           equalJSON,
	"typeIs":           typeIs,
}

func anyItem(holds comparison) comparison {
	return func(actual value) bool {
		if actual.kind != kindList {
			return holds(actual)
		}
		for index := range actual.size() {
			if holds(actual.item(index)) {
				return true
			}
		}
		return false
	}
}

// comparing tests whether an item of the attribute and one of the values satisfy holds.
func comparing[A, W any](read func(value) (A, bool), readWanted func(value) (W, bool), holds func(A, W) bool) operator {
	return func(o operands) comparison {
		wanted := make([]W, len(o.values))
		for index, raw := range o.values {
			var ok bool
			if wanted[index], ok = readWanted(valueOf(raw)); !ok {
				return nil
			}
		}
		return anyItem(func(item value) bool {
			actual, ok := read(item)
			return ok && slices.ContainsFunc(wanted, func(one W) bool { return holds(actual, one) })
		})
	}
}

func ordered[T any](compare func(T, T) int, order string) func(T, T) bool {
	holds := orders[order]
	return func(a, b T) bool { return holds(compare(a, b)) }
}

func negated(positive operator) operator {
	return func(o operands) comparison {
		holds := positive(o)
		if holds == nil {
			return nil
		}
		return func(actual value) bool { return !holds(actual) }
	}
}

func exists(operands) comparison {
	return func(actual value) bool { return actual.kind != kindMissing }
}

func (o operands) toText(v value) (string, bool) {
	if o.ignoresCase {
		return toLower(v.text), v.kind == kindString
	}
	return v.text, v.kind == kindString
}

// equalsAny compares in the type of each value. The number 21 and the boolean true also equal their strings.
func equalsAny(o operands) comparison {
	texts, numbers := map[string]bool{}, map[float64]bool{}
	var booleans []string
	for _, raw := range o.values {
		wanted := valueOf(raw)
		if text, ok := o.toText(wanted); ok {
			texts[text] = true
		} else if wanted.kind == kindNumber {
			numbers[wanted.number] = true
		} else if wanted.kind == kindBoolean {
			booleans = append(booleans, wanted.text)
		}
	}
	return func(actual value) bool {
		if text, ok := o.toText(actual); ok && texts[text] {
			return true
		}
		if len(numbers) > 0 {
			if number, ok := toExactNumber(actual); ok {
				return numbers[number]
			}
		}
		return slices.ContainsFunc(booleans, func(name string) bool {
			return len(name) == len(actual.text) && strings.EqualFold(name, actual.text)
		})
	}
}

func equal(o operands) comparison { return anyItem(equalsAny(o)) }

func containsAll(o operands) comparison {
	tests := make([]comparison, len(o.values))
	for index := range tests {
		tests[index] = equal(operands{values: o.values[index : index+1], ignoresCase: o.ignoresCase})
	}
	return func(actual value) bool {
		return !slices.ContainsFunc(tests, func(holds comparison) bool { return !holds(actual) })
	}
}

func textual(holds func(actual, wanted string) bool) operator {
	return func(o operands) comparison { return comparing(o.toText, o.toText, holds)(o) }
}

func matches(o operands) comparison {
	toPattern := func(v value) (*regexp.Regexp, bool) {
		if o.ignoresCase {
			v.text = "(?i)" + v.text
		}
		pattern, err := regexp.Compile(v.text)
		return pattern, err == nil
	}
	holds := func(text string, pattern *regexp.Regexp) bool { return pattern.MatchString(text) }
	return comparing(operands{}.toText, toPattern, holds)(o)
}

func numeric(order string) operator {
	return comparing(toNumber, toNumber, ordered(cmp.Compare[float64], order))
}

func versioned(order string) operator {
	return comparing(toVersion, toVersion, ordered(compareVersions, order))
}

func ofPair(holds func(actual, first, second float64) bool) operator {
	return func(o operands) comparison {
		if len(o.values) != 2 {
			return nil
		}
		first, hasFirst := toNumber(valueOf(o.values[0]))
		second, hasSecond := toNumber(valueOf(o.values[1]))
		if !hasFirst || !hasSecond {
			return nil
		}
		return anyItem(func(item value) bool {
			actual, ok := toNumber(item)
			return ok && holds(actual, first, second)
		})
	}
}

func leavesRemainder(number, divisor, remainder float64) bool {
	return math.Mod(math.Mod(number, divisor)+divisor, divisor) == remainder
}

var (
	relativeTime = regexp.MustCompile(`^([+-]\d{1,5})([mhdw])$`)
	unitMs       = map[string]int64{"m": 60_000, "h": 3_600_000, "d": 86_400_000, "w": 604_800_000}
)

func temporal(order string) operator {
	inOrder := ordered(cmp.Compare[float64], order)
	holds := func(actual float64, moment func() float64) bool { return inOrder(actual, moment()) }
	return func(o operands) comparison {
		toMoment := func(v value) (func() float64, bool) {
			if match := relativeTime.FindStringSubmatch(v.text); match != nil {
				count, _ := strconv.ParseInt(match[1], 10, 64)
				offsetMs := count * unitMs[match[2]]
				return func() float64 { return float64(o.clock() + offsetMs) }, true
			}
			fixedMs, ok := toInstant(v)
			return func() float64 { return fixedMs }, ok
		}
		return comparing(toInstant, toMoment, holds)(o)
	}
}

func sized(order string) operator {
	return func(o operands) comparison {
		holds := numeric(order)(o)
		if holds == nil {
			return nil
		}
		return func(actual value) bool {
			return actual.kind != kindMissing && actual.kind != kindObject && holds(integerValue(int64(actual.size())))
		}
	}
}

func equalJSON(o operands) comparison {
	tests := jsonTests(o.values)
	return func(actual value) bool {
		return slices.ContainsFunc(tests, func(holds comparison) bool { return holds(actual) })
	}
}

func jsonTests(values []any) []comparison {
	tests := make([]comparison, len(values))
	for index, wanted := range values {
		tests[index] = jsonTest(wanted)
	}
	return tests
}

func jsonTest(wanted any) comparison {
	switch wanted := wanted.(type) {
	case nil:
		return negated(exists)(operands{})
	case []any:
		tests := jsonTests(wanted)
		return func(actual value) bool {
			isSame := actual.kind == kindList && actual.size() == len(tests)
			for index, holds := range tests {
				isSame = isSame && holds(actual.item(index))
			}
			return isSame
		}
	case Context:
		tests := map[string]comparison{}
		for name, property := range wanted {
			tests[name] = jsonTest(property)
		}
		return func(actual value) bool {
			object, isSame := actual.nested.(Context)
			for name, holds := range tests {
				property, ok := object[name]
				isSame = isSame && ok && holds(valueOf(property))
			}
			return isSame && len(object) == len(tests)
		}
	}
	return equalsAny(operands{values: []any{wanted}})
}

var typeNames = [...]any{
	kindString: "string", kindNumber: "number", kindBoolean: "boolean", kindList: "array", kindObject: "object",
}

func typeIs(o operands) comparison {
	return func(actual value) bool { return slices.Contains(o.values, typeNames[actual.kind]) }
}

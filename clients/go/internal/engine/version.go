package engine

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// version is a semantic version without build metadata.
type version struct {
	numbers    [3]uint64
	prerelease string
}

const versionCharactersMax = 256

// toVersion accepts a leading v, and reads missing last numbers as 0.
func toVersion(v value) (version, bool) {
	text := trimSpace(v.text)
	if v.kind != kindString || text == "" || len(text) > versionCharactersMax {
		return version{}, false
	}
	if text[0] == 'v' || text[0] == 'V' {
		text = text[1:]
	}
	text, build, hasBuild := strings.Cut(text, "+")
	text, prerelease, hasPrerelease := strings.Cut(text, "-")
	if (hasBuild && !areIdentifiers(build, true)) || (hasPrerelease && !areIdentifiers(prerelease, false)) {
		return version{}, false
	}
	parsed := version{prerelease: prerelease}
	for index := range parsed.numbers {
		digits, rest, hasMore := strings.Cut(text, ".")
		if !isDigits(digits) || hasLeadingZero(digits) {
			break
		}
		if parsed.numbers[index], _ = strconv.ParseUint(digits, 10, 64); parsed.numbers[index] > safeIntegerMax {
			break
		}
		if text = rest; !hasMore {
			return parsed, true
		}
	}
	return version{}, false
}

func hasLeadingZero(name string) bool { return len(name) > 1 && name[0] == '0' && isDigits(name) }

func isAlphanumeric(r rune) bool {
	return isDigit(r) || (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z')
}

func areIdentifiers(text string, allowsLeadingZero bool) bool {
	for hasMore := true; hasMore; {
		var name string
		name, text, hasMore = strings.Cut(text, ".")
		others := strings.TrimFunc(name, func(r rune) bool { return r == '-' || isAlphanumeric(r) })
		if name == "" || others != "" || (!allowsLeadingZero && hasLeadingZero(name)) {
			return false
		}
	}
	return true
}

func compareVersions(a, b version) int {
	if order := slices.Compare(a.numbers[:], b.numbers[:]); order != 0 {
		return order
	}
	if a.prerelease == "" || b.prerelease == "" {
		return cmp.Compare(len(b.prerelease), len(a.prerelease))
	}
	restA, restB := a.prerelease, b.prerelease
	for restA != "" && restB != "" {
		var nameA, nameB string
		nameA, restA, _ = strings.Cut(restA, ".")
		nameB, restB, _ = strings.Cut(restB, ".")
		if order := cmp.Or(cmp.Compare(rank(nameA), rank(nameB)), cmp.Compare(nameA, nameB)); order != 0 {
			return order
		}
	}
	return cmp.Compare(len(restA), len(restB))
}

// rank sorts shorter numbers before longer ones, and all numbers before names.
func rank(identifier string) int {
	if isDigits(identifier) {
		return len(identifier)
	}
	return versionCharactersMax
}

type bound struct {
	order string // A key of orders.
	limit version
}

// versionRange is a range of npm. A version must satisfy all bounds of one alternative.
type versionRange [][]bound

var (
	spaceAfterOperator = regexp.MustCompile(`([<>=~^])\s+`)
	rangeOperator      = regexp.MustCompile(`^(?:~>|[<>]=|[<>=~^])?`)
	partialVersion     = regexp.MustCompile(`^(?:[xX*]|v?(0|[1-9]\d*)(?:\.(0|[1-9]\d*))?)(?:\.[xX*]){0,2}$`)
	fullVersion        = regexp.MustCompile(`^v?\d+\.\d+\.\d+`)
)

// toRange fails for the unusual forms that npm also accepts.
func toRange(v value) (versionRange, bool) {
	var alternatives versionRange
	for _, text := range strings.Split(v.text, "||") {
		words := strings.Fields(spaceAfterOperator.ReplaceAllString(text, "$1"))
		if len(words) == 3 && words[1] == "-" {
			words = []string{">=" + words[0], "<=" + words[2]}
		}
		var all []bound
		for _, word := range words {
			bounds, ok := boundsOf(word)
			if !ok {
				return nil, false
			}
			all = append(all, slices.DeleteFunc(bounds, func(b bound) bool { return b == bound{order: ">="} })...)
		}
		if len(all) == 0 {
			return versionRange{nil}, true
		}
		alternatives = append(alternatives, all)
	}
	return alternatives, true
}

func boundsOf(word string) ([]bound, bool) {
	order := rangeOperator.FindString(word)
	text := word[len(order):]
	given := 3 // The numbers before the first wildcard.
	if match := partialVersion.FindStringSubmatch(text); match != nil {
		given = min(len(match[1]), 1) + min(len(match[2]), 1)
		text = cmp.Or(match[1], "0") + "." + cmp.Or(match[2], "0")
	} else if !fullVersion.MatchString(text) {
		return nil, false
	}
	low, ok := toVersion(valueOf(text))
	// after returns the first release that does not start with the first numbers of low.
	after := func(count int) (next version) {
		copy(next.numbers[:count], low.numbers[:])
		next.numbers[count-1]++
		return next
	}
	below := func(limit version) bound { return bound{"<", version{limit.numbers, "0"}} }
	switch {
	case given == 0 && order != "<" && order != ">":
		return nil, ok
	case given == 0 || (order == "<" && given < 3):
		return []bound{below(low)}, ok
	case order == "^":
		significant := slices.IndexFunc(low.numbers[:], func(number uint64) bool { return number > 0 }) + 1
		return []bound{{">=", low}, below(after(cmp.Or(significant, given)))}, ok
	case order == "~" || order == "~>":
		return []bound{{">=", low}, below(after(min(given, 2)))}, ok
	case given == 3 || order == ">=":
		return []bound{{cmp.Or(order, "="), low}}, ok
	case order == ">":
		return []bound{{">=", after(given)}}, ok
	case order == "<=":
		return []bound{below(after(given))}, ok
	}
	return []bound{{">=", low}, below(after(given))}, ok
}

func inRange(actual version, alternatives versionRange) bool {
	return slices.ContainsFunc(alternatives, func(bounds []bound) bool {
		// A prerelease matches only a range that names a prerelease of the same version.
		isAllowed := actual.prerelease == ""
		for _, b := range bounds {
			if !orders[b.order](compareVersions(actual, b.limit)) {
				return false
			}
			isAllowed = isAllowed || (b.limit.prerelease != "" && b.limit.numbers == actual.numbers)
		}
		return isAllowed
	})
}

package engine

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// The functions of this file read and compare strings as JavaScript does.

func trimSpace(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return r == '\ufeff' || (r != '\u0085' && unicode.IsSpace(r)) })
}

func numberText(number float64) string {
	if number == 0 {
		return "0"
	}
	if size := math.Abs(number); size >= 1e-6 && size < 1e21 {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return strings.Replace(strconv.FormatFloat(number, 'e', -1, 64), "e-0", "e-", 1)
}

// toLower adds the two special cases of Unicode that strings.ToLower lacks.
func toLower(text string) string {
	if !strings.Contains(text, "İ") && !strings.Contains(text, "Σ") {
		return strings.ToLower(text)
	}
	var lower strings.Builder
	for index, r := range text {
		switch {
		case r == 'İ':
			lower.WriteString("i\u0307")
		case r == 'Σ' && endsWord(text[:index], text[index+len("Σ"):]):
			lower.WriteRune('ς')
		default:
			lower.WriteRune(unicode.ToLower(r))
		}
	}
	return lower.String()
}

// endsWord implements the condition Final_Sigma of Unicode.
func endsWord(before, after string) bool {
	isIgnorable := func(r rune) bool {
		return strings.ContainsRune("'.:·‘’", r) || unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf, unicode.Lm, unicode.Sk)
	}
	isCased := func(r rune, _ int) bool {
		return unicode.In(r, unicode.Lu, unicode.Ll, unicode.Lt, unicode.Other_Lowercase, unicode.Other_Uppercase)
	}
	return isCased(utf8.DecodeLastRuneInString(strings.TrimRightFunc(before, isIgnorable))) &&
		!isCased(utf8.DecodeRuneInString(strings.TrimLeftFunc(after, isIgnorable)))
}

// compareUTF16 orders strings by their UTF-16 code units.
func compareUTF16(a, b string) int {
	firstUnit := func(r rune) rune {
		if high, _ := utf16.EncodeRune(r); r > 0xffff {
			return high
		}
		return r
	}
	for a != "" && b != "" {
		runeA, sizeA := utf8.DecodeRuneInString(a)
		runeB, sizeB := utf8.DecodeRuneInString(b)
		if runeA != runeB {
			return cmp.Or(cmp.Compare(firstUnit(runeA), firstUnit(runeB)), cmp.Compare(runeA, runeB))
		}
		a, b = a[sizeA:], b[sizeB:]
	}
	return cmp.Compare(len(a), len(b))
}

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

func isDigits(text string) bool { return text != "" && strings.TrimLeftFunc(text, isDigit) == "" }

// toNumber reads a number, or a finite decimal string.
func toNumber(v value) (float64, bool) {
	if v.kind != kindString {
		return v.number, v.kind == kindNumber
	}
	// ParseFloat also accepts hexadecimal digits, underscores and names.
	text := trimSpace(v.text)
	if text == "" || strings.Trim(text, "0123456789+-.eE") != "" {
		return 0, false
	}
	number, err := strconv.ParseFloat(text, 64)
	return number, err == nil
}

// toExactNumber reads a number for equality. An integer that a double cannot represent equals none.
func toExactNumber(v value) (float64, bool) {
	number, ok := toNumber(v)
	if !ok || math.Abs(number) <= safeIntegerMax {
		return number, ok
	}
	digits := strings.TrimLeft(trimSpace(v.text), "+-0")
	return number, !isDigits(digits) || digits == strconv.FormatFloat(math.Abs(number), 'f', 0, 64)
}

// toInstant returns the milliseconds since 1970 of a number or an RFC 3339 string.
func toInstant(v value) (float64, bool) {
	if ms, ok := parseInstant(v.text); ok {
		return float64(ms), true
	}
	return toNumber(v)
}

// parseInstant differs from time.Parse: it accepts dates, lower case, a space and leap seconds.
func parseInstant(text string) (int64, bool) {
	s := digitScanner{rest: text}
	year, month, day := s.number("", 4, 9999), s.number("-", 2, 12), s.number("-", 2, 31)
	date := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	if s.failed || month == 0 || date.Day() != day {
		return 0, false
	}
	if s.rest == "" {
		return date.UnixMilli(), true
	}
	ms := (s.number("Tt ", 2, 23)*3600 + s.number(":", 2, 59)*60 + s.number(":", 2, 60)) * 1000
	if fraction, ok := strings.CutPrefix(s.rest, "."); ok {
		digits := len(fraction) - len(strings.TrimLeftFunc(fraction, isDigit))
		for index, scale := 0, 100; index < min(digits, 3); index, scale = index+1, scale/10 {
			ms += int(fraction[index]-'0') * scale
		}
		s.rest, s.failed = fraction[digits:], s.failed || digits == 0 || digits > 9
	}
	if s.rest == "Z" || s.rest == "z" {
		return date.UnixMilli() + int64(ms), !s.failed
	}
	minuteMs := -60_000
	if strings.HasPrefix(s.rest, "-") {
		minuteMs = 60_000
	}
	ms += (s.number("+-", 2, 23)*60 + s.number(":", 2, 59)) * minuteMs
	return date.UnixMilli() + int64(ms), !s.failed && s.rest == ""
}

type digitScanner struct {
	rest   string
	failed bool
}

// number reads one of the separators, if there are any, and then a number with this many digits.
func (s *digitScanner) number(separators string, digits, most int) int {
	start := min(len(separators), 1)
	end := start + digits
	if len(s.rest) < end || !strings.Contains(separators, s.rest[:start]) || !isDigits(s.rest[start:end]) {
		s.failed = true
		return 0
	}
	number, _ := strconv.Atoi(s.rest[start:end])
	s.rest, s.failed = s.rest[end:], s.failed || number > most
	return number
}

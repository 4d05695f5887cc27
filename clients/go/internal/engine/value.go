// Package engine compiles flags to closures with the results of a node. It has no I/O.
// docs/protocol.md is the specification.
package engine

import (
	"encoding"
	"encoding/json"
	"log/slog"
	"math"
	"reflect"
	"strconv"
	"strings"
	"sync"
)

// Context is the set of attributes of a subject.
type Context = map[string]any

type kind uint8

const (
	kindMissing kind = iota
	kindString
	kindNumber
	kindBoolean
	kindList
	kindObject
)

const safeIntegerMax = 1<<53 - 1

// value is an attribute as a node reads it from JSON. It is a struct, so that reading allocates nothing.
type value struct {
	kind   kind
	text   string  // Also "true" or "false" for a boolean.
	number float64 // Only for a number.
	nested any     // A []any, a []string or a Context.
}

func valueOf(raw any) value {
	switch typed := raw.(type) {
	case nil:
		return value{}
	case string:
		return value{kind: kindString, text: typed}
	case bool:
		return value{kind: kindBoolean, text: strconv.FormatBool(typed)}
	case int:
		return integerValue(int64(typed))
	case float64:
		if math.IsNaN(typed) || math.IsInf(typed, 0) {
			return value{}
		}
		return value{kind: kindNumber, number: typed}
	case []any, []string:
		return value{kind: kindList, nested: raw}
	case Context:
		return value{kind: kindObject, nested: raw}
	case json.Number:
		if integer, err := typed.Int64(); err == nil {
			return integerValue(integer)
		}
		if !strings.ContainsAny(typed.String(), ".eE") {
			return value{kind: kindString, text: typed.String()}
		}
		number, _ := typed.Float64()
		return valueOf(number)
	case json.Marshaler, encoding.TextMarshaler:
		return encodedValue(raw)
	}
	switch reflected := reflect.ValueOf(raw); {
	case reflected.Kind() == reflect.String:
		return value{kind: kindString, text: reflected.String()}
	case reflected.CanInt():
		return integerValue(reflected.Int())
	case reflected.CanUint() && reflected.Uint() <= math.MaxInt64:
		return integerValue(int64(reflected.Uint()))
	}
	return encodedValue(raw)
}

// integerValue keeps the digits of a large id, which a double would round.
func integerValue(integer int64) value {
	if integer > safeIntegerMax || integer < -safeIntegerMax {
		return value{kind: kindString, text: strconv.FormatInt(integer, 10)}
	}
	return value{kind: kindNumber, number: float64(integer)}
}

// unreadableTypes are those of which the client has warned.
var unreadableTypes sync.Map

// encodedValue converts other types by their JSON. A value without JSON counts as missing.
func encodedValue(raw any) value {
	encoded, err := json.Marshal(raw)
	if err != nil {
		if _, isKnown := unreadableTypes.LoadOrStore(reflect.TypeOf(raw), nil); !isKnown {
			slog.Warn("an attribute has no form in JSON, and counts as missing", "component", "flagsmesh", "error", err)
		}
		return value{}
	}
	decoder := json.NewDecoder(strings.NewReader(string(encoded)))
	decoder.UseNumber()
	var decoded any
	if decoder.Decode(&decoded) != nil {
		return value{}
	}
	return valueOf(decoded)
}

// size returns the number of items. A single value is a list with one item.
func (v value) size() int {
	switch list := v.nested.(type) {
	case []any:
		return len(list)
	case []string:
		return len(list)
	}
	if v.kind == kindMissing {
		return 0
	}
	return 1
}

func (v value) item(index int) value {
	switch list := v.nested.(type) {
	case []any:
		return valueOf(list[index])
	case []string:
		return value{kind: kindString, text: list[index]}
	}
	return v
}

// raw returns the value as a context contains it.
func (v value) raw() any {
	switch v.kind {
	case kindString:
		return v.text
	case kindNumber:
		return v.number
	case kindBoolean:
		return v.text == "true"
	}
	return v.nested
}

// subject returns the id that rollouts, individual targets and segments use, or "" if there is none.
func (v value) subject() string {
	if v.kind == kindNumber {
		return numberText(v.number)
	}
	return v.text
}

// anyText returns String(value) of JavaScript, and "" for a missing value.
func (v value) anyText() string {
	switch v.kind {
	case kindObject:
		return "[object Object]"
	case kindList:
		texts := make([]string, v.size())
		for index := range texts {
			texts[index] = v.item(index).anyText()
		}
		return strings.Join(texts, ",")
	}
	return v.subject()
}

type reader func(Context) value

// compileAttribute compiles a name, which is first an attribute and then a path such as device.os.
func compileAttribute(name string) reader {
	if name == "targetingKey" {
		return readTargetingKey
	}
	steps := strings.Split(name, ".")
	if len(steps) == 1 {
		return func(c Context) value { return valueOf(c[name]) }
	}
	return func(c Context) value {
		if direct, ok := c[name]; ok {
			return valueOf(direct)
		}
		var found value
		for _, step := range steps {
			found = valueOf(c[step])
			c, _ = found.nested.(Context)
		}
		return found
	}
}

func readTargetingKey(c Context) value {
	key := valueOf(c["targetingKey"])
	if key.kind == kindNumber {
		return value{kind: kindString, text: numberText(key.number)}
	}
	return key
}

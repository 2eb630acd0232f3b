package span

import (
	"encoding/json/jsontext"
	"math"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// attribute is a decoded span attribute. The "kind" field says which of the other fields holds the
// value. Booleans are stored in the "integer" field as 0 or 1.
type attribute struct {
	name    string
	text    string
	number  float64
	integer int64
	fields  fieldSet // the fields that the attribute can provide
	kind    valueKind

	sharedName bool // the name is a string from keptAttributes and needs no memory of its own
	isList     bool // the value is the first element of an array; such an attribute is never kept
}

type valueKind uint8

const (
	isText valueKind = iota + 1
	isInteger
	isNumber
	isBool
)

// attributes is a slice rather than a map because few attributes are kept. If a name occurs twice,
// the last value takes precedence.
type attributes []attribute

// add appends an attribute whose value is a string, int64, float64 or bool.
func (attrs *attributes) add(name string, value any) {
	a := attribute{name: name}
	if known := keptAttributes[name]; known != nil {
		a.name = known.name
		a.fields = known.fields
		a.sharedName = true
	}
	switch v := value.(type) {
	case string:
		a.text = strings.ToValidUTF8(v, "\uFFFD")
		a.kind = isText
	case int64:
		a.integer = v
		a.kind = isInteger
	case float64:
		a.number = v
		a.kind = isNumber
	case bool:
		a.kind = isBool
		if v {
			a.integer = 1
		}
	}
	attrs.keep(a)
}

// keep appends an attribute unless it is empty or is a number that JSON cannot represent.
func (attrs *attributes) keep(a attribute) {
	isBlank := a.kind == isText && event.Normalize(a.text) == ""
	if a.kind == 0 || isBlank || math.IsNaN(a.number) || math.IsInf(a.number, 0) {
		return
	}
	*attrs = append(*attrs, a)
}

// unpacker extracts plain attributes from the structured text of another attribute.
type unpacker = func(text string, found *attributes)

// setName names an attribute of a stored span.
func (a *attribute) setName(name []byte, cache *stringCache) {
	if known := keptAttributes[string(name)]; known != nil {
		a.name = known.name
		a.fields = known.fields
		a.sharedName = true
		return
	}
	a.name = cache.get(name)
}

// namesOf returns the attribute names of a field in order of precedence, or nil if none of them is
// present. Most lookups are for absent fields, and some fields have dozens of names.
func (attrs attributes) namesOf(f Field) []string {
	for i := range attrs {
		if attrs[i].fields&(1<<f) != 0 {
			return attributeNames[f]
		}
	}
	return nil
}

func (attrs attributes) get(name string) *attribute {
	for i := len(attrs) - 1; i >= 0; i-- {
		if attrs[i].name == name {
			return &attrs[i]
		}
	}
	return nil
}

// text returns an attribute as a string, or "" if it is missing.
func (attrs attributes) text(name string) string { return attrs.get(name).String() }

// String returns the value as a string. It formats numbers, because user and session IDs are often
// numeric.
func (a *attribute) String() string {
	switch {
	case a == nil:
	case a.kind == isText:
		return a.text
	case a.kind == isInteger:
		return strconv.FormatInt(a.integer, 10)
	case a.kind == isNumber:
		return strconv.FormatFloat(a.number, 'f', -1, 64)
	}
	return ""
}

// number returns an attribute as a number. It parses strings, because Micrometer sends all tags as
// strings.
func (attrs attributes) number(name string) (float64, bool) {
	a := attrs.get(name)
	switch {
	case a == nil:
	case a.kind == isInteger:
		return float64(a.integer), true
	case a.kind == isNumber:
		return a.number, true
	case a.kind == isText:
		n, err := strconv.ParseFloat(strings.TrimSpace(a.text), 64)
		return n, err == nil && !math.IsNaN(n) && !math.IsInf(n, 0)
	}
	return 0, false
}

// flag reports whether an attribute is true, either as a boolean or as a string.
func (attrs attributes) flag(name string) bool {
	a := attrs.get(name)
	switch {
	case a == nil:
	case a.kind == isBool:
		return a.integer == 1
	case a.kind == isText:
		return strings.EqualFold(a.text, "true")
	}
	return false
}

// member returns the named member of a JSON object, or nil. It tolerates objects that were
// truncated because of their length.
func member(object, name string) jsontext.Value {
	d := jsontext.NewDecoder(strings.NewReader(object), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return nil
	}
	for {
		t, err := d.ReadToken()
		if err != nil || t.Kind() != '"' {
			return nil
		}
		if t.String() == name {
			v, _ := d.ReadValue()
			return v
		}
		if d.SkipValue() != nil {
			return nil
		}
	}
}

package schema

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"unicode"
	"unicode/utf8"
)

// object is a JSON object that preserves the order of its members, so that generated files list
// fields in the order of the field table.
type object []member

type member struct {
	name  string
	value any
}

func (o object) join(p object) object { return append(o, p...) }

// MarshalJSONTo implements json.MarshalerTo.
func (o object) MarshalJSONTo(enc *jsontext.Encoder) error {
	if err := enc.WriteToken(jsontext.BeginObject); err != nil {
		return err
	}
	for _, m := range o {
		if err := enc.WriteToken(jsontext.String(m.name)); err != nil {
			return err
		}
		if err := json.MarshalEncode(enc, m.value); err != nil {
			return err
		}
	}
	return enc.WriteToken(jsontext.EndObject)
}

func marshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return indent(b)
}

func indent(b []byte) []byte {
	v := jsontext.Value(b)
	if err := v.Indent(jsontext.WithIndent("  ")); err != nil {
		panic("BUG: " + err.Error())
	}
	return append(escapeInvisible(v), '\n')
}

// escapeInvisible replaces non-printable characters other than newlines with JSON escape sequences.
func escapeInvisible(text []byte) []byte {
	var b []byte
	for _, r := range string(text) {
		if unicode.IsPrint(r) || r == '\n' {
			b = utf8.AppendRune(b, r)
		} else {
			b = fmt.Appendf(b, `\u%04x`, r)
		}
	}
	return b
}

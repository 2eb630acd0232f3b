// Package schema renders the event schema for other languages and tools: a JSON Schema and an
// example for each event kind, an AsyncAPI document, a field reference, and publishing helpers for
// TypeScript and Python. All output derives from event.Fields. The JSON Schemas must accept the
// same events as the decoder, apart from the differences listed at kindSchema.
//
// The package writes no files itself. A test writes them during "go generate", and the daemon does
// not import the package.
package schema

//go:generate go test -count=1 -run ^TestGeneratedFilesAreCurrent$ -generate .

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// baseURL is the location of the published files. It is the prefix of each schema's $id.
const baseURL = "https://github.com/bot-exporter/bot-exporter/deploy/events/"

// Files returns the generated files of deploy/events, keyed by relative path. They are
// asyncapi.yaml, fields.md, events.ts and events.py, plus <kind>.schema.json and
// examples/<kind>.json for each kind. Event types use the default prefix.
func Files() map[string][]byte {
	files := map[string][]byte{"asyncapi.yaml": asyncAPI(), "fields.md": fieldTable(), "events.ts": renderClient("events.ts"),
		"events.py": renderClient("events.py")}
	for _, k := range event.Kinds() {
		files[k.String()+".schema.json"] = marshal(kindSchema(k))
		files["examples/"+k.String()+".json"] = indent(example(k))
	}
	return files
}

// kindSchema returns the JSON Schema for a structured event of kind k.
//
// The schema differs from the decoder in four ways. It measures lengths in characters rather than
// bytes. It does not compare a score with its scale. The content of data_base64 is checked only by
// validators that enable content assertions. Finally, JSON Schema cannot detect duplicate keys or
// excessive nesting.
func kindSchema(k event.Kind) object {
	return object{
		{"$schema", "https://json-schema.org/draft/2020-12/schema"},
		{"$id", baseURL + k.String() + ".schema.json"},
		{"title", event.DefaultTypePrefix + k.String()},
		{"description", k.Doc() + ". This schema describes a CloudEvent in structured mode. Unknown fields are ignored, and null is " +
			"treated as absent."},
	}.join(objectSchema(k, "")).join(object{{"anyOf", []object{inData, inBase64}}})
}

// These two schemas are the alternative ways for an event to carry its data: as a JSON object in
// "data", or encoded in "data_base64".
var (
	inData = object{
		{"required", []string{"data"}},
		{"properties", object{{"data", object{{"type", "object"}}}}},
	}
	inBase64 = object{
		{"required", []string{"data_base64"}},
		{"properties", object{
			{"data", object{{"type", "null"}}},
			{"datacontenttype", object{{"type", []string{"string", "null"}}, {"pattern", jsonPattern}}},
			{"data_base64", object{{"type", "string"}, {"minLength", 1}, {"pattern", base64Pattern}, {"not", lineEnd},
				{"contentEncoding", "base64"}, {"contentMediaType", "application/json"},
				{"contentSchema", object{{"$ref", "#/properties/data"}, {"type", "object"}}}}},
		}},
	}
)

// These patterns use only the regular expression syntax that ECMA 262, Go and Python share.
// Python's $ also matches before a trailing newline, so lineEnd excludes line breaks separately.
const (
	date = `(([0-9]{4}-((0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|(0[469]|11)-(0[1-9]|[12][0-9]|30)|02-(0[1-9]|1[0-9]|2[0-8])))|` +
		`([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)`
	clock = `([01][0-9]|2[0-3]):[0-5][0-9]`

	timePattern   = `^(` + date + `[Tt]` + clock + `:([0-5][0-9]|60)(\.[0-9]+)?([Zz]|[+-]` + clock + `))?$`
	base64Pattern = `^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$`
	jsonPattern   = `^([^;]*[/+][Jj][Ss][Oo][Nn][ \t]*(;|$)|$)`
)

var lineEnd = object{{"type", "string"}, {"pattern", `[\r\n]`}}

// notBlank matches any character other than whitespace and control characters. It lists the ranges
// explicitly because \s and \p differ between languages.
const notBlank = `[^\x00-\x20\x7f-\xa0` + "\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]"

// objectSchema returns the schema for one JSON object in events of kind k. The second argument is
// the object's path: "data", "data.agent", or "" for the top level.
func objectSchema(k event.Kind, in string) object {
	var required []string
	var properties object
	fields := event.Fields()
	for i := range fields {
		f := &fields[i]
		if f.In != in || !f.On(k) {
			continue
		}
		if f.Required(k) && f.Path() != "data" { // data is not listed as required, because data_base64 may replace it
			required = append(required, f.Name)
		}
		properties = append(properties, member{f.Name, fieldSchema(k, f)})
	}
	s := object{{"type", "object"}}
	if len(required) > 0 {
		s = append(s, member{"required", required})
	}
	return append(s, member{"properties", properties})
}

func fieldSchema(k event.Kind, f *event.Field) object {
	s := object{{"description", f.Doc + "."}}
	optional := !f.Required(k)
	switch f.Type {
	case event.TypeVersion:
		return append(s, member{"const", "1.0"})
	case event.TypeKind:
		return append(s, member{"const", event.DefaultTypePrefix + k.String()})
	case event.TypeTime:
		return append(s, typeOf("string", optional), member{"pattern", timePattern}, member{"not", lineEnd})
	case event.TypeName:
		s[0].value = fmt.Sprintf("%s. The maximum length is %d bytes of UTF-8.", f.Doc, event.MaxName)
		s = append(s, typeOf("string", optional))
		if !optional {
			s = append(s, member{"pattern", notBlank})
		}
		return append(s, member{"maxLength", event.MaxName})
	case event.TypeText, event.TypeBase64:
		return append(s, typeOf("string", optional))
	case event.TypeMedia, event.TypeLenient:
		return s
	case event.TypeBool:
		return append(s, typeOf("boolean", optional), member{"default", false})
	case event.TypeChoice:
		return s.join(choiceSchema(f, optional))
	case event.TypeScore:
		return append(s, typeOf("integer", optional), member{"minimum", 1}, member{"maximum", event.MaxScale})
	case event.TypeScale:
		return append(s, typeOf("integer", optional), member{"minimum", 2}, member{"maximum", event.MaxScale},
			member{"default", event.DefaultScale})
	case event.TypeTokens:
		return s.join(numberSchema("integer", event.MaxTokens))
	case event.TypeSeconds:
		return s.join(numberSchema("number", event.MaxSeconds))
	case event.TypeCost:
		return s.join(numberSchema("number", event.MaxCost))
	case event.TypeGrade:
		return s.join(numberSchema("number", 1))
	case event.TypeCurrency:
		return append(s, typeOf("string", true), member{"pattern", `^([A-Z]{3})?$`}, member{"not", lineEnd},
			member{"default", event.DefaultCurrency})
	case event.TypeObject:
		o := objectSchema(k, f.Path())
		o[0] = typeOf("object", optional || f.Path() == "data")
		if k == event.EvaluationGiven && f.Path() == "data" {
			o = append(o, requireLabelOrScore)
		}
		return s.join(o)
	}
	panic(fmt.Sprintf("BUG: no schema for fields of type %d", f.Type))
}

// requireLabelOrScore requires an evaluation to have a label, a score or both.
var requireLabelOrScore = member{"anyOf", []object{
	{{"required", []string{"label"}}, {"properties", object{{"label", object{{"type", "string"}, {"pattern", notBlank}}}}}},
	{{"required", []string{"score"}}, {"properties", object{{"score", object{{"type", "number"}}}}}},
}}

// numberSchema returns the schema for an optional, non-negative number.
func numberSchema(name string, maximum int) object {
	return object{typeOf(name, true), {"minimum", 0}, {"maximum", maximum}}
}

func choiceSchema(f *event.Field, optional bool) object {
	var values []any
	for _, v := range f.Values {
		values = append(values, v)
	}
	if optional {
		values = append(values, "", nil)
	}
	s := object{typeOf("string", optional), {"enum", values}}
	if f.Default != 0 {
		s = append(s, member{"default", f.Values[f.Default-1]})
	}
	return s
}

// typeOf returns the "type" keyword for a field. An optional field may also be null.
func typeOf(name string, optional bool) member {
	if optional {
		return member{"type", []string{name, "null"}}
	}
	return member{"type", name}
}

package schema

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Here the decoder and a validator that knows only the schemas read the same messages: the files of the decoder, and each field of
// the table with many values. A schema must be right for events of its kind, and must not take those of others.

// agree reports how the two judge payload, when they differ.
func agree(t interface {
	Helper()
	Errorf(string, ...any)
}, schemas map[event.Kind]*jsonschema.Schema, payload []byte) bool {
	t.Helper()
	var e event.Event
	decodeErr := event.NewDecoder(event.Config{}).Decode(nil, payload, &e)
	doc, err := jsonschema.UnmarshalJSON(strings.NewReader(string(payload)))
	if err != nil {
		t.Errorf("%s: %v", payload, err)
		return false
	}
	for k, s := range schemas {
		if err := s.Validate(doc); (err == nil) != (decodeErr == nil && e.Kind == k) {
			t.Errorf("%s\ndecoder: %v\nschema of %s: %v", payload, decodeErr, k, err)
			return false
		}
	}
	return decodeErr == nil
}

// beyondSchemas are the test messages whose names are too long in bytes, where a schema counts characters, and those whose score
// is above the scale.
var beyondSchemas = map[string]bool{
	"invalid_value-source-too_long_bytes.json":     true,
	"invalid_value-source-too_long_unescaped.json": true,
	"invalid_value-data.score-six.json":            true,
	"invalid_value-data.score-above_scale.json":    true,
	"invalid_value-data.score-ten.json":            true,
}

// farExponent matches a number that the validator has no value for, and panics on.
var farExponent = regexp.MustCompile(`[0-9][eE][+-]?[0-9]{7}`)

// TestSchemasAgreeWithDecode on all well-formed messages in the decoder's test data.
func TestSchemasAgreeWithDecode(t *testing.T) {
	schemas := compile(t)
	paths, err := filepath.Glob("../testdata/*/*.json")
	require.False(t, err != nil || len(paths) == 0, "no test data", err)
	for _, path := range paths {
		name := filepath.Base(path)
		if strings.HasPrefix(name, "malformed") || beyondSchemas[name] {
			continue
		}
		payload, err := os.ReadFile(path)
		require.NoError(t, err)
		if !farExponent.Match(payload) {
			agree(t, schemas, payload)
		}
	}
}

// literals are JSON values of which each is right for some field and wrong for most. Words are those of all fields that are one of some.
func literals(words bool) []string {
	list := []string{
		`null`, `true`, `false`, `[]`, `["x"]`, `{}`, `""`, `" "`, `"x"`, `"1.0"`, `"\n"`,
		`0`, `1`, `3`, `5`, `6`, `-1`, `-0`, `5.0`, `5e0`, `50e-1`, `0.05E+2`, `5.5`, `1e-1`, `1e3`, `0.99999999999999999999`, `5.00000000000000000001`,
		`9007199254740992`, `9007199254740993`, `1000000`, `1e6`, `1000000.0000000001`, `1e9`, `1000000000.0000001`, `0.0000005`, `1.00000000000000000001`, `-1e-9`,
		`"EUR"`, `"eur"`, `"EURO"`, `"EUR\n"`,
		`{"id":"a"}`, `{"id":""}`, `{"id":null}`, `{"id":7}`, `{"id":"a","name":null,"kind":null}`, `{"id":"a","name":"","kind":""}`,
		`{"id":"a","name":"n","kind":"workflow"}`, `{"id":"a","kind":"Agent"}`, `{"id":"a","name":7}`, `{"id":"a","x":7}`,
		`"` + strings.Repeat("n", event.MaxName) + `"`, `"` + strings.Repeat("n", event.MaxName+1) + `"`,
		`"application/json"`, `"Text/JSON ; charset=utf-8"`, `"application/vnd.x+json"`, `"application/json\n"`, `"json"`, `"application/jsonx"`, `"application/json;\n"`,
		`"application/octet-stream"`, `"bot.custom"`, `"bot.chat.started"`, `"chat.started"`,
		`"2026-03-01T09:00:00Z"`, `"2026-03-01T09:00:00"`, `"2026-03-01t09:00:00.5z"`, `"2026-03-01T09:00:00,5Z"`, `"2026-03-01T09:00:00.Z"`, `"2026-03-01T09:00:00Z\n"`,
		`"2026-03-01 09:00:00Z"`, `"2026-03-01T24:00:00Z"`, `"2026-03-01T23:59:60Z"`, `"2026-03-01T23:59:61Z"`, `"2026-03-01T23:60:00Z"`, `"26-03-01T09:00:00Z"`,
		`"2026-03-01T09:00:00+23:59"`, `"2026-03-01T09:00:00+24:00"`, `"2026-03-01T09:00:00-00:60"`, `"2026-03-01T09:00:00+0100"`, `"02026-03-01T09:00:00Z"`,
	}
	for _, data := range []string{
		`null`, `[]`, `7`, `{`, ` {"bot":"b","channel":"web","chat":"c","user":"u"} `, `{"bot":"b","channel":"web","event":"x"}`, `{"bot":7}`,
		`{"bot":"b","channel":"web","chat":"c","user":"u","message":"m","rating":"positive","score":1,"element":"link","event":"e","agent":{"id":"a"}}`,
	} {
		packed := base64.StdEncoding.EncodeToString([]byte(data))
		list = append(list, `"`+packed+`"`, `"`+packed+`\n"`, `"`+packed[1:]+`"`, `"`+packed[:len(packed)-1]+`"`)
	}
	if !words {
		return list
	}
	for _, f := range event.Fields() {
		for _, v := range f.Values {
			list = append(list, `"`+v+`"`, `"`+strings.ToUpper(v)+`"`)
		}
	}
	return list
}

// dates are the days at the ends of months, in years that are leap years and in others.
func dates() (list []string) {
	for _, year := range []string{"0000", "0004", "0100", "1900", "2000", "2023", "2024", "2100", "2400", "9996", "9999"} {
		for _, day := range []string{"00-01", "01-00", "01-31", "01-32", "02-28", "02-29", "02-30", "04-30", "04-31", "06-31", "09-31", "11-31", "12-31", "13-01"} {
			list = append(list, `"`+year+"-"+day+`T09:00:00Z"`)
		}
	}
	return list
}

// TestFieldsWithAllValues: of an event that has all fields of its kind one is put to each literal, or left out; with
// data as such and in data_base64. One kind stands for all that treat a field alike.
func TestFieldsWithAllValues(t *testing.T) {
	schemas := compile(t)
	type treatment struct {
		field        int
		on, required bool
	}
	seen := map[treatment]bool{}
	accepted, all := 0, 0
	for _, k := range event.Kinds() {
		for i, f := range event.Fields() {
			as := treatment{i, f.On(k), f.Required(k)}
			if seen[as] {
				continue
			}
			seen[as] = true
			values := append(literals(f.Type == event.TypeChoice || !testing.Short()), "")
			if !as.on {
				values = []string{"", `null`, `7`, `"x"`, `[]`, `{}`} // of an unknown field, all are right
			}
			if f.Type == event.TypeTime {
				values = append(values, dates()...)
			}
			for _, v := range values {
				for _, packed := range []bool{false, true} {
					if all++; packed && testing.Short() && all%8 != 0 { // it is unpacked in one way for all
						continue
					}
					if agree(t, map[event.Kind]*jsonschema.Schema{k: schemas[k]}, full(k, f.Path(), v, packed)) {
						accepted++
					}
				}
			}
			if t.Failed() {
				return
			}
		}
	}
	t.Logf("%d messages, %d accepted", all, accepted)
}

// full is an event of kind k with each field of the table, of whatever kind, and v in the one at path, which is left out
// where v is empty. Packed, its data is in data_base64.
func full(k event.Kind, path, v string, packed bool) []byte {
	agent := members("data.agent", path, v, k, nil)
	data := members("data", path, v, k, map[string]string{"agent": agent})
	parts := map[string]string{"data": data, "data_base64": `null`}
	if packed {
		b := base64.StdEncoding.EncodeToString([]byte(data))
		parts = map[string]string{"data": `null`, "data_base64": `"` + b + `"`}
	}
	return []byte(members("", path, v, k, parts))
}

func members(in, path, v string, k event.Kind, parts map[string]string) string {
	var list []string
	for _, f := range fieldsFor(k) {
		value := usual(&f, k)
		if part, ok := parts[f.Name]; ok && f.In == in {
			value = part
		}
		if f.Path() == path {
			value = v
		}
		if f.In == in && value != "" {
			list = append(list, fmt.Sprintf("%q:%s", f.Name, value))
		}
	}
	return "{" + strings.Join(list, ",") + "}"
}

// fieldsFor has one field of each path: that of kind k, where it has one.
func fieldsFor(k event.Kind) (list []event.Field) {
	at := map[string]int{}
	for _, f := range event.Fields() {
		i, twice := at[f.Path()]
		switch {
		case !twice:
			at[f.Path()] = len(list)
			list = append(list, f)
		case f.On(k):
			list[i] = f
		}
	}
	return list
}

// usual is a right value.
func usual(f *event.Field, k event.Kind) string {
	switch f.Type {
	case event.TypeVersion:
		return `"1.0"`
	case event.TypeKind:
		return `"bot.` + k.String() + `"`
	case event.TypeTime:
		return `"2026-03-01T09:00:00Z"`
	case event.TypeBool:
		return `true`
	case event.TypeChoice:
		return `"` + f.Values[0] + `"`
	case event.TypeScore:
		return `1`
	case event.TypeScale:
		return fmt.Sprint(event.MaxScale) // or a schema would have to compare them
	case event.TypeMedia:
		return `"application/json"`
	case event.TypeTokens, event.TypeSeconds, event.TypeCost, event.TypeGrade:
		return `1`
	case event.TypeCurrency:
		return `"EUR"`
	}
	return `"x"`
}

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
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// These tests feed the same messages to the decoder and to a JSON Schema validator. The messages
// are the decoder's test data and many generated values for each field. A schema must accept
// exactly the valid events of its own kind.

// checkAgreement fails the test if the decoder and the schemas disagree about payload. It reports
// whether both accept the payload.
func checkAgreement(t interface {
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

// undetectableBySchema lists the invalid test messages that a schema cannot reject. Either a name
// is too long in bytes but not in characters, or a score exceeds its scale.
var undetectableBySchema = map[string]bool{
	"invalid_value-source-too_long_bytes.json":     true,
	"invalid_value-source-too_long_unescaped.json": true,
	"invalid_value-data.score-six.json":            true,
	"invalid_value-data.score-above_scale.json":    true,
	"invalid_value-data.score-ten.json":            true,
}

// hugeExponent matches numbers that the validator cannot represent and that make it panic.
var hugeExponent = regexp.MustCompile(`[0-9][eE][+-]?[0-9]{7}`)

// This test uses the well-formed messages in the decoder's test data.
func TestSchemasAgreeWithDecode(t *testing.T) {
	schemas := compile(t)
	paths, err := filepath.Glob("../testdata/*/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, paths, "no test data")
	for _, path := range paths {
		name := filepath.Base(path)
		if strings.HasPrefix(name, "malformed") || undetectableBySchema[name] {
			continue
		}
		payload, err := os.ReadFile(path)
		require.NoError(t, err)
		if !hugeExponent.Match(payload) {
			checkAgreement(t, schemas, payload)
		}
	}
}

// literals returns JSON values to try in every event field. Most are valid for only a few fields.
// If withEnumValues is true, the list also has the values of all enum fields.
func literals(withEnumValues bool) []string {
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
		encoded := base64.StdEncoding.EncodeToString([]byte(data))
		list = append(list, `"`+encoded+`"`, `"`+encoded+`\n"`, `"`+encoded[1:]+`"`, `"`+encoded[:len(encoded)-1]+`"`)
	}
	if !withEnumValues {
		return list
	}
	for _, f := range event.Fields() {
		for _, v := range f.Values {
			list = append(list, `"`+v+`"`, `"`+strings.ToUpper(v)+`"`)
		}
	}
	return list
}

// dates returns timestamps around the ends of months, in leap years and in other years.
func dates() (list []string) {
	for _, year := range []string{"0000", "0004", "0100", "1900", "2000", "2023", "2024", "2100", "2400", "9996", "9999"} {
		for _, day := range []string{"00-01", "01-00", "01-31", "01-32", "02-28", "02-29", "02-30", "04-30", "04-31", "06-31", "09-31", "11-31", "12-31", "13-01"} {
			list = append(list, `"`+year+"-"+day+`T09:00:00Z"`)
		}
	}
	return list
}

// The test starts from a valid event and changes one field at a time, either by omitting it or by
// trying many JSON values. It sends each variant once in data and once in data_base64. To save
// time, it skips a kind if an earlier kind has the same rules for the field.
func TestSchemasAgreeWithDecodeOnEachFieldValue(t *testing.T) {
	testutil.Slow(t)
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
				values = []string{"", `null`, `7`, `"x"`, `[]`, `{}`} // any value is valid for an unknown field
			}
			if f.Type == event.TypeTime {
				values = append(values, dates()...)
			}
			for _, v := range values {
				for _, encoded := range []bool{false, true} {
					// In short mode, try only a sample of the base64 variants, because base64
					// decoding is the same for every field.
					if all++; encoded && testing.Short() && all%8 != 0 {
						continue
					}
					if checkAgreement(t, map[event.Kind]*jsonschema.Schema{k: schemas[k]}, eventWithField(k, f.Path(), v, encoded)) {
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

// eventWithField returns a JSON event of kind k in which the field at path has the JSON value v. If
// v is empty, that field is omitted. The other fields of all kinds are present, with valid values.
// If encoded is true, the data is sent in data_base64.
func eventWithField(k event.Kind, path, v string, encoded bool) []byte {
	agent := members("data.agent", path, v, k, nil)
	data := members("data", path, v, k, map[string]string{"agent": agent})
	parts := map[string]string{"data": data, "data_base64": `null`}
	if encoded {
		b := base64.StdEncoding.EncodeToString([]byte(data))
		parts = map[string]string{"data": `null`, "data_base64": `"` + b + `"`}
	}
	return []byte(members("", path, v, k, parts))
}

func members(in, path, v string, k event.Kind, parts map[string]string) string {
	var list []string
	for _, f := range fieldsFor(k) {
		value := validValue(&f, k)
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

// fieldsFor returns all fields, without duplicate paths. If two fields share a path, such as
// data.score, it prefers the field that kind k uses.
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

// validValue returns a valid JSON value for f.
func validValue(f *event.Field, k event.Kind) string {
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
		return fmt.Sprint(event.MaxScale) // every score fits the largest scale, which matters because a schema cannot compare the two
	case event.TypeMedia:
		return `"application/json"`
	case event.TypeTokens, event.TypeSeconds, event.TypeCost, event.TypeGrade:
		return `1`
	case event.TypeCurrency:
		return `"EUR"`
	}
	return `"x"`
}

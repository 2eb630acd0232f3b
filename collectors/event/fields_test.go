package event

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// The golden file has one JSON event of each kind, with every field of that kind set. Below each
// event, the file lists the required fields and the decoded values. The test also checks that
// encoding each decoded event reproduces the JSON.
func TestFieldsOfEachKindMatchGoldenFile(t *testing.T) {
	const file = "testdata/kinds.txt"
	content := testutil.ReadText(t, file)
	var have strings.Builder
	kinds := map[Kind]bool{}
	for block := range strings.SplitSeq(strings.TrimSpace(content), "\n\n") {
		line, _, _ := strings.Cut(block, "\n")
		var e Event
		require.NoError(t, NewDecoder(Config{}).Decode(nil, []byte(line), &e), line)
		kinds[e.Kind] = true
		require.Equal(t, line, string(e.AppendJSON(nil, "")), "encoding must reproduce the input")
		fmt.Fprintf(&have, "%s\nrequires %s\nis%s\n\n", line, strings.Join(requiredFields(t, line), " "), formatNonZeroFields("", reflect.ValueOf(e)))
	}
	require.Len(t, kinds, len(Kinds()), "write an event of each kind into %s", file)
	golden.File(t, file, have.String())
}

// formatNonZeroFields lists the non-zero fields of a struct, including nested structs.
func formatNonZeroFields(path string, v reflect.Value) (text string) {
	for i := range v.NumField() {
		name, f := path+v.Type().Field(i).Name, v.Field(i)
		switch {
		case f.Kind() == reflect.Struct:
			text += formatNonZeroFields(name+".", f)
		case !f.IsZero():
			text += fmt.Sprintf(" %s=%v", name, f)
		}
	}
	return text
}

// requiredFields returns the paths of the fields whose removal makes the decoder reject the event,
// in validation order.
func requiredFields(t *testing.T, line string) (paths []string) {
	t.Helper()
	for _, f := range Fields() {
		var e map[string]any
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		in := e
		for _, name := range strings.Split(f.In, ".") {
			if object, ok := in[name].(map[string]any); ok {
				in = object
			}
		}
		if _, ok := in[f.Name]; !ok || slices.Contains(paths, f.Path()) {
			continue
		}
		delete(in, f.Name)
		without, err := json.Marshal(e, jsontext.WithIndent(" "))
		require.NoError(t, err)
		var got Event
		if err := NewDecoder(Config{}).Decode(nil, without, &got); err != nil && f.Name != "specversion" {
			require.EqualError(t, err, "missing_field: "+f.Path())
			paths = append(paths, f.Path())
		}
	}
	return paths
}

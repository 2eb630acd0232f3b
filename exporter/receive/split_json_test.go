package receive

import (
	"bytes"
	"encoding/json/jsontext"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBracketMatcherSkipsEveryKindOfWhitespace(t *testing.T) {
	for _, body := range []string{" \t\r\n{} \t\r\n{} \t\r\n", " [\n\t{},\r\n\t{} ]\n"} {
		objects, ok := splitObjects([]byte(body))
		require.True(t, ok, "%q", body)
		require.Equal(t, [][]byte{[]byte("{}"), []byte("{}")}, objects)
	}
}

// FuzzValues compares the fast bracket matcher with the strict JSON parser.
func FuzzValues(f *testing.F) {
	for _, body := range []string{`{}`, `[{"a": "}\""}, {"b": [1, {}]}]`, "{}\n{\"a\": 1}\r\n", "[]", "]", `{}]`, `[{}`, `[{},]`, `[{} {}]`, `{},{}`, `[[{}]]`, `{"a": "\`, ` `} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		quick, ok := splitObjects(body)
		if !ok {
			return
		}
		for _, one := range quick {
			if !jsontext.Value(one).IsValid() {
				return // the caller's decoder reports invalid objects
			}
		}
		require.Equal(t, splitStrict(body), quick)
		require.NotEmpty(t, bytes.TrimSpace(body))
	})
}

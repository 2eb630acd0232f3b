package event

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Releases up to 0.4.0 ignored the key, so they counted an event whatever its value was.
func TestNoValueOfSegmentRejectsAnEvent(t *testing.T) {
	long := strings.Repeat("é", MaxName)
	for value, want := range map[string]struct {
		segment string
		ignored bool
	}{
		`"acme"`: {segment: "acme"}, `" acme \t eu "`: {segment: "acme eu"}, `"\u0061"`: {segment: "a"}, `"` + long + `"`: {segment: long},
		`42`: {segment: "42"}, `-1.50`: {segment: "-1.50"}, `1e400`: {segment: "1e400"}, `9007199254740993`: {segment: "9007199254740993"},
		`""`: {}, `" "`: {}, `null`: {},
		`true`: {ignored: true}, `false`: {ignored: true}, `[]`: {ignored: true}, `["a"]`: {ignored: true},
		`{}`: {ignored: true}, `{"bot":1,"segment":"a"}`: {ignored: true},
	} {
		data := `{"bot":"b","channel":"web","event":"x","segment":` + value
		const envelope = `{"specversion":"1.0","id":"e","source":"s","type":"bot.custom","data":`
		for mode, m := range map[string]message{
			"structured":    {payload: []byte(envelope + data + `}}`)},
			"with an array": {payload: []byte(envelope + data + `,"tags":["a"]}}`)},
			"binary":        {header: "ce-specversion:1.0\nce-id:e\nce-source:s\nce-type:bot.custom\n", payload: []byte(data + `}`)},
		} {
			t.Run(mode+" "+value, func(t *testing.T) {
				checkDecode(t, parseHeader(m.header), m.payload)
				d, e := NewDecoder(Config{}), Event{}
				require.NoError(t, d.Decode(parseHeader(m.header), m.payload, &e))
				require.Equal(t, want.segment, e.Segment)
				require.Equal(t, want.ignored, d.IgnoredSegment())
			})
		}
	}
}

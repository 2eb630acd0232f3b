package eventfile

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// decoderOf returns a decoder for a program in which the function event translates a message such as {"c": 1}.
func decoderOf(t *testing.T, program string) *mapping.Decoder {
	t.Helper()
	p, err := mapping.Parse(`def event: {type: "message.user", bot: "b", channel: "web", chat: .c, user: "u"}; ` + program)
	require.NoError(t, err)
	return mapping.NewDecoder(p, config.Defaults().Events)
}

func arrayOfChats(n int) string {
	elements := make([]string, n)
	for i := range elements {
		elements[i] = fmt.Sprintf(`{"c":%d}`, i)
	}
	return "[" + strings.Join(elements, ",") + "]"
}

func TestArrayIsSplitOnlyIfTheProgramNeedsThat(t *testing.T) {
	const two, many = `[{"c":1},{"c":2}]`, maxSampleEvents + 1
	for name, c := range map[string]struct {
		program, file    string
		messages, events int
	}{
		"program for one message":    {`event`, two, 2, 2},
		"pretty-printed":             {`event`, "\uFEFF [\r\n {\r\n  \"c\": 1\r\n },\r\n {\"c\": 2}\r\n]\r\n", 2, 2},
		"program that skips arrays":  {`objects | event`, two, 2, 2},
		"wrong program":              {`.x | event`, two, 2, 0},
		"scalars":                    {`event`, `[null,"a\",]\\",{"c":1},7]`, 4, 1},
		"JSON in strings":            {`fromjson | event`, `["{\"c\":1}","{\"c\":2}"]`, 2, 2},
		"truncated":                  {`event`, `[{"c":1},{"c":2},{"c`, 3, 2},
		"array of batches":           {`.[] | event`, "[" + two + "," + two + "]", 2, 4},
		"a batch on each line":       {`event`, two + "\n" + two, 2, 0},
		"log line":                   {`event`, "[INFO] starting\n" + `{"c":1}`, 3, 1},
		"empty":                      {`event`, `[]`, 1, 0},
		"iteration":                  {`.[] | event`, two, 1, 2},
		"wrong iteration":            {`.[] | .x | event`, two, 1, 0},
		"map":                        {`map(event)[]`, two, 1, 2},
		"recursion":                  {`.. | objects | event`, two, 1, 2},
		"header":                     {`.[0] as $h | .[1:][] | $h | event`, two, 1, 1},
		"tuple":                      {`{c: .[1]} | event`, `["question",1]`, 1, 1},
		"largest message":            {`.[] | event`, arrayOfChats(many - 1), 1, many - 1},
		"large":                      {`event`, arrayOfChats(many), many, many},
		"large with map":             {`map(event)[]`, arrayOfChats(many), many, many},
		"large with a slice":         {`.[:8000][] | event`, arrayOfChats(many + 9), 1, 8000},
		"too large to combine":       {`unique[] | event`, arrayOfChats(many), 1, 0},
		"large with combined values": {`unique_by(.c % 3)[] | event`, arrayOfChats(many), 1, 3},
	} {
		t.Run(name, func(t *testing.T) {
			if len(c.file) > maxSampleEvents {
				testutil.Slow(t)
			}
			d := decoderOf(t, c.program)
			var messages, events int
			require.NoError(t, ReadForeign(strings.NewReader(c.file), d, func(_ int, m *stream.Message) error {
				messages++
				events += len(validEvents(d, *m))
				return nil
			}))
			require.Equal(t, c.messages, messages, "messages")
			require.Equal(t, c.events, events, "events")
		})
	}
}

func TestLargeArrayYieldsEventsBeforeItsEndIsRead(t *testing.T) {
	start := strings.NewReader(strings.TrimSuffix(arrayOfChats(2*maxSampleEvents), "]"))
	found, err := YieldsEvent(io.MultiReader(start, iotest.ErrReader(errors.New("read too far"))), decoderOf(t, "event"))
	require.NoError(t, err)
	require.True(t, found)
}

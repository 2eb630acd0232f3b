package eventfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestReadForeignSplitsAndUnwrapsMessages(t *testing.T) {
	const dumped = `{"Subject":"a.b","Reply":"$JS.ACK.S.c.1.7.1.1773480605000000000.0","Header":{"K":["v"]},"Data":"e30=","Sub":null}`
	for name, c := range map[string]struct {
		file string
		want []string
	}{
		"lines":              {"{\"a\":1}\r\n\r\n[{\"a\":2},{\"a\":3}]\n", []string{`1 {"a":1}`, `3 [{"a":2},{"a":3}]`}},
		"pretty-printed":     {"{\n  \"a\": [\n    {}\n  ]\n}\n[\n{}\n]", []string{"1 {\n  \"a\": [\n    {}\n  ]\n}", "6 [\n{}\n]"}},
		"truncated lines":    {"{\"a\":\n{\"a\":2}\n[{\"a\":1},\n[3]\n", []string{`1 {"a":`, `2 {"a":2}`, `3 [{"a":1},`, `4 [3]`}},
		"text":               {"starting\n{}", []string{"1 starting", "2 {}"}},
		"keys of envelopes":  {`{"subject":"a","data":{"b":1},"message":{}}`, []string{`1 {"subject":"a","data":{"b":1},"message":{}}`}},
		"nats sub --dump":    {dumped + "\x00" + dumped, []string{"1 {} on a.b map[K:[v]] 1773480605000000000", "1 {} on a.b map[K:[v]] 1773480605000000000"}},
		"nats stream get -j": {"{\n \"subject\":\"a\",\"seq\":2,\"hdrs\":\"TkFUUy8xLjANCks6IHYNCg0K\",\"data\":\"e30=\",\"time\":\"2026-03-14T09:30:05Z\"\n}", []string{"1 {} on a map[K:[v]] 1773480605000000000"}},
	} {
		var got []string
		require.NoError(t, ReadForeign(strings.NewReader(c.file), decoderOf(t, "empty"), func(line int, m *stream.Message) error {
			text := fmt.Sprintf("%d %s", line, m.Data)
			if m.Subject != "" {
				text += fmt.Sprintf(" on %s %v %d", m.Subject, m.Header, m.Time)
			}
			got = append(got, text)
			return nil
		}))
		assert.Equal(t, c.want, got, name)
	}
}

package inputfile

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
)

const (
	oneEvent = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"b","channel":"web","event":"sale"}}` + "\n"
	table    = "chat_id,timestamp,role,text\n1,2026-03-09T10:00:00Z,user,hi\n1,2026-03-09T10:00:02Z,bot,hello\n"

	jsonSpans    = `{"resourceSpans": []}` + "\n"
	binarySpans  = "\n\x0d\n\x00\x12\x09\x1a\x07example"
	consoleSpans = `{"name":"chat","context":{"trace_id":"0x1","span_id":"0x2"},"start_time":"2026-03-09T10:00:00Z"}` + "\n"
	tracedRow    = `{"name":"a","context":{"trace_id":"1","span_id":"2"},"chat_id":"1","timestamp":"2026-03-09T10:00:00Z",` +
		`"question":"hi","answer":"hello"}` + "\n"
)

func openInput(t *testing.T, in io.Reader) *File {
	t.Helper()
	f := &File{Name: "-", cfg: config.Defaults(), std: cli.Stdio{In: in, Err: io.Discard}, logger: slog.New(slog.DiscardHandler)}
	t.Cleanup(f.Close)
	require.NoError(t, f.Open(t.Context()))
	return f
}

func utf16(ascii string) string { return strings.Join(strings.Split(ascii, ""), "\x00") + "\x00" }

func TestOpenClassifiesByContent(t *testing.T) {
	for name, c := range map[string]struct {
		content string
		want    Kind
	}{
		"empty":                       {"", Events},
		"events":                      {oneEvent, Events},
		"events after a table":        {table + oneEvent, Events},
		"events with NUL separators":  {"\n" + oneEvent + "\x00" + oneEvent, Events},
		"plain text":                  {"The bot is starting.\n", Events},
		"CSV":                         {table, ChatLog},
		"UTF-16 after a blank line":   {utf16("\n" + table), ChatLog},
		"CSV that resembles protobuf": {"\n" + table + "1,2026-03-09T10:00:09Z,user,\x01\n", ChatLog},
		"rows with trace IDs":         {tracedRow, ChatLog},
		"OTLP in JSON":                {"\n" + jsonSpans, Traces},
		"OTLP in protobuf":            {binarySpans, Traces},
		"console exporter":            {consoleSpans, Traces},
	} {
		for _, extension := range []string{"", ".gz"} {
			t.Run(name+extension, func(t *testing.T) {
				var file bytes.Buffer
				require.NoError(t, cli.WithCompression(extension, &file, func(w io.Writer) error {
					_, err := io.WriteString(w, c.content)
					return err
				}))
				f := openInput(t, &file)
				require.Equal(t, c.want, f.Kind)
				require.Equal(t, name == "plain text", f.PlainTextError() != nil)
				if c.want != ChatLog {
					content, err := io.ReadAll(f.Content())
					require.NoError(t, err)
					require.Equal(t, c.content, string(content))
				}
			})
		}
	}
}

func TestOpenDoesNotWaitForInputAfterAnEvent(t *testing.T) {
	silent, writer := io.Pipe()
	defer writer.Close()
	f := openInput(t, io.MultiReader(strings.NewReader("Subscribing\n"), strings.NewReader(oneEvent), silent))
	require.Equal(t, Events, f.Kind)
}

func TestFileOfTracesIsNamedAsSuch(t *testing.T) {
	for _, content := range []string{jsonSpans, `{"resourceMetrics": []}` + "\n" + jsonSpans, utf16(jsonSpans), binarySpans, consoleSpans} {
		_, err := openInput(t, strings.NewReader(content)).Apply(t.Context(), collectors.New(collectors.Defaults()), count.FileOrder)
		require.ErrorContains(t, err, "standard input contains OpenTelemetry traces", "%q", content)
		require.Equal(t, content == binarySpans, errors.As(err, new(cli.UnreadableError)), "only binary input exits with 2")
	}
}

func TestEventsAfterTracesStillCount(t *testing.T) {
	f := openInput(t, strings.NewReader(jsonSpans+oneEvent))
	result, err := f.Apply(t.Context(), collectors.New(collectors.Defaults()), count.FileOrder)
	require.NoError(t, err)
	require.EqualValues(t, 1, result.Valid())
}

package inputfile

import (
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func TestMappingAppliesToAPossibleChatLogOnlyIfItYieldsAnEvent(t *testing.T) {
	const row = `{"chat_id":"1","timestamp":"2026-03-09T10:00:00Z","question":"hi","answer":"hello"}` + "\n"
	const quotedJSON = table + "1,2026-03-09T10:00:09Z,bot,\"see\n{\"\"a\"\": 1}\"\n"
	const noEvent, notJSON = "because the mapping yields no valid event from it", "because it does not start with JSON"
	own := `{"own":true,` + row[1:]
	cfg := config.Defaults()
	var err error
	cfg.Mapping, err = mapping.Parse(`select(.own) | {type: "message.user", bot: "b", channel: "web", chat: .chat_id, user: "u"}`)
	require.NoError(t, err)
	for name, c := range map[string]struct {
		content, column string
		testsMapping    bool
		want            Kind
		warning         string
	}{
		"JSON lines":            {content: row, want: ChatLog, warning: noEvent},
		"JSON array":            {content: "[" + row + "]", want: ChatLog, warning: noEvent},
		"CSV that quotes JSON":  {content: quotedJSON, want: ChatLog, warning: notJSON},
		"CSV":                   {content: table, want: ChatLog, warning: notJSON},
		"array after a comment": {content: "// export\n[" + own + "]", want: ChatLog, warning: notJSON},
		"CSV with named column": {content: table, column: "chat=chat_id", want: ChatLog},
		"plain text":            {content: "hello\n", want: Events},
		"traces":                {content: jsonSpans, want: Traces, warning: noEvent},
		"own messages":          {content: own, want: Events},
		"array of own messages": {content: "[" + own + "]", want: Events},
		"late first event":      {content: strings.Repeat(row, 2000) + own, want: Events},
		"other JSON":            {content: `{"a":1}`, want: Events},
		"mapping under test":    {content: row, testsMapping: true, want: Events},
		"named column":          {content: own, column: "chat=chat_id", want: ChatLog},
	} {
		for source, path := range map[string]string{"pipe": "-", "file": testutil.TempFile(t, "input", c.content)} {
			t.Run(name+" in a "+source, func(t *testing.T) {
				var stderr strings.Builder
				std := console.Stdio{In: strings.NewReader(c.content), Err: &stderr}
				f := &File{Name: path, Config: cfg, Std: std, Logger: slog.New(slog.DiscardHandler)}
				f.TestsMapping = c.testsMapping
				f.RequiresMapping = c.testsMapping
				defer f.Close()
				if c.column != "" {
					require.NoError(t, f.ChatLog.SetColumn(c.column))
				}
				require.NoError(t, f.Open(t.Context()))
				require.Equal(t, c.want, f.Kind)
				_, warning, _ := strings.Cut(stderr.String(), "without the mapping, ")
				reason, _, _ := strings.Cut(warning, ";")
				require.Equal(t, c.warning, reason, stderr.String())
				if c.want != ChatLog {
					content, err := io.ReadAll(f.Content(t.Context()))
					require.NoError(t, err)
					require.Equal(t, c.content, string(content))
				}
			})
		}
		if c.warning != "" {
			t.Run(name+" with the flag", func(t *testing.T) {
				f := &File{Name: testutil.TempFile(t, "input", c.content), RequiresMapping: true, Config: cfg, Logger: slog.New(slog.DiscardHandler)}
				defer f.Close()
				require.ErrorContains(t, f.Open(t.Context()), "--mapping.file does not fit the file, "+c.warning)
			})
		}
	}
}

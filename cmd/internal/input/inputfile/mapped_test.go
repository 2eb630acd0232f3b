package inputfile

import (
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestMappingAppliesToAPossibleChatLogOnlyIfItYieldsAnEvent(t *testing.T) {
	const row = `{"chat_id":"1","timestamp":"2026-03-09T10:00:00Z","question":"hi","answer":"hello"}` + "\n"
	const quotedJSON = table + "1,2026-03-09T10:00:09Z,bot,\"see\n{\"\"a\"\": 1}\"\n"
	own := `{"own":true,` + row[1:]
	cfg := config.Defaults()
	var err error
	cfg.Mapping, err = mapping.Parse(`select(.own) | {type: "message.user", bot: "b", channel: "web", chat: .chat_id, user: "u"}`)
	require.NoError(t, err)
	for name, c := range map[string]struct {
		content, column     string
		testsMapping, warns bool
		want                Kind
	}{
		"JSON lines":            {content: row, want: ChatLog, warns: true},
		"JSON array":            {content: "[" + row + "]", want: ChatLog, warns: true},
		"CSV that quotes JSON":  {content: quotedJSON, testsMapping: true, want: ChatLog},
		"traces":                {content: jsonSpans, want: Traces, warns: true},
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
				std := cli.Stdio{In: strings.NewReader(c.content), Err: &stderr}
				f := &File{Name: path, TestsMapping: c.testsMapping, cfg: cfg, std: std, logger: slog.New(slog.DiscardHandler)}
				defer f.Close()
				if c.column != "" {
					require.NoError(t, f.options.SetColumn(c.column))
				}
				require.NoError(t, f.Open(t.Context()))
				require.Equal(t, c.want, f.Kind)
				require.Equal(t, c.warns, strings.Contains(stderr.String(), "without the mapping"), stderr.String())
				if c.want != ChatLog {
					content, err := io.ReadAll(f.Content(t.Context()))
					require.NoError(t, err)
					require.Equal(t, c.content, string(content))
				}
			})
		}
	}
}

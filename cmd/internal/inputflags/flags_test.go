package inputflags

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func TestFollowUpCommandKeepsTheInputAndTheSettings(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	require.NoError(t, os.WriteFile("config.yml", []byte("{}"), 0o600))
	require.NoError(t, os.WriteFile("password", []byte("secret"), 0o600))
	for name, c := range map[string]struct {
		args []string
		want string
	}{
		"defaults": {nil, ""},
		"chat log": {
			[]string{"my log.csv", "--nats.url=nats://unused", "--column=chat=session id", "--role=agent=bot", "--date-order=dmy"},
			" --events='DIR/my log.csv' --column='chat=session id' --role=agent=bot --date-order=dmy",
		},
		"end of the period": {[]string{"--to=2026-03-02"}, " --to=2026-03-03T00:00:00Z"},
		"standard input":    {[]string{"-"}, " --events=-"},
		"settings": {
			[]string{"--time.zone=Europe/Rome", "--config.file=config.yml", "--channel=web", "--output=a.json"},
			" --channel=web --time.zone=Europe/Rome --config.file=DIR/config.yml",
		},
		"credentials": {
			[]string{"--nats.url=tls://nats:4222", "--nats.user=me", "--nats.password-file=password"},
			" --nats.url=tls://nats:4222 --nats.user=me --nats.password-file=DIR/password",
		},
		"partition": {[]string{"--partition=1/4", "--nats.partition-prefix=p"}, " --partition=1/4 --nats.partition-prefix=p"},
	} {
		t.Run(name, func(t *testing.T) {
			app := kingpin.New("bot-exporter", "")
			flags := Add(app.Command("why", ""), "error", cli.AnalysisCommand{Formats: []string{"text"}})
			_, err := app.Parse(append([]string{"why"}, c.args...))
			require.NoError(t, err)
			in, err := flags.NewEvents(console.Stdio{Err: io.Discard}, "test")
			require.NoError(t, err)
			require.EqualValues(t, 1_000_000, in.Budget, "the documented default of --max-events")
			want := cli.SuggestedProgram() + " verdict --bot=shop" + strings.ReplaceAll(c.want, "DIR", dir)
			next := flags.NewFollowUp(in, input.ReadResult{})
			require.Equal(t, want, next.Command("shop", "verdict"))
			require.NotContains(t, next.Check, "partition", "the check command has no such flags")
			require.Equal(t, in.File == nil, slices.Contains(strings.Fields(next.Check), "--nats"), next.Check)
		})
	}
}

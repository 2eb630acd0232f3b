package analysis

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/backfillcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatscmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/replay"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/reportcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdictcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/whycmd"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

var december = analysistest.December

func TestMain(m *testing.M) {
	// The variable keeps the chats command from making the garbage collector run more often for all later tests.
	if err := os.Setenv("GOGC", "400"); err != nil {
		panic(err)
	}
	debug.SetGCPercent(400)
	m.Run()
}

// backfillSize matches the numbers that change with every new metric.
var backfillSize = regexp.MustCompile(`(samples=|series=|size=")[\d.]+|\d{3,}( samples| series| bytes\n)`)

var commands = map[string]commandtest.Register{
	"backfill": backfillcmd.Command, "chats": chatscmd.Command, "replay": replay.Command, "report": reportcmd.Command,
	"verdict": verdictcmd.Command, "why": whycmd.Command,
}

func runCommand(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	return commandtest.Run(t, commands[args[0]], args...)
}

// checkTranscript runs the lines of a golden file that start with "$", in a directory with the analysistest.ExampleFiles. It replaces the
// word SERVER with the given address.
func checkTranscript(t *testing.T, name, server string) {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", name))
	require.NoError(t, err)
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	analysistest.EnterExampleDir(t)
	var got strings.Builder
	for line := range strings.Lines(string(want)) {
		command, isCommand := strings.CutPrefix(strings.TrimSpace(line), "$ ")
		if !isCommand {
			continue
		}
		output := commandtest.RunLine(t, commands[strings.Fields(command)[0]], strings.ReplaceAll(command, "SERVER", server))
		if server != "" {
			output = strings.ReplaceAll(output, server, "SERVER")
		}
		got.WriteString("\n" + line + backfillSize.ReplaceAllString(output, "${1}N$2"))
	}
	golden.File(t, path, got.String())
}

func TestCommandsOnFiles(t *testing.T) {
	for name, now := range map[string]time.Time{
		"backfill": december(10, 12, 0), "chats": december(10, 12, 0), "replay": december(10, 12, 0), "report": december(10, 12, 0),
		"verdict": december(10, 12, 0), "why": december(10, 12, 0),
		"three_hours_later": december(1, 11, 31), "minutes_later": december(3, 8, 17),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(now)) // sets the fake clock
				checkTranscript(t, name+".txt", "")
			})
		})
	}
}

func TestCommandsOnAStream(t *testing.T) {
	checkTranscript(t, "stream.txt", analysistest.ServeEvents(t, analysistest.ReleaseEvents()).URL())
}

package analysis

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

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

var logNoise = regexp.MustCompile(`time=\S+ (level=\S+) source=\S+`)

// runLine runs a command line, in which + stands for a space within an argument. It returns the output, the lines of standard
// error after "!", and the exit code. The line may end with "< FILE", and then with "| grep REGEXP" to filter the output.
func runLine(t *testing.T, line string) string {
	t.Helper()
	line, pattern, _ := strings.Cut(line, " | grep ")
	line, input, _ := strings.Cut(line, " < ")
	var stdin []byte
	if input != "" {
		var err error
		stdin, err = os.ReadFile(input)
		require.NoError(t, err)
	}
	args := strings.Fields(line)
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "+", " ")
	}
	app := kingpin.New("bot-exporter", "")
	_, command := map[string]func(*kingpin.Application) (string, cli.Command){
		"backfill": BackfillCommand, "chats": ChatsCommand, "replay": ReplayCommand, "report": ReportCommand,
		"verdict": VerdictCommand, "why": WhyCommand,
	}[args[0]](app)
	_, err := app.Parse(args)
	require.NoError(t, err, line)
	var stdout, stderr, text strings.Builder
	code, err := command(t.Context(), cli.Stdio{In: bytes.NewReader(stdin), Out: &stdout, Err: &stderr})
	filter := regexp.MustCompile(pattern)
	for printed := range strings.Lines(strings.ReplaceAll(stdout.String(), "\r", "")) {
		if filter.MatchString(printed) {
			text.WriteString(printed)
		}
	}
	for printed := range strings.Lines(logNoise.ReplaceAllString(stderr.String(), "$1")) {
		text.WriteString("! " + printed)
	}
	if errors.As(err, new(cli.UnreadableError)) {
		code = 2 // as in package main
	}
	if err != nil {
		fmt.Fprintf(&text, "exit code %d: %v\n", max(code, 1), err)
	} else if code != 0 {
		fmt.Fprintf(&text, "exit code %d\n", code)
	}
	dir, err := os.Getwd()
	require.NoError(t, err)
	return strings.NewReplacer(cli.SuggestedProgram(), "bot-exporter", dir, "DIR").Replace(text.String())
}

// checkTranscript runs the lines of a golden file that start with "$", in a directory with the exampleFiles. It replaces the
// word SERVER with the given address.
func checkTranscript(t *testing.T, name, server string) {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("testdata", name))
	require.NoError(t, err)
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	enterExampleDir(t)
	var got strings.Builder
	for line := range strings.Lines(string(want)) {
		command, isCommand := strings.CutPrefix(strings.TrimSpace(line), "$ ")
		if !isCommand {
			continue
		}
		output := runLine(t, strings.ReplaceAll(command, "SERVER", server))
		if server != "" {
			output = strings.ReplaceAll(output, server, "SERVER")
		}
		got.WriteString("\n" + line + backfillSize.ReplaceAllString(output, "${1}N$2"))
	}
	golden.File(t, path, got.String())
}

func enterExampleDir(t *testing.T) {
	t.Helper()
	t.Setenv("TZ", "")
	t.Chdir(t.TempDir())
	for name, content := range exampleFiles() {
		require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
	}
}

// december returns a time in the month of the examples.
func december(day, hour, minute int) time.Time {
	return time.Date(2025, 12, day, hour, minute, 0, 0, time.UTC)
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
	checkTranscript(t, "stream.txt", serveEvents(t, releaseEvents()).URL())
}

// Package commandtest runs the analysis commands in tests. Package analysistest has example events for them.
package commandtest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Register adds a command to an application, and returns the name of the command and the function that runs it.
type Register = func(*kingpin.Application) (string, cli.Command)

var logNoise = regexp.MustCompile(`time=\S+ (level=\S+) source=\S+`)

// RunLine runs a command line, in which + stands for a space within an argument. It returns the output, the lines of standard
// error after "!", and the exit code. The line may end with "< FILE", and then with "| grep REGEXP" to filter the output.
func RunLine(t *testing.T, register Register, line string) string {
	t.Helper()
	line, pattern, _ := strings.Cut(line, " | grep ")
	line, file, _ := strings.Cut(line, " < ")
	var stdin []byte
	if file != "" {
		var err error
		stdin, err = os.ReadFile(file)
		require.NoError(t, err)
	}
	args := strings.Fields(line)
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "+", " ")
	}
	var stdout, stderr, text strings.Builder
	code, err := execute(t, register, args, console.Stdio{In: bytes.NewReader(stdin), Out: &stdout, Err: &stderr})
	filter := regexp.MustCompile(pattern)
	for printed := range strings.Lines(strings.ReplaceAll(stdout.String(), "\r", "")) {
		if filter.MatchString(printed) {
			text.WriteString(printed)
		}
	}
	for printed := range strings.Lines(logNoise.ReplaceAllString(stderr.String(), "$1")) {
		text.WriteString("! " + printed)
	}
	if err != nil {
		fmt.Fprintf(&text, "exit code %d: %v\n", code, err)
	} else if code != 0 {
		fmt.Fprintf(&text, "exit code %d\n", code)
	}
	dir, err := os.Getwd()
	require.NoError(t, err)
	return strings.NewReplacer(cli.SuggestedProgram(), "bot-exporter", dir, "DIR").Replace(text.String())
}

// Run runs a command, and returns its exit code and its output. As in package main, an error is the last line of standard error.
func Run(t *testing.T, register Register, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errOut strings.Builder
	code, err := execute(t, register, args, console.Stdio{In: strings.NewReader(""), Out: &out, Err: &errOut})
	if err != nil {
		fmt.Fprintln(&errOut, "bot-exporter:", err)
	}
	return code, out.String(), errOut.String()
}

// execute runs a command, and returns its error and the exit code that package main would choose.
func execute(t *testing.T, register Register, args []string, std console.Stdio) (int, error) {
	t.Helper()
	// The commands would take their time zone from TZ. Parallel tests cannot call t.Setenv.
	require.NoError(t, os.Unsetenv("TZ"))
	app := kingpin.New("bot-exporter", "")
	_, command := register(app)
	_, err := app.Parse(args)
	require.NoError(t, err, args)
	code, err := command(t.Context(), std)
	switch {
	case errors.As(err, new(console.UnreadableError)):
		return 2, err
	case err != nil:
		return max(code, 1), err
	}
	return code, nil
}

// NewInput returns the input that the flags select.
func NewInput(t *testing.T, args ...string) *input.Events {
	t.Helper()
	app := kingpin.New("test", "")
	flags := inputflags.Add(app.Command("read", ""), "warn", cli.AnalysisCommand{})
	_, err := app.Parse(append([]string{"read"}, args...))
	require.NoError(t, err)
	in, err := flags.NewEvents(console.Stdio{Err: io.Discard}, "test")
	require.NoError(t, err)
	return in
}

// RunScript runs a command on the events of a script, and returns its standard output and its exit code.
func RunScript(t *testing.T, s *analysistest.Script, register Register, args ...string) (string, int, error) {
	t.Helper()
	app := kingpin.New("", "")
	name, command := register(app)
	if _, err := app.Parse(append([]string{name, "--events=-"}, args...)); err != nil {
		return "", 2, err
	}
	var out bytes.Buffer
	code, err := command(t.Context(), console.Stdio{In: strings.NewReader(s.String()), Out: &out, Err: io.Discard})
	return out.String(), code, err
}

// ScriptOutput is like RunScript for a command that must succeed.
func ScriptOutput(t *testing.T, s *analysistest.Script, register Register, args ...string) string {
	t.Helper()
	out, code, err := RunScript(t, s, register, args...)
	require.NoError(t, err)
	require.Zero(t, code)
	return out
}

// NATSFlags returns the flags that select the default stream on a connection.
func NATSFlags(conn jetstream.Config) []string {
	return cli.ConnectionFlags(conn, analysistest.StreamInput(conn, 0).Stream)
}

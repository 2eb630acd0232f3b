package cli

import (
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"
)

// parse adds flags to a command named run, and parses args as the program does.
func parse[F any](t *testing.T, add func(FlagSet) F, args ...string) F {
	t.Helper()
	flags, err := tryParse(add, args...)
	require.NoError(t, err)
	return flags
}

func tryParse[F any](add func(FlagSet) F, args ...string) (F, error) {
	app := kingpin.New("bot-exporter", "").DefaultEnvars()
	cmd := app.Command("run", "")
	flags := add(cmd)
	MakeFlagsLenient(cmd)
	_, err := app.Parse(append([]string{"run"}, args...))
	return flags, err
}

type warningList []string

func (w *warningList) add(text string) { *w = append(*w, text) }

func enterTempDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	t.Chdir(dir)
	return dir
}

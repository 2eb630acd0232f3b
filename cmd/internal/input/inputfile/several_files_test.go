package inputfile

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/console"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

func writeFile(t *testing.T, name, content string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
	require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
}

// openArguments opens the file that the arguments of a command select. Messages and logs go to stderr.
func openArguments(t *testing.T, cfg config.Config, stderr io.Writer, args ...string) (*File, error) {
	t.Helper()
	app := kingpin.New("", "")
	flags := cli.AddAnalysisFlags(app.Command("read", ""), cli.AnalysisCommand{})
	_, err := app.Parse(append([]string{"read"}, args...))
	require.NoError(t, err)
	f, err := New(flags, cfg, console.Stdio{Err: stderr}, slog.New(slog.NewTextHandler(stderr, nil)))
	if f == nil || err != nil {
		return nil, err
	}
	t.Cleanup(f.Close)
	return f, f.Open(t.Context())
}

func TestAdviceForSeveralFiles(t *testing.T) {
	path, err := filepath.Abs("testdata/several_files.txt")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	for name := range strings.FieldsSeq(`csv/a.csv csv/b.csv csv/c.csv gz/a.csv.GZ zst/a.json.zst none/a.txt none/b.csv/c.txt a=b/a.csv -a/a.tsv
mixed/a.json mixed/b/1.csv mixed/c/2.csv mixed/.git/3.csv mixed/c/.4.csv deep/1/2/3/4/5/a.csv deep/1/2/3/4/5/6/b.csv
tie/a.csv tie/b.json export-unzipped`) {
		writeFile(t, name, "")
	}
	writeFile(t, "little/a.csv", "\xff\xfea\x00")
	writeFile(t, "big/a.csv", "\xfe\xff\x00a")
	var zipped strings.Builder
	archive := zip.NewWriter(&zipped)
	require.NoError(t, archive.AddFS(os.DirFS("mixed")))
	require.NoError(t, archive.Close())
	writeFile(t, "in/export.zip", zipped.String())
	writeFile(t, "broken.zip", zipped.String()[:60])

	var out strings.Builder
	for _, args := range []string{
		"csv/", "gz", "zst", "none", "a=b", "./-a", "mixed", "deep", "tie", "little", "big", "in/export.zip", "broken.zip", "missing",
		"csv/a.csv csv/b.csv csv/c.csv", "csv/a.csv csv/c.csv", "csv/a.csv missing", "little/a.csv a=b/a.csv", "mixed/c/.4.csv mixed/c/2.csv",
	} {
		_, err := openArguments(t, config.Defaults(), io.Discard, strings.Fields(args)...)
		fmt.Fprintf(&out, "== %s (unreadable: %t)\n%v\n", args, errors.As(err, new(console.UnreadableError)), err)
	}
	golden.File(t, path, strings.ReplaceAll(out.String(), cli.SuggestedProgram(), "bot-exporter"))
}

func TestVeryManyFilesAreCombinedInALoop(t *testing.T) {
	require.Equal(t, "awk 1 *", fileSet{names: make([]string, 2000), words: "*"}.printCommand())
	require.Equal(t, `for f in *; do cat "$f"; echo; done`, fileSet{names: make([]string, 2001), words: "*"}.printCommand())
}

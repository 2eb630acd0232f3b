package inputflags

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
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/input/inputfile"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func writeFile(t *testing.T, name, content string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
	require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
}

// openArguments opens the file that the arguments of a command select. Messages and logs go to stderr.
func openArguments(t *testing.T, cfg config.Config, stderr io.Writer, args ...string) (*inputfile.File, error) {
	t.Helper()
	app := kingpin.New("", "")
	flags := cli.AddAnalysisFlags(app.Command("read", ""), cli.AnalysisCommand{})
	_, err := app.Parse(append([]string{"read"}, args...))
	require.NoError(t, err)
	f, err := NewFile(flags, &cli.SettingFlags{}, cfg, console.Stdio{Err: stderr}, slog.New(slog.NewTextHandler(stderr, nil)))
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

func TestFlagsAndSettingsApplyToAChatLog(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "shop.csv", "chat_id,ref,timestamp,role,text\n1,r,03/04/2026 10:00:00,user,hi\n1,r,03/04/2026 10:00:02,zed,hello\n")
	cfg := config.Defaults()
	cfg.KPIs.Session.Location = time.FixedZone("JST", 9*3600)
	for flags, want := range map[string]string{
		"--date-order=dmy": "2026-04-03 01:00:02 shop web 1 message.bot",
		"--date-order=mdy --bot=bank --channel=sms --column=chat=ref": "2026-03-04 01:00:02 bank sms r message.bot",
	} {
		f, err := openArguments(t, cfg, io.Discard, strings.Fields("shop.csv --role=zed=bot "+flags)...)
		require.NoError(t, err)
		set := collectors.New(cfg.KPIs)
		var last string
		set.OnFact(func(f *session.Fact) {
			if e := f.Event; e != nil {
				last = fmt.Sprintf("%s %s %s %s %s", time.Unix(0, set.Clock()).UTC().Format(time.DateTime), e.Bot, e.Channel, e.Chat, e.Kind)
			}
		})
		result, err := f.Apply(t.Context(), set, count.TimeOrder)
		require.NoError(t, err)
		require.EqualValues(t, 2, result.Messages)
		require.Equal(t, want, last)
	}
	writeFile(t, "events", "{}")
	for _, flag := range []string{"--column=nonsense", "--role=nonsense", "--date-order=nonsense"} {
		_, err := openArguments(t, cfg, io.Discard, "events", flag)
		require.ErrorContains(t, err, "nonsense")
		require.ErrorContains(t, err, strings.TrimSuffix(flag, "=nonsense"))
	}
}

func TestBotIsNamedAfterItsChatLog(t *testing.T) {
	for file, want := range map[string]string{"a/shop.csv.gz": "shop", "my.shop.json.zst": "my.shop", "-": "bot", ".csv": "bot", "/dev/fd/63": "bot"} {
		require.Equal(t, want, botName(file), file)
	}
}

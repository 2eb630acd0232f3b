package main

import (
	"archive/zip"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// writeExport writes three files to dir, and the same files to a zip archive next to it. The # in content becomes the file's number.
func writeExport(t *testing.T, dir, extension, content string) (files []string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "chats"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "manifest.json"), []byte("{}"), 0o600))
	for _, number := range []string{"1", "2", "3"} {
		name := filepath.Join(dir, "chats", "part "+number+extension)
		files = append(files, name)
		require.NoError(t, cli.WithOutput(name, nil, func(w io.Writer) error {
			_, err := io.WriteString(w, strings.ReplaceAll(content, "#", number))
			return err
		}))
	}
	require.NoError(t, cli.WithOutput(dir+".zip", nil, func(w io.Writer) error {
		archive := zip.NewWriter(w)
		require.NoError(t, archive.AddFS(os.DirFS(dir)))
		return archive.Close()
	}))
	return files
}

func TestAdviceForSeveralFilesWorksAsPasted(t *testing.T) {
	testutil.Slow(t)
	const (
		dir = "bot=Ann's $shop"
		csv = "chat_id,timestamp,role,text\nc#,2026-03-09T10:0#:00Z,user,hi\nc#,2026-03-09T10:0#:02Z,bot,hello"

		array = `[{"chat_id":"c#","timestamp":"2026-03-09T10:0#:00Z","role":"user","text":"hi"},` + "\n" +
			`{"chat_id":"c#","timestamp":"2026-03-09T10:0#:02Z","role":"bot","text":"hello"}]`
	)
	messages := strings.ReplaceAll(array, `"chat_id":"c#",`, "")
	for name, c := range map[string]struct{ extension, content string }{
		"CSV":                         {".csv", csv},
		"CSV from Excel":              {".csv", "\uFEFF" + strings.ReplaceAll(csv, "\n", "\r\n")},
		"CSV in UTF-16":               {".csv", "\xff\xfe" + strings.Join(strings.Split(csv, ""), "\x00") + "\x00"},
		"compressed CSV":              {".csv.gz", csv},
		"JSON arrays":                 {".json", array},
		"JSON with a byte-order mark": {".json", "\uFEFF" + array},
		"one chat per file":           {".json", `{"id":"c#","messages":` + messages + "}"},
		"one chat without an ID":      {".json", `{"messages":` + messages + "}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			files := writeExport(t, dir, c.extension, c.content)
			t.Run("glob", func(t *testing.T) { requireAdviceCountsChats(t, 3, files...) })
			t.Run("some files", func(t *testing.T) { requireAdviceCountsChats(t, 2, files[0], "--events="+files[1]) })
			t.Run("directory", func(t *testing.T) { requireAdviceCountsChats(t, 3, dir) })
			t.Run("zip", func(t *testing.T) {
				if _, err := exec.LookPath("unzip"); err != nil {
					t.Skip("unzip is not installed")
				}
				requireAdviceCountsChats(t, 3, dir+".zip")
			})
		})
	}
}

// requireAdviceCountsChats pastes the command that the error for the inputs suggests into a shell.
func requireAdviceCountsChats(t *testing.T, chats int, inputs ...string) {
	t.Helper()
	code, _, stderr := runProgram(t, "", append([]string{"replay", "--bot", "my shop"}, inputs...)...)
	require.Equal(t, 2, code, stderr)
	_, advice, found := strings.Cut(stderr, "run:\n")
	require.True(t, found, stderr)
	shell := exec.CommandContext(t.Context(), "sh", "-c", advice)
	shell.Env = append(os.Environ(), asProgram+"=1")
	out, err := shell.CombinedOutput()
	text := string(out)
	require.NoError(t, err, "%s%s", advice, text)
	require.EqualValues(t, chats, metricValue(text, "bot_chats_started_total"), advice)
	for _, sender := range []string{"user", "bot"} {
		require.Contains(t, text, fmt.Sprintf(`bot_messages_total{bot="my shop",channel="web",sender=%q} %d`, sender, chats))
	}
}

func TestAdviceForADirectoryRepeatsTheCommandWithoutCredentials(t *testing.T) {
	t.Chdir(t.TempDir())
	writeExport(t, "export", ".csv", "")
	for command, want := range map[string]string{
		"check export --explain --no-strict":                      "check --explain --no-strict -",
		"why BotSilent export/ --chat-url=http://a:b@host/{chat}": "why BotSilent --chat-url='http://host/{chat}' -",
		"report --events=export --nats.stream=A --format html":    "report --format=html -",
	} {
		var stderr strings.Builder
		require.Equal(t, 2, run(t.Context(), strings.Fields(command), nil, io.Discard, &stderr), command)
		require.Contains(t, stderr.String(), "To combine 3 of its 4 data files")
		require.Contains(t, stderr.String(), "\n  awk 1 export/*/*.csv | "+cli.SuggestedProgram()+" "+want+"\n")
	}
}

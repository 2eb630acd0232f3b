package main

import (
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// logNoise matches the timestamp and the source location of a log line, which vary between runs and
// builds.
var logNoise = regexp.MustCompile(`time=\S+ (level=\S+) source=\S+ `)

// transcript runs a bot-exporter command line in this process and returns all of its output as one
// string. Standard output comes first, then standard error with "! " before each line, and finally
// the exit code unless it is 0.
func transcript(t *testing.T, command string) string {
	t.Helper()
	var out, errOut strings.Builder
	code := run(t.Context(), strings.Fields(command), nil, &out, &errOut)
	text := strings.ReplaceAll(out.String(), "\r\n", "\n")
	dir, err := os.Getwd()
	require.NoError(t, err)
	paths := strings.NewReplacer(cli.SuggestedProgram(), "bot-exporter", dir, "DIR") // Suggested commands have absolute paths.
	for line := range strings.Lines(logNoise.ReplaceAllString(errOut.String(), "$1 ")) {
		text += "! " + paths.Replace(line)
	}
	if code != 0 {
		text += "exit code " + strconv.Itoa(code) + "\n"
	}
	return text
}

// This test runs the commands in testdata/commands.txtar and compares their output. A section whose
// name contains a space is a command line followed by its expected output. Any other section is an
// input file. If a name ends in "| text", only output lines that contain the text are compared. To
// add a command, add an empty section and run the test with UPDATE_GOLDEN=1.
func TestCommandTranscriptsMatchGoldenFile(t *testing.T) {
	const path = "testdata/commands.txtar"
	archive, err := txtar.ParseFile(path)
	require.NoError(t, err)
	absPath, err := filepath.Abs(path)
	require.NoError(t, err)
	snap, err := os.ReadFile("../../exporter/storage/testdata/format3.snap")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	t.Setenv("TZ", "")      // Commands take their time zone from TZ.
	t.Setenv("GOGC", "100") // Otherwise, the chats command would change the GC setting of the test process.
	require.NoError(t, os.MkdirAll("state/checkpoints", 0o700))
	other, damaged := []byte(string(snap)), []byte(string(snap))
	binary.LittleEndian.PutUint32(other[8:], 99)
	binary.LittleEndian.PutUint32(other[12:], crc32.Checksum(other[:12], crc32.MakeTable(crc32.Castagnoli)))
	damaged[len(damaged)/2] ^= 1
	for i, b := range [][]byte{other, snap, snap, {}, damaged} {
		name := "state/checkpoints/checkpoint-0000000000000000000" + strconv.Itoa(i+1) + "-00000000000000000007.snap"
		require.NoError(t, os.WriteFile(name, b, 0o600))
	}
	for i, f := range archive.Files {
		command, words, _ := strings.Cut(f.Name, " | ")
		if !strings.Contains(command, " ") {
			require.NoError(t, os.WriteFile(f.Name, f.Data, 0o600))
			continue
		}
		text := ""
		for line := range strings.Lines(transcript(t, command)) {
			if strings.Contains(line, words) {
				text += line
			}
		}
		if golden.Updating() {
			archive.Files[i].Data = []byte(text)
			continue
		}
		golden.Equal(t, path+": "+f.Name, string(f.Data), text)
	}
	if golden.Updating() {
		require.NoError(t, os.WriteFile(absPath, txtar.Format(archive), 0o600))
	}
}

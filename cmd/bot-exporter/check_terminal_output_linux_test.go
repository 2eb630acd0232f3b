package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// openTerminal returns both ends of a new pseudo-terminal.
func openTerminal(t *testing.T) (screen, terminal *os.File) {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("this system has no pseudo-terminals: %s", err)
	}
	t.Cleanup(func() { _ = screen.Close() })
	require.NoError(t, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	require.NoError(t, err)
	terminal, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	return screen, terminal
}

func TestCheckAbbreviatesFindingsOnATerminal(t *testing.T) {
	screen, terminal := openTerminal(t)
	code := make(chan int, 1)
	go func() {
		defer terminal.Close()
		code <- run(t.Context(), []string{"check", "-"}, strings.NewReader(repeatedMistakes()), terminal, io.Discard)
	}()
	shown, _ := io.ReadAll(screen) // Linux reports the end of the output as EIO.
	require.Equal(t, 1, <-code)
	require.Len(t, lines(string(shown)), 3+3+2, string(shown))
	require.Contains(t, lines(string(shown)), "17 similar lines not shown: hint: id and source are the same as in line …, so this event is a duplicate and is skipped if it arrives within dedup.window")
}

func TestCheckErasesTheProgressBarBeforeEachLine(t *testing.T) {
	screen, terminal := openTerminal(t)
	file := testutil.TempFile(t, "events.ndjson", "{}\n")
	code := make(chan int, 1)
	go func() {
		defer terminal.Close()
		code <- run(t.Context(), []string{"check", file}, nil, terminal, terminal)
	}()
	shown, _ := io.ReadAll(screen)
	require.Equal(t, 1, <-code)
	require.Contains(t, string(shown), "\r\x1b[Kline 1: ")
	require.Contains(t, string(shown), "\r\x1b[Kall events were rejected (1 not_cloudevent): ")
	require.Contains(t, string(shown), "\r\n1 event, 1 rejected, 0 hints")
}

func TestBackupIsNotWrittenToATerminal(t *testing.T) {
	_, terminal := openTerminal(t)
	defer terminal.Close()
	var errOut strings.Builder
	code := run(t.Context(), []string{"checkpoint", "backup", "--storage.path=" + t.TempDir()}, nil, terminal, &errOut)
	require.Equal(t, 2, code)
	require.Equal(t, "bot-exporter: cannot write a backup to a terminal; redirect the output with > backup.tar, and run kubectl exec or "+
		"docker exec without -t\n", errOut.String())
}

func TestBackupIsReadableOnlyByItsOwner(t *testing.T) {
	_, dir := stoppedExporter(t)
	out, err := os.Create(filepath.Join(t.TempDir(), "backup.tar"))
	require.NoError(t, err)
	defer out.Close()
	require.NoError(t, out.Chmod(0o644))

	require.Zero(t, run(t.Context(), []string{"checkpoint", "backup", "--storage.path=" + dir}, nil, out, io.Discard))

	info, err := out.Stat()
	require.NoError(t, err)
	require.EqualValues(t, 0o600, info.Mode().Perm())
}

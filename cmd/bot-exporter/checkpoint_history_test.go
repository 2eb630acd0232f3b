package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

func TestDamagedHistoryIsListedByVerifyAndLeftOutOfABackup(t *testing.T) {
	snap, err := os.ReadFile("../../exporter/storage/testdata/format3.snap")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	code, restored, text := runCommand(t, string(snap), "checkpoint", "restore", "-")
	require.Zero(t, code, text)
	require.Contains(t, restored, checkpointFiles(t, "data")[0])
	intact := checkpointFiles(t, "data")[0] + ": intact\n"
	require.Equal(t, intact, transcript(t, "checkpoint verify"))

	day := storage.HistoryPath("data/checkpoints", history.Label{Range: history.Range{From: 1, To: int64(time.Hour)}})
	require.NoError(t, os.MkdirAll(filepath.Dir(day), 0o700))
	require.NoError(t, os.WriteFile(day, []byte("damaged"), 0o600))
	require.Regexp(t, "^"+intact+regexp.QuoteMeta(day)+": the file is damaged.*\nexit code 1\n$", transcript(t, "checkpoint verify"))

	code, backup, text := runCommand(t, "", "checkpoint", "backup")
	require.Zero(t, code, text)
	require.Regexp(t, "^bot-exporter: "+storage.ErrSkippedDay.Error(), text)
	require.NoError(t, os.WriteFile("backup.tar", []byte(backup), 0o600))
	require.Equal(t, "backup.tar: intact\n", transcript(t, "checkpoint verify backup.tar"))
}

func TestBackupSaysHowRecentItIs(t *testing.T) {
	var info storage.BackupInfo
	info.Seq = 1
	info.Time = time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC).UnixNano()
	var text strings.Builder
	describeBackup(&text, info)
	require.Equal(t, "backed up the checkpoint at sequence 1, which includes the events stored until 2026-03-02T08:00:00Z\n", text.String())
}

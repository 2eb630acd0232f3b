package main

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// stoppedExporter returns the NATS URL and the storage path of a stopped exporter that has written
// checkpoints after 200 and 500 messages.
func stoppedExporter(t *testing.T) (url, dir string) {
	t.Helper()
	url, nc := startBroker(t)
	p, dir := newProducer(t, nc, 1000), t.TempDir()
	for i, n := range []int{200, 300} {
		p.publish(n)
		d := startServe(t, "--nats.url="+url, "--storage.path="+dir)
		d.waitForSequence(uint64(200 + 300*i))
		require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	}
	return url, dir
}

func checkpointFiles(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "checkpoints", "*.snap"))
	require.NoError(t, err)
	return files
}

func TestServeFallsBackToAnOlderCheckpointIfTheNewestIsDamaged(t *testing.T) {
	url, dir := stoppedExporter(t)
	files := checkpointFiles(t, dir)
	require.GreaterOrEqual(t, len(files), 2)
	b, err := os.ReadFile(files[len(files)-1])
	require.NoError(t, err)
	b[len(b)/2] ^= 1
	require.NoError(t, os.WriteFile(files[len(files)-1], b, 0o600))
	d := startServe(t, "--nats.url="+url, "--storage.path="+dir)
	d.Ready()
	require.EqualValues(t, 1, d.value("bot_exporter_checkpoint_rejected_total", `reason="checksum"`))
	require.EqualValues(t, 500, d.value("bot_events_total")+d.value("bot_events_ignored_total")+d.value("bot_events_duplicate_total"))
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
}

// Restoring a backup must bring back the checkpoint and the pseudonymization key in another storage
// path. The backup may come from the backup command, run while the exporter is up, or from plain
// tar. If the target path already has a checkpoint, it must remain possible to go back to that
// checkpoint.
func TestBackupRestoresCheckpointAndKey(t *testing.T) {
	testutil.Slow(t)
	url, dir := stoppedExporter(t)
	d := startServe(t, "--nats.url="+url, "--storage.path="+dir)
	d.Ready()
	want := d.kpis()
	code, backup, text := runCommand(t, "", "checkpoint", "backup", "--storage.path="+dir)
	require.Equal(t, 0, code, text)
	require.Regexp(t, `^backed up the checkpoint at sequence 500, which includes the events stored until 20\S+Z\n$`, text)
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	saved := testutil.TempFile(t, "backup.tar", backup)
	code, text, _ = runCommand(t, "", "checkpoint", "verify", saved)
	require.Equal(t, 0, code)
	require.Equal(t, saved+": intact\n", text)
	byHand, err := exec.Command("tar", "--create", "--sort=name", "--directory="+dir, "checkpoints").Output()
	require.NoError(t, err)

	used := t.TempDir()
	d = startServe(t, "--nats.url="+url, "--storage.path="+used)
	d.Ready()
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	before := checkpointFiles(t, used)[0]
	for name, c := range map[string]struct{ backup, to string }{"empty": {backup, t.TempDir()}, "existing checkpoint": {backup, used}, "tar": {string(byHand), t.TempDir()}} {
		t.Run(name, func(t *testing.T) {
			code, _, text := runCommand(t, c.backup, "checkpoint", "restore", "-", "--storage.path="+c.to)
			require.Equal(t, 0, code, text)
			d := startServe(t, "--nats.url="+url, "--storage.path="+c.to)
			d.Ready()
			require.Contains(t, d.Err.String(), "sequence=500")
			require.Equal(t, want, d.kpis())
			require.Equal(t, 0, d.Stop(syscall.SIGTERM))
		})
	}

	code, _, text = runCommand(t, "", "checkpoint", "restore", before, "--storage.path="+used)
	require.Equal(t, 0, code, text)
	d = startServe(t, "--nats.url="+url, "--storage.path="+used)
	d.Ready()
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	code, _, text = runCommand(t, "", "users", "rekey", "--storage.path="+used)
	require.Equal(t, 0, code, text)
	keys, err := filepath.Glob(filepath.Join(used, "checkpoints", "users.key*"))
	require.NoError(t, err)
	require.Len(t, keys, 1, "rekey must remove the old key")
}

func TestCheckpointCommandsFailWithoutCheckpoints(t *testing.T) {
	empty := t.TempDir()
	unwritten := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(unwritten, "checkpoints"), 0o700))
	for _, command := range []string{"checkpoint inspect ", "checkpoint verify "} {
		for path, wantText := range map[string]string{
			filepath.Join(empty, "missing"): "no such file",
			empty:                           "does not exist; specify the exporter's data directory",
			unwritten:                       "the exporter has not written a checkpoint yet",
		} {
			t.Run(command+wantText, func(t *testing.T) {
				printed := transcript(t, command+path)
				require.Regexp(t, `^! .*`+wantText+`.*\nexit code 1\n$`, printed)
				require.Equal(t, printed, transcript(t, command+"--storage.path="+path))
			})
		}
	}
}

func TestRestoreOfInvalidBackupChangesNothing(t *testing.T) {
	dir := t.TempDir()
	for backup, wantText := range map[string]string{"": "the archive contains no checkpoint", strings.Repeat("x", 1000): "expected a checkpoint file or a backup archive", "BOTXSNAP": "truncated"} {
		t.Run(wantText, func(t *testing.T) {
			var out, errOut strings.Builder
			require.Equal(t, 1, run(t.Context(), []string{"checkpoint", "restore", "-", "--storage.path=" + dir}, strings.NewReader(backup), &out, &errOut))
			require.Empty(t, out.String())
			require.Regexp(t, "standard input[: ].*"+wantText, errOut.String())
		})
	}
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestBackupWarnsIfItHasNoEvents(t *testing.T) {
	var text strings.Builder
	describeBackup(&text, storage.BackupInfo{})
	require.Regexp(t, `^warning: .* sequence 0, which includes no events; .* stop the exporter.*\n$`, text.String())
}

func TestBackupErrorsHaveARemedy(t *testing.T) {
	_, dir := stoppedExporter(t)
	code, backup, text := runCommand(t, "", "checkpoint", "backup", "--storage.path="+dir)
	require.Equal(t, 0, code, text)
	compressed := func(name string) string {
		var b strings.Builder
		require.NoError(t, cli.WithCompression(name, &b, func(w io.Writer) error {
			_, err := io.WriteString(w, backup)
			return err
		}))
		return testutil.TempFile(t, name, b.String())
	}
	future := binary.LittleEndian.AppendUint32([]byte("BOTXSNAP"), 99)
	future = binary.LittleEndian.AppendUint32(future, crc32.Checksum(future, crc32.MakeTable(crc32.Castagnoli)))
	for file, want := range map[string]string{
		compressed("b.tar.gz"):                                  "the file is compressed; decompress it first, for example with gunzip",
		compressed("b.tar.zst"):                                 "the file is compressed; decompress it first, for example with unzstd",
		testutil.TempFile(t, "cut.tar", backup[:2000]):          "the file is incomplete or is not a backup; copy the backup again",
		testutil.TempFile(t, "key.tar", backup[:520]):           "the file is incomplete or is not a backup; copy the backup again",
		testutil.TempFile(t, "new.snap", string(future)+"rest"): "unsupported format version 99",
	} {
		for _, command := range []string{"verify", "inspect", "restore"} {
			t.Run(command+" "+filepath.Base(file), func(t *testing.T) {
				printed := transcript(t, "checkpoint "+command+" "+file+" --storage.path="+dir)
				require.Contains(t, printed, want)
				require.Contains(t, printed, "exit code 1")
				require.NotContains(t, printed, "(magic)")
				if command == "verify" {
					require.Equal(t, 1, strings.Count(printed, file), "the path must be printed once")
				}
			})
		}
	}

	store, err := storage.Open(storage.Config{Dir: cli.CheckpointDir(dir)})
	require.NoError(t, err)
	defer func() { require.NoError(t, store.Close()) }()
	for _, command := range []string{"checkpoint restore " + testutil.TempFile(t, "b.tar", backup), "users rekey"} {
		require.Contains(t, transcript(t, command+" --storage.path="+dir), "in use by another process; stop the exporter")
	}
	for _, command := range []string{"checkpoint backup", "checkpoint verify", "users rekey"} {
		require.Regexp(t, `no such file or directory; .*--storage\.path`, transcript(t, command+" --storage.path="+filepath.Join(dir, "wrong")))
	}
}

func TestVerifyDoesNotCallAnUnreadableCheckpointIntact(t *testing.T) {
	_, dir := stoppedExporter(t)
	file := checkpointFiles(t, dir)[0]
	require.NoError(t, os.Remove(file))
	require.NoError(t, os.Symlink("missing", file))
	printed := transcript(t, "checkpoint verify "+dir)
	require.NotContains(t, printed, file+": intact")
	require.Contains(t, printed, "exit code 1")
}

package storage_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const childEnv = "STORAGE_DIR" // if set, the test binary only loads a checkpoint from this directory

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // the live heap is tiny, so garbage collection took half of the test time
	dir := os.Getenv(childEnv)
	if dir == "" {
		os.Exit(m.Run())
	}
	s, err := storage.Open(storage.Config{Dir: dir})
	var c *engine.Checkpoint
	if err == nil {
		c, err = s.Load()
	}
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("loaded", c.Seq)
}

func child(dir string) ([]byte, error) { return proctest.Self(childEnv + "=" + dir).CombinedOutput() }

// While one process has the directory open, a second process must fail immediately. The lock must
// be released when its holder exits.
func TestLockExcludesOtherProcesses(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	save(t, s, checkpoint(1, 10))
	_, err := storage.Open(storage.Config{Dir: dir})
	require.ErrorIs(t, err, storage.ErrLocked)
	out, err := child(dir)
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "in use by another process")
	require.Contains(t, string(out), dir)
	must(t, s.Close())
	out, err = child(dir)
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "loaded 1")
	c, err := open(t, dir).Load() // the child exited without calling Close
	must(t, err)
	requireSame(t, c, checkpoint(1, 10))
}

// If another process creates a new directory at the same path, the first process must not write
// into it.
func TestWritesFailAfterDirectoryIsReplaced(t *testing.T) {
	for name, replace := range map[string]func(dir string) error{
		"moved":   func(dir string) error { return os.Rename(dir, dir+".old") },
		"removed": os.RemoveAll,
		"lock":    func(dir string) error { return os.Remove(filepath.Join(dir, "lock")) },
	} {
		t.Run(name, func(t *testing.T) {
			dir, wantErr := filepath.Join(t.TempDir(), "checkpoints"), storage.ErrReplaced
			if name == "lock" {
				wantErr = storage.ErrUnlocked
			}
			s := open(t, dir)
			save(t, s, checkpoint(1, 10))
			must(t, replace(dir))
			err := s.Save(checkpoint(2, 10))
			require.ErrorIs(t, err, wantErr)
			require.ErrorContains(t, err, dir)
			next := open(t, dir)
			save(t, next, checkpoint(3, 10))
			for _, err := range []error{s.Save(checkpoint(4, 10)), s.RemoveOlder(), s.SaveConsumer("c")} {
				require.ErrorIs(t, err, wantErr)
			}
			c, err := next.Load()
			must(t, err)
			requireSame(t, c, checkpoint(3, 10))
			must(t, s.Close())
		})
	}
}

// The saved NATS consumer name can be read after a restart. A damaged file must not produce an
// invalid name.
func TestConsumerNameSurvivesRestart(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	require.Equal(t, "", s.Consumer())
	for _, name := range []string{"bot-exporter-A", "bot-exporter-B"} {
		must(t, os.WriteFile(filepath.Join(dir, "consumer.tmp"), []byte("torn"), 0o600))
		must(t, s.SaveConsumer(name))
		must(t, s.Close())
		s = open(t, dir)
		require.Equal(t, name, s.Consumer())
	}
	for _, bad := range []string{"", "\n", "a.b", "a b", "*", ">", "\xff", strings.Repeat("x", 1<<20) + " "} {
		must(t, os.WriteFile(filepath.Join(dir, "consumer"), []byte(bad), 0o600))
		require.LessOrEqual(t, len(s.Consumer()), 256)
		require.NotRegexp(t, `[.*> ]`, s.Consumer())
	}
	must(t, s.Close())
	require.Error(t, s.SaveConsumer("c"), "closed")
}

func TestFilesCreatedByRootInheritDirectoryOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	above := t.TempDir()
	const owner, group = 12345, 54321
	if err := os.Chown(above, owner, group); err != nil {
		t.Skip(err) // root in a user namespace that has no other users
	}
	dir := filepath.Join(above, "checkpoints") // created by open
	s := open(t, dir)
	save(t, s, checkpoint(1, 100))
	_, _, err := storage.ReplaceKey(dir)
	must(t, err)
	paths, err := storage.List(dir)
	must(t, err)
	for _, path := range append(paths, dir, filepath.Join(dir, "users.key"), filepath.Join(dir, "lock")) {
		info := stat(t, path)
		st := info.Sys().(*syscall.Stat_t)
		require.EqualValues(t, owner, st.Uid, path)
		require.EqualValues(t, group, st.Gid, path)
		require.Equal(t, os.FileMode(0o600), info.Mode().Perm()&^0o100, path)
	}
}

// permissionDeniedFS is a file system on which every attempt to read a file is denied.
type permissionDeniedFS struct{ storage.FS }

func (permissionDeniedFS) Open(name string) (storage.File, error) {
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrPermission}
}

// A checkpoint that the process may not read could still be intact. Load must therefore fail,
// rather than fall back to an older checkpoint or an empty state.
func TestPermissionErrorPreventsFallback(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	save(t, s, checkpoint(1, 100))
	must(t, s.Close())
	s, err := storage.Open(storage.Config{Dir: dir, FS: permissionDeniedFS{storage.OS}, Rejected: func(d *storage.DamageError) { t.Error(d) }})
	must(t, err)
	defer s.Close()
	_, err = s.Load()
	require.ErrorIs(t, err, fs.ErrPermission)
	require.NotErrorIs(t, err, storage.ErrDamaged)
}

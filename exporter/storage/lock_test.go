package storage_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const childEnv = "STORAGE_DIR" // makes this binary a process that loads a checkpoint from there

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // nearly nothing lives long here, and half of the time went into looking for it
	dir := os.Getenv(childEnv)
	if dir == "" {
		os.Exit(m.Run())
	}
	s, err := storage.Open(storage.Config{Dir: dir})
	var c *exporter.Checkpoint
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

// The second process on a directory is told so at once; the death of the first frees it.
func TestLockExcludesOtherProcesses(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	save(t, s, checkpoint(1, 10))
	_, err := storage.Open(storage.Config{Dir: dir})
	require.ErrorIs(t, err, storage.ErrLocked)
	out, err := child(dir)
	require.False(t, err != nil || !strings.Contains(string(out), "in use by another process") || !strings.Contains(string(out), dir), "%v\n%s", err, out)
	must(t, s.Close())
	if out, err := child(dir); err != nil || !strings.Contains(string(out), "loaded 1") {
		t.Fatalf("%v\n%s", err, out)
	}
	c, err := open(t, dir).Load() // the child died without Close
	must(t, err)
	requireSame(t, c, checkpoint(1, 10))
}

// The directory is moved away and another process begins one in its place: neither writes into the other's.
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
			if err := s.Save(checkpoint(2, 10)); !errors.Is(err, wantErr) || !strings.Contains(err.Error(), dir) {
				t.Fatal(err)
			}
			next := open(t, dir)
			save(t, next, checkpoint(3, 10))
			for _, err := range []error{s.Save(checkpoint(4, 10)), s.RemoveOlder(), s.KeepConsumer("c")} {
				require.ErrorIs(t, err, wantErr)
			}
			c, err := next.Load()
			must(t, err)
			requireSame(t, c, checkpoint(3, 10))
			must(t, s.Close())
		})
	}
}

// What is kept of the consumer survives the process; what cannot be its name is left alone.
func TestConsumerNameSurvivesRestart(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	require.Equal(t, "", s.Consumer())
	for _, name := range []string{"bot-exporter-A", "bot-exporter-B"} {
		must(t, os.WriteFile(filepath.Join(dir, "consumer.tmp"), []byte("torn"), 0o600))
		must(t, s.KeepConsumer(name))
		must(t, s.Close())
		s = open(t, dir)
		require.Equal(t, name, s.Consumer())
	}
	for _, bad := range []string{"", "\n", "a.b", "a b", "*", ">", "\xff", strings.Repeat("x", 1<<20) + " "} {
		must(t, os.WriteFile(filepath.Join(dir, "consumer"), []byte(bad), 0o600))
		if name := s.Consumer(); len(name) > 256 || strings.ContainsAny(name, ".*> ") {
			t.Fatalf("%q", name)
		}
	}
	must(t, s.Close())
	require.Error(t, s.KeepConsumer("c"), "closed")
}

// What root writes into somebody's storage is theirs.
func TestFilesCreatedByRootInheritDirectoryOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	above := t.TempDir()
	const owner, group = 12345, 54321
	if err := os.Chown(above, owner, group); err != nil {
		t.Skip(err) // root of a namespace without other users
	}
	dir := filepath.Join(above, "checkpoints") // made by open
	s := open(t, dir)
	save(t, s, checkpoint(1, 100))
	_, _, err := storage.ReplaceKey(dir)
	must(t, err)
	paths, err := storage.List(dir)
	must(t, err)
	for _, path := range append(paths, dir, filepath.Join(dir, "users.key"), filepath.Join(dir, "lock")) {
		info, err := os.Stat(path)
		must(t, err)
		if st := info.Sys().(*syscall.Stat_t); st.Uid != owner || st.Gid != group || info.Mode().Perm()&^0o100 != 0o600 {
			t.Fatal(path, st.Uid, st.Gid, info.Mode())
		}
	}
}

// permissionDeniedFS is a file system in which checkpoints belong to somebody else.
type permissionDeniedFS struct{ storage.FS }

func (permissionDeniedFS) Open(name string) (storage.File, error) {
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrPermission}
}

// A checkpoint that may not be read is whole: neither an older one nor an empty state may take its place.
func TestPermissionErrorPreventsFallback(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	save(t, s, checkpoint(1, 100))
	must(t, s.Close())
	s, err := storage.Open(storage.Config{Dir: dir, FS: permissionDeniedFS{storage.OS}, Rejected: func(d *storage.DamageError) { t.Error(d) }})
	must(t, err)
	defer s.Close()
	if _, err := s.Load(); !errors.Is(err, fs.ErrPermission) || errors.Is(err, storage.ErrDamaged) {
		t.Fatal(err)
	}
}

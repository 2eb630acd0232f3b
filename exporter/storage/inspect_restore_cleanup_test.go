package storage_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/faultfs"
)

func TestInspect(t *testing.T) {
	v := newDamageFixture(t, 5001)
	info, err := storage.Inspect(v.path)
	must(t, err)
	want := storage.Info{
		Path: v.path, Size: int64(len(v.content)), Version: storage.FormatVersion,
		Header:   *v.new,
		Sections: []storage.SectionInfo{{"part0", 2, 2500}, {"part1", 3, 0}, {"part2", 4, 2501}},
	}
	want.Header.Sections, want.Header.Size = nil, 0
	equal := func(info storage.Info) {
		t.Helper()
		require.Equal(t, fmt.Sprintf("%+v", want), fmt.Sprintf("%+v", info))
	}
	equal(info)
	b := append([]byte(nil), v.content...)
	b[3000] ^= 1 // a damaged section does not prevent describing the file
	must(t, os.WriteFile(v.path, b, 0o600))
	info, err = storage.Inspect(v.path)
	requireDamage(t, err, v.path, storage.Checksum)
	require.Error(t, info.Err)
	info.Err = nil
	equal(info)
	must(t, os.WriteFile(v.path, b[:3000], 0o600)) // the header of a truncated file is still readable
	info, err = storage.Inspect(v.path)
	requireDamage(t, err, v.path, storage.Truncated)
	require.Equal(t, want.Header, info.Header)
	_, err = storage.Inspect(v.path + "x")
	requireDamage(t, err, v.path+"x", storage.Unreadable)
	require.ErrorIs(t, err, os.ErrNotExist)
	_, err = storage.List(v.path + "x")
	require.ErrorIs(t, err, os.ErrNotExist)
}

// restore restores the file at path into dir.
func restore(dir, path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return storage.Restore(dir, path, f, nil)
}

func TestRestore(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	for n := range uint64(4) {
		save(t, s, checkpoint(n+1, 1000))
	}
	paths, err := storage.List(dir)
	must(t, err)
	_, err = restore(dir, paths[2])
	require.ErrorIs(t, err, storage.ErrLocked)
	must(t, s.Close())
	path, err := restore(dir, paths[2]) // restoring the oldest of the three files adds a copy and prunes the original
	must(t, err)
	require.Equal(t, "checkpoint-00000000000000000005-00000000000000000002.snap", filepath.Base(path))
	requireGenerations(t, dir, 3)
	now, err := storage.List(dir)
	must(t, err)
	require.Equal(t, []string{path, paths[0], paths[1]}, now)
	s = open(t, dir)
	got, err := s.Load()
	must(t, err)
	requireSame(t, got, checkpoint(2, 1000))
	must(t, s.Close())

	other := filepath.Join(t.TempDir(), "new")
	_, err = restore(other, path)
	must(t, err)
}

func TestOpenRemovesOnlyItsOwnTemporaryFiles(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	save(t, s, checkpoint(1, 10))
	must(t, s.Close())
	paths, err := storage.List(dir)
	must(t, err)
	must(t, os.WriteFile(strings.Replace(paths[0], "001-", "009-", 1)+".tmp", nil, 0o600))
	for _, name := range []string{"checkpoint-1-2.snap", "checkpoint-notes.txt", "x.tmp", filepath.Base(paths[0]) + ".bak"} {
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	s, err = storage.Open(storage.Config{Dir: dir, Rejected: func(d *storage.DamageError) { t.Error(d) }})
	must(t, err)
	defer s.Close()
	c, err := s.Load()
	must(t, err)
	requireSame(t, c, checkpoint(1, 10))
	save(t, s, checkpoint(2, 10))
	entries, err := os.ReadDir(dir)
	must(t, err)
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	want := []string{
		"checkpoint-00000000000000000001-00000000000000000001.snap", "checkpoint-00000000000000000001-00000000000000000001.snap.bak",
		"checkpoint-00000000000000000010-00000000000000000002.snap", // 10 follows the temporary file's number, 9
		"checkpoint-1-2.snap", "checkpoint-notes.txt", "lock", "x.tmp",
	}
	require.Equal(t, want, names)
}

func TestOpenErrors(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(file, nil, 0o600))
	link := file + ".link"
	must(t, os.Symlink(file+".gone", link))
	for _, dir := range []string{"", file, filepath.Join(file, "below"), link, filepath.Join("/proc", "none")} {
		_, err := storage.Open(storage.Config{Dir: dir})
		requireErrorContains(t, err, "cannot open checkpoint directory: ", dir)
	}
}

// RemoveOlder keeps only the checkpoint that Load returned. It also removes temporary files and
// newer checkpoints that are damaged.
func TestRemoveOlderKeepsOnlyLoadedCheckpoint(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	for n := range uint64(4) {
		save(t, s, checkpoint(n+1, 100))
	}
	paths, err := storage.List(dir)
	must(t, err)
	must(t, os.Truncate(paths[0], 50))
	must(t, os.WriteFile(paths[0]+".tmp", []byte("half"), 0o600))
	s = reopen(t, s, dir)
	newest, err := s.Load()
	must(t, err)
	requireSame(t, newest, checkpoint(3, 100))
	var older []uint64
	var damaged int
	for cp, err := range s.Older() {
		if err != nil {
			damaged++
		} else {
			older = append(older, cp.Seq)
		}
	}
	require.Equal(t, 1, damaged)
	require.Equal(t, []uint64{2}, older)
	for range s.Older() {
		break
	}
	must(t, s.RemoveOlder())
	left, err := os.ReadDir(dir)
	must(t, err)
	require.Len(t, left, 2)
	require.Equal(t, filepath.Base(paths[1]), left[0].Name())
	require.Equal(t, "lock", left[1].Name())
	for range s.Older() {
		t.Fatal("an older checkpoint remains")
	}
	save(t, s, checkpoint(9, 100))
	requireSame(t, load(t, reopen(t, s, dir)), checkpoint(9, 100))
}

func load(t *testing.T, s *storage.Store) *engine.Checkpoint {
	t.Helper()
	cp, err := s.Load()
	must(t, err)
	return cp
}

// RemoveOlder's caller relies on the old data being gone, so failing to remove a file must be an
// error rather than a warning.
func TestRemoveOlderReportsFilesItCannotRemove(t *testing.T) {
	disk, failOn := faultfs.NewDisk(1), faultfs.Op("")
	disk.Hook = func(c *faultfs.Call, do func() error) error {
		if c.Op == failOn {
			return syscall.EIO
		}
		return do()
	}
	s := openOn(t, disk)
	require.ErrorIs(t, s.RemoveOlder(), engine.ErrNoCheckpoint)
	save(t, s, checkpoint(1, 100))
	save(t, s, checkpoint(2, 100))
	failOn = faultfs.Remove
	require.ErrorContains(t, s.RemoveOlder(), " left), starting with /d/")
	failOn = faultfs.SyncDir
	require.ErrorIs(t, s.RemoveOlder(), syscall.EIO)
	failOn = ""
	must(t, s.RemoveOlder())
	must(t, s.Close())
	require.Error(t, s.RemoveOlder(), "after Close")
}

func TestReplaceKey(t *testing.T) {
	dir := t.TempDir()
	_, _, err := storage.StoredKey(dir)
	require.ErrorIs(t, err, os.ErrNotExist)
	_, first, err := storage.ReplaceKey(dir)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "users.key.next"), []byte("left by a crash"), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "users.key."+first), []byte("of a restored checkpoint"), 0o600))
	key, second, err := storage.ReplaceKey(dir)
	must(t, err)
	require.NotEqual(t, first, second)
	again, id, err := storage.LoadOrCreateKey(dir)
	must(t, err)
	require.Equal(t, key, again)
	require.Equal(t, second, id)
	require.Equal(t, second, storage.KeyID(key))
	left, err := os.ReadDir(dir)
	must(t, err)
	require.Len(t, left, 1)
	_, _, err = storage.ReplaceKey(filepath.Join(dir, "nothing"))
	require.Error(t, err, "ReplaceKey must not create the directory")
}

package storage_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter"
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
		if got, want := fmt.Sprintf("%+v", info), fmt.Sprintf("%+v", want); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
	equal(info)
	b := append([]byte(nil), v.content...)
	b[3000] ^= 1 // what it is can still be told
	must(t, os.WriteFile(v.path, b, 0o600))
	var d *storage.DamageError
	info, err = storage.Inspect(v.path)
	require.False(t, !errors.As(err, &d) || info.Err == nil || d.Reason != storage.Checksum || !strings.Contains(err.Error(), v.path), err)
	info.Err = nil
	equal(info)
	must(t, os.WriteFile(v.path, b[:3000], 0o600)) // and the header of half a file
	if info, err = storage.Inspect(v.path); !errors.As(err, &d) || d.Reason != storage.Truncated || !reflect.DeepEqual(info.Header, want.Header) {
		t.Fatal(info, err)
	}
	if _, err := storage.Inspect(v.path + "x"); !errors.Is(err, os.ErrNotExist) || !errors.As(err, &d) || !strings.Contains(err.Error(), v.path+"x") {
		t.Fatal(err)
	}
	_, err = storage.List(v.path + "x")
	require.ErrorIs(t, err, os.ErrNotExist)
}

// restore restores a file.
func restore(dir, path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return storage.Restore(dir, path, f)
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
	path, err := restore(dir, paths[2]) // which is then the fourth and pruned
	must(t, err)
	require.Equal(t, "checkpoint-00000000000000000005-00000000000000000002.snap", filepath.Base(path))
	requireGenerations(t, dir, 3)
	if now, err := storage.List(dir); err != nil || now[0] != path || now[1] != paths[0] || now[2] != paths[1] {
		t.Fatal(now, err)
	}
	s = open(t, dir)
	got, err := s.Load()
	must(t, err)
	requireSame(t, got, checkpoint(2, 1000))
	must(t, s.Close())

	other := filepath.Join(t.TempDir(), "new")
	_, err = restore(other, path)
	must(t, err)
}

// What a crash left behind is removed; what is not ours stays.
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
		"checkpoint-00000000000000000010-00000000000000000002.snap", // a number is used once
		"checkpoint-1-2.snap", "checkpoint-notes.txt", "lock", "x.tmp",
	}
	require.True(t, reflect.DeepEqual(names, want), names)
}

func TestOpenErrors(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(file, nil, 0o600))
	link := file + ".link"
	must(t, os.Symlink(file+".gone", link))
	for _, dir := range []string{"", file, filepath.Join(file, "below"), link, filepath.Join("/proc", "none")} {
		if _, err := storage.Open(storage.Config{Dir: dir}); err == nil || !strings.Contains(err.Error(), "storage: ") || !strings.Contains(err.Error(), dir) {
			t.Fatalf("%s: %v", dir, err)
		}
	}
}

// Forget leaves the checkpoint that Load returned, whatever stands around it.
func TestForgetKeepsOnlyLoadedCheckpoint(t *testing.T) {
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
	require.False(t, damaged != 1 || len(older) != 1 || older[0] != 2, "%v, %v", damaged, older)
	for range s.Older() {
		break
	}
	must(t, s.RemoveOlder())
	left, err := os.ReadDir(dir)
	must(t, err)
	require.False(t, len(left) != 2 || left[0].Name() != filepath.Base(paths[1]) || left[1].Name() != "lock", left)
	for range s.Older() {
		t.Fatal("there is an older one")
	}
	save(t, s, checkpoint(9, 100))
	requireSame(t, load(t, reopen(t, s, dir)), checkpoint(9, 100))
}

func load(t *testing.T, s *storage.Store) *exporter.Checkpoint {
	t.Helper()
	cp, err := s.Load()
	must(t, err)
	return cp
}

// What is still there is told: somebody asked for it to be gone.
func TestForgetReportsFilesItCannotRemove(t *testing.T) {
	disk, failOn := faultfs.NewDisk(1), faultfs.Op("")
	disk.Hook = func(c *faultfs.Call, do func() error) error {
		if c.Op == failOn {
			return syscall.EIO
		}
		return do()
	}
	s := openOn(t, disk)
	require.ErrorIs(t, s.RemoveOlder(), exporter.ErrNoCheckpoint)
	save(t, s, checkpoint(1, 100))
	save(t, s, checkpoint(2, 100))
	failOn = faultfs.Remove
	require.ErrorContains(t, s.RemoveOlder(), "cannot be removed, the first is /d/")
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
	require.False(t, first == second, "the same key")
	again, id, err := storage.LoadOrCreateKey(dir)
	must(t, err)
	require.False(t, again != key || id != second || storage.KeyID(key) != second, "%v, %v", id, second)
	left, err := os.ReadDir(dir)
	must(t, err)
	require.False(t, len(left) != 1, left)
	_, _, err = storage.ReplaceKey(filepath.Join(dir, "nothing"))
	require.Error(t, err, "made where there is no storage")
}

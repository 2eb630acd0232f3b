package storage_test

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// storageWithKey creates a storage directory with a key and a checkpoint for each of the given
// sequence numbers.
func storageWithKey(t *testing.T, numbers ...uint64) (dir, id string) {
	t.Helper()
	dir = t.TempDir()
	_, id, err := storage.LoadOrCreateKey(dir)
	must(t, err)
	s := open(t, dir)
	for _, n := range numbers {
		cp := checkpoint(n, 1000)
		cp.KeyID = id
		save(t, s, cp)
	}
	must(t, s.Close())
	return dir, id
}

// tarOf returns a tar archive of the named files in dir, in the given order.
func tarOf(t *testing.T, dir string, names ...string) *bytes.Buffer {
	t.Helper()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		must(t, w.WriteHeader(&tar.Header{Name: "./storage/" + name, Mode: 0o600, Size: int64(len(text))}))
		_, err = w.Write(text)
		must(t, err)
	}
	must(t, w.Close())
	return &b
}

// requireNewest checks that the newest checkpoint in dir has the given sequence number. It also
// checks that the checkpoint and the key file both have the given key ID.
func requireNewest(t *testing.T, dir string, seq uint64, id string) {
	t.Helper()
	s := open(t, dir)
	cp := load(t, s)
	must(t, s.Close())
	_, has, err := storage.StoredKey(dir)
	must(t, err)
	require.Equal(t, []any{seq, id, id}, []any{cp.Seq, cp.KeyID, has})
}

// A backup contains the newest intact checkpoint and its pseudonymization key. It can be restored
// into a directory that has a different key. Restoring that directory's earlier checkpoint then
// brings back the earlier key.
func TestBackupRoundTrip(t *testing.T) {
	dir, id := storageWithKey(t, 1, 2, 3)
	paths, err := storage.List(dir)
	must(t, err)
	backup := func(rejects int, names ...string) *bytes.Buffer {
		t.Helper()
		var b bytes.Buffer
		rejected := 0
		info, err := storage.Backup(dir, &b, func(err error) {
			rejected++
			require.ErrorContains(t, err, paths[0])
		})
		must(t, err)
		require.Equal(t, rejects, rejected)
		require.Equal(t, !strings.HasSuffix(names[0], ".key"), info.KeyMissing)
		in := tar.NewReader(bytes.NewReader(b.Bytes()))
		for _, name := range names {
			h, err := in.Next()
			must(t, err)
			require.Equal(t, name, h.Name)
			require.EqualValues(t, 0o600, h.Mode)
			have, err := io.ReadAll(in)
			must(t, err)
			want, err := os.ReadFile(filepath.Join(dir, name))
			must(t, err)
			require.Equal(t, string(want), string(have))
		}
		_, err = in.Next()
		require.ErrorIs(t, err, io.EOF)
		return &b
	}
	newest := backup(0, "users.key", filepath.Base(paths[0]))

	file := filepath.Join(t.TempDir(), "backup.tar")
	must(t, os.WriteFile(file, newest.Bytes(), 0o600))
	info, err := storage.Inspect(file)
	must(t, err)
	plain, err := storage.Inspect(paths[0])
	must(t, err)
	plain.Path = file
	require.Equal(t, plain, info)

	other, otherID := storageWithKey(t, 7)
	before, err := storage.List(other)
	must(t, err)
	_, err = storage.Restore(other, "backup.tar", newest, nil)
	must(t, err)
	requireNewest(t, other, 3, id)
	_, err = restore(other, before[0])
	must(t, err)
	requireNewest(t, other, 7, otherID)
	// A plain checkpoint file includes no key. Restore must use the copy of the key that the
	// previous restore kept.
	_, err = restore(other, paths[1])
	must(t, err)
	requireNewest(t, other, 2, id)

	must(t, os.Truncate(paths[0], 100))
	backup(1, "users.key", filepath.Base(paths[1]))
	_, _, err = storage.ReplaceKey(dir)
	must(t, err)
	backup(1, filepath.Base(paths[1]))
	must(t, os.Truncate(paths[1], 100))
	must(t, os.Truncate(paths[2], 100))
	_, err = storage.Backup(dir, io.Discard, func(error) {})
	require.ErrorIs(t, err, storage.ErrDamaged)
	_, err = storage.Backup(t.TempDir(), io.Discard, func(error) {})
	require.ErrorIs(t, err, engine.ErrNoCheckpoint)
}

func TestRestoreAcceptsArchiveInAnyOrder(t *testing.T) {
	dir, id := storageWithKey(t, 1, 2, 3)
	foreign, _ := storageWithKey(t, 4)
	paths, err := storage.List(dir)
	must(t, err)
	one, two, three := filepath.Base(paths[2]), filepath.Base(paths[1]), filepath.Base(paths[0])
	for _, names := range [][]string{{one, two, three, "lock", "users.key"}, {"users.key", three, two, one}, {two, "lock", three, "users.key", one}} {
		to := t.TempDir()
		_, err := storage.Restore(to, "all.tar", tarOf(t, dir, names...), nil)
		must(t, err)
		requireNewest(t, to, 3, id)
	}
	mixed := tarOf(t, dir, three)
	mixed.Truncate(mixed.Len() - 1024) // remove the end-of-archive marker
	_, err = mixed.ReadFrom(tarOf(t, foreign, "users.key"))
	must(t, err)
	to := t.TempDir()
	for wantErr, from := range map[string]io.Reader{
		"the pseudonymization key in the backup does not match its checkpoint": mixed,
		"restore x: the archive contains no checkpoint, or is truncated":       tarOf(t, dir, "lock", "users.key"),
		"restore x: expected a checkpoint file or a backup archive":            strings.NewReader(strings.Repeat("text ", 200)),
		"restore x: gone": io.MultiReader(strings.NewReader("BOTXSNAP"), failingReader{}),
		"restore checkpoint: cannot read x (truncated)": strings.NewReader("BOTXSNAP"),
	} {
		t.Run(wantErr, func(t *testing.T) {
			_, err := storage.Restore(to, "x", from, nil)
			require.ErrorContains(t, err, wantErr)
		})
	}
	left, err := os.ReadDir(to)
	must(t, err)
	require.Empty(t, left)
}

type failingReader struct{}

func (failingReader) Read([]byte) (int, error) { return 0, errors.New("gone") }

func TestRestoreNamesTheProgramThatDecompressesTheFile(t *testing.T) {
	const compressed = "the file is compressed; decompress it first, for example with "
	for start, want := range map[string]string{
		"\x1f\x8b":         compressed + "gunzip",
		"\x28\xb5\x2f\xfd": compressed + "unzstd",
		"\xfd7zXZ":         compressed + "unxz",
		"BZh":              compressed + "bunzip2",
		"PK\x03\x04":       compressed + "unzip",
		"no BZh":           "the file is incomplete or is not a backup; copy the backup again, or use another backup",
	} {
		_, err := storage.Restore(t.TempDir(), "backup", strings.NewReader(start+" and more"), nil)
		require.EqualError(t, err, "failed to restore backup: "+want)
	}
}

package storage_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// damageFixture is a store with two checkpoints. Tests damage the newer checkpoint.
type damageFixture struct {
	store    *storage.Store
	rejected []*storage.DamageError
	path     string // path of the newer checkpoint
	old, new *engine.Checkpoint
	content  []byte
}

func newDamageFixture(t *testing.T, size int) *damageFixture {
	v := &damageFixture{old: checkpoint(1, 100), new: checkpoint(2, size)}
	dir := t.TempDir()
	s, err := storage.Open(storage.Config{Dir: dir, Rejected: func(d *storage.DamageError) { v.rejected = append(v.rejected, d) }})
	require.NoError(t, err)
	t.Cleanup(func() { s.Close() })
	save(t, s, v.old)
	save(t, s, v.new)
	paths, err := storage.List(dir)
	require.NoError(t, err)
	v.store, v.path = s, paths[0]
	v.content, err = os.ReadFile(v.path)
	must(t, err)
	return v
}

// requireFallback checks that Load rejects the newer checkpoint for one of the given reasons and
// returns the older checkpoint.
func (v *damageFixture) requireFallback(t *testing.T, reasons ...storage.Reason) {
	t.Helper()
	v.rejected = nil
	got, err := v.store.Load()
	require.NoError(t, err)
	requireSame(t, got, v.old)
	require.Len(t, v.rejected, 1)
	require.Equal(t, v.path, v.rejected[0].Path)
	require.Contains(t, reasons, v.rejected[0].Reason, v.rejected[0])
}

func TestAnyTruncationIsDetected(t *testing.T) {
	t.Parallel()
	v := newDamageFixture(t, 3800)
	for _, tail := range [][]byte{{0}, make([]byte, 5000), v.content} {
		must(t, os.WriteFile(v.path, append(bytes.Clone(v.content), tail...), 0o600))
		v.requireFallback(t, storage.Truncated, storage.Malformed)
	}
	for n := len(v.content) - 1; n >= 0; n-- {
		must(t, os.Truncate(v.path, int64(n)))
		v.requireFallback(t, storage.Truncated)
	}
}

func TestAnyBitFlipIsDetected(t *testing.T) {
	t.Parallel()
	v := newDamageFixture(t, 800)
	f, err := os.OpenFile(v.path, os.O_RDWR, 0)
	must(t, err)
	defer f.Close()
	for i, b := range v.content {
		for bit := range 8 {
			if testing.Short() && bit != i%8 {
				continue
			}
			_, err := f.WriteAt([]byte{b ^ 1<<bit}, int64(i))
			must(t, err)
			v.requireFallback(t, flipReasons(i, len(v.content))...)
		}
		_, err := f.WriteAt([]byte{b}, int64(i))
		must(t, err)
	}
	requireSame(t, load(t, v.store), v.new)
}

// flipReasons returns the acceptable reasons for rejecting a file of the given size in which byte i
// is corrupt.
func flipReasons(i, size int) []storage.Reason {
	switch trailer := size - storage.TrailerSize; {
	case i < 8:
		return []storage.Reason{storage.Magic}
	case i >= storage.PrefixSize && i < storage.PrefixSize+4: // the header's length
		return []storage.Reason{storage.Checksum, storage.Truncated}
	case i >= trailer+8 && i < trailer+16: // the file's length
		return []storage.Reason{storage.Truncated}
	}
	return []storage.Reason{storage.Checksum}
}

// The section checksums and the file digest each detect damage on their own.
func TestChecksumsAreIndependent(t *testing.T) {
	v := newDamageFixture(t, 5000)
	header, data, table := storage.Parts(v.content)
	sealed := storage.Seal(storage.FormatVersion, header, data, table)
	require.Equal(t, v.content, sealed, "Seal must reverse Parts")
	b := bytes.Clone(v.content)
	b[len(b)/2] ^= 1 // damage a section, and then recompute the digest
	must(t, os.WriteFile(v.path, storage.Digest(b), 0o600))
	v.requireFallback(t, storage.Checksum)
	require.ErrorContains(t, v.rejected[0], "section part")
	b = bytes.Clone(v.content)
	b[len(b)-1] ^= 1 // damage only the digest
	must(t, os.WriteFile(v.path, b, 0o600))
	v.requireFallback(t, storage.Checksum)
	require.ErrorContains(t, v.rejected[0], "SHA-256 checksum mismatch")
}

func TestMalformedFilesAreRejected(t *testing.T) {
	v := newDamageFixture(t, 5000)
	header, data, table := storage.Parts(v.content)
	count := codec.NewWriter(nil)
	count.Uint(1 << 40)
	tableOf := func(name string, size uint64) []byte { // returns a table with two sections
		w := codec.NewWriter(nil)
		w.Uint(2)
		for _, s := range []uint64{size, uint64(len(data)) - size} {
			w.String(name)
			w.Uint(1)
			w.Uint(s)
			w.Uint(0)
			name = "b"
		}
		return w.Bytes()
	}
	// withHistory returns a header with two history entries. Its arguments are the amounts by which
	// the second entry's sequence number and message count exceed those of the first entry.
	withHistory := func(seq, count uint64) []byte {
		w := codec.NewWriter(nil)
		for _, v := range []uint64{2, 5, 6} {
			w.Uint(v)
		}
		w.Int(7)
		w.Word(8)
		w.Uint(seq)
		w.Uint(count)
		w.Int(1)
		w.Word(9)
		before, after, ok := bytes.Cut(header, []byte{3, 3}) // the encoded Epoch and Gate fields, which are both 3
		require.True(t, ok, "unexpected header layout")
		_, after, ok = bytes.Cut(after, []byte("\x04f00d"))
		require.True(t, ok, "unexpected header layout")
		return slices.Concat(before, []byte{3, 3, 4}, w.Bytes(), []byte("\x04f00d"), after)
	}
	_, err := storage.Decode(storage.Seal(storage.FormatVersion, withHistory(1, 1), data, table))
	must(t, err)
	for name, c := range map[string]struct {
		content []byte
		want    storage.Reason
	}{
		"empty":            {nil, storage.Truncated},
		"zeros":            {make([]byte, 8192), storage.Magic},
		"text":             {[]byte("# HELP up\n"), storage.Magic},
		"no table":         {storage.Seal(storage.FormatVersion, header, data, nil), storage.Malformed},
		"huge table":       {storage.Seal(storage.FormatVersion, header, data, count.Bytes()), storage.Malformed},
		"data left over":   {storage.Seal(storage.FormatVersion, header, append(data, 1), table), storage.Malformed},
		"data missing":     {storage.Seal(storage.FormatVersion, header, data[:len(data)-1], table), storage.Malformed},
		"header left over": {storage.Seal(storage.FormatVersion, append(header, 1), data, table), storage.Malformed},
		"header missing":   {storage.Seal(storage.FormatVersion, header[:len(header)-1], data, table), storage.Malformed},
		"huge header":      {storage.Seal(storage.FormatVersion, make([]byte, 1<<20+1), data, table), storage.Checksum},
		"sequence twice":   {storage.Seal(storage.FormatVersion, withHistory(0, 1), data, table), storage.Malformed},
		"count goes back":  {storage.Seal(storage.FormatVersion, withHistory(1, 1<<64-1), data, table), storage.Malformed},
		"negative section": {storage.Seal(storage.FormatVersion, header, data, tableOf("a", 1<<64-8)), storage.Malformed},
		"one name twice":   {storage.Seal(storage.FormatVersion, header, data, tableOf("b", 8)), storage.Malformed},
		"twice":            {append(bytes.Clone(v.content), v.content...), storage.Truncated},
	} {
		t.Run(name, func(t *testing.T) {
			must(t, os.WriteFile(v.path, c.content, 0o600))
			v.requireFallback(t, c.want)
			_, err := storage.Inspect(v.path)
			require.Error(t, err)
		})
	}
	t.Run("huge and empty", func(t *testing.T) {
		must(t, os.Truncate(v.path, 0))
		must(t, os.WriteFile(v.path, v.content[:storage.PrefixSize+8+len(header)], 0o600))
		must(t, os.Truncate(v.path, 1<<42)) // a sparse file, which would exhaust memory if it were read in full
		v.requireFallback(t, storage.Truncated)
	})
	t.Run("directory", func(t *testing.T) {
		must(t, os.Remove(v.path))
		must(t, os.Mkdir(v.path, 0o700))
		v.requireFallback(t, storage.Unreadable)
		must(t, os.Remove(v.path))
	})
	t.Run("pipe", func(t *testing.T) {
		must(t, syscall.Mkfifo(v.path, 0o600))
		v.requireFallback(t, storage.Unreadable)
		must(t, os.Remove(v.path))
	})
	t.Run("gone", func(t *testing.T) { v.requireFallback(t, storage.Unreadable) })
}

func reopen(t *testing.T, s *storage.Store, dir string) *storage.Store {
	t.Helper()
	must(t, s.Close())
	return open(t, dir)
}

func must(t testing.TB, err error) {
	t.Helper()
	require.NoError(t, err)
}

func TestUnsupportedVersionPreventsFallback(t *testing.T) {
	v := newDamageFixture(t, 5000)
	header, data, table := storage.Parts(v.content)
	for _, version := range []uint32{0, storage.FormatVersion + 1, 1 << 31} {
		must(t, os.WriteFile(v.path, storage.Seal(version, append(header, "more"...), data, table[1:]), 0o600))
		_, err := v.store.Load()
		var e *storage.VersionError
		require.ErrorAs(t, err, &e)
		require.Equal(t, &storage.VersionError{Path: v.path, Version: version}, e)
		requireErrorContains(t, err, "format version", v.path, "restore the backup")
		info, err := storage.Inspect(v.path)
		require.ErrorAs(t, err, &e)
		require.Equal(t, version, info.Version)
	}
	must(t, os.Rename(v.path, v.path+".away"))
	s := reopen(t, v.store, filepath.Dir(v.path))
	got, err := s.Load()
	must(t, err)
	requireSame(t, got, v.old)
}

func TestLoadFailsIfAllCheckpointsAreDamaged(t *testing.T) {
	v := newDamageFixture(t, 100)
	paths, err := storage.List(filepath.Dir(v.path))
	must(t, err)
	for _, p := range paths {
		must(t, os.Truncate(p, 50))
	}
	_, err = v.store.Load()
	require.ErrorIs(t, err, storage.ErrDamaged)
	require.NotErrorIs(t, err, engine.ErrNoCheckpoint)
	require.Len(t, v.rejected, 2)
	requireErrorContains(t, err, paths...)
}

// The store keeps the three newest intact checkpoints. Damaged files do not count toward that
// number.
func TestPruneKeepsThreeIntactCheckpoints(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	for n := range uint64(3) {
		save(t, s, checkpoint(n+1, 100))
	}
	paths, err := storage.List(dir)
	must(t, err)
	must(t, os.Truncate(paths[0], 10))
	must(t, os.Truncate(paths[1], 10))
	got, err := s.Load()
	must(t, err)
	requireSame(t, got, checkpoint(1, 100))
	for n, want := range []string{"4 3 2 1", "5 4 3 2 1", "6 5 4", "7 6 5"} {
		save(t, s, checkpoint(uint64(n+4), 100))
		left, err := storage.List(dir)
		must(t, err)
		var have []string
		for _, p := range left {
			have = append(have, strings.TrimLeft(strings.Split(filepath.Base(p), "-")[1], "0"))
		}
		require.Equal(t, want, strings.Join(have, " "))
	}
}

package storage_test

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

func encode(t testing.TB, c *exporter.Checkpoint) []byte {
	t.Helper()
	var b bytes.Buffer
	must(t, storage.Encode(&b, c))
	return b.Bytes()
}

// decode is Decode with what must hold for any input: no panic, one of the known errors, memory in proportion, and
// sections that lie in the input. What can be read is written again as the same.
func decode(t *testing.T, b []byte) {
	defer watchdog.Watch(b)()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	c, err := storage.Decode(b)
	runtime.ReadMemStats(&after)
	if n := after.TotalAlloc - before.TotalAlloc; n > uint64(64*len(b)+1<<19) {
		t.Fatalf("%d bytes of memory for %d bytes", n, len(b))
	}
	if err != nil {
		var d *storage.DamageError
		var v *storage.VersionError
		require.False(t, c != nil || !errors.As(err, &d) && !errors.As(err, &v), "%v %T: %v", c, err, err)
		return
	}
	names := map[string]bool{}
	for _, s := range c.Raw {
		require.False(t, names[s.Name], "two sections %q", s.Name)
		names[s.Name] = true
		c.Sections = append(c.Sections, codec.Section{Name: s.Name, Version: s.Version, Write: func(w *codec.Writer) { w.Raw(s.Data) }})
	}
	again, err := storage.Decode(encode(t, c))
	must(t, err)
	requireSame(t, again, c)
}

// FuzzDecode loads any bytes.
func FuzzDecode(f *testing.F) {
	whole := encode(f, checkpoint(7, 300))
	f.Add(whole)
	f.Add(whole[:len(whole)/2])
	f.Add(encode(f, &exporter.Checkpoint{}))
	f.Add([]byte{})
	f.Fuzz(decode)
}

// FuzzStructure loads files whose checksums are right and whose contents are not.
func FuzzStructure(f *testing.F) {
	for _, c := range []*exporter.Checkpoint{checkpoint(7, 300), {}} {
		header, data, table := storage.Parts(encode(f, c))
		f.Add(header, data, table)
	}
	f.Fuzz(func(t *testing.T, header, data, table []byte) {
		decode(t, storage.Seal(storage.FormatVersion, header, data, table))
	})
}

// FuzzUnpack reads any backup. No file in it is longer than all of it.
func FuzzUnpack(f *testing.F) {
	archive := func(headers ...*tar.Header) []byte {
		var b bytes.Buffer
		w := tar.NewWriter(&b)
		for _, h := range headers {
			must(f, w.WriteHeader(h))
			_, err := w.Write(make([]byte, h.Size))
			must(f, err)
		}
		must(f, w.Close())
		return b.Bytes()
	}
	const name = "checkpoint-00000000000000000007-00000000000000000001.snap"
	f.Add(archive(&tar.Header{Name: "users.key", Size: 33}, &tar.Header{Name: name, Size: 700}))
	f.Add(archive(&tar.Header{Name: name, Size: 5, Format: tar.FormatGNU}))
	f.Add(encode(f, &exporter.Checkpoint{}))
	f.Fuzz(func(t *testing.T, b []byte) {
		defer watchdog.Watch(b)()
		checkpoint, _, err := storage.Unpack(bytes.NewReader(b))
		if err == nil {
			require.LessOrEqual(t, len(checkpoint), len(b))
		}
	})
}

// An archive of one block may say that it holds 8 GB of zeros.
func TestSparseArchiveIsRejected(t *testing.T) {
	header := make([]byte, 3*512)
	for at, text := range map[int]string{
		0: "checkpoint-00000000000000000007-00000000000000000001.snap", 100: "0000600", 124: "00000000000", 148: "        ", 156: "S", 257: "ustar  ",
		386: "77777777777", 398: "00000000000", 483: "77777777777",
	} {
		copy(header[at:], text)
	}
	sum := 0
	for _, c := range header {
		sum += int(c)
	}
	copy(header[148:], fmt.Sprintf("%06o\x00", sum))
	_, _, err := storage.Unpack(bytes.NewReader(header))
	require.ErrorContains(t, err, "make the archive without --sparse")
}

// A checkpoint that could not be read back is not written.
func TestOversizedHeaderOrTableIsNotWritten(t *testing.T) {
	for _, c := range []*exporter.Checkpoint{
		{Fingerprint: string(make([]byte, 1<<20))},
		{Sections: []codec.Section{{Name: string(make([]byte, 1<<20)), Write: func(*codec.Writer) {}}}},
	} {
		require.Error(t, storage.Encode(&bytes.Buffer{}, c), "no error")
	}
	c := &exporter.Checkpoint{Fingerprint: string(make([]byte, 1<<19))}
	got, err := storage.Decode(encode(t, c))
	must(t, err)
	requireSame(t, got, c)
}

// Equal checkpoints are equal files, and the format stays what it is until its version changes.
func TestFormatIsDeterministicAndStable(t *testing.T) {
	b := encode(t, checkpoint(7, 40))
	require.False(t, !bytes.Equal(b, encode(t, checkpoint(7, 40))), "two encodings differ")
	golden(t, "testdata/format3.snap", b)
}

func golden(t *testing.T, path string, b []byte) {
	t.Helper()
	if os.Getenv("STORAGE_GOLDEN") != "" {
		must(t, os.WriteFile(path, b, 0o644))
	}
	want, err := os.ReadFile(path)
	must(t, err)
	require.True(t, bytes.Equal(b, want), "the file differs from %s, which programs in use can read: a change needs a new version", path)
	got, err := storage.Decode(want)
	must(t, err)
	requireSame(t, got, checkpoint(7, 40))
}

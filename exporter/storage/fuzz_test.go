package storage_test

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

func encode(t testing.TB, c *engine.Checkpoint) []byte {
	t.Helper()
	var b bytes.Buffer
	must(t, storage.Encode(&b, c))
	return b.Bytes()
}

// decode calls Decode and checks the properties that must hold for any input. Decode must not
// panic, must return only known error types, and must use memory in proportion to the input. Any
// checkpoint that it accepts must survive a round trip.
func decode(t *testing.T, b []byte) {
	defer watchdog.Watch(b)()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	c, err := storage.Decode(b)
	runtime.ReadMemStats(&after)
	require.LessOrEqual(t, after.TotalAlloc-before.TotalAlloc, uint64(64*len(b)+1<<19), "bytes allocated for %d bytes of input", len(b))
	if err != nil {
		require.Nil(t, c)
		if !errors.As(err, new(*storage.VersionError)) {
			require.ErrorAs(t, err, new(*storage.DamageError))
		}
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

// FuzzDecode decodes arbitrary bytes.
func FuzzDecode(f *testing.F) {
	whole := encode(f, checkpoint(7, 300))
	f.Add(whole)
	f.Add(whole[:len(whole)/2])
	f.Add(encode(f, &engine.Checkpoint{}))
	f.Add([]byte{})
	f.Fuzz(decode)
}

// FuzzStructure decodes files that have valid checksums but arbitrary contents.
func FuzzStructure(f *testing.F) {
	for _, c := range []*engine.Checkpoint{checkpoint(7, 300), listCheckpoint(), {}} {
		header, data, table := storage.Parts(encode(f, c))
		f.Add(header, data, table)
	}
	f.Fuzz(func(t *testing.T, header, data, table []byte) {
		decode(t, storage.Seal(storage.FormatVersion, header, data, table))
	})
}

// FuzzUnpack checks that a checkpoint extracted from an arbitrary archive is never larger than the
// archive.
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
	f.Add(encode(f, &engine.Checkpoint{}))
	f.Fuzz(func(t *testing.T, b []byte) {
		defer watchdog.Watch(b)()
		checkpoint, _, err := storage.Unpack(bytes.NewReader(b))
		if err == nil {
			require.LessOrEqual(t, len(checkpoint), len(b))
		}
	})
}

// A tiny tar archive can claim to hold a sparse file of 8 GB. Unpack must reject it instead of
// reading it into memory.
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
	require.ErrorContains(t, err, "create the archive without --sparse")
}

// Encode must refuse a header or section table above the size limit, because the file could not be
// read back.
func TestOversizedHeaderOrTableIsNotWritten(t *testing.T) {
	for _, c := range []*engine.Checkpoint{
		{Fingerprint: string(make([]byte, 1<<20))},
		{Sections: []codec.Section{{Name: string(make([]byte, 1<<20)), Write: func(*codec.Writer) {}}}},
	} {
		require.Error(t, storage.Encode(&bytes.Buffer{}, c))
	}
	c := &engine.Checkpoint{Fingerprint: string(make([]byte, 1<<19))}
	got, err := storage.Decode(encode(t, c))
	must(t, err)
	requireSame(t, got, c)
}

// Deployed releases read this format, so any change to the golden file requires a new format version.
func TestFormatIsDeterministicAndStable(t *testing.T) {
	b := encode(t, checkpoint(7, 40))
	require.Equal(t, b, encode(t, checkpoint(7, 40)), "equal checkpoints must have equal encodings")
	golden.File(t, "testdata/format3.snap", string(b))
	got, err := storage.Decode(b)
	must(t, err)
	requireSame(t, got, checkpoint(7, 40))
}

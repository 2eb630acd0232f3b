package storage_test

import (
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/faultfs"
)

func watermark(n uint64) stream.Position {
	return stream.Position{
		Stream: strings.Repeat("S", int(n%256)), Created: time.Unix(1_700_000_000, int64(n)).UTC(), Epoch: n / 3, Applied: stream.Applied{Seq: n << 40, Count: n << 20, Time: int64(n << 30)},
		Events: n << 10, Clock: int64(n << 31),
	}
}

func TestWatermarkRoundTripsAndDetectsDamage(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	requireWatermark(t, s, stream.Position{})
	for n := range uint64(300) {
		must(t, s.SetWatermark(watermark(n+1)))
		requireWatermark(t, s, watermark(n+1))
	}
	save(t, s, checkpoint(1, 10)) // checkpoints and the watermark must not interfere
	must(t, s.Close())
	require.Error(t, s.SetWatermark(watermark(1)), "a closed store must not write the watermark")
	s = open(t, dir)
	requireWatermark(t, s, watermark(300))
	require.EqualValues(t, 1, load(t, s).Seq)
	path := filepath.Join(dir, "shown")
	require.Equal(t, os.FileMode(0o600), stat(t, path).Mode())
	require.EqualValues(t, 512, stat(t, path).Size())
	require.Error(t, s.SetWatermark(stream.Position{Stream: strings.Repeat("S", 500)}), "the stream name is too long")

	b, err := os.ReadFile(path)
	must(t, err)
	for i := range b { // damage must be reported, not mistaken for a different or missing watermark
		damaged := append([]byte(nil), b...)
		damaged[i] ^= 0x10
		must(t, os.WriteFile(path, damaged, 0o600))
		requireDamagedWatermark(t, s, path)
	}
	for _, content := range [][]byte{nil, b[:100], make([]byte, 512), append(b, 0)} {
		must(t, os.WriteFile(path, content, 0o600))
		requireDamagedWatermark(t, s, path)
	}
	must(t, s.SetWatermark(watermark(7))) // a damaged watermark can be overwritten
	must(t, os.Truncate(path, 512))
	requireWatermark(t, s, watermark(7))
}

func requireWatermark(t *testing.T, s *storage.Store, want stream.Position) {
	t.Helper()
	got, err := s.Watermark()
	must(t, err)
	require.Equal(t, want, got)
}

func requireDamagedWatermark(t *testing.T, s *storage.Store, path string) {
	t.Helper()
	var d *storage.DamageError
	got, err := s.Watermark()
	require.ErrorAs(t, err, &d)
	require.Equal(t, path, d.Path)
	require.Zero(t, got)
}

// The saved position of the last scrape (the watermark) must survive a process crash without being
// synced. Once its file exists, it must be writable on a full disk. After a power cut, it may be
// missing or reported as damaged, but it must never have a wrong value.
func TestWatermarkSurvivesCrashAndFullDisk(t *testing.T) {
	for seed := range uint64(50) {
		disk, full := faultfs.NewDisk(seed), false
		disk.Hook = func(c *faultfs.Call, do func() error) error {
			require.NotContains(t, []faultfs.Op{faultfs.Sync, faultfs.SyncDir}, c.Op)
			if full && (c.Op == faultfs.Create || c.Op == faultfs.Update) {
				return syscall.ENOSPC
			}
			return do()
		}
		s := openOn(t, disk)
		must(t, s.SetWatermark(watermark(1)))
		full = true
		must(t, s.SetWatermark(watermark(2)))
		disk.Kill()
		require.ErrorIs(t, s.SetWatermark(watermark(3)), faultfs.ErrDead)
		disk.Hook = nil
		s = openOn(t, disk)
		requireWatermark(t, s, watermark(2))
		save(t, s, checkpoint(1, 10)) // Save syncs the directory, which makes the watermark's directory entry durable
		must(t, s.SetWatermark(watermark(4)))
		disk.PowerCut()
		s = openOn(t, disk)
		got, err := s.Watermark()
		if err != nil {
			require.ErrorAs(t, err, new(*storage.DamageError), "seed %d", seed)
		} else {
			require.Contains(t, []stream.Position{{}, watermark(4)}, got, "seed %d", seed)
		}
	}
}

// Earlier releases gave the name of a list the space that the clock now has.
func TestWatermarkOfAVeryLongListOmitsOnlyTheClock(t *testing.T) {
	s := open(t, t.TempDir())
	for length, clock := range map[int]int64{432: 9, 433: 0, 440: 0} {
		at := watermark(1)
		at.Stream = strings.Repeat("S", length)
		at.Clock = 9
		require.NoError(t, s.SetWatermark(at))
		at.Clock = clock
		requireWatermark(t, s, at)
	}
}

// The next release reads the file after an upgrade, so its bytes must not change.
func TestWatermarkKeepsItsFileFormat(t *testing.T) {
	const header = "BOTXMARK" +
		"\x01\x00\x00\x00" + // version
		"\x04\x00\x00\x00" + // length of the stream name
		"\x02\x01\x00\x00\x00\x00\x00\x00" + // sequence
		"\x03\x00\x00\x00\x00\x00\x00\x00" + // epoch
		"\x00\xf1\x53\x65\x00\x00\x00\x00\x05\x00\x00\x00" + // creation time
		"BOTS"
	want := make([]byte, 500)
	copy(want, header)
	want = binary.LittleEndian.AppendUint64(want, 7)
	want = binary.LittleEndian.AppendUint32(want, crc32.Checksum(want, crc32.MakeTable(crc32.Castagnoli)))
	at := stream.Position{Stream: "BOTS", Created: time.Unix(1_700_000_000, 5).UTC(), Epoch: 3, Applied: stream.Applied{Seq: 258, Count: 7}}
	dir := t.TempDir()
	s := open(t, dir)

	require.NoError(t, s.SetWatermark(at))

	got, err := os.ReadFile(filepath.Join(dir, "shown"))
	require.NoError(t, err)
	require.Equal(t, want, got)
	requireWatermark(t, s, at)
}

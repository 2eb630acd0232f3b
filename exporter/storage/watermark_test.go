package storage_test

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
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
		Stream: strings.Repeat("S", int(n%256)), Created: time.Unix(1_700_000_000, int64(n)).UTC(), Epoch: n / 3, Applied: stream.Applied{Seq: n << 40, Count: n << 20},
	}
}

func TestWatermarkRoundTripsAndDetectsDamage(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	for n := range uint64(300) {
		if got, err := s.Shown(); err != nil || n == 0 && !reflect.DeepEqual(got, stream.Position{}) || n > 0 && !reflect.DeepEqual(got, watermark(n)) {
			t.Fatal(n, got, err)
		}
		must(t, s.SetShown(watermark(n+1)))
	}
	save(t, s, checkpoint(1, 10)) // neither disturbs the other
	must(t, s.Close())
	require.Error(t, s.SetShown(watermark(1)), "a closed store keeps a mark")
	s = open(t, dir)
	if got, err := s.Shown(); err != nil || !reflect.DeepEqual(got, watermark(300)) {
		t.Fatal(got, err)
	}
	if c, err := s.Load(); err != nil || c.Seq != 1 {
		t.Fatal(c, err)
	}
	path := filepath.Join(dir, "shown")
	if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 || info.Size() != 512 {
		t.Fatal(info, err)
	}
	require.Error(t, s.SetShown(stream.Position{Stream: strings.Repeat("S", 500)}), "no error")

	b, err := os.ReadFile(path)
	must(t, err)
	for i := range b { // a damaged mark is told, never taken for another or for none
		damaged := append([]byte(nil), b...)
		damaged[i] ^= 0x10
		must(t, os.WriteFile(path, damaged, 0o600))
		requireDamagedWatermark(t, s, path)
	}
	for _, content := range [][]byte{nil, b[:100], make([]byte, 512), append(b, 0)} {
		must(t, os.WriteFile(path, content, 0o600))
		requireDamagedWatermark(t, s, path)
	}
	must(t, s.SetShown(watermark(7))) // and is replaced
	must(t, os.Truncate(path, 512))
	if got, err := s.Shown(); err != nil || !reflect.DeepEqual(got, watermark(7)) {
		t.Fatal(got, err)
	}
}

func requireDamagedWatermark(t *testing.T, s *storage.Store, path string) {
	t.Helper()
	var d *storage.DamageError
	if got, err := s.Shown(); !errors.As(err, &d) || d.Path != path || !reflect.DeepEqual(got, stream.Position{}) {
		t.Fatal(got, err)
	}
}

// The mark outlives the process without a sync, and takes no place on a full disk once it is there. After a power cut it is an
// older one, or known to be damaged.
func TestWatermarkSurvivesCrashAndFullDisk(t *testing.T) {
	for seed := range uint64(50) {
		disk, full := faultfs.NewDisk(seed), false
		disk.Hook = func(c *faultfs.Call, do func() error) error {
			require.False(t, c.Op == faultfs.Sync || c.Op == faultfs.SyncDir, c.Op)
			if full && (c.Op == faultfs.Create || c.Op == faultfs.Update) {
				return syscall.ENOSPC
			}
			return do()
		}
		s := openOn(t, disk)
		must(t, s.SetShown(watermark(1)))
		full = true
		must(t, s.SetShown(watermark(2)))
		disk.Kill()
		require.ErrorIs(t, s.SetShown(watermark(3)), faultfs.ErrDead)
		disk.Hook = nil
		s = openOn(t, disk)
		if got, err := s.Shown(); err != nil || !reflect.DeepEqual(got, watermark(2)) {
			t.Fatal(got, err)
		}
		save(t, s, checkpoint(1, 10)) // the directory is synced
		must(t, s.SetShown(watermark(4)))
		disk.PowerCut()
		s = openOn(t, disk)
		got, err := s.Shown()
		require.False(t, err != nil && !errors.As(err, new(*storage.DamageError)) || err == nil && !reflect.DeepEqual(got, stream.Position{}) && !reflect.DeepEqual(got, watermark(4)), "%v %v", got, err)
	}
}

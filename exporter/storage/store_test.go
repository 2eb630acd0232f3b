package storage_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// checkpoint returns a test checkpoint at sequence number n. The size argument is the total length
// of its sections in bytes. Each n gives different contents.
func checkpoint(n uint64, size int) *engine.Checkpoint {
	c := &engine.Checkpoint{
		Position: stream.Position{
			Stream: "EVENTS", Created: time.Unix(1_700_000_000, 123456789).UTC(), Subjects: []string{"a.>", "b"},
			Epoch: 3,
		},
		Fingerprint: "f00d", KeyID: "0badcafe",
	}
	c.Applied = stream.Applied{Seq: n, Count: n + 3, Time: int64(n) * -7, Hash: n<<56 | 1}
	c.Gate, c.Lost = n+1, n+2
	for i := range uint64(3) {
		c.History = append(c.History, stream.Applied{Seq: n + 3*i + 1, Count: n + i + 1, Time: int64(n) - 5*int64(i), Hash: ^n})
	}
	for i, part := range []int{size / 2, 0, size - size/2} {
		data := pattern(n+uint64(i), part)
		c.Sections = append(c.Sections, codec.Section{
			Name: fmt.Sprintf("part%d", i), Version: uint64(i) + n, Write: func(w *codec.Writer) { w.Raw(data) },
		})
	}
	return c
}

func pattern(n uint64, size int) []byte {
	b := make([]byte, 0, size+8)
	for x := n*0x9E3779B97F4A7C15 + 1; len(b) < size; x = x*6364136223846793005 + 1442695040888963407 {
		b = append(b, byte(x>>56), byte(x>>48), byte(x>>40), byte(x>>32))
	}
	return b[:size]
}

// requireSame checks that a loaded checkpoint is byte for byte equal to the checkpoint that was
// saved.
func requireSame(t testing.TB, got, want *engine.Checkpoint) {
	t.Helper()
	require.NoError(t, compareCheckpoints(got, want))
}

func compareCheckpoints(got, want *engine.Checkpoint) error {
	if !reflect.DeepEqual(got.Position, want.Position) || got.Fingerprint != want.Fingerprint || got.KeyID != want.KeyID ||
		!slices.Equal(got.History, want.History) || got.Gate != want.Gate || got.Lost != want.Lost {
		return fmt.Errorf("loaded %+v, want %+v", got.Position, want.Position)
	}
	if len(got.Raw) != len(want.Sections) {
		return fmt.Errorf("loaded %d sections, want %d", len(got.Raw), len(want.Sections))
	}
	for i, s := range want.Sections {
		w := codec.NewWriter(nil)
		s.Write(w)
		if g := got.Raw[i]; g.Name != s.Name || g.Version != s.Version || !bytes.Equal(g.Data, w.Bytes()) || cap(g.Data) != len(g.Data) {
			return fmt.Errorf("section %s differs", s.Name)
		}
	}
	return nil
}

func open(t testing.TB, dir string) *storage.Store {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: dir, Warn: func(err error) { t.Error(err) }})
	require.NoError(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

func save(t testing.TB, s *storage.Store, c *engine.Checkpoint) {
	t.Helper()
	require.NoError(t, s.Save(c))
}

func stat(t *testing.T, path string) os.FileInfo {
	t.Helper()
	info, err := os.Stat(path)
	require.NoError(t, err)
	return info
}

func requireErrorContains(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		require.ErrorContains(t, err, part)
	}
}

// requireDamage checks that err is a *DamageError with the given path and reason.
func requireDamage(t *testing.T, err error, path string, reason storage.Reason) {
	t.Helper()
	var d *storage.DamageError
	require.ErrorAs(t, err, &d)
	require.Equal(t, reason, d.Reason, err)
	require.Equal(t, path, d.Path)
	require.ErrorContains(t, err, path)
}

func TestRoundTrip(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	s := open(t, dir)
	_, err := s.Load()
	require.ErrorIs(t, err, engine.ErrNoCheckpoint)
	zero := &engine.Checkpoint{}
	for i, c := range []*engine.Checkpoint{zero, checkpoint(5, 1000), checkpoint(4, 300_000), checkpoint(6, 10)} {
		save(t, s, c)
		got, err := s.Load()
		require.NoError(t, err)
		requireSame(t, got, c)
		paths, err := storage.List(dir)
		must(t, err)
		require.Len(t, paths, min(i+1, 3))
		require.Equal(t, stat(t, paths[0]).Size(), c.Size, "size reported by Save")
		require.Equal(t, stat(t, paths[0]).Size(), got.Size, "size reported by Load")
		for _, p := range paths {
			require.Equal(t, os.FileMode(0o600), stat(t, p).Mode(), p)
			_, err := storage.Inspect(p)
			must(t, err)
		}
	}
	require.Equal(t, os.FileMode(0o700), stat(t, dir).Mode().Perm())
	s.Close()
	require.Error(t, s.Save(zero), "a closed store must not save")
	got, err := open(t, dir).Load()
	require.NoError(t, err)
	requireSame(t, got, checkpoint(6, 10))
}

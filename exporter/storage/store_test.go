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
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// checkpoint returns the n-th checkpoint of a run; its sections are size bytes in all, and no two n are alike.
func checkpoint(n uint64, size int) *exporter.Checkpoint {
	c := &exporter.Checkpoint{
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

// requireSame fails unless what was loaded is byte for byte what was saved.
func requireSame(t testing.TB, got, want *exporter.Checkpoint) {
	t.Helper()
	require.NoError(t, compareCheckpoints(got, want))
}

func compareCheckpoints(got, want *exporter.Checkpoint) error {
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

func save(t testing.TB, s *storage.Store, c *exporter.Checkpoint) {
	t.Helper()
	require.NoError(t, s.Save(c))
}

func TestRoundTrip(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	s := open(t, dir)
	_, err := s.Load()
	require.ErrorIs(t, err, exporter.ErrNoCheckpoint)
	zero := &exporter.Checkpoint{}
	for i, c := range []*exporter.Checkpoint{zero, checkpoint(5, 1000), checkpoint(4, 300_000), checkpoint(6, 10)} {
		save(t, s, c)
		got, err := s.Load()
		require.NoError(t, err)
		requireSame(t, got, c)
		paths, err := storage.List(dir)
		require.False(t, err != nil || len(paths) != min(i+1, 3), "%v, %v", paths, err)
		if info, err := os.Stat(paths[0]); err != nil || c.Size != info.Size() || got.Size != info.Size() {
			t.Fatalf("saved %d bytes, loaded %d: %v", c.Size, got.Size, err)
		}
		for _, p := range paths {
			if info, err := os.Stat(p); err != nil || info.Mode() != 0o600 {
				t.Fatal(info.Mode(), err)
			}
			_, err := storage.Inspect(p)
			must(t, err)
		}
	}
	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
		t.Fatal(info.Mode(), err)
	}
	s.Close()
	require.Error(t, s.Save(zero), "a closed store saves")
	got, err := open(t, dir).Load()
	require.NoError(t, err)
	requireSame(t, got, checkpoint(6, 10))
}

package spool

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

type keyed struct {
	key    Key
	record string
}

// randomRecords returns records with many equal keys. Some are empty, and one is larger than a block.
func randomRecords() []keyed {
	r := rand.New(rand.NewPCG(1, 2))
	list := []keyed{{Key{1}, strings.Repeat("x", 3*blockBytes)}}
	for i := range 3000 {
		list = append(list, keyed{Key{r.Int64N(9) - 4, r.Int64N(3), -r.Int64N(2)}, strings.Repeat(fmt.Sprint(i), r.IntN(4))})
	}
	for range 300 { // keys of every magnitude
		list = append(list, keyed{Key{int64(r.Uint64()) >> r.IntN(64)}, "wide"})
	}
	return list
}

// requireSameRecords shows only the start of the first record that differs, because the lists take megabytes to print.
func requireSameRecords[T comparable](t *testing.T, want, got []T) {
	t.Helper()
	for i := range min(len(want), len(got)) {
		if want[i] != got[i] {
			t.Fatalf("record %d differs:\nwant %.200q\ngot  %.200q", i, fmt.Sprint(want[i]), fmt.Sprint(got[i]))
		}
	}
	if len(want) != len(got) {
		t.Fatalf("want %d records, got %d", len(want), len(got))
	}
}

func TestTemporaryFileDoesNotRevealItsRecords(t *testing.T) {
	const text = "my card number is 4711"
	s := Sorter{limit: 1}
	defer s.Close()
	require.NoError(t, s.Add(Key{}, []byte(text)))
	require.NoError(t, s.Add(Key{}, []byte(text)))
	first, err := io.ReadAll(s.file.runs[0])
	require.NoError(t, err)
	second, err := io.ReadAll(s.file.runs[1])
	require.NoError(t, err)
	require.NotContains(t, string(first), text)
	require.NotEqual(t, first, second, "each run needs its own key stream")
}

func TestSorterIsStableInMemoryAndOnDisk(t *testing.T) {
	for _, limit := range []int{0, 5000, 100_000} {
		dir := t.TempDir()
		t.Setenv("TMPDIR", dir)
		want, s := randomRecords(), Sorter{limit: limit}
		for _, v := range want {
			require.NoError(t, s.Add(v.key, []byte(v.record)))
		}
		slices.SortStableFunc(want, func(a, b keyed) int {
			return cmp.Or(cmp.Compare(a.key[0], b.key[0]), cmp.Compare(a.key[1], b.key[1]), cmp.Compare(a.key[2], b.key[2]))
		})
		for range 2 {
			var got []keyed
			require.NoError(t, s.Each(func(k Key, record []byte) error {
				got = append(got, keyed{k, string(record)})
				return nil
			}))
			requireSameRecords(t, want, got)
		}
		require.Equal(t, len(want), s.Len())
		require.Equal(t, limit > 0, len(s.file.runs) > 1)
		require.NoError(t, s.FileError())
		files, err := os.ReadDir(dir)
		require.NoError(t, err)
		require.Empty(t, files, "the temporary file has no name")
		stop := errors.New("stop")
		require.ErrorIs(t, s.Each(func(Key, []byte) error { return stop }), stop)
		require.NoError(t, s.Close())
	}
}

func TestBufferKeepsTheOrderInMemoryAndOnDisk(t *testing.T) {
	for _, limit := range []int{0, 5000} {
		b := Buffer{limit: limit}
		var want []string
		for _, v := range randomRecords() {
			want = append(want, v.record)
			require.NoError(t, b.Add([]byte(v.record)))
		}
		for range 2 {
			var got []string
			require.NoError(t, b.Each(func(record []byte) error {
				got = append(got, string(record))
				return nil
			}))
			requireSameRecords(t, want, got)
		}
		require.Equal(t, limit > 0, len(b.file.runs) > 1)
		require.NoError(t, b.file.err)
		calls := 0
		stop := errors.New("stop")
		require.ErrorIs(t, b.Each(func([]byte) error {
			calls++
			return stop
		}), stop)
		require.Equal(t, 1, calls)
		require.NoError(t, b.Close())
	}
}

func TestBufferFallsBackToMemory(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	b := Buffer{limit: 4}
	want := []string{"a", "b", "c"}
	for _, record := range want {
		require.NoError(t, b.Add([]byte(record)))
	}
	var got []string
	require.NoError(t, b.Each(func(record []byte) error {
		got = append(got, string(record))
		return nil
	}))
	requireSameRecords(t, want, got)
	require.Error(t, b.file.err)
}

func TestSorterFallsBackToMemory(t *testing.T) {
	for name, breakFile := range map[string]func(*testing.T, *Sorter, int){
		"missing directory": func(t *testing.T, _ *Sorter, added int) {
			t.Helper()
			if added == 0 {
				t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
			}
		},
		"write fails after some runs": func(t *testing.T, s *Sorter, added int) {
			t.Helper()
			if added == 1500 { // The earlier runs still read from the original file.
				original := s.file.file
				t.Cleanup(func() { require.NoError(t, original.Close()) })
				var err error
				s.file.file, err = os.Open(t.TempDir())
				require.NoError(t, err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			want, s := randomRecords(), Sorter{limit: 5000}
			for i, v := range want {
				breakFile(t, &s, i)
				require.NoError(t, s.Add(v.key, []byte(v.record)))
			}
			slices.SortStableFunc(want, func(a, b keyed) int { return slices.Compare(a.key[:], b.key[:]) })
			var got []keyed
			require.NoError(t, s.Each(func(k Key, record []byte) error {
				got = append(got, keyed{k, string(record)})
				return nil
			}))
			requireSameRecords(t, want, got)
			require.ErrorContains(t, s.FileError(), "set TMPDIR")
			require.NoError(t, s.Close())
		})
	}
}

func TestSorterSpillsAtItsLimitAndReportsALostFile(t *testing.T) {
	s := Sorter{limit: 2 * (entryBytes + 1)}
	for _, runs := range []int{0, 1, 1, 2} {
		require.NoError(t, s.Add(Key{}, []byte("a")))
		require.Len(t, s.file.runs, runs)
	}
	require.NoError(t, s.file.file.Close())
	require.ErrorIs(t, s.Each(func(Key, []byte) error { return nil }), os.ErrClosed)
	require.ErrorIs(t, s.Close(), os.ErrClosed)
	require.Equal(t, Sorter{limit: s.limit}, s)
}

func TestBufferReportsALostFile(t *testing.T) {
	b := Buffer{limit: 2}
	require.NoError(t, b.Add([]byte("a")))
	require.NoError(t, b.file.file.Close())
	require.ErrorIs(t, b.Each(func([]byte) error { return nil }), os.ErrClosed)
	require.ErrorIs(t, b.Close(), os.ErrClosed)
}

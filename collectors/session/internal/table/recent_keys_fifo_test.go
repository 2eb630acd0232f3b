package table

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// The test applies random operations to a Recent and to a slice, and compares the results. The keys
// are designed to collide: many share a preferred slot, and some differ only in bits that the index
// does not store.
func TestRecentMatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		start := rapid.SampledFrom([]uint32{0, 1<<32 - 5000}).Draw(t, "first number") // the high start makes sequence numbers wrap around
		r := Recent{head: start, tail: start, base: start}
		var list []arrival
		present := map[Key]bool{}
		var frozen []func(*codec.Writer)
		var copies [][]byte
		homes := rapid.SampledFrom([]int{1, 3, 1000}).Draw(t, "homes")
		for range rapid.IntRange(1, 60).Draw(t, "rounds") {
			n := rapid.IntRange(0, 20_000).Draw(t, "id")
			for range rapid.SampledFrom([]int{1, 1, 900}).Draw(t, "in a row") {
				n = (n + 1) % 20_000
				k := Key{Hi: uint64(n%homes)<<54 | uint64(n%7), Lo: uint64(n + 1)}
				// Use t.Fatalf here, because testify assertions would make this hot loop slow.
				if found := has(&r, k); found != present[k] {
					t.Fatalf("lookup of %v returned %t, want %t", k, found, present[k])
				}
				if added := r.Add(k, int64(n)); added == present[k] {
					t.Fatalf("Add(%v) returned %t, want %t", k, added, !present[k])
				}
				if !has(&r, k) {
					t.Fatalf("%v is missing after Add", k)
				}
				if !present[k] {
					list, present[k] = append(list, arrival{k, int64(n)}), true
				}
			}
			for range rapid.SampledFrom([]int{0, 1, 800, 5000}).Draw(t, "drop") {
				if len(list) == 0 {
					break
				}
				require.Equal(t, list[0].at, r.Oldest())
				r.DropOldest()
				require.False(t, has(&r, list[0].key), "%v is still there", list[0].key)
				delete(present, list[0].key)
				list = list[1:]
			}
			require.Equal(t, len(list), r.Len())
			require.LessOrEqual(t, len(r.slots), max(minRecent, 16*r.Len()), "unused memory must be released")
			require.LessOrEqual(t, len(r.chunks), r.Len()/recentChunk+2)
			for _, a := range list {
				require.True(t, has(&r, a.key), "%v is gone", a.key)
			}
			if rapid.IntRange(0, 10).Draw(t, "freeze") == 0 {
				frozen, copies = append(frozen, r.Freeze()), append(copies, writtenRecent(&r))
			}
		}
		for i := range frozen {
			w := codec.NewWriter(nil)
			frozen[i](w)
			require.Equal(t, copies[i], w.Bytes(), "freeze %d", i)
		}
		var again Recent
		in := codec.NewReader(writtenRecent(&r))
		again.Restore(in)
		require.NoError(t, in.Close())
		require.Equal(t, writtenRecent(&r), writtenRecent(&again))
	})
}

func writtenRecent(r *Recent) []byte {
	w := codec.NewWriter(nil)
	r.Freeze()(w)
	return w.Bytes()
}

func has(r *Recent, k Key) bool {
	if len(r.slots) == 0 {
		return false
	}
	_, ok := r.find(k)
	return ok
}

func TestRecentRejectsInvalidData(t *testing.T) {
	load := func(ids ...Key) error {
		w := codec.NewWriter(nil)
		w.Uint(uint64(len(ids)))
		for _, id := range ids {
			w.Word(id.Hi)
			w.Word(id.Lo)
			w.Int(1)
		}
		var keys Recent
		r := codec.NewReader(w.Bytes())
		keys.Restore(r)
		return r.Close()
	}
	require.NoError(t, load(Key{1, 1}, Key{2, 1}))
	require.Error(t, load(Key{1, 1}, Key{}), "zero key")
	require.Error(t, load(Key{1, 1}, Key{2, 1}, Key{1, 1}), "duplicate key")
}

package table

import (
	"maps"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

type value struct{ a, b uint64 }

func put(w *codec.Writer, v *value) { w.Uint(v.a); w.Word(v.b) }
func get(r *codec.Reader, v *value) { *v = value{r.Uint(), r.Word()} }

func written(freeze func(*codec.Writer)) []byte {
	w := codec.NewWriter(nil)
	freeze(w)
	return w.Bytes()
}

// keys generates keys from a small set that is designed to collide. They fall into only two shards
// and share preferred slots, so that every operation has to handle collisions.
var keys = rapid.Custom(func(t *rapid.T) Key {
	part := rapid.SampledFrom([]uint64{7, shards - 1}).Draw(t, "part")
	near := rapid.SampledFrom([]uint64{0, 1 << 53}).Draw(t, "near")
	return Key{part<<(64-shardBits) | near | rapid.Uint64Range(0, 7).Draw(t, "hi"), rapid.Uint64Range(1, 2).Draw(t, "lo")}
})

// requireCanonical checks that the layout of m is the same after inserting its entries in a
// different order, and after a restore.
func requireCanonical(t *rapid.T, want map[Key]value, m *Map[value]) {
	bytes := written(m.Freeze(put))
	require.Equal(t, bytes, written(rebuilt(want, m).Freeze(put)), "the layout depends on the order of insertions")

	var restored Map[value]
	r := codec.NewReader(bytes)
	restored.Restore(r, get)
	require.NoError(t, r.Close())
	require.Equal(t, bytes, written(restored.Freeze(put)))
	require.Equal(t, m.capacities(), restored.capacities())
}

// rebuilt returns a new Map that contains the entries, inserted in random order. Its shards have
// the same capacities as the shards of the second argument.
func rebuilt(entries map[Key]value, like *Map[value]) *Map[value] {
	var m Map[value]
	for i := range m.shards {
		if n := len(like.shards[i].slots); n > 0 {
			m.shards[i].slots = make([]slot[value], n)
		}
	}
	for k, v := range entries {
		at, _ := m.Put(k)
		*at = v
	}
	return &m
}

func (m *Map[V]) capacities() []int {
	var list []int
	for i := range m.shards {
		list = append(list, len(m.shards[i].slots))
	}
	return list
}

// The test applies random operations to a Map and to a Go map, and compares the results. Each
// snapshot must match the contents of the Go map at the time when the snapshot was taken.
func TestMapMatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var m Map[value]
		want := map[Key]value{}
		var frozen []func(*codec.Writer)
		var copies [][]byte
		n := uint64(0)
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				for _, k := range rapid.SliceOfN(keys, 1, 20).Draw(t, "keys") {
					v, fresh := m.Put(k)
					old, known := want[k]
					require.Equal(t, !known, fresh)
					require.Equal(t, old, *v)
					n++
					*v, want[k] = value{n, n << 32}, value{n, n << 32}
				}
			},
			"get": func(t *rapid.T) {
				k := keys.Draw(t, "key")
				v, ok := m.Get(k)
				old, known := want[k]
				require.Equal(t, known, ok)
				require.Equal(t, old, v)
			},
			"delete": func(t *rapid.T) {
				for _, k := range rapid.SliceOfN(keys, 1, 10).Draw(t, "keys") {
					_, known := want[k]
					require.Equal(t, known, m.Delete(k))
					delete(want, k)
				}
			},
			"delete if": func(t *rapid.T) {
				mod := rapid.Uint64Range(1, 3).Draw(t, "mod")
				for part := range m.Shards() {
					m.DeleteIf(part, func(v *value) bool { return v.a%mod == 0 })
				}
				maps.DeleteFunc(want, func(_ Key, v value) bool { return v.a%mod == 0 })
			},
			"freeze": func(*rapid.T) {
				frozen = append(frozen, m.Freeze(put))
				copies = append(copies, written(rebuilt(want, &m).Freeze(put)))
			},
			"reset": func(*rapid.T) {
				if n%4 == 0 {
					m.Reset()
					clear(want)
				}
			},
			"save": func(t *rapid.T) { requireCanonical(t, want, &m) },
			"": func(t *rapid.T) {
				require.Equal(t, len(want), m.Len())
				for k, v := range want {
					have, ok := m.Get(k)
					require.True(t, ok, "%x", k)
					require.Equal(t, v, have)
				}
			},
		})
		requireCanonical(t, want, &m)
		for i := range frozen {
			require.Equal(t, copies[i], written(frozen[i]), "freeze %d", i)
		}
	})
}

// The largest keys share the last preferred slot of the last shard, so they fill that shard up to its end.
func TestMapDeletesEntriesAtTheEndOfAShard(t *testing.T) {
	key := func(i uint64) Key { return Key{math.MaxUint64, i + 1} }
	for n := range uint64(10) {
		var m Map[uint64]
		for i := range n {
			v, _ := m.Put(key(i))
			*v = i
		}
		for i := range n {
			v, _ := m.Get(key(i))
			require.Equal(t, i, v)
			require.True(t, m.Delete(key(i)))
		}
		require.Zero(t, m.Len())
	}
}

// The test checks that a Map with 16-byte values uses at most 48 bytes per entry while it grows. It
// also checks that the Map releases memory after most entries are deleted.
func TestMapMemoryIsBounded(t *testing.T) {
	testutil.Slow(t)
	const n = 1_000_000
	random := rand.New(rand.NewPCG(1, 2))
	var m Map[value]
	slots := func() int {
		sum := 0
		for _, c := range m.capacities() {
			sum += c
		}
		return sum
	}
	for m.Len() < n {
		v, _ := m.Put(Key{random.Uint64(), random.Uint64()})
		v.a = uint64(m.Len())
		if m.Len() > 100_000 && m.Len()%10_000 == 0 {
			require.LessOrEqual(t, slots()*32, m.Len()*48, "at %d entries", m.Len())
		}
	}
	for part := range m.Shards() {
		m.DeleteIf(part, func(v *value) bool { return v.a%100 != 0 })
	}
	require.Equal(t, n/100, m.Len())
	require.LessOrEqual(t, slots(), 4*m.Len()+shards*minSlots, "the memory of deleted entries must be released")
	require.NoError(t, restore(written(m.Freeze(put))))
}

func restore(b []byte) error {
	var m Map[value]
	r := codec.NewReader(b)
	m.Restore(r, get)
	return r.Close()
}

func TestMapRejectsInvalidData(t *testing.T) {
	type part struct {
		size uint64
		keys []Key
	}
	encode := func(n uint64, first part) []byte {
		w := codec.NewWriter(nil)
		w.Uint(n)
		for i := range shards {
			p := part{}
			if i == 0 {
				p = first
			}
			w.Uint(p.size)
			for _, k := range p.keys {
				w.Word(k.Hi)
				w.Word(k.Lo)
				put(w, &value{})
			}
			w.Word(0)
			w.Word(0)
		}
		return w.Bytes()
	}
	two := []Key{{1, 1}, {2, 1}}
	require.NoError(t, restore(encode(0, part{})))
	require.NoError(t, restore(encode(2, part{8, two})))
	for name, b := range map[string][]byte{
		"count too high":          encode(3, part{8, two}),
		"count too low":           encode(1, part{8, two}),
		"no slots":                encode(2, part{0, two}),
		"fewer than minSlots":     encode(0, part{3, nil}),
		"more entries than slots": encode(9, part{8, []Key{{1, 1}, {1, 2}, {1, 3}, {1, 4}, {1, 5}, {1, 6}, {1, 7}, {1, 8}, {1, 9}}}),
		"too many slots":          encode(2, part{1 << 16, two}),
		"huge slot count":         encode(2, part{1 << 62, two}),
		"descending":              encode(2, part{8, []Key{two[1], two[0]}}),
		"duplicate key":           encode(2, part{8, []Key{two[0], two[0]}}),
		"key of another shard":    encode(2, part{8, []Key{two[0], {1 << 63, 1}}}),
		"truncated":               encode(2, part{8, two})[:5],
	} {
		t.Run(name, func(t *testing.T) { require.Error(t, restore(b)) })
	}
}

func putWord(w *codec.Writer, v *uint64) { w.Uint(*v) }
func getWord(r *codec.Reader, v *uint64) { *v = r.Uint() }

func TestSlabRejectsInvalidData(t *testing.T) {
	load := func(values ...uint64) error {
		w := codec.NewWriter(nil)
		for _, v := range values {
			w.Uint(v)
		}
		var s Slab[uint64]
		r := codec.NewReader(w.Bytes())
		s.Restore(r, getWord)
		return r.Close()
	}
	require.NoError(t, load(0, 0), "empty")
	require.NoError(t, load(3, 11, 12, 1, 2), "two records, the second free")
	for name, values := range map[string][]uint64{
		"free beyond the end":        {3, 11, 12, 1, 3},
		"index 0 free":               {3, 11, 12, 1, 0},
		"free twice":                 {3, 11, 12, 2, 1, 1},
		"fewer records":              {9, 11, 12, 0},
		"free list is too short":     {3, 11, 12, 2, 1},
		"huge record count":          {1 << 40, 11, 12, 0},
		"count exceeds 32 bits":      {1<<32 + 3, 11, 12, 0},
		"free index without records": {1, 1, 1},
		"empty input":                {},
	} {
		t.Run(name, func(t *testing.T) { require.Error(t, load(values...)) })
	}
}

func TestPreferredSlotFollowsTheBitsAfterTheShardNumber(t *testing.T) {
	p := shard[value]{slots: make([]slot[value], 1000)}
	const half = 1 << (63 - shardBits)
	for k, want := range map[Key]int{
		{Lo: math.MaxUint64}:  0,
		{Hi: 2 * half, Lo: 1}: 0,
		{Hi: half}:            p.homes() / 2,
		{Hi: math.MaxUint64}:  p.homes() - 1,
	} {
		require.Equal(t, want, p.home(k), "key %x", k)
	}
}

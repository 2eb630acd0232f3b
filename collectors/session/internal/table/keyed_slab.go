package table

import (
	"math/bits"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// MaxKeyed is the maximum number of records in a Keyed. A record's index has 24 bits, and 0 is
// reserved.
const MaxKeyed = 1<<numberBits - 1

// Keyed is a [Slab] whose records can also be looked up by a 64-bit hash. The lookup index takes
// only about 6 bytes per record, because it stores just the record's position and eight bits of its
// key. Comparing those bits first lets a lookup skip almost all non-matching records without
// reading them.
type Keyed[V any] struct {
	slab   Slab[record[V]]
	shards [shards]indexShard
}

type record[V any] struct {
	key uint64
	val V
}

// indexShard is an open-addressing hash table that is at most 75% full. Each shard grows
// independently, in steps of 25%.
type indexShard struct {
	slots []uint32 // 8 key bits and a 24-bit record index per slot; 0 marks an empty slot
	n     int
}

const numberBits = 24

func slotFor(k uint64, i uint32) uint32 { return uint32(k)<<numberBits | i }

func (x *indexShard) home(k uint64) int {
	hi, _ := bits.Mul64(k<<shardBits, uint64(len(x.slots)))
	return int(hi)
}

func (x *indexShard) nextSlot(p int) int {
	p++
	if p == len(x.slots) {
		return 0
	}
	return p
}

func (x *indexShard) put(slot uint32, k uint64) {
	p := x.home(k)
	for x.slots[p] != 0 {
		p = x.nextSlot(p)
	}
	x.slots[p] = slot
}

// Len returns the number of records.
func (t *Keyed[V]) Len() int { return t.slab.Len() }

// At returns record i for reading.
func (t *Keyed[V]) At(i uint32) *V { return &t.slab.At(i).val }

// Edit returns record i for writing. The pointer is valid until the next Freeze.
func (t *Keyed[V]) Edit(i uint32) *V { return &t.slab.Edit(i).val }

// Allocated reports whether i is the index of a record. A record that was removed is zero.
func (t *Keyed[V]) Allocated(i uint32) bool { return i > 0 && i < t.slab.next }

// Key returns the key of record i.
func (t *Keyed[V]) Key(i uint32) uint64 { return t.slab.At(i).key }

// Used reports, for every index ever allocated, whether its record is in use.
func (t *Keyed[V]) Used() []bool { return t.slab.Used() }

func (t *Keyed[V]) shard(k uint64) *indexShard { return &t.shards[k>>(64-shardBits)] }

// find returns the position of k in shard x, and reports whether k is present.
func (t *Keyed[V]) find(x *indexShard, k uint64) (p int, ok bool) {
	if len(x.slots) == 0 {
		return 0, false
	}
	for p = x.home(k); x.slots[p] != 0; p = x.nextSlot(p) {
		if s := x.slots[p]; s>>numberBits == uint32(k)&0xff && t.Key(s&MaxKeyed) == k {
			return p, true
		}
	}
	return p, false
}

// Get returns the index of the record for k, or 0 if there is none.
func (t *Keyed[V]) Get(k uint64) uint32 {
	x := t.shard(k)
	if p, ok := t.find(x, k); ok {
		return x.slots[p] & MaxKeyed
	}
	return 0
}

// Add allocates a zero record for k and returns its index. k must not be present, and the table
// must have fewer than MaxKeyed records.
func (t *Keyed[V]) Add(k uint64) uint32 {
	i := t.slab.New()
	if i > MaxKeyed {
		panic("BUG: too many records for the index")
	}
	t.slab.Edit(i).key = k
	t.index(k, i)
	return i
}

func (t *Keyed[V]) index(k uint64, i uint32) {
	x := t.shard(k)
	if 4*(x.n+1) > 3*len(x.slots) {
		old := x.slots
		x.slots = make([]uint32, max(minSlots, len(old)+len(old)/4))
		for _, s := range old {
			if s != 0 {
				x.put(s, t.Key(s&MaxKeyed))
			}
		}
	}
	x.put(slotFor(k, i), k)
	x.n++
}

// Remove removes record i.
func (t *Keyed[V]) Remove(i uint32) {
	k := t.Key(i)
	x := t.shard(k)
	p, _ := t.find(x, k)
	// A lookup stops at the first empty slot, so move later entries back if the new gap would hide
	// them.
	for q := x.nextSlot(p); x.slots[q] != 0; q = x.nextSlot(q) {
		home := x.home(t.Key(x.slots[q] & MaxKeyed))
		n := len(x.slots)
		if (q-home+n)%n >= (q-p+n)%n {
			x.slots[p] = x.slots[q]
			p = q
		}
	}
	x.slots[p] = 0
	x.n--
	t.slab.Free(i)
}

// Rekey replaces the key of every record with rehash(key). The new keys must be unique.
func (t *Keyed[V]) Rekey(rehash func(uint64) uint64) {
	t.shards = [shards]indexShard{}
	for i, used := range t.slab.Used() {
		if used {
			r := t.slab.Edit(uint32(i))
			r.key = rehash(r.key)
			t.index(r.key, uint32(i))
		}
	}
}

// Freeze takes a snapshot and returns a function that writes it. The function may run while the
// table is modified.
func (t *Keyed[V]) Freeze(put func(*codec.Writer, *V)) func(*codec.Writer) {
	return t.slab.Freeze(func(w *codec.Writer, r *record[V]) {
		w.Word(r.key)
		put(w, &r.val)
	})
}

// Restore loads the output of Freeze into an empty table. It marks r as failed if the data is
// invalid.
func (t *Keyed[V]) Restore(r *codec.Reader, get func(*codec.Reader, *V)) {
	*t = Keyed[V]{}
	t.slab.Restore(r, func(r *codec.Reader, v *record[V]) {
		v.key = r.Word()
		get(r, &v.val)
	})
	for i, used := range t.slab.Used() {
		if r.Err() != nil {
			return
		}
		if !used {
			continue
		}
		k := t.Key(uint32(i))
		if i > MaxKeyed || t.Get(k) != 0 {
			r.Fail()
			return
		}
		t.index(k, uint32(i))
	}
}

package table

import "github.com/bot-exporter/bot-exporter/collectors/codec"

const recentChunk = 4096

// Recent is a FIFO set of keys that records when each key was added.
type Recent struct {
	chunks []*[recentChunk]arrival
	head   uint32 // sequence number of the oldest key, modulo 2^32
	tail   uint32 // sequence number for the next key
	base   uint32 // sequence number of the first element of the first chunk

	// slots is an open-addressing hash index of the keys, and is at most half full. The lower 32
	// bits of a slot are the key's sequence number. The upper 32 bits are a fingerprint of the key,
	// so a lookup can skip most other keys without reading the chunks. One bit of the fingerprint
	// is always set, because 0 marks an empty slot.
	slots []uint64
	shift uint8 // right shift that maps a slot's value to its preferred position
}

type arrival struct {
	key Key
	at  int64
}

const minRecent = 64

// Len returns the number of keys.
func (r *Recent) Len() int { return int(r.tail - r.head) }

// Oldest returns when the oldest key was added. The set must not be empty.
func (r *Recent) Oldest() (at int64) { return r.entry(r.head).at }

func (r *Recent) entry(number uint32) *arrival {
	i := number - r.base
	return &r.chunks[i/recentChunk][i%recentChunk]
}

func slotOf(k Key, number uint32) uint64 { return (k.Hi>>32|1)<<32 | uint64(number) }

// find returns the slot that holds k, or the empty slot in which to insert it. r.slots must not be
// empty.
func (r *Recent) find(k Key) (i uint32, ok bool) {
	want := slotOf(k, 0)
	for i = uint32(want >> r.shift); r.slots[i] != 0; i = r.nextSlot(i) {
		if r.slots[i]>>32 == want>>32 && r.entry(uint32(r.slots[i])).key == k {
			return i, true
		}
	}
	return i, false
}

func (r *Recent) nextSlot(i uint32) uint32 { return (i + 1) & uint32(len(r.slots)-1) }

// Has reports whether k is present.
func (r *Recent) Has(k Key) bool {
	if r.Len() == 0 {
		return false
	}
	_, ok := r.find(k)
	return ok
}

// Add inserts k and reports whether it was new. An existing key keeps its original time.
func (r *Recent) Add(k Key, at int64) bool {
	if 2*r.Len() >= len(r.slots) {
		r.resize(max(minRecent, 2*len(r.slots)))
	}
	i, ok := r.find(k)
	if ok {
		return false
	}
	if int(r.tail-r.base) == len(r.chunks)*recentChunk {
		r.chunks = append(r.chunks, new([recentChunk]arrival))
	}
	*r.entry(r.tail) = arrival{k, at}
	r.slots[i] = slotOf(k, r.tail)
	r.tail++
	return true
}

// DropOldest removes the oldest key. The set must not be empty.
func (r *Recent) DropOldest() {
	slot := slotOf(r.entry(r.head).key, r.head)
	i := uint32(slot >> r.shift)
	for r.slots[i] != slot {
		i = r.nextSlot(i)
	}
	r.remove(i)
	r.head++
	if r.head-r.base == recentChunk {
		r.chunks[0] = nil
		r.chunks = r.chunks[1:]
		r.base = r.head
	}
	if len(r.slots) > minRecent && r.Len() < len(r.slots)/8 {
		r.resize(len(r.slots) / 2)
	}
}

// remove clears slot i. A lookup stops at the first empty slot, so remove moves later entries back
// if the new gap would hide them.
func (r *Recent) remove(i uint32) {
	mask := uint32(len(r.slots) - 1)
	for j := r.nextSlot(i); r.slots[j] != 0; j = r.nextSlot(j) {
		home := uint32(r.slots[j] >> r.shift)
		if (j-home)&mask >= (j-i)&mask {
			r.slots[i] = r.slots[j]
			i = j
		}
	}
	r.slots[i] = 0
}

func (r *Recent) resize(size int) {
	old := r.slots
	r.slots = make([]uint64, size)
	r.shift = 64
	for n := size; n > 1; n /= 2 {
		r.shift--
	}
	for _, s := range old {
		if s == 0 {
			continue
		}
		i := uint32(s >> r.shift)
		for r.slots[i] != 0 {
			i = r.nextSlot(i)
		}
		r.slots[i] = s
	}
}

// Freeze takes a snapshot and returns a function that writes it. The function may run while the set
// is modified, because stored keys are never overwritten.
func (r *Recent) Freeze() func(*codec.Writer) {
	now := Recent{chunks: append([]*[recentChunk]arrival(nil), r.chunks...), head: r.head, tail: r.tail, base: r.base}
	return func(w *codec.Writer) {
		w.Uint(uint64(now.Len()))
		for i := now.head; i != now.tail; i++ {
			a := now.entry(i)
			w.Word(a.key.Hi)
			w.Word(a.key.Lo)
			w.Int(a.at)
		}
	}
}

// Restore loads the output of Freeze into an empty set. It marks the reader as failed if the data
// is invalid.
func (r *Recent) Restore(from *codec.Reader) {
	for range from.Len(17) {
		k := Key{from.Word(), from.Word()}
		at := from.Int()
		if k == (Key{}) || !r.Add(k, at) {
			from.Fail()
			return
		}
	}
}

package table

import "github.com/bot-exporter/bot-exporter/collectors/codec"

// LRU stores values by a 64-bit hash, ordered by when they were last touched.
type LRU[V any] struct {
	keyed          Keyed[lruNode[V]]
	oldest, newest uint32
}

type lruNode[V any] struct {
	at           int64
	older, newer uint32
	val          V
}

// Len returns the number of values.
func (l *LRU[V]) Len() int { return l.keyed.Len() }

// Oldest returns when the least recently used value was touched. The table must not be empty.
func (l *LRU[V]) Oldest() (at int64) { return l.keyed.At(l.oldest).at }

// Get returns the value of k and when it was last touched, without touching it.
func (l *LRU[V]) Get(k uint64) (v V, at int64, ok bool) {
	i := l.keyed.Get(k)
	if i == 0 {
		return v, 0, false
	}
	r := l.keyed.At(i)
	return r.val, r.at, true
}

// Edit returns the value of k for writing, without touching it. k must be present.
func (l *LRU[V]) Edit(k uint64) *V { return &l.keyed.Edit(l.keyed.Get(k)).val }

// Keys yields all keys, oldest first.
func (l *LRU[V]) Keys(yield func(uint64) bool) {
	for i := l.oldest; i != 0; i = l.keyed.At(i).newer {
		if !yield(l.keyed.Key(i)) {
			return
		}
	}
}

// Touch marks k as most recently used at the given time, and returns a pointer to its value. The
// last argument is an expiry cutoff: if k is new, or was last touched at or before the cutoff, its
// value is reset to zero. The pointer is valid until the next call.
func (l *LRU[V]) Touch(k uint64, at, since int64) *V {
	i := l.keyed.Get(k)
	if i == 0 {
		i = l.keyed.Add(k)
	} else {
		l.unlink(i)
	}
	r := l.keyed.Edit(i)
	if r.at <= since {
		var none V
		r.val = none
	}
	r.at = at
	r.older = l.newest
	r.newer = 0
	if l.newest != 0 {
		l.keyed.Edit(l.newest).newer = i
	} else {
		l.oldest = i
	}
	l.newest = i
	return &l.keyed.Edit(i).val
}

func (l *LRU[V]) unlink(i uint32) {
	r := *l.keyed.At(i)
	if r.older != 0 {
		l.keyed.Edit(r.older).newer = r.newer
	} else {
		l.oldest = r.newer
	}
	if r.newer != 0 {
		l.keyed.Edit(r.newer).older = r.older
	} else {
		l.newest = r.older
	}
}

// Delete removes k if it is present.
func (l *LRU[V]) Delete(k uint64) {
	if i := l.keyed.Get(k); i != 0 {
		l.remove(i)
	}
}

// DropOldest removes the least recently used value, and returns it. The table must not be empty.
func (l *LRU[V]) DropOldest() V {
	v := l.keyed.At(l.oldest).val
	l.remove(l.oldest)
	return v
}

func (l *LRU[V]) remove(i uint32) {
	l.unlink(i)
	l.keyed.Remove(i)
}

// Reset removes all values and releases their memory.
func (l *LRU[V]) Reset() { *l = LRU[V]{} }

// Freeze takes a snapshot and returns a function that writes it, oldest value first. The function
// may run while the table is modified.
func (l *LRU[V]) Freeze(put func(*codec.Writer, *V)) func(*codec.Writer) {
	n := l.Len()
	first := l.oldest
	at := l.keyed.slab.snapshot()
	return func(w *codec.Writer) {
		w.Uint(uint64(n))
		for i := first; i != 0; {
			r := at(i)
			w.Word(r.key)
			w.Int(r.val.at)
			put(w, &r.val.val)
			i = r.val.newer
		}
	}
}

// Restore loads the output of Freeze into an empty table. It marks r as failed if the data is
// invalid.
func (l *LRU[V]) Restore(r *codec.Reader, get func(*codec.Reader, *V)) {
	l.Reset()
	for range r.Len(9) {
		k := r.Word()
		at := r.Int()
		outOfOrder := l.newest != 0 && at < l.keyed.At(l.newest).at
		if r.Err() != nil || l.Len() == MaxKeyed || l.keyed.Get(k) != 0 || outOfOrder {
			r.Fail()
			return
		}
		get(r, l.Touch(k, at, at))
	}
}

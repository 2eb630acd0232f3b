// Package bounded provides the map for tables whose keys come from senders, such as the state of each bot.
package bounded

import (
	"container/list"
	"iter"
)

// Map is a map that evicts its least recently used entry when it is full. The methods that add
// entries take the limit as an argument, so that the zero value is ready to use.
//
// A Map is not safe for concurrent use, and must not be copied after its first use.
type Map[K comparable, V any] struct {
	entries map[K]*entry[V]
	order   list.List // of keys, with the least recently used key first
}

type entry[V any] struct {
	value    V
	position *list.Element
}

// Len returns the number of entries.
func (m *Map[K, V]) Len() int { return len(m.entries) }

// Get returns the value of a key, and marks the entry as used.
func (m *Map[K, V]) Get(key K) (value V, ok bool) {
	e := m.entries[key]
	if e == nil {
		return value, false
	}
	m.order.MoveToBack(e.position)
	return e.value, true
}

// Peek returns the value of a key, or the zero value, without marking the entry as used.
func (m *Map[K, V]) Peek(key K) (value V) {
	if e := m.entries[key]; e != nil {
		return e.value
	}
	return value
}

// Put sets the value of a key, and marks the entry as used. If that exceeds the limit, it evicts the least recently used entry.
func (m *Map[K, V]) Put(key K, value V, limit int) {
	if e := m.entries[key]; e != nil {
		e.value = value
		m.order.MoveToBack(e.position)
		return
	}
	if m.entries == nil {
		m.entries = map[K]*entry[V]{}
	}
	m.entries[key] = &entry[V]{value, m.order.PushBack(key)}
	if m.Len() > limit {
		m.Delete(m.keyAt(m.order.Front()))
	}
}

// MakeRoom reports whether a new entry fits. If the Map is full, it first deletes the oldest entries that have expired.
// Call it before Put if new keys must not displace entries that are in use. Otherwise, more active keys than the limit would
// keep evicting each other.
func (m *Map[K, V]) MakeRoom(limit int, expired func(V) bool) bool {
	if m.Len() < limit {
		return true
	}
	for m.Len() > 0 {
		oldest := m.keyAt(m.order.Front())
		if !expired(m.entries[oldest].value) {
			break
		}
		m.Delete(oldest)
	}
	return m.Len() < limit
}

// Delete removes the entry of a key, if there is one.
func (m *Map[K, V]) Delete(key K) {
	if e := m.entries[key]; e != nil {
		m.order.Remove(e.position)
		delete(m.entries, key)
	}
}

// All yields the entries, starting with the least recently used entry. The loop must not call Get or change the Map.
func (m *Map[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for position := m.order.Front(); position != nil; position = position.Next() {
			key := m.keyAt(position)
			if !yield(key, m.entries[key].value) {
				return
			}
		}
	}
}

func (*Map[K, V]) keyAt(position *list.Element) K {
	key, _ := position.Value.(K)
	return key
}

package turns

import "slices"

// smallMap is a map that keeps the insertion order. Most instances have only a few entries, which
// need far less memory in a slice than in a Go map. The zero value is empty.
type smallMap[K comparable, V any] struct {
	entries []mapEntry[K, V]
	index   map[K]int // positions in entries; nil while a linear search is fast enough
}

type mapEntry[K comparable, V any] struct {
	key   K
	value V
}

const maxLinearSearch = 32

// find returns the position of a key in m.entries, or -1.
func (m *smallMap[K, V]) find(k K) int {
	if m.index == nil {
		return slices.IndexFunc(m.entries, func(e mapEntry[K, V]) bool { return e.key == k })
	}
	if i, ok := m.index[k]; ok {
		return i
	}
	return -1
}

// get returns the value of a key, or the zero value if the key is absent.
func (m *smallMap[K, V]) get(k K) (v V) {
	if i := m.find(k); i >= 0 {
		return m.entries[i].value
	}
	return v
}

func (m *smallMap[K, V]) put(k K, v V) {
	if i := m.find(k); i >= 0 {
		m.entries[i].value = v
		return
	}
	m.entries = append(m.entries, mapEntry[K, V]{k, v})
	if len(m.entries) > maxLinearSearch {
		if m.index == nil {
			m.index = map[K]int{}
		}
		for i := len(m.index); i < len(m.entries); i++ {
			m.index[m.entries[i].key] = i
		}
	}
}

// shrink frees the unused capacity of a small map. Large maps are left alone, because copying them
// repeatedly would take quadratic time.
func (m *smallMap[K, V]) shrink() {
	if m.index == nil && cap(m.entries) > len(m.entries)+1 {
		m.entries = slices.Clone(m.entries)
	}
}

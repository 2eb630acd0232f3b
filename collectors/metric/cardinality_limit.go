package metric

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Limit caps the number of distinct values of a label. The first values that it sees are admitted
// and stay admitted. Once the maximum is reached, new values are refused.
type Limit struct {
	max      int
	admitted map[string]uint32
	values   []string
}

// NewLimit returns a Limit that admits max values.
func NewLimit(max int) *Limit { return &Limit{max: max, admitted: map[string]uint32{}} }

// WithMax changes the maximum and returns l. Values that were already admitted stay admitted.
func (l *Limit) WithMax(max int) *Limit {
	l.max = max
	return l
}

// Index returns the index of the label value v, and adds v if it is new. It returns false if v is
// "__other__", or if v is new and the limit has been reached. The value must already be normalized
// and truncated. Index stores a copy, so v may point into a message buffer.
func (l *Limit) Index(v string) (uint32, bool) {
	if i, ok := l.admitted[v]; ok {
		return i, true
	}
	if len(l.values) >= l.max || v == Other {
		return 0, false
	}
	i := uint32(len(l.values))
	v = strings.Clone(v)
	l.admitted[v] = i
	l.values = append(l.values, v)
	return i, true
}

// Find returns the index of v if it has been admitted. It never admits a new value.
func (l *Limit) Find(v string) (uint32, bool) {
	i, ok := l.admitted[v]
	return i, ok
}

// Full reports whether the limit has been reached.
func (l *Limit) Full() bool { return len(l.values) >= l.max }

// Admit admits v if possible and returns it, or returns Other if v exceeds the limit.
func (l *Limit) Admit(v string) string {
	if i, ok := l.Index(v); ok {
		return l.values[i]
	}
	return Other
}

// Len returns the number of admitted values.
func (l *Limit) Len() int { return len(l.values) }

// Value returns the value with index i.
func (l *Limit) Value(i uint32) string { return l.values[i] }

// Save writes the admitted values in admission order.
func (l *Limit) Save(w *codec.Writer) {
	w.Uint(uint64(len(l.values)))
	for _, v := range l.values {
		w.String(v)
	}
}

// Load restores the state written by Save.
func (l *Limit) Load(r *codec.Reader) {
	for i := range r.Len(1) {
		v := r.String()
		l.admitted[v] = uint32(i)
		l.values = append(l.values, v)
	}
}

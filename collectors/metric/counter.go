package metric

import "github.com/bot-exporter/bot-exporter/collectors/codec"

// counters stores the series of a counter whose labels, apart from bot and channel, are all enums.
type counters struct {
	enumFamily
	v []uint64
}

func newCounters(d *Def, p *Pairs, sizes ...int) counters {
	c := counters{enumFamily: enumFamily{d, p, d.combinations(sizes...)}}
	c.Grow()
	return c
}

// Grow adds zero-valued series for newly seen (bot, channel) pairs.
func (c *counters) Grow() {
	for len(c.v) < c.series() {
		c.v = append(c.v, 0)
	}
}

// Read appends the values of all series.
func (c *counters) Read(dst []float64, _ int64) []float64 {
	for _, v := range c.v {
		dst = append(dst, float64(v))
	}
	return dst
}

// Save writes the label definitions and the values.
func (c *counters) Save(w *codec.Writer) {
	c.saveLabels(w)
	w.Uint(uint64(len(c.v)))
	for _, v := range c.v {
		w.Uint(v)
	}
}

// Load restores the state written by Save, even if the metric's labels have changed since.
func (c *counters) Load(r *codec.Reader) { c.LoadAs(loadLabels(r), r) }

// LoadAs restores values that were saved without label definitions. The caller passes the labels
// that the metric had when it was saved.
func (c *counters) LoadAs(labels []Label, r *codec.Reader) {
	n := r.Len(1) // total number of values
	perPair := 1  // number of values per (bot, channel) pair
	for _, l := range labels {
		perPair = min(perPair*len(l.Values), n+1) // capped so that corrupt input cannot overflow the product
	}
	if n != c.series()/c.stride*perPair {
		r.Fail()
		return
	}
	offsets := []int(nil)
	if n > 0 {
		offsets = c.migratedOffsets(labels)
	}
	for i := range n {
		v := r.Uint()
		if at := offsets[i%len(offsets)]; at >= 0 {
			c.v[i/len(offsets)*c.stride+at] += v
		}
	}
}

// CounterVec is a counter with no labels other than bot and channel.
type CounterVec struct{ counters }

// NewCounterVec returns a counter with no labels other than bot and channel.
func NewCounterVec(d *Def, p *Pairs) *CounterVec { return &CounterVec{newCounters(d, p)} }

// Add adds n to the series of the (bot, channel) pair p. For a counter without those labels, p must
// be 0.
func (c *CounterVec) Add(p Pair, n uint64) { c.v[p] += n }

// Inc adds one to the series of the (bot, channel) pair p.
func (c *CounterVec) Inc(p Pair) { c.v[p]++ }

// CounterVec1 is a counter with one enum label.
type CounterVec1[A Enum] struct{ counters }

// NewCounterVec1 returns a counter with one enum label.
func NewCounterVec1[A Enum](d *Def, p *Pairs) *CounterVec1[A] {
	return &CounterVec1[A]{newCounters(d, p, enumSize[A]())}
}

// Inc adds one to the series of the (bot, channel) pair p and the label value a. It does nothing if
// a is the zero value, which means absent. For a counter without bot and channel labels, p must be
// 0.
func (c *CounterVec1[A]) Inc(p Pair, a A) { c.Add(p, a, 1) }

// Add is like Inc, but adds n.
func (c *CounterVec1[A]) Add(p Pair, a A, n uint64) {
	if a != 0 {
		c.v[int(p)*c.stride+int(a)-1] += n
	}
}

// Value returns the count of one series.
func (c *CounterVec1[A]) Value(p Pair, a A) uint64 { return c.v[int(p)*c.stride+int(a)-1] }

// Part returns a view of the counter that saves only the counts of some label values, and saves the other counts as zero. Loading adds to
// the counts, so the parts can be stored in different sections.
func (c *CounterVec1[A]) Part(values ...A) *CounterPart {
	part := &CounterPart{counters: &c.counters}
	for _, a := range values {
		part.offsets = append(part.offsets, int(a)-1)
	}
	return part
}

// CounterPart is the result of [CounterVec1.Part].
type CounterPart struct {
	*counters
	offsets []int
}

// Save writes the label definitions and the values of the part.
func (p *CounterPart) Save(w *codec.Writer) {
	part := counters{p.enumFamily, make([]uint64, len(p.v))}
	for _, offset := range p.offsets {
		for i := offset; i < len(p.v); i += p.stride {
			part.v[i] = p.v[i]
		}
	}
	part.Save(w)
}

// CounterVec2 is a counter with two enum labels.
type CounterVec2[A, B Enum] struct {
	counters
	b int // number of values of the second label
}

// NewCounterVec2 returns a counter with two enum labels.
func NewCounterVec2[A, B Enum](d *Def, p *Pairs) *CounterVec2[A, B] {
	return &CounterVec2[A, B]{newCounters(d, p, enumSize[A](), enumSize[B]()), enumSize[B]()}
}

// Inc adds one to a series. It does nothing if either label value is zero, which means absent.
func (c *CounterVec2[A, B]) Inc(p Pair, a A, b B) {
	if a != 0 && b != 0 {
		c.v[c.index(p, a, b)]++
	}
}

// Value returns the count of one series.
func (c *CounterVec2[A, B]) Value(p Pair, a A, b B) uint64 { return c.v[c.index(p, a, b)] }

func (c *CounterVec2[A, B]) index(p Pair, a A, b B) int {
	return int(p)*c.stride + (int(a)-1)*c.b + int(b) - 1
}

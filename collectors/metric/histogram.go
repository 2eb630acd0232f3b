package metric

import (
	"math"
	"sort"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Schema is the resolution of native histograms. Each bucket is 2^(2^-3) = 1.09 times as wide as
// the previous bucket. This is the coarsest standard schema with a growth factor of at most 1.1.
const Schema = 3

// ZeroThreshold is the largest value that a native histogram counts in its zero bucket.
const ZeroThreshold = 0x1p-128

// fractions are the upper bounds of the native buckets in [0.5, 1). They must match the bounds in
// the Prometheus client libraries.
var fractions = [...]float64{0.5, 0.5452538663326288, 0.5946035575013605, 0.6484197773255048,
	0.7071067811865475, 0.7711054127039704, 0.8408964152537144, 0.9170040432046711}

func nativeBucket(v float64) int {
	frac, exp := math.Frexp(v)
	return sort.SearchFloat64s(fractions[:], frac) + (exp-1)*len(fractions)
}

// HistogramValue is the value of one histogram series.
type HistogramValue struct {
	Classic []uint64 // non-cumulative count per classic bucket; the last element is the +Inf bucket
	Count   uint64
	Sum     float64
	Zero    uint64   // number of observations in the native histogram's zero bucket
	First   int      // index of the lowest native histogram bucket in use, whose count is Native[0]
	Native  []uint64 // counts of consecutive native buckets
}

// CountUpTo returns the number of observations in the classic buckets of the metric d up to the given bound, which may be +Inf.
func (h *HistogramValue) CountUpTo(d *Def, bound float64) (count uint64) {
	for i, n := range h.Classic {
		count += n
		if i < len(d.Buckets) && d.Buckets[i] >= bound {
			break
		}
	}
	return count
}

// histogram is one series. It stores the sum as whole units and billionths, so that the sum does
// not depend on the order of observations and small values are not lost when added to a large
// total.
type histogram struct {
	count, zero uint64
	whole, nano int64
	first       int
	native      []uint64
}

func (h *histogram) observe(whole, nano int64, times uint64) {
	h.count += times
	h.whole += whole * int64(times)
	h.nano += nano * int64(times)
	h.whole += h.nano / 1e9
	h.nano %= 1e9
	v := float64(whole) + float64(nano)/1e9
	if v <= ZeroThreshold {
		h.zero += times
		return
	}
	h.addNative(nativeBucket(v), times)
}

// addNative adds observations to the native bucket with index i.
func (h *histogram) addNative(i int, times uint64) {
	if len(h.native) == 0 {
		h.first = i
	}
	if i < h.first {
		h.native = append(make([]uint64, h.first-i), h.native...)
		h.first = i
	}
	for i >= h.first+len(h.native) {
		h.native = append(h.native, 0)
	}
	h.native[i-h.first] += times
}

// histograms stores the values of all series in a histogram family.
type histograms struct {
	bounds  []float64
	h       []histogram
	classic []uint64 // classic bucket counts of all series, concatenated, with width() counts per series
}

func (t *histograms) width() int { return len(t.bounds) + 1 }

// grow adds empty series until there are n.
func (t *histograms) grow(n int) {
	for len(t.h) < n {
		t.h = append(t.h, histogram{})
		t.classic = append(t.classic, make([]uint64, t.width())...)
	}
}

// observe records a value in series i, repeated the given number of times. The value is split into
// whole units and billionths.
func (t *histograms) observe(i int, whole, nano int64, times uint64) {
	t.h[i].observe(whole, nano, times)
	v := float64(whole) + float64(nano)/1e9
	b := 0
	for b < len(t.bounds) && v > t.bounds[b] {
		b++
	}
	t.classic[i*t.width()+b] += times
}

// merge adds the observations of series k of another family to series i.
func (t *histograms) merge(i int, from *histograms, k int) {
	h, o := &t.h[i], &from.h[k]
	h.count += o.count
	h.zero += o.zero
	h.whole += o.whole + (h.nano+o.nano)/1e9
	h.nano = (h.nano + o.nano) % 1e9
	for b, n := range o.native {
		h.addNative(o.first+b, n)
	}
	for b := range t.width() {
		t.classic[i*t.width()+b] += from.classic[k*t.width()+b]
	}
}

// removeValue replaces series i with the last series, and drops the last series.
func (t *histograms) removeValue(i int) {
	last := (len(t.h) - 1) * t.width()
	copy(t.classic[i*t.width():], t.classic[last:])
	t.h = swapRemove(t.h, i)
	t.classic = t.classic[:last]
}

// Count returns the number of observations in series i.
func (t *histograms) Count(i int) uint64 { return t.h[i].count }

// Read copies the value of series i into dst, reusing the slices of dst.
func (t *histograms) Read(i int, dst *HistogramValue) {
	h := &t.h[i]
	dst.Classic = append(dst.Classic[:0], t.classic[i*t.width():(i+1)*t.width()]...)
	dst.Native = append(dst.Native[:0], h.native...)
	dst.First = h.first
	dst.Zero = h.zero
	dst.Count = h.count
	dst.Sum = float64(h.whole) + float64(h.nano)/1e9
}

func (t *histograms) save(w *codec.Writer, i int) {
	h := &t.h[i]
	w.Uint(h.count)
	if h.count == 0 {
		return
	}
	w.Uint(h.zero)
	w.Int(h.whole)
	w.Int(h.nano)
	w.Int(int64(h.first))
	saveUints(w, h.native)
	saveUints(w, t.classic[i*t.width():(i+1)*t.width()])
}

func saveUints(w *codec.Writer, list []uint64) {
	w.Uint(uint64(len(list)))
	for _, v := range list {
		w.Uint(v)
	}
}

// load restores series i from the output of save.
func (t *histograms) load(r *codec.Reader, i int) {
	h := &t.h[i]
	h.count = r.Uint()
	if h.count == 0 {
		return
	}
	h.zero = r.Uint()
	h.whole = r.Int()
	h.nano = r.Int()
	h.first = int(r.Int())
	h.native = make([]uint64, r.Len(1))
	least := nativeBucket(ZeroThreshold)
	most := nativeBucket(math.MaxFloat64)
	if h.first < least || h.first > most-len(h.native)+1 {
		r.Fail()
		return
	}
	for k := range h.native {
		h.native[k] = r.Uint()
	}
	if r.Len(1) != t.width() {
		r.Fail()
		return
	}
	for k := range t.width() {
		t.classic[i*t.width()+k] = r.Uint()
	}
}

// enumHistograms stores the series of a histogram whose labels, apart from bot and channel, are all
// enums.
type enumHistograms struct {
	enumFamily
	histograms
}

func newEnumHistograms(d *Def, p *Pairs, sizes ...int) enumHistograms {
	t := enumHistograms{enumFamily{d, p, d.combinations(sizes...)}, histograms{bounds: d.Buckets}}
	t.Grow()
	return t
}

// Grow adds empty series for newly seen (bot, channel) pairs.
func (t *enumHistograms) Grow() { t.grow(t.series()) }

// Save writes the buckets, count and sum of each series to a checkpoint.
func (t *enumHistograms) Save(w *codec.Writer) {
	w.Uint(uint64(len(t.h)))
	for i := range t.h {
		t.save(w, i)
	}
}

// Load restores the state written by Save.
func (t *enumHistograms) Load(r *codec.Reader) {
	if r.Len(1) != len(t.h) {
		r.Fail()
		return
	}
	for i := range t.h {
		t.load(r, i)
	}
}

// HistogramVec is a histogram with no labels other than bot and channel.
type HistogramVec struct{ enumHistograms }

// NewHistogramVec returns a histogram with no labels other than bot and channel.
func NewHistogramVec(d *Def, p *Pairs) *HistogramVec {
	return &HistogramVec{newEnumHistograms(d, p)}
}

// Observe records the value n the given number of times.
func (t *HistogramVec) Observe(p Pair, n int64, times uint64) { t.observe(int(p), n, 0, times) }

// ObserveNanos records a duration in nanoseconds, which is exposed in seconds.
func (t *HistogramVec) ObserveNanos(p Pair, ns int64) { t.observe(int(p), ns/1e9, ns%1e9, 1) }

// HistogramVec1 is a histogram with one enum label.
type HistogramVec1[A Enum] struct{ enumHistograms }

// NewHistogramVec1 returns a histogram with one enum label.
func NewHistogramVec1[A Enum](d *Def, p *Pairs) *HistogramVec1[A] {
	return &HistogramVec1[A]{newEnumHistograms(d, p, enumSize[A]())}
}

// ObserveNanos records a duration in nanoseconds, which is exposed in seconds. It does nothing if
// the label value is zero, which means absent.
func (t *HistogramVec1[A]) ObserveNanos(p Pair, a A, ns int64) {
	if a != 0 {
		t.observe(int(p)*t.stride+int(a)-1, ns/1e9, ns%1e9, 1)
	}
}

package metric

import "github.com/bot-exporter/bot-exporter/collectors/codec"

// FreeFormAmountVec is a counter of fractional amounts, such as costs, with free-form labels. It
// stores whole units and billionths as separate integers, so sums are exact regardless of order,
// small amounts are not lost and large totals do not overflow.
type FreeFormAmountVec struct {
	freeFormFamily
	v       []amount
	retired *FreeFormAmountVec
}

type amount struct{ whole, nano uint64 }

// NewFreeFormAmountVec returns an amount counter with at least one free-form label. The limits work
// as in NewFreeFormCounterVec.
func NewFreeFormAmountVec(d *Def, p *Pairs, overflow *SparseCounterVec, limits ...*LabelLimit) *FreeFormAmountVec {
	retired := &FreeFormAmountVec{freeFormFamily: newCompanionFamily(d, p)}
	c := &FreeFormAmountVec{freeFormFamily: newFreeFormFamily(d, p, overflow, limits), retired: retired}
	followLimits(c, retired, limits)
	return c
}

// AddNanos adds an amount in billionths to the series with the given label values, which exclude
// bot and channel. It returns the values that were actually used, which may be truncated or
// "__other__".
func (c *FreeFormAmountVec) AddNanos(p Pair, clock int64, nanos uint64, values ...string) []string {
	i := c.series(p, clock, values)
	c.addTo(i, amount{nano: nanos})
	return c.values(i)
}

// addTo adds an amount to series i, which may be new.
func (c *FreeFormAmountVec) addTo(i int, a amount) {
	if i == len(c.v) {
		c.v = append(c.v, amount{})
	}
	v := &c.v[i]
	v.nano += a.nano
	v.whole += a.whole + v.nano/1e9
	v.nano %= 1e9
}

func (c *FreeFormAmountVec) absorb(i int, from *FreeFormAmountVec, k int) { c.addTo(i, from.v[k]) }

func (c *FreeFormAmountVec) removeValue(i int) { c.v = swapRemove(c.v, i) }

// Retired implements [Retiring].
func (c *FreeFormAmountVec) Retired() Stateful { return c.retired }

// Read appends the values of all series, in whole units.
func (c *FreeFormAmountVec) Read(dst []float64, _ int64) []float64 {
	for _, v := range c.v {
		n := float64(v.whole) + float64(v.nano)/1e9
		if v.whole < 9e6 { // below 9 million, the total in billionths fits a float64 exactly, so it is rounded only once
			n = float64(v.whole*1e9+v.nano) / 1e9
		}
		dst = append(dst, n)
	}
	return dst
}

// Save writes the series.
func (c *FreeFormAmountVec) Save(w *codec.Writer) {
	c.save(w, func(i int) {
		w.Uint(c.v[i].whole)
		w.Uint(c.v[i].nano)
	})
}

// Load restores the state written by Save.
func (c *FreeFormAmountVec) Load(r *codec.Reader) {
	c.load(r, func(int) {
		var v amount
		if r.Version < 4 { // older checkpoints stored the amount in millionths
			n := r.Uint()
			v = amount{n / 1e6, n % 1e6 * 1e3}
		} else {
			v = amount{r.Uint(), r.Uint()}
		}
		c.v = append(c.v, v)
		if v.nano >= 1e9 {
			r.Fail()
		}
	})
}

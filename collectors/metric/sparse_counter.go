package metric

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// SparseCounterVec is a counter with exactly two labels, neither of which is bot or channel. It has
// a series only for the combinations of values that were passed to [SparseCounterVec.Row], rather
// than for every possible combination.
type SparseCounterVec struct {
	def   *Def
	pairs *Pairs
	rows  [][2]string
	v     []uint64
}

// NewSparseCounterVec returns a SparseCounterVec without any series.
func NewSparseCounterVec(d *Def, p *Pairs) *SparseCounterVec {
	return &SparseCounterVec{def: d, pairs: p}
}

// Row is the index of one series in a [SparseCounterVec] counter.
type Row int

// Row returns the series with the two given label values, and creates it at zero if necessary.
func (o *SparseCounterVec) Row(a, b string) Row {
	if i := slices.Index(o.rows, [2]string{a, b}); i >= 0 {
		return Row(i)
	}
	o.rows = append(o.rows, [2]string{a, b})
	o.v = append(o.v, 0)
	return Row(len(o.rows) - 1)
}

// Inc adds one to the series r.
func (o *SparseCounterVec) Inc(r Row) { o.v[r]++ }

// Add adds n to the series r.
func (o *SparseCounterVec) Add(r Row, n uint64) { o.v[r] += n }

// Def returns the metric's definition.
func (o *SparseCounterVec) Def() *Def { return o.def }

// Len returns the number of series.
func (o *SparseCounterVec) Len() int { return len(o.rows) }

// Start returns the stream time of the first message.
func (o *SparseCounterVec) Start(int) int64 { return o.pairs.Origin }

// Labels appends the label values of series i.
func (o *SparseCounterVec) Labels(dst []string, i int) []string {
	return append(dst, o.rows[i][0], o.rows[i][1])
}

// Read appends the values of all series.
func (o *SparseCounterVec) Read(dst []float64, _ int64) []float64 {
	for _, v := range o.v {
		dst = append(dst, float64(v))
	}
	return dst
}

// Grow does nothing, because this counter has no bot and channel labels.
func (o *SparseCounterVec) Grow() {}

// Save writes the labels and the value of each series.
func (o *SparseCounterVec) Save(w *codec.Writer) {
	w.Uint(uint64(len(o.rows)))
	for i, r := range o.rows {
		w.String(r[0])
		w.String(r[1])
		w.Uint(o.v[i])
	}
}

// Load restores the state written by Save, and creates any series that do not exist yet.
func (o *SparseCounterVec) Load(r *codec.Reader) {
	for range r.Len(3) {
		row := o.Row(r.String(), r.String())
		o.v[row] = r.Uint()
	}
}

// LoadAs restores the counter from an old checkpoint, given the labels that it had then. If it had
// only one label, the second label is left empty. Otherwise, LoadAs is the same as Load.
func (o *SparseCounterVec) LoadAs(labels []Label, r *codec.Reader) {
	if len(labels) != 1 {
		o.Load(r)
		return
	}
	if r.Len(1) != len(labels[0].Values) {
		r.Fail()
		return
	}
	for _, v := range labels[0].Values {
		row := o.Row(v, "")
		o.v[row] = r.Uint()
	}
}

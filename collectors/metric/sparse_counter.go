package metric

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Rows is a sparse counter with two labels, and without bot and channel labels. It has a series
// ("row") only for each combination of values that was passed to [Rows.Row], rather than for every
// possible combination.
type Rows struct {
	def   *Def
	pairs *Pairs
	rows  [][2]string
	v     []uint64
}

// NewRows returns a Rows without any series.
func NewRows(d *Def, p *Pairs) *Rows { return &Rows{def: d, pairs: p} }

// Row is the index of one series in a [Rows] counter.
type Row int

// Row returns the series with the two given label values, and creates it at zero if necessary.
func (o *Rows) Row(a, b string) Row {
	if i := slices.Index(o.rows, [2]string{a, b}); i >= 0 {
		return Row(i)
	}
	o.rows = append(o.rows, [2]string{a, b})
	o.v = append(o.v, 0)
	return Row(len(o.rows) - 1)
}

// Inc adds one.
func (o *Rows) Inc(r Row) { o.v[r]++ }

// Add adds n.
func (o *Rows) Add(r Row, n uint64) { o.v[r] += n }

// Def returns the metric's definition.
func (o *Rows) Def() *Def { return o.def }

// Len returns the number of series.
func (o *Rows) Len() int { return len(o.rows) }

// Start returns the stream time of the first message.
func (o *Rows) Start(int) int64 { return o.pairs.Origin }

// Labels appends the label values of series i.
func (o *Rows) Labels(dst []string, i int) []string {
	return append(dst, o.rows[i][0], o.rows[i][1])
}

// Read appends the values of all series.
func (o *Rows) Read(dst []float64, _ int64) []float64 {
	for _, v := range o.v {
		dst = append(dst, float64(v))
	}
	return dst
}

// Grow does nothing, because this counter has no bot and channel labels.
func (o *Rows) Grow() {}

// Save writes the labels and the value of each series.
func (o *Rows) Save(w *codec.Writer) {
	w.Uint(uint64(len(o.rows)))
	for i, r := range o.rows {
		w.String(r[0])
		w.String(r[1])
		w.Uint(o.v[i])
	}
}

// Load restores the state written by Save, and creates any series that do not exist yet.
func (o *Rows) Load(r *codec.Reader) {
	for range r.Len(3) {
		row := o.Row(r.String(), r.String())
		o.v[row] = r.Uint()
	}
}

// LoadAs restores the counter from an old checkpoint, given the labels that it had then. If it had
// only one label, the second label is left empty. Otherwise, LoadAs is the same as Load.
func (o *Rows) LoadAs(labels []Label, r *codec.Reader) {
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

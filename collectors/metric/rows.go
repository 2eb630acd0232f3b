package metric

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Rows is a stream counter with two labels. It has a series only for each explicitly declared
// combination of values, rather than for every possible combination.
type Rows struct {
	def   *Def
	pairs *Pairs
	rows  [][2]string
	v     []uint64
}

// NewRows returns a Rows without any series.
func NewRows(d *Def, p *Pairs) *Rows { return &Rows{def: d, pairs: p} }

// Row is one series of Rows.
type Row int

// Row returns the series with the label values a and b, creating it at zero if necessary.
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

// Grow does nothing, because rows do not depend on bots and channels.
func (o *Rows) Grow() {}

// Save writes the rows with their values.
func (o *Rows) Save(w *codec.Writer) {
	w.Uint(uint64(len(o.rows)))
	for i, r := range o.rows {
		w.String(r[0])
		w.String(r[1])
		w.Uint(o.v[i])
	}
}

// Load restores the state written by Save, creating any rows that have not been declared.
func (o *Rows) Load(r *codec.Reader) {
	for range r.Len(3) {
		row := o.Row(r.String(), r.String())
		o.v[row] = r.Uint()
	}
}

// LoadAs restores values from a legacy family that had only the first of the two labels. For any
// other labels, it calls Load.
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

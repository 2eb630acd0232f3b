package metric

import "github.com/bot-exporter/bot-exporter/collectors/codec"

// MonthVec is a gauge of month-to-date amounts with free-form labels.
type MonthVec struct {
	*FreeFormAmountVec
	monthEnd func(clock int64) int64 // returns the end of the month that contains clock, in Unix nanoseconds
	until    int64                   // end of the month that the stored amounts belong to
}

// NewMonthVec returns a MonthVec. It applies no label limits, so callers must pass it label values
// that another family has already limited.
func NewMonthVec(d *Def, p *Pairs, end func(clock int64) int64) *MonthVec {
	return &MonthVec{FreeFormAmountVec: &FreeFormAmountVec{freeFormFamily: newCompanionFamily(d, p)}, monthEnd: end}
}

// AddNanos adds an amount in billionths to a series. If clock is in a new month, it first resets
// all series to zero.
func (m *MonthVec) AddNanos(p Pair, clock int64, nanos uint64, values ...string) {
	if clock >= m.until {
		clear(m.v)
		m.until = m.monthEnd(clock)
	}
	m.FreeFormAmountVec.AddNanos(p, clock, nanos, values...)
}

// Start returns 0, because the gauge resets every month and has no meaningful creation time.
func (*MonthVec) Start(int) int64 { return 0 }

// Read appends the values of all series at the given time. If the month of the stored amounts has
// ended by then, the values are all zero.
func (m *MonthVec) Read(dst []float64, now int64) []float64 {
	if now >= m.until {
		return append(dst, make([]float64, m.Len())...)
	}
	return m.FreeFormAmountVec.Read(dst, now)
}

// Save writes the end of the month, followed by the series in creation order.
func (m *MonthVec) Save(w *codec.Writer) {
	w.Int(m.until)
	m.FreeFormAmountVec.Save(w)
}

// Load restores the state written by Save.
func (m *MonthVec) Load(r *codec.Reader) {
	m.until = r.Int()
	m.FreeFormAmountVec.Load(r)
}

package metric

import "github.com/bot-exporter/bot-exporter/collectors/codec"

// MonthVec is a gauge of month-to-date amounts. It has the free-form labels of a counter that holds
// the all-time amounts.
type MonthVec struct {
	Stateful // the same as amounts, without the methods that do not apply to a gauge

	amounts  *FreeFormAmountVec
	total    *FreeFormAmountVec
	monthEnd func(clock int64) int64 // returns the end of the month that contains clock, in Unix nanoseconds
	until    int64                   // end of the month that the stored amounts belong to
}

// NewMonthVec returns a MonthVec. It applies no label limits, so callers must pass it the label
// values that the counter total has used.
func NewMonthVec(d *Def, total *FreeFormAmountVec, end func(clock int64) int64) *MonthVec {
	amounts := &FreeFormAmountVec{freeFormFamily: newCompanionFamily(d, total.pairs)}
	m := &MonthVec{Stateful: amounts, amounts: amounts, total: total, monthEnd: end}
	for _, l := range total.limits {
		l.followers = append(l.followers, func(a admittedKey, clock int64) {
			for _, i := range amounts.seriesWith(l, a) {
				m.removeIfRetired(i, clock)
			}
		})
	}
	return m
}

// AddNanos adds an amount in billionths to a series. If clock is in a new month, it first resets
// all series to zero.
func (m *MonthVec) AddNanos(p Pair, clock int64, nanos uint64, values ...string) {
	if clock >= m.until {
		for i := m.Len() - 1; i >= 0; i-- {
			m.removeIfRetired(i, clock)
		}
		clear(m.amounts.v)
		m.until = m.monthEnd(clock)
	}
	m.amounts.AddNanos(p, clock, nanos, values...)
}

// removeIfRetired removes series i if the counter no longer has it. The series stays if it has an
// amount in the current month, which is possible because a month can be longer than RetireAfter.
// Removing it would lower the sum for the month.
func (m *MonthVec) removeIfRetired(i int, clock int64) {
	_, inCounter := m.total.index[m.amounts.keys[i]]
	usedThisMonth := clock < m.until && m.amounts.v[i] != amount{}
	if !inCounter && !usedThisMonth {
		m.amounts.removeValue(i)
		m.amounts.remove(i)
	}
}

// Start returns 0, because the gauge resets every month and has no meaningful creation time.
func (*MonthVec) Start(int) int64 { return 0 }

// Read appends the values of all series at the given time. If the month of the stored amounts has
// ended by then, the values are all zero.
func (m *MonthVec) Read(dst []float64, now int64) []float64 {
	if now >= m.until {
		return append(dst, make([]float64, m.Len())...)
	}
	return m.amounts.Read(dst, now)
}

// Save writes the end of the month, followed by the series.
func (m *MonthVec) Save(w *codec.Writer) {
	w.Int(m.until)
	m.amounts.Save(w)
}

// Load restores the state written by Save.
func (m *MonthVec) Load(r *codec.Reader) {
	m.until = r.Int()
	m.amounts.Load(r)
}

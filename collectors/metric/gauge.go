package metric

// GaugeFunc is a gauge with enum labels whose values are computed by a function at scrape time.
type GaugeFunc struct {
	enumFamily
	read         func(dst []float64, now int64) []float64
	startsAtZero bool
}

// NewGaugeFunc returns a gauge whose values come from the read callback. The callback must append
// the values of all series, ordered by (bot, channel) pair. It receives the time of the scrape in
// Unix nanoseconds.
func NewGaugeFunc(d *Def, p *Pairs, read func(dst []float64, now int64) []float64) *GaugeFunc {
	stride := 1
	for _, l := range d.extraLabels() {
		stride *= len(l.Values)
	}
	return &GaugeFunc{enumFamily: enumFamily{d, p, stride}, read: read}
}

// NewRunningTotal returns a gauge for a total that can also decrease, such as the number of current
// ratings. Like a counter, each series starts at zero, so that a query for its change includes the
// first update.
func NewRunningTotal(d *Def, p *Pairs, read func(dst []float64, now int64) []float64) *GaugeFunc {
	g := NewGaugeFunc(d, p, read)
	g.startsAtZero = true
	return g
}

// Start returns the creation time of series i if the gauge came from NewRunningTotal, and 0
// otherwise.
func (g *GaugeFunc) Start(i int) int64 {
	if g.startsAtZero {
		return g.enumFamily.Start(i)
	}
	return 0
}

// Read appends the values of all series.
func (g *GaugeFunc) Read(dst []float64, now int64) []float64 { return g.read(dst, now) }

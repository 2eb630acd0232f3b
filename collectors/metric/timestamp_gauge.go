package metric

// TimestampGaugeVec is a gauge that holds the time of the most recent occurrence of something, in whole
// Unix seconds.
type TimestampGaugeVec struct{ counters }

// NewTimestampGaugeVec returns a TimestampGaugeVec with no labels other than bot and channel.
func NewTimestampGaugeVec(d *Def, p *Pairs) *TimestampGaugeVec {
	return &TimestampGaugeVec{newCounters(d, p)}
}

// Observe records an occurrence at time ns, in Unix nanoseconds. The gauge never moves backwards.
func (l *TimestampGaugeVec) Observe(p Pair, ns int64) { l.v[p] = max(l.v[p], uint64(max(0, ns))/1e9) }

// Start returns 0, meaning that the series has no start time. A start time would make the exporter
// expose an initial value of 0, which is wrong for a timestamp.
func (*TimestampGaugeVec) Start(int) int64 { return 0 }

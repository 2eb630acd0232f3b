package chatlog

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/times"
)

func (l *layout) warnAboutTie(m meaning, other *column) {
	used := l.column(m)
	l.warn("Both %s and %s could be the %s, and they disagree. Column %[1]s is used. Add %[4]s or %[5]s to choose.",
		display(used.name), display(other.name), m, columnFlag(m, used), columnFlag(m, other))
}

// warnAboutTies warns about each recognized column that an unused column with an equally good name contradicts.
func (l *layout) warnAboutTies(o Options) {
	l.findTie(colTime, timeNames, func(used, other *column) bool { return l.timesDisagree(used, other, o) })
	for _, m := range []meaning{colBot, colChannel, colTopic, colSegment, colFallback, colHandover} {
		l.findTie(m, optionalNames[m], func(used, other *column) bool { return l.suits(m, other) && !equivalent(used, other, l.sample) })
	}
}

func (l *layout) findTie(m meaning, names vocabulary, disagree func(used, other *column) bool) {
	used := l.column(m)
	if used == nil || l.given[m] {
		return
	}
	usedRank, usedIsNamed := names.rank(used)
	for _, other := range l.columns {
		rank, named := names.rank(other)
		isTie := named == usedIsNamed && rank == usedRank && other.outer == used.outer
		if isTie && !other.used && disagree(used, other) {
			l.warnAboutTie(m, other)
			return
		}
	}
}

// timesDisagree reports whether two columns differ by more than rounding and processing delays in a tenth of the sample.
func (l *layout) timesDisagree(a, b *column, o Options) bool {
	const tolerance = time.Minute
	mayBeID := b.mostly(isNumber) && !timeNames.has(b) && !hasWord(b.name, "time", "timestamp", "date", "at")
	if mayBeID || !hasTimes(b) || lateTimeNames.has(b) || answerTimeNames.has(b) {
		return false
	}
	timesOfA := sampleTimes(a, o)
	timesOfB := sampleTimes(b, o)
	if timesOfA.Decide() != nil || timesOfB.Decide() != nil {
		return false
	}
	different := 0
	for _, row := range l.sample {
		x, hasX := timesOfA.Parse(a.cell(row))
		y, hasY := timesOfB.Parse(b.cell(row))
		if hasX && hasY && time.Duration(x-y).Abs() > tolerance {
			different++
		}
	}
	return 10*different > len(l.sample)
}

func sampleTimes(c *column, o Options) *times.Column {
	parser := times.NewColumn(o.Zone, o.DateOrder)
	for _, v := range c.values {
		parser.Observe(v)
	}
	return parser
}

package jetstream

import (
	"cmp"
	"slices"
)

// When the servers' clock is set back, each stream has messages from the future, and its newer messages wait behind them. The early
// messages of all streams must go first, or the newer messages of one stream would overtake those of another.

// goesBack reports whether a time is too early to follow another time without a correction of the clock.
func goesBack(from, to int64) bool { return from-to > int64(maxClockSkew) }

// findCorrection looks for a correction before each of the input's queued messages from an index on, and reports whether there is one.
func (m *merger) findCorrection(in *input, from int) (found bool) {
	for i := max(from, 1); i < len(in.queue); i++ {
		if goesBack(in.queue[i-1].Time, in.queue[i].Time) {
			m.noteCorrection(in, i, in.queue[i].Time)
			found = true
		}
	}
	return found
}

// noteCorrection records that the first n queued messages of the input were stored before the given time.
func (m *merger) noteCorrection(in *input, n int, before int64) {
	isKnown := slices.ContainsFunc(m.inputs, func(other *input) bool { return other.early > 0 })
	if !isKnown || before < m.correctedAt {
		m.correctedAt = before
	}
	in.early = n
}

// nextTime returns the time by which the input's next message is ordered.
func (m *merger) nextTime(in *input) int64 {
	if in.early > 0 {
		return min(in.queue[0].Time, m.correctedAt-1)
	}
	return in.queue[0].Time
}

// precedes reports whether the next message of a belongs before the next message of b.
func (m *merger) precedes(a, b *input) bool {
	return cmp.Or(cmp.Compare(m.nextTime(a), m.nextTime(b)), cmp.Compare(a.queue[0].Time, b.queue[0].Time)) < 0
}

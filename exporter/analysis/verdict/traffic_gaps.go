package verdict

import (
	"fmt"
	"math"
)

// gapFactor is how many times more chats the new period must have than an earlier period before those hours count as a gap.
const gapFactor = 2

// reviewTrafficGaps repeats the test of the number of chats without the gaps in the baseline's traffic, which would hide a loss.
func (c *comparer) reviewTrafficGaps(b baseline, now *measurement, t *test, alpha float64) {
	filled := baseline{k: b.k}
	for _, day := range b.days {
		if value, ok := fillGaps(&day, now); ok {
			day.value = value
			filled.days = append(filled.days, day)
		}
	}
	if len(filled.days) == 0 {
		return
	}
	ordinary := c.test(filled.typical(c.new, c.previousRelease), now, 0, alpha)
	if ordinary.Assessment != Worse && !ordinary.suspect && !ordinary.undecided {
		return
	}
	ordinary.Assessment = Changed
	ordinary.readings = fmt.Sprintf("The release has %.0f chats with a user message. The baseline has %.0f, but would have had about %.0f "+
		"without its unusually quiet hours. Either those hours were an outage and the release loses chats, or the traffic moved to other hours.",
		t.New, t.Old, ordinary.Old)
	*t = ordinary
}

// fillGaps returns the number of chats that an earlier period would have had without its gaps, if its chats had been spread like
// those of the new period. It returns false if too little remains besides the gaps.
func fillGaps(day, now *measurement) (float64, bool) {
	var traffic slotCounts
	for side, p := range []*period{day.period, now.period} {
		for i := range p.samples {
			s := &p.samples[i]
			traffic[p.slotOf(s)][side] += oneIf(engaged(s))
		}
	}
	unlike := day.weekendSlots() ^ now.weekendSlots()
	for slot := range traffic {
		if unlike.has(slot) {
			traffic[slot] = [2]float64{}
		}
	}
	if !traffic.removeGaps() {
		return day.value, true
	}
	var old, remaining float64
	for _, n := range &traffic {
		old += n[0]
		remaining += n[1]
	}
	if remaining < minOrdinaryShare*now.value {
		return 0, false
	}
	return max(day.value, old*now.value/remaining), true
}

// slotCounts holds the numbers of chats in each slot of an earlier period and of the new period.
type slotCounts [slotsPerPeriod][2]float64

// removeGaps clears the runs of slots in which the earlier period clearly has a gap, and reports whether there were any.
func (counts *slotCounts) removeGaps() bool {
	var gap [][2]float64
	var largest float64
	for first := range counts {
		var old, now float64
		for last := first; last < len(counts); last++ {
			old += counts[last][0]
			now += counts[last][1]
			excess := now - gapFactor*old
			if excess > max(largest, runLimit*math.Sqrt(now+gapFactor*gapFactor*old)) {
				largest = excess
				gap = counts[first : last+1]
			}
		}
	}
	if gap == nil {
		return false
	}
	clear(gap)
	counts.removeGaps()
	return true
}

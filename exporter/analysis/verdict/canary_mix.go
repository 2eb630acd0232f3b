package verdict

import (
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// shrunkFactor is the factor by which the odds of a group must fall before the canary may have lost its users.
const shrunkFactor = 2

// isTechnical reports whether a dimension describes the user's equipment. Traffic is rarely routed by it, but releases often break it.
func isTechnical(d chats.Dimension) bool { return d == chats.Device || d == chats.Browser }

// mixHistory holds the numbers of chats with each value of a dimension. Index 0 is for the same hours of the day before a canary.
// Routing moves chats from one version to the other, so it changes the mix of the old version and keeps the mix of both versions
// together. A release that changes its own mix does the opposite.
type mixHistory struct {
	old, both             map[string][2]float64
	oldTotals, bothTotals [2]float64
}

func (p *periods) mixHistory(d chats.Dimension) (h mixHistory) {
	end := p.new.To.AddDate(0, 0, -1).UnixNano()
	before := []*period{{samples: slices.DeleteFunc(slices.Clone(p.earlier[0].samples), func(s sample) bool { return s.Start > end })}}
	both := &period{samples: slices.Concat(p.baseline[0].samples, p.new.samples)}
	h.old, h.oldTotals = (&periods{baseline: before, new: p.baseline[0]}).countMix(d)
	h.both, h.bothTotals = (&periods{baseline: before, new: both}).countMix(d)
	return h
}

// showsRouting reports whether the old version made up for the canary's share of a value.
func (h mixHistory) showsRouting(value string) bool {
	old := h.old[value]
	remainder := math.Abs(shareChange(h.both[value], h.bothTotals))
	return h.old != nil && isShift(old, h.oldTotals) && remainder < math.Abs(shareChange(old, h.oldTotals))/3
}

// showsLoss reports whether a value has lost chats, by the given number of standard errors, that the old version did not get either.
func (h mixHistory) showsLoss(value string, evidence float64) bool {
	both := h.both[value]
	loss := -shareChange(both, h.bothTotals)
	gain := shareChange(h.old[value], h.oldTotals)
	// Routing would show only as a gain of the old version, and a quiet day of the group as an equal loss of both.
	return h.old != nil && loss > evidence*shareError(both, h.bothTotals) && gain < loss && -gain < loss/2
}

// provesRouting reports whether the day before shows that routing causes every shift in a dimension.
func (p *periods) provesRouting(d chats.Dimension) bool {
	history := p.mixHistory(d)
	counts, totals := p.countMix(d)
	for value, n := range counts {
		if isShift(n, totals) && !history.showsRouting(value) {
			return false
		}
	}
	return true
}

// checkLostUsers raises a doubt for each dimension in which a canary may have locked out a group. Those users leave no chats,
// so no KPI gets worse.
func (c *comparer) checkLostUsers() {
	if c.uneven == nil {
		return
	}
	evidence := float64(minShiftEvidence)
	if c.uneven.flattered { // losing the difficult chats is a second sign
		evidence = mixZ
	}
	for _, d := range c.uneven.unproven {
		history := c.mixHistory(d)
		counts, totals := c.countMix(d)
		delete(counts, "")
		values := slices.Sorted(maps.Keys(counts))
		i := slices.IndexFunc(values, func(value string) bool {
			return c.mayBeLost(d, counts[value], totals, history.showsLoss(value, evidence))
		})
		if i < 0 {
			continue
		}
		n := counts[values[i]]
		c.doubt("", "The %s has %.0f%% of the chats of the old release, but %.0f%% of the chats of the new release. Either the new "+
			"release fails for these users before they can chat, or they were routed to the old release.",
			groupName(d, values[i]), 100*n[0]/totals[0], 100*n[1]/totals[1])
	}
}

// mayBeLost reports whether a group's smaller share of a canary needs an explanation. Another mix of segments, channels or languages
// with equal KPIs is what routing usually looks like, so it needs none unless the day before shows a loss.
func (c *comparer) mayBeLost(d chats.Dimension, n, totals [2]float64, isMissing bool) bool {
	oddsFell := func(factor float64) bool { return n[0]*(totals[1]-n[1]) >= factor*n[1]*(totals[0]-n[0]) }
	if !isShift(n, totals) || !oddsFell(shrunkFactor) {
		return false
	}
	// A group that had nearly all chats keeps a large share even if it loses nearly all of them.
	isGone := n[0]*totals[1] >= lostChatsFactor*n[1]*totals[0] || oddsFell(lostChatsFactor*lostChatsFactor)
	if isTechnical(d) {
		return isMissing || isGone || c.uneven.flattered
	}
	return isMissing || (isGone && c.uneven.flattered)
}

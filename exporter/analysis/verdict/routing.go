package verdict

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// routing lists the dimensions by which two versions got significantly different shares of the users.
type routing []chats.Dimension

func (r routing) String() string {
	var names []string
	for _, d := range r {
		names = append(names, d.String()+"s")
	}
	return strings.Join(names, " and ")
}

// findRouting returns the dimensions in which the mix differs for any of the groups, starting with those that usually have few values.
func findRouting(groups ...*periods) (r routing) {
	for _, d := range []chats.Dimension{chats.Channel, chats.Device, chats.Language, chats.Browser, chats.Segment} {
		if slices.ContainsFunc(groups, func(p *periods) bool { return p.hasShift(d) }) {
			r = append(r, d)
		}
	}
	return r
}

// countMix is like countReported. If a bot names only one group, however, the chats without a value form the other group.
func (p *periods) countMix(d chats.Dimension) (counts map[string][2]float64, totals [2]float64) {
	counts, totals = p.countReported(d)
	if len(counts) == 1 {
		return p.countBy(d)
	}
	return counts, totals
}

func (p *periods) hasShift(d chats.Dimension) bool {
	counts, totals := p.countMix(d)
	for _, n := range counts {
		if isShift(n, totals) {
			return true
		}
	}
	return false
}

// isExclusive reports whether the canary serves a group all but alone, so that the old version has too few chats to compare with.
func isExclusive(n, totals [2]float64) bool { return n[0] < minGroupChats && isMostlyNew(n, totals) }

// exclusiveChats returns a function that reports whether a chat belongs to a group that only the canary serves.
func (r routing) exclusiveChats(p *periods) func(*sample) bool {
	exclusive := map[chats.DimensionValue]bool{}
	for _, d := range r {
		counts, totals := p.countReported(d)
		for value, n := range counts {
			exclusive[chats.DimensionValue{Dimension: d, Name: value}] = isExclusive(n, totals)
		}
	}
	return func(s *sample) bool {
		return slices.ContainsFunc(r, func(d chats.Dimension) bool { return exclusive[chats.DimensionValue{Dimension: d, Name: s.value(d)}] })
	}
}

// subdivide divides each stratum by a dimension. Chats stay in their stratum if the old version offers no standard for their value.
func (st *strata) subdivide(p *periods, d chats.Dimension, containment kpi) {
	type key struct {
		stratum int
		value   string
	}
	type tally struct{ chats, contained, engaged [2]float64 }
	tallies := map[key]tally{}
	totals := make([][2]float64, len(st.parent))
	for side, s := range p.bySide {
		k := key{s.stratum, s.value(d)}
		contained, engaged := containment.of(s)
		t := tallies[k]
		t.chats[side] += s.weight
		t.contained[side] += contained * s.weight
		t.engaged[side] += engaged * s.weight
		tallies[k] = t
		totals[s.stratum][side] += s.weight
	}
	// A bot can name these values during the chat, so they may be labels for failure. See minStratumContainment.
	mayBeLabel := d == chats.Segment || d == chats.Language
	children := map[key]int{}
	for _, s := range p.bySide {
		k := key{s.stratum, s.value(d)}
		t := tallies[k]
		total := totals[s.stratum]
		fails := t.contained[0] < minStratumContainment*t.engaged[0]
		grew := t.chats[1]*total[0] > t.chats[0]*total[1]
		isOwnDoing := mayBeLabel && fails && grew
		if isOwnDoing || isExclusive(t.chats, total) {
			continue
		}
		if _, ok := children[k]; !ok {
			children[k] = len(st.parent)
			st.parent = append(st.parent, s.stratum)
		}
		s.stratum = children[k]
	}
}

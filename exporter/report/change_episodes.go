package report

import (
	"math"
	"slices"
)

// episode holds the changes of one bot that happened at about the same time, which are probably effects of one incident.
type episode struct {
	changes []*change // the most significant first
	lead    *change   // the first change, or the change that it follows
	steps   stepRange // covers the changes that do not follow another, apart from an unclear start
}

// episodes groups the changes, and keeps their order otherwise. Each change is compared only with the lead of an
// episode, so that a long change cannot join two separate incidents.
func (t *timeline) episodes(changes []change) (list []episode) {
	for i := range changes {
		c := &changes[i]
		dated := c
		if j := slices.IndexFunc(changes, func(other change) bool { return t.follows(c, &other) }); j >= 0 {
			dated = &changes[j]
		}
		at := slices.IndexFunc(list, func(e episode) bool { return dated.coincidesWith(e.lead) })
		if at < 0 {
			at = len(list)
			list = append(list, episode{lead: dated, steps: dated.steps})
		}
		e := &list[at]
		e.changes = append(e.changes, c)
		if dated.clearlyBeganBefore(e.steps.first) {
			e.steps.first = dated.steps.first
		}
		e.steps.end = max(e.steps.end, dated.steps.end)
	}
	return list
}

// clearlyBeganBefore reports whether a change began before a step. The first steps of an incident of a rate or score can be noise,
// which must not move the start of a more significant change.
func (c *change) clearlyBeganBefore(step int) bool {
	if c.steps.first >= step {
		return false
	}
	s := c.series
	if c.when == "" || s.isTraffic() {
		return true
	}
	earlier := sumOf(s.spans[c.steps.first:step])
	return math.Abs(s.rise(earlier, c.before)) >= clearlyWorse
}

// follows reports whether a change has no exact time of its own, and is probably an effect of an incident.
func (t *timeline) follows(c, incident *change) bool {
	switch {
	case c.bot() != incident.bot() || incident.when == "" || isDistortedIn(t.step, incident.KPI):
		return false
	case c.when == "" && isDistortedIn(t.step, c.KPI) && incident.accountsFor(c):
		return true
	case c.when == "":
		s := c.series
		during := sumOf(s.spans[incident.steps.first:incident.steps.end])
		return !s.isTraffic() && s.improvement(during, s.now.minus(during)) <= -clearlyWorse
	case isDistortedIn(t.step, c.KPI):
		start := t.spanOf(c.steps).From
		span := t.spanOf(incident.steps)
		return !start.Before(span.From) && start.Sub(span.To) < t.escalationDelay
	default:
		return false
	}
}

// accountsFor reports whether a change of a rate affected at least half as many cases as a change of another rate.
func (c *change) accountsFor(other *change) bool {
	affected := func(c *change) float64 { return c.now.cases * math.Abs(c.now.value()-c.before.value()) }
	return c.Unit == other.Unit && 2*affected(c) >= affected(other)
}

// coincidesWith reports whether two changes of a bot began together, or share at least half of their time.
func (c *change) coincidesWith(other *change) bool {
	shared := min(c.steps.end, other.steps.end) - max(c.steps.first, other.steps.first)
	longer := max(c.steps.length(), other.steps.length())
	switch {
	case c.bot() != other.bot():
		return false
	case c.when == "" || other.when == "": // A change of the whole period must not swallow the dates of an incident.
		return shared >= longer-1
	default:
		return c.steps.first == other.steps.first || 2*shared >= longer
	}
}

// during returns a change with the values of the steps of its episode. It returns c itself if those values would not show the change,
// as happens if escalated chats close hours after an incident.
func (t *timeline) during(c *change, steps stepRange) *change {
	if steps == c.steps || isDistortedIn(t.step, c.KPI) {
		return c
	}
	s := c.series
	moved := *c
	moved.steps = steps
	moved.Value = s.shown(sumOf(s.spans[steps.first:steps.end]))
	if s.isTraffic() {
		search := incidentSearch{kpiSeries: s, timeline: t}
		moved.Previous = 0
		for i := steps.first; i < steps.end; i++ {
			moved.Previous += search.counterpart(i).sum
		}
	}
	if hasSameDirection := moved.difference().amount*c.difference().amount > 0; !hasSameDirection {
		return c
	}
	if c.location == nil {
		return &moved
	}
	part := *c.location
	part.Value = s.shown(part.inEpisode)
	if s.isTraffic() { // The part is expected to keep its share of the traffic.
		part.Previous = math.Round(part.Previous * moved.Previous / c.Previous)
	}
	if !isKnown(part.Value) {
		return c
	}
	moved.location = &part
	return &moved
}

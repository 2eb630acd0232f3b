package why

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// A cause explains a channel unless a rise in the whole channel, or another attribute, has this much more evidence there.
const maxOverallLead, maxAttributeLead = 0.5, 4

// minLeadAmongProblems is the evidence by which a cause must beat a rise in the whole channel if the bot has another problem too.
const minLeadAmongProblems = 3

// explainedChannels returns the channels whose rise the cause c explains. A cause that was found in all channels together can
// stem from a large channel, while another channel has a different problem.
func (s *sample) explainedChannels(c candidate, from int, isOnlyProblem bool) (names []string) {
	minLead := -maxOverallLead
	if !isOnlyProblem && s.attributes(c).isSpecific() {
		minLead = minLeadAmongProblems
	}
	matching, _ := s.count(from, len(s.cases), c.matches)
	matchingBefore, _ := s.count(0, from, c.matches)
	steps := s.findHandoverSteps(from)
	for id, v := range s.values {
		own := matching[id]
		if v.Dimension != chats.Channel || own.bad == 0 {
			continue
		}
		channel := candidate{factors: []uint32{uint32(id)}}
		now, allNow := s.count(from, len(s.cases), channel.matches)
		before, allBefore := s.count(0, from, channel.matches)
		rival := excessScore(1, allNow, allBefore, allNow, allBefore) + minLead
		for n := range now {
			if !slices.Contains(steps, n) {
				rival = max(rival, excessScore(1, now[n], before[n], allNow, allBefore)-maxAttributeLead)
			}
		}
		fitsBest := excessScore(1, own, matchingBefore[id], allNow, allBefore) >= rival
		isWorse := own.rate() > allBefore.rate() && differenceScore(own, allBefore) >= minGroupScore
		dominatesNewChannel := allBefore.all == 0 && 2*own.bad > allNow.bad
		if fitsBest && isWorse || dominatesNewChannel {
			names = append(names, v.Name)
		}
	}
	return names
}

// causeIn returns the strongest specific cause that explains a channel, or nil if there is none.
func (a *Answer) causeIn(channel string) *Cause {
	for i := range a.Causes {
		if c := &a.Causes[i]; (c.Values.isSpecific() || c.OneUser) && !c.found.isNarrow && slices.Contains(c.channels, channel) {
			return c
		}
	}
	return nil
}

// searchChannel searches a channel alone, unless the answer for all channels explains it. It returns nil if that finds nothing.
func (c *Cases) searchChannel(whole *Answer, channel string, from, until time.Time) *Cause {
	value := chats.DimensionValue{Dimension: chats.Channel, Name: channel}
	id := slices.Index(c.Values, value)
	isExplained := whole.causeIn(channel) != nil && whole.Ended.IsZero()
	if id < 0 || isExplained || from.IsZero() {
		return nil
	}
	part := c.only(candidate{factors: []uint32{uint32(id)}})
	if len(part.judged) == len(c.judged) {
		return nil
	}
	a := part.explainTogether(channel, from, until)
	if a.Causes == nil || !a.Ended.IsZero() && whole.causeIn(channel) != nil {
		return nil
	}
	cause := &a.Causes[0]
	cause.Values = append(cause.Values, value)
	cause.Separate = &a
	return cause
}

// only returns a copy with the cases that match a candidate.
func (c *Cases) only(wanted candidate) *Cases {
	part := *c
	part.isOneOfMany = true
	part.judged = nil
	for i := range c.judged {
		if wanted.matches(&c.judged[i]) {
			part.judged = append(part.judged, c.judged[i])
		}
	}
	if c.second != nil {
		part.second = c.second.only(wanted)
	}
	return &part
}

// withChannelCauses adds the causes that show only if a channel is searched alone.
func (c *Cases) withChannelCauses(whole *Answer, from, until time.Time) Answer {
	a := *whole
	var specific, vague []Cause
	for _, channel := range c.Names(chats.Channel) {
		switch cause := c.searchChannel(whole, channel, from, until); {
		case cause == nil, whole.lists(cause):
		case cause.Values.isSpecific():
			specific = append(specific, *cause)
		case !whole.showsRiseIn(channel):
			vague = append(vague, *cause)
		}
	}
	if specific == nil && vague == nil {
		return a
	}
	a.Rest = nil // It includes the cases of the added causes.
	a.Causes = slices.Concat(whole.Causes, specific, vague)
	if len(whole.Causes) > 0 && !whole.Causes[0].Values.isSpecific() {
		a.Causes = slices.Concat(specific, whole.Causes, vague)
	}
	return a
}

// lists reports whether the answer already has a cause from searchChannel, with or without its channel.
func (a *Answer) lists(cause *Cause) bool {
	if !a.Ended.IsZero() && cause.Separate.Ended.IsZero() {
		return false
	}
	return slices.ContainsFunc(a.Causes, func(c Cause) bool {
		return slices.Equal(c.Values, cause.Values) || slices.Equal(c.Values, cause.Values[:len(cause.Values)-1])
	})
}

// showsRiseIn reports whether the answer already says that a channel is affected.
func (a *Answer) showsRiseIn(channel string) bool {
	explains := func(c Cause) bool { return slices.Contains(c.channels, channel) }
	return a.Ended.IsZero() && a.Breakdowns != nil || slices.ContainsFunc(a.Causes, explains)
}

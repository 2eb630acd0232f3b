package why

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// A handover step is the way to a human agent, such as an agent "handover", a tool "transfer_to_human" or a topic "talk_to_human".
// Unhappy users take that way whatever has gone wrong, so more traffic there is a symptom. A step is a cause only if its own
// failure rate rises.
//
// Some subjects, such as a fraud report, always need a human agent too. Such a subject is no step if most handovers happen without it, or
// if more chats begin with it.

const (
	// minStepShare is the share of a step's chats that have a handover request. It allows for users who decline or leave.
	minStepShare = 0.5
	// For an offer (see isOffer), that share must only reach minOfferShare, and minOfferRatio times the share of the other chats.
	minOfferShare, minOfferRatio = 0.15, 6
	// mainWayShare is the share of all handovers from which a step needs no further evidence. It may even be the first topic of its
	// chats, because some bots report only one topic per chat, which a request for a human agent replaces.
	mainWayShare = 0.75
	// minOpeningShare is the share of a topic's chats that must begin with it for the topic to be a possible subject.
	minOpeningShare = 0.2
	// minRouteLength is the number of agents or tools that chats need on average to tell a subject from a step.
	minRouteLength = 0.5
)

// findHandoverSteps returns the IDs of the attributes that were handover steps in s.cases[:end].
func (s *sample) findHandoverSteps(end int) (ids []int) {
	requests := make([]Share, len(s.values))
	var all, engaged Share
	for i := range end {
		in := &s.cases[i]
		all.add(in.hasRequest)
		if s.isEngaged(in) {
			engaged.add(in.hasRequest)
		}
		for _, n := range in.factors {
			requests[n].add(in.hasRequest)
		}
	}
	for n, own := range requests {
		v := s.values[n]
		if v.Dimension < chats.Topic || v.Error != "" || own.All < minBad {
			continue
		}
		others := Share{Bad: all.Bad - own.Bad, All: all.All - own.All}
		// If a bot hands over most of its chats, that says nothing about one attribute.
		leadsToHuman := own.Percent() >= max(100*minStepShare, 2*others.Percent())
		mayBeStep := leadsToHuman || isOffer(own, engaged) && !s.isSubject(n, end)
		isMainWay := float64(own.Bad) >= mainWayShare*float64(all.Bad)
		switch {
		case !mayBeStep:
		case leadsToHuman && isMainWay, s.othersHandOverMore(n, end, others):
			ids = append(ids, n)
		case s.opensMoreChats(n, end): // a surge of a subject
		case leadsToHuman, isMainWay:
			ids = append(ids, n)
		}
	}
	subjects := slices.DeleteFunc(slices.Clone(ids), func(n int) bool { return !s.isSubject(n, end) })
	for _, n := range subjects {
		if handovers := s.handoversWithPeers(n, subjects, requests); 2*handovers < all.Bad {
			ids = slices.DeleteFunc(ids, func(id int) bool { return id == n })
		}
	}
	return ids
}

// isOffer reports whether a minority of the chats with a user message has most of their handovers. That is true of an offer of a human
// agent even if most users decline it.
func isOffer(own, engaged Share) bool {
	others := Share{Bad: engaged.Bad - own.Bad, All: engaged.All - own.All}
	hasMostHandovers := own.Bad >= max(minBad, others.Bad)
	return hasMostHandovers && own.All < others.All && own.Percent() >= max(100*minOfferShare, minOfferRatio*others.Percent())
}

// othersHandOverMore reports whether the handovers of the chats without an attribute rose too, which points to a fault elsewhere.
func (s *sample) othersHandOverMore(n, from int, before Share) bool {
	var now Share
	for _, in := range s.cases[from:] {
		if !slices.Contains(in.factors, uint32(n)) {
			now.add(in.hasRequest)
		}
	}
	return hasRisen(now.tally(), before.tally())
}

// opensMoreChats reports whether more chats begin with a topic. A fault cannot cause that, because those users have not met it yet.
func (s *sample) opensMoreChats(n, from int) bool {
	_, allNow := s.count(from, len(s.cases), nil)
	_, allBefore := s.count(0, from, nil)
	now, before := s.countOpenings(n, from)
	return hasGrown(now, before, allNow, allBefore)
}

// hasOwnRatings reports whether the ratings of a step say something about the step. Usually, they only show that unhappy users take it.
// The exception is a possible subject, such as a topic that begins many of its chats, now as well as before.
func (s *sample) hasOwnRatings(n, from int) bool {
	now, _ := s.count(from, len(s.cases), nil)
	before, _ := s.count(0, from, nil)
	openings, openingsBefore := s.countOpenings(n, from)
	usualShare := openingsBefore.all / before[n].all
	opensChats := usualShare >= minOpeningShare && 2*openings.all >= usualShare*now[n].all
	return opensChats || s.isSubject(n, from)
}

// countOpenings tallies the chats that begin with a topic, since and before an index. It skips as many topics as the other chats with
// a handover have before their last topic, such as a greeting. Users do not choose an agent or a tool, so their tallies are zero.
func (s *sample) countOpenings(n, from int) (now, before tally) {
	var usual meanCount
	for _, in := range s.cases[:from] {
		if in.hasRequest && !slices.Contains(in.factors, uint32(n)) {
			usual.add(s.position(&in, n))
		}
	}
	opens := func(in *judgedCase) bool {
		return s.values[n].Dimension == chats.Topic && s.position(in, n) < max(1, int(usual.mean()))
	}
	eachNow, _ := s.count(from, len(s.cases), opens)
	eachBefore, _ := s.count(0, from, opens)
	return eachNow[n], eachBefore[n]
}

// handoversWithPeers returns the handovers of a subject. For an agent or a tool, it adds those of the others in the list, because a
// bot can have one for each team, which together are its way to a human agent.
func (s *sample) handoversWithPeers(n int, subjects []int, requests []Share) (handovers int) {
	dimension := s.values[n].Dimension
	if dimension == chats.Topic {
		return requests[n].Bad
	}
	for _, other := range subjects {
		if s.values[other].Dimension == dimension {
			handovers += requests[other].Bad
		}
	}
	return handovers
}

// routeOf returns the topics, agents and tools of a chat before its handover, in the order in which they appeared.
func (c *Cases) routeOf(chat *chats.Record) *factorSet {
	route := make([]uint32, 0, 12)
	for _, n := range chat.Values[:cmp.Or(chat.BeforeHandover, len(chat.Values))] {
		v := c.Values[n]
		if isOnRoute(v.Dimension) && v.Error == "" {
			route = append(route, n)
		}
	}
	return c.internFactors(route)
}

func isOnRoute(d chats.Dimension) bool {
	return d == chats.Topic || d == chats.Agent || d == chats.Tool
}

// isSubject reports whether an attribute is what the users in s.cases[from:] came for. A subject takes the place of the topic, agent
// or tool that other chats have, whereas a step follows it. Both can come after a greeting or a triage agent, so isSubject compares
// the number of its kind that precede the attribute with the number that other chats have.
func (s *sample) isSubject(n, from int) bool {
	dimension := s.values[n].Dimension
	var own, contained, handedOver meanCount
	for i := from; i < len(s.cases); i++ {
		in := &s.cases[i]
		earlier := s.position(in, n)
		switch {
		case slices.Contains(in.factors, uint32(n)):
			own.add(earlier)
		case in.hasRequest:
			handedOver.add(earlier)
		default:
			contained.add(earlier)
		}
	}
	usual := contained.mean()
	if handedOver.cases > 0 { // A handover can cut a chat short.
		usual = min(usual, handedOver.mean())
	}
	if dimension != chats.Topic && usual < minRouteLength {
		return false
	}
	return own.mean() <= usual-mostCases*min(usual, 1)
}

// position returns how many attributes of the same dimension precede an attribute in a chat, or their total if it is missing.
func (s *sample) position(in *judgedCase, n int) (earlier int) {
	for _, id := range in.route.factors {
		if int(id) == n {
			break
		}
		if s.values[id].Dimension == s.values[n].Dimension {
			earlier++
		}
	}
	return earlier
}

type meanCount struct{ sum, cases int }

func (m *meanCount) add(count int) {
	m.sum += count
	m.cases++
}

func (m meanCount) mean() float64 { return float64(m.sum) / float64(max(m.cases, 1)) }

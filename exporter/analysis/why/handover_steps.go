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
// Some subjects, such as a fraud report, always need a human agent too. Such a subject is no step if most handovers happen without it.

const (
	// minStepShare is the share of a step's chats that have a handover request. It allows for users who decline or leave.
	minStepShare = 0.5
	// minRouteLength is the number of agents or tools that chats need on average to tell a subject from a step.
	minRouteLength = 0.5
)

// findHandoverSteps returns the IDs of the attributes that were handover steps in s.cases[:end].
func (s *sample) findHandoverSteps(end int) (ids []int) {
	requests := make([]Share, len(s.values))
	var all Share
	for i := range end {
		in := &s.cases[i]
		all.add(in.hasRequest)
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
		if leadsToHuman {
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
		earlier := 0
		for _, id := range in.route.factors {
			if int(id) == n {
				break
			}
			if s.values[id].Dimension == dimension {
				earlier++
			}
		}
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

type meanCount struct{ sum, cases int }

func (m *meanCount) add(count int) {
	m.sum += count
	m.cases++
}

func (m meanCount) mean() float64 { return float64(m.sum) / float64(max(m.cases, 1)) }

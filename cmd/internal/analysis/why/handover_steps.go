package why

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
)

// A handover step is the way to a human agent, such as an agent "handover", a tool "transfer_to_human" or a topic "talk_to_human".
// Unhappy users take that way whatever has gone wrong, so more traffic there is a symptom. A step is a cause only if its own
// failure rate rises.

// minStepShare is the share of a step's chats that have a handover request. It allows for users who decline or leave.
const minStepShare = 0.5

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
		if !leadsToHuman {
			continue
		}
		// Some topics, such as a fraud report, always need a human agent. Unlike a step, such a topic is what users come for, and
		// most handovers happen without it.
		isHardTopic := own.Bad < others.Bad && s.opensChats(uint32(n), end)
		if !isHardTopic {
			ids = append(ids, n)
		}
	}
	return ids
}

// opensChats reports whether an attribute is the first topic in most of its chats in s.cases[from:].
func (s *sample) opensChats(id uint32, from int) bool {
	var first, all float64
	for i := from; i < len(s.cases); i++ {
		in := &s.cases[i]
		if !slices.Contains(in.factors, id) {
			continue
		}
		all++
		if in.firstTopic == id {
			first++
		}
	}
	return first > mostCases*all
}

package why

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// isEngaged reports whether a case has a user message.
func (s *sample) isEngaged(in *judgedCase) bool {
	return slices.ContainsFunc(in.factors, func(n uint32) bool { return s.values[n].Dimension == chats.Input })
}

// findUniversal returns the IDs of the attributes that a chat gets merely by taking place, such as the only provider. They would
// stand out in any severe problem, because chats without a user message have neither these attributes nor failures.
func (s *sample) findUniversal(perTurn bool) (ids []int) {
	each, all := s.count(0, len(s.cases), s.isEngaged)
	totals := map[chats.Dimension]float64{}
	for n, v := range s.values {
		if v.Error == "" {
			totals[v.Dimension] += each[n].all
		}
	}
	for n, v := range s.values {
		if v.Dimension <= chats.Channel || v.Error != "" || each[n].all == 0 {
			continue
		}
		needed := nearly
		isOnlyChoice := v.Dimension <= chats.Model && each[n].all >= nearly*totals[v.Dimension]
		if isOnlyChoice && !perTurn { // Some chats end or are handed over before the first LLM call.
			needed = mostCases
		}
		if each[n].all >= needed*all.all {
			ids = append(ids, n)
		}
	}
	return ids
}

// engagedScore returns the evidence that the cases with a user message, or with a universal attribute, all got worse.
func (s *sample) engagedScore(from int, keep func(*judgedCase) bool, all totals) float64 {
	if s.calls || all.rise < minOverallScore {
		return 0
	}
	isEngaged := func(in *judgedCase) bool { return keep(in) && s.isEngaged(in) }
	now, allNow := s.count(from, len(s.cases), isEngaged)
	before, allBefore := s.count(0, from, isEngaged)
	score := newTotals(allNow, allBefore).score()
	for _, n := range s.universal {
		score = max(score, newTotals(now[n], before[n]).score())
	}
	return score
}

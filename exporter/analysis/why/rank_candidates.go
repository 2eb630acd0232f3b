package why

import (
	"cmp"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	// falsePositiveRate is the accepted probability of naming a cause if there is none, across all
	// values and start times that are tried. It is low because rates also vary with the hour and
	// the day, not only by chance.
	falsePositiveRate = 0.001
	// minOverallScore is the evidence (see excessScore) required that failures rose overall, before
	// any cause is named. Without this check, a new model or topic would be blamed for merely
	// taking over traffic that has always failed.
	minOverallScore = 0.7
	// minOverallScoreForGrowth replaces minOverallScore for a segment that is new or has more traffic.
	// It is higher because customers come and go all the time, and some have always had worse results.
	minOverallScoreForGrowth = 6
	// minOddsRatio is the factor by which the odds of failure must rise to count as clearly worse.
	minOddsRatio = 1.5
	// To be named as a cause, an attribute needs at least minBad failures among at least minCases
	// chats, replies or calls. In both counts, very active users have a lower weight (see
	// userCorrelation).
	minBad, minCases = 5, 8
	// minBadSinceStart failures replace minCases if the start is given. A severe incident opens after so few chats that a broader
	// attribute would otherwise get the blame, such as the agent of a broken topic.
	minBadSinceStart = 6
	// minDeviceCases applies to a device instead. A device has so large a share of the chats that in a severe incident, its first few
	// chats can all fail by chance.
	minDeviceCases = 20
	// clearLead is the additional evidence that an attribute needs to appear in a notification, which has no figures to judge it by.
	// It also applies to an attribute with fewer than minCases cases, and if each channel is searched alone.
	clearLead = 1.5
	// inherentRate is the failure rate from which an attribute counts as failing by design. An
	// attribute that reached this rate before the problem began is not named as a cause. An example
	// is an agent whose only job is to open tickets for human agents.
	inherentRate = 0.95

	errorPreference = 0.8 // share of the best score from which an error is named instead
	maxPaired       = 8   // number of the best attributes that are combined with a second attribute
	onsetsTried     = 20  // number of independent start times that falsePositiveRate allows for
	maxAttributes   = 3   // of one cause

	// nearly is the share of the cases from which "nearly all" applies. A provider, model or tool is listed with a cause even if they
	// share only mostCases and mostFailures, because it is the more likely place of a fault.
	nearly, mostCases, mostFailures = 0.98, 0.8, 0.9
)

// candidate is a possible cause with its excessScore. Its factors are attribute IDs, and it matches
// the chats, replies or calls that have all of them. A candidate without factors matches
// everything.
type candidate struct {
	factors []uint32
	score   float64
	// equivalents are attributes that have nearly the same cases as a factor. They are named with the factors, but need not match.
	equivalents []uint32
	isNarrow    bool // the candidate lacks a clearLead
}

func (c candidate) matches(in *judgedCase) bool {
	return !slices.ContainsFunc(c.factors, func(n uint32) bool { return !slices.Contains(in.factors, n) })
}

func keepAll(*judgedCase) bool { return true }

func matchesAny(list []candidate, in *judgedCase) bool {
	return slices.ContainsFunc(list, func(c candidate) bool { return c.matches(in) })
}

// canBeCause reports whether the attribute with ID n may be named as a cause. It may not in any of
// these situations:
//
//   - It occurs too rarely (see minCases).
//   - Nearly all traffic has it, both now and before, or it is universal (see findUniversal).
//   - It nearly always failed before too (see inherentRate), and is neither an error nor a version.
func (s *sample) canBeCause(n int, now, before, allNow, allBefore tally) bool {
	isEverywhere := now.all >= nearly*allNow.all && before.all >= nearly*allBefore.all
	v := s.values[n]
	mayHaveHardJob := v.Error == "" && v.Dimension != chats.Version
	failsByDesign := mayHaveHardJob && before.all >= minBad && before.bad >= inherentRate*before.all
	isFrequent := now.all >= minCases || s.hasStart && now.bad >= minBadSinceStart
	return isFrequent && !isEverywhere && !failsByDesign && !slices.Contains(s.universal, n)
}

// totals counts all traffic since and before the onset.
type totals struct {
	now, before tally
	rise        float64 // evidence that failures rose overall, by any amount
	steps       []int   // see findHandoverSteps
}

func newTotals(now, before tally) totals {
	return totals{now: now, before: before, rise: excessScore(1, now, before, now, before)}
}

// score returns the evidence that all traffic got clearly worse.
func (t totals) score() float64 {
	if t.rise < minOverallScore {
		return 0
	}
	return excessScore(minOddsRatio, t.now, t.before, t.now, t.before)
}

// canBlameTraffic reports whether the attribute with ID n may be named for having more traffic.
func (s *sample) canBlameTraffic(n int, all totals) bool {
	if s.byRelease && isRelease(s.values[n]) || slices.Contains(all.steps, n) {
		return false
	}
	if s.values[n].Dimension == chats.Segment {
		return all.rise >= minOverallScoreForGrowth && !s.ownPastOnly
	}
	return all.rise >= minOverallScore
}

// attributeScore returns the evidence that the attribute with ID n is a cause. A segment that is worse
// than in its own past needs no overall rise, because one broken customer among many barely moves
// the overall rate.
func (s *sample) attributeScore(n int, now, before tally, all totals) (score float64) {
	if s.canBlameTraffic(n, all) {
		score = excessScore(minOddsRatio, now, before, all.now, all.before)
	}
	hasOwnPast := s.values[n].Dimension == chats.Segment || slices.Contains(all.steps, n)
	if hasOwnPast && before.all >= minCases {
		score = max(score, excessScore(minOddsRatio, now, before, now, before))
	}
	return score
}

// rankCandidates returns the attribute or combination of attributes that best explains the failures
// in s.cases[from:]. It returns a zero candidate if no explanation is statistically significant.
func (s *sample) rankCandidates(from int, keep func(*judgedCase) bool) candidate {
	now, allNow := s.count(from, len(s.cases), keep)
	before, allBefore := s.count(0, from, keep)
	all := newTotals(allNow, allBefore)
	all.steps = s.findHandoverSteps(from)
	overall := candidate{score: all.score()}
	var singles []candidate
	tried := 1
	for n := range now {
		if !s.canBeCause(n, now[n], before[n], allNow, allBefore) {
			continue
		}
		tried++
		if s.surveys && slices.Contains(all.steps, n) && !s.hasOwnRatings(n, from) {
			continue
		}
		if score := s.attributeScore(n, now[n], before[n], all); score > 0 {
			singles = append(singles, candidate{factors: []uint32{uint32(n)}, score: score})
		}
	}
	slices.SortFunc(singles, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	// Trying many attributes makes a chance hit more likely, so a more specific explanation must
	// win by a margin. One attribute must beat "everything got worse" by this penalty, and a
	// combination of two must likewise beat one attribute.
	penalty := math.Log(float64(tried))
	clearMargin := penalty + clearLead
	if s.isOneOfMany {
		penalty = clearMargin
	}
	bar := max(overall.score, s.engagedScore(from, keep, all))
	best := overall
	best.score = bar
	margin := 2 * penalty
	beatsOverall := func(score float64) bool { return bar == 0 || score > bar+penalty }
	if len(singles) > 0 && beatsOverall(singles[0].score) {
		best = singles[0]
		margin = penalty
		for _, c := range singles {
			// Prefer "tool crm: timeout" to "tool crm" if it scores nearly as high, because the
			// error is more informative.
			if s.values[c.factors[0]].Error != "" && c.score > best.score*errorPreference {
				best = c
				break
			}
		}
	}
	for _, c := range singles[:min(len(singles), maxPaired)] {
		first := int(c.factors[0])
		if slices.Contains(all.steps, first) { // a pair is scored by its traffic too
			continue
		}
		pair, both := s.countPairs(from, len(s.cases), keep, c)
		pairBefore, bothBefore := s.countPairs(0, from, keep, c)
		for n := range pair {
			addsNothing := pair[n].all >= nearly*both.all && pairBefore[n].all >= nearly*bothBefore.all // such as the only bot
			isCurrentRelease := isRelease(s.values[n]) && now[n].all >= nearly*allNow.all
			if addsNothing || isCurrentRelease || pair[n].all < minCases {
				continue
			}
			if !s.canBlameTraffic(n, all) || !s.canBeCause(n, now[n], before[n], allNow, allBefore) {
				continue
			}
			score := excessScore(minOddsRatio, pair[n], pairBefore[n], allNow, allBefore)
			if before[first].all > 0 && before[n].all > 0 { // the combination must fail more often than each attribute alone
				score = min(score, excessScore(minOddsRatio, pair[n], pairBefore[n], both, bothBefore),
					excessScore(minOddsRatio, pair[n], pairBefore[n], now[n], before[n]))
			}
			if score > best.score+margin {
				best = candidate{factors: []uint32{c.factors[0], uint32(n)}, score: score}
				margin = 1
			}
		}
	}
	best.isNarrow = s.attributes(best).isSpecific() && s.leadOverChannels(best, singles, bar) < clearMargin
	if best.isNarrow && now[best.factors[0]].all < minCases || s.isRareDevice(best, from, keep) {
		best = overall
	}
	if best.factors == nil {
		tried = 1
		best.score = max(overall.score, bar-penalty)
	}
	if math.Erfc(math.Sqrt(best.score))/2*float64(tried)*onsetsTried > falsePositiveRate {
		return candidate{}
	}
	s.addEquivalents(&best, from, keep)
	return best
}

// isRareDevice reports whether the most specific attribute of a cause is a device, and the cause has fewer than minDeviceCases cases.
func (s *sample) isRareDevice(c candidate, from int, keep func(*judgedCase) bool) bool {
	if c.factors == nil || s.attributes(c)[0].Dimension != chats.Device {
		return false
	}
	_, matching := s.countPairs(from, len(s.cases), keep, c)
	return matching.all < minDeviceCases
}

// leadOverChannels returns by how much the best of the sorted single attributes, or else the cause c, beats the score of
// all traffic and of every bot and channel.
func (s *sample) leadOverChannels(c candidate, singles []candidate, overall float64) float64 {
	for _, single := range singles {
		if !s.attributes(single).isSpecific() {
			overall = max(overall, single.score)
		}
	}
	return max(c.score, singles[0].score) - overall
}

// addEquivalents extends a cause with the attributes that explain the failures equally well, because they have nearly the same
// cases. An example is an agent with only one tool. If calls are analyzed and the cause has no attribute, it adds the provider,
// model or tool that all calls share. The cause gets at most three attributes, and the most specific are preferred.
func (s *sample) addEquivalents(c *candidate, from int, keep func(*judgedCase) bool) {
	now, allNow := s.count(from, len(s.cases), keep)
	before, allBefore := s.count(0, from, keep)
	isCalled := func(n int) bool {
		return s.values[n].Dimension >= chats.Provider && s.values[n].Dimension <= chats.Tool
	}
	var list []uint32
	for n := range now {
		if c.factors == nil && s.calls && isCalled(n) && now[n] == allNow {
			list = append(list, uint32(n))
		}
	}
	for _, factor := range c.factors {
		single := candidate{factors: []uint32{factor}}
		both, _ := s.countPairs(from, len(s.cases), keep, single)
		bothBefore, _ := s.countPairs(0, from, keep, single)
		for n := range now {
			if len(c.factors) > 1 && !isCalled(n) { // Beside a pair, a channel's only browser would read as a third condition.
				continue
			}
			needed := nearly
			past := max(before[n].all, before[factor].all)
			if isCalled(n) && s.values[n].Error == "" {
				needed = mostCases
				past = before[n].all // An agent may call a tool in more of its chats once the tool fails.
			}
			sharesCases := both[n].all >= needed*max(now[n].all, now[factor].all)
			sharesPast := both[n].all+bothBefore[n].all >= needed*(now[n].all+past)
			sharesFailures := both[n].bad >= mostFailures*max(now[n].bad, now[factor].bad)
			isNamed := slices.Contains(c.factors, uint32(n)) || slices.Contains(list, uint32(n))
			if sharesCases && sharesPast && sharesFailures && !isNamed && s.canBeCause(n, now[n], before[n], allNow, allBefore) {
				list = append(list, uint32(n))
			}
		}
	}
	slices.SortStableFunc(list, func(a, b uint32) int { return cmp.Compare(s.values[b].Dimension, s.values[a].Dimension) })
	list = list[:min(len(list), maxAttributes-len(c.factors))]
	if c.factors == nil {
		c.factors = list
	} else {
		c.equivalents = list
	}
}

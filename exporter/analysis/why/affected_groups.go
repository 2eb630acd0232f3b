package why

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// Status says whether a group of chats, replies or calls takes part in a rise in failures.
type Status string

// The statuses. Their values appear in the JSON output.
const (
	Affected   Status = "affected"   // the failure rate clearly rose, or a group that fails often clearly grew
	Unaffected Status = "unaffected" // the failure rate clearly did not rise as it did elsewhere
	Unclear    Status = "unclear"    // there are too few cases to tell
)

const (
	// minGroupScore is the evidence (see differenceScore) required to call a group affected or unaffected.
	minGroupScore = 2
	// minContrastScore is the evidence that a group is unaffected which is required to list a dimension other than bots and channels.
	// It is higher than minGroupScore, because many values are tried.
	minContrastScore = 6
)

// Group is the chats, replies or calls that have one attribute, such as a particular bot.
type Group struct {
	Name          string
	Status        Status
	Now, Before   Share
	ExpectedCases int // nonzero only if the group is affected because it grew; see Cause.ExpectedCases
}

// Breakdown lists the groups of one dimension. Affected groups come first and unclear groups last, each ordered by size.
type Breakdown struct {
	Dimension chats.Dimension
	Groups    []Group
}

// Count returns the number of groups that have the status.
func (b Breakdown) Count(status Status) (n int) {
	for _, g := range b.Groups {
		if g.Status == status {
			n++
		}
	}
	return n
}

// hasRisen reports whether a failure rate is clearly higher than before.
func hasRisen(now, before tally) bool {
	rose := now.bad > now.all*before.rate() && now.odds() > minOddsRatio*before.odds()
	return rose && now.all >= minBad && differenceScore(now, before) >= minGroupScore
}

// hasGrown reports whether a group has a clearly larger share of the traffic than before.
func hasGrown(now, before, allNow, allBefore tally) bool {
	return hasRisen(tally{all: allNow.all, bad: now.all}, tally{all: allBefore.all, bad: before.all})
}

// classify returns the status of a group, given the counts of the group and of the traffic that got worse. For an unaffected group,
// it also returns the evidence that the group is doing better than that traffic would suggest.
func classify(now, before, allNow, allBefore tally) (Status, float64) {
	if before.all < minCases { // A new group has no rate of its own to compare with.
		before = allBefore
	}
	if hasRisen(now, before) {
		return Affected, 0
	}
	// A fault can multiply the odds of failure, or make a fixed share of the successes fail. Expect the smaller of the two effects.
	scaled := before.odds() * allNow.odds() / allBefore.odds()
	expected := min(scaled/(1+scaled), 1-(1-before.rate())*(1-allNow.rate())/(1-allBefore.rate()))
	score := differenceScore(now, tally{before.all, expected * before.all})
	if now.bad < expected*now.all && score >= minGroupScore {
		return Unaffected, score
	}
	return Unclear, 0
}

// rest describes the cases that match none of the causes, which began at the given index. It returns nil if there are no such cases.
func (s *sample) rest(causes []candidate, from int) *Group {
	var g Group
	var rest, matching [2]tally // before and since the onset
	for i := range s.cases {
		period := 0
		shown := &g.Before
		if i >= from {
			period = 1
			shown = &g.Now
		}
		if matchesAny(causes, &s.cases[i]) {
			matching[period] = matching[period].plus(s.tallyOf(i))
			continue
		}
		if s.mayMatchAny(causes, &s.cases[i]) {
			continue
		}
		rest[period] = rest[period].plus(s.tallyOf(i))
		shown.add(s.cases[i].bad)
	}
	if g.Now.All == 0 {
		return nil
	}
	// Measure the causes against the earlier rate of the rest, because a cause can be new or can always have had a high failure rate.
	g.Status, _ = classify(rest[1], rest[0], matching[1], rest[0])
	return &g
}

// ruledOut returns the dimensions in which no single value can account for a rise that began at the given index, because the cases
// without that value are clearly worse too. A dimension of which the cases say nothing is not ruled out.
func (s *sample) ruledOut(from int) (list []chats.Dimension) {
	for _, dimension := range []chats.Dimension{chats.Segment, chats.Topic, chats.Tool, chats.Model} {
		isKnown := func(in *judgedCase) bool { return !s.hides(in, dimension) }
		now, allNow := s.count(from, len(s.cases), isKnown)
		before, allBefore := s.count(0, from, isKnown)
		var scores []float64
		for n, value := range s.values {
			if value.Dimension != dimension || now[n].all == 0 {
				continue
			}
			others := allNow.minus(now[n])
			usual := allBefore.minus(before[n])
			if usual.all < minCases {
				usual = allBefore
			}
			scores = append(scores, excessScore(minOddsRatio, others, usual, others, usual))
		}
		if scores != nil && slices.Min(scores) >= minContrastScore {
			list = append(list, dimension)
		}
	}
	return list
}

// breakdowns says who is affected by a rise that began at the given index. It lists the bots and the channels if there are several,
// each other dimension that has both affected and clearly unaffected values, and the topics if only their mix got worse.
func (s *sample) breakdowns(from int) (list []Breakdown) {
	groups := make([]Group, len(s.values))
	for i := range s.cases {
		for _, n := range s.cases[i].factors {
			if i < from {
				groups[n].Before.add(s.cases[i].bad)
			} else {
				groups[n].Now.add(s.cases[i].bad)
			}
		}
	}
	now, allNow := s.count(from, len(s.cases), nil)
	before, allBefore := s.count(0, from, nil)
	order := []Status{Affected, Unaffected, Unclear}
	var listed []candidate // the unaffected groups of the dimensions that are already listed
	for dimension := chats.Bot; dimension <= chats.Tool; dimension++ {
		b := Breakdown{Dimension: dimension}
		var unaffected []candidate
		for n, value := range s.values {
			g := groups[n]
			if value.Dimension != dimension || value.Error != "" || g.Now.All == 0 {
				continue
			}
			g.Name = value.Name
			g.Status, _ = classify(now[n], before[n], allNow, allBefore)
			failsOften := hasRisen(now[n], allBefore.minus(before[n]))
			if g.Status != Affected && failsOften && hasGrown(now[n], before[n], allNow, allBefore) {
				g.Status = Affected
				g.ExpectedCases = max(1, s.expectedCases(g.Before, from))
			}
			if g.Status == Unaffected {
				unaffected = append(unaffected, candidate{factors: []uint32{uint32(n)}})
			}
			b.Groups = append(b.Groups, g)
		}
		if len(b.Groups) < 2 {
			continue
		}
		rateRose := slices.ContainsFunc(b.Groups, func(g Group) bool { return g.Status == Affected && g.ExpectedCases == 0 })
		isTopicSurge := dimension == chats.Topic && b.Count(Affected) > 0 && !rateRose
		if dimension > chats.Channel && !isTopicSurge {
			if b.Count(Affected) == 0 || !s.addsContrast(unaffected, listed, from) {
				continue
			}
		}
		slices.SortStableFunc(b.Groups, func(a, b Group) int {
			return cmp.Or(slices.Index(order, a.Status)-slices.Index(order, b.Status), b.Now.All-a.Now.All)
		})
		list = append(list, b)
		listed = append(listed, unaffected...)
	}
	return list
}

// addsContrast reports whether any of the groups is clearly unaffected even without the cases of the groups that are already listed.
// The topics of an unaffected bot, for example, add nothing new.
func (s *sample) addsContrast(groups, listed []candidate, from int) bool {
	if groups == nil {
		return false
	}
	keep := func(in *judgedCase) bool { return !matchesAny(listed, in) }
	now, allNow := s.count(from, len(s.cases), keep)
	before, allBefore := s.count(0, from, keep)
	return slices.ContainsFunc(groups, func(c candidate) bool {
		_, score := classify(now[c.factors[0]], before[c.factors[0]], allNow, allBefore)
		return score >= minContrastScore
	})
}

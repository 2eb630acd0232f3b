package why

import (
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// minReleaseOdds is how much better a release must fit the start of a problem than a random time of the day does. If a bot has several
// releases a day, the time between two releases replaces the day, because some release is then always near.
const minReleaseOdds = 4

// minChannelReleaseOdds applies instead to a problem of one channel, because a bad release usually harms all channels.
const minChannelReleaseOdds = 30

// fullRelease is a release that reached most cases.
type fullRelease struct {
	chats.DimensionValue
	first int // index of its first case
}

// blameRelease adds a release to a cause that names at most a bot and a channel, if the problem began with that release. A release that
// reached all chats at once cannot stand out among them, so only its time gives it away.
func (c *Cases) blameRelease(a *Answer, s *sample) {
	cause := &a.Causes[0]
	minOdds := float64(minReleaseOdds)
	if c.isOneOfMany || a.sparesChannel() {
		minOdds = minChannelReleaseOdds
	}
	s = s.filter(func(i int) bool { return cause.found.matches(&s.cases[i]) })
	from := s.index(a.Since.UnixNano())
	outcome := s.outcomes(candidate{}, true)
	now := outcome.sum(from, len(s.cases))
	probabilities := s.onsetProbabilities()
	lastDay := len(s.cases) - s.index(s.cases[len(s.cases)-1].at-int64(24*time.Hour))
	for _, releases := range [][]fullRelease{s.rollouts(chats.Version), s.rollouts(chats.Model), c.announcedReleases(s)} {
		interval := float64(min(lastDay, len(s.cases)/max(1, len(releases))))
		releases = slices.DeleteFunc(releases, func(r fullRelease) bool {
			if r.first == 0 || probabilities[r.first]*interval < minOdds {
				return true
			}
			wasRead := c.covers(timetext.TimeRange{From: s.timeOf(r.first - 1), To: s.timeOf(r.first)})
			changedAgain := differenceScore(outcome.sum(r.first, from), now) >= minContrastScore
			return !wasRead || changedAgain
		})
		if len(releases) == 1 {
			cause.Values = slices.Insert(cause.Values, 0, releases[0].DimensionValue)
			cause.ByTime = true
			return
		}
	}
}

// beganWithRelease reports whether the first cause is a release that blameRelease would have named too. A few chats of the old version,
// such as those with late ratings, are enough to make the new version stand out narrowly.
func (c *Cases) beganWithRelease(a *Answer, s *sample) bool {
	byTime := Answer{Since: a.Since, Causes: make([]Cause, 1)}
	c.blameRelease(&byTime, s)
	return slices.Equal(byTime.Causes[0].Values, a.Causes[0].Values)
}

// sparesChannel reports whether the problem seems to be limited to some channels.
func (a *Answer) sparesChannel() bool {
	if a.Breakdowns == nil {
		return slices.ContainsFunc(a.Causes[0].Values, func(v chats.DimensionValue) bool { return v.Dimension == chats.Channel })
	}
	return slices.ContainsFunc(a.Breakdowns, func(b Breakdown) bool {
		return b.Dimension == chats.Channel && b.Count(Affected) == 1 && b.Count(Unaffected) > 0
	})
}

// onsetProbabilities returns, for each index up to len(s.cases), the probability that a single rise in failures began there.
func (s *sample) onsetProbabilities() []float64 {
	list := make([]float64, len(s.cases)+1)
	_, all := s.count(0, len(s.cases), nil)
	var before tally
	for i := range s.cases {
		if now := all.minus(before); now.rate() > before.rate() {
			list[i] = differenceScore(now, before)
		}
		before = before.plus(s.tallyOf(i))
	}
	best := slices.Max(list)
	var sum float64
	for _, score := range list {
		sum += math.Exp(score - best)
	}
	for i, score := range list {
		list[i] = math.Exp(score-best) / sum
	}
	return list
}

// rollouts returns the versions or models that had most of the cases between their first and their last case.
func (s *sample) rollouts(dimension chats.Dimension) (list []fullRelease) {
	spans := make([]struct{ first, last, cases int }, len(s.values))
	for i := range s.cases {
		for _, n := range s.cases[i].factors {
			if spans[n].cases == 0 {
				spans[n].first = i
			}
			spans[n].last = i
			spans[n].cases++
		}
	}
	for n, span := range spans {
		if s.values[n].Dimension == dimension && span.cases >= minCases && 2*span.cases > span.last-span.first {
			list = append(list, fullRelease{s.values[n], span.first})
		}
	}
	return list
}

// announcedReleases returns the release events of the bot that has nearly all cases. Events that follow each other within an hour
// count once, because each replica of a bot may announce the release.
func (c *Cases) announcedReleases(s *sample) (list []fullRelease) {
	each, all := s.count(0, len(s.cases), nil)
	var previous time.Time
	for _, r := range c.Releases {
		bot := slices.Index(s.values, chats.DimensionValue{Dimension: chats.Bot, Name: r.Bot})
		if bot < 0 || each[bot].all < nearly*all.all || r.At.Sub(previous) < time.Hour {
			continue
		}
		previous = r.At
		value := chats.DimensionValue{Dimension: chats.ReleaseTime, Name: r.At.In(c.zone).Format(TimeLayout)}
		list = append(list, fullRelease{value, s.index(r.At.UnixNano())})
	}
	return list
}

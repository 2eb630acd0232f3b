package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Release is the deployment of a new version of a bot.
type Release struct {
	Bot string
	At  time.Time
}

// ReleaseLead is how long before the first step of an incident a release can be, and still be named with it.
const ReleaseLead = 24 * time.Hour

// ReleaseSpan returns the time whose releases a report needs. An incident can begin in the first step of the period.
func (q *Query) ReleaseSpan() timetext.TimeRange {
	return timetext.TimeRange{From: q.Period.From.Add(-ReleaseLead), To: q.Period.To}
}

// releaseCount returns the series that count releases, or an empty Count if no module has them.
func releaseCount(catalog []*collectors.Module) (c collectors.Count) {
	for _, m := range catalog {
		c = c.And(m.Releases)
	}
	return c
}

// AddRelease records a release if q asks for it. It ignores the filter's channel, because a release
// affects all channels of a bot.
func (result *Result) AddRelease(q *Query, bot string, at time.Time) {
	botMatches := q.Filter.Bot == "" || q.Filter.Bot == bot
	span := q.ReleaseSpan()
	inSpan := !at.Before(span.From) && at.Before(span.To)
	if len(q.Releases.Series) == 0 || !botMatches || !inSpan {
		return
	}
	isSame := func(r Release) bool { return r.Bot == bot && at.Sub(r.At).Abs() < history.ReleaseGap }
	if len(result.Releases) < history.MaxReleases && !slices.ContainsFunc(result.Releases, isSame) {
		result.Releases = append(result.Releases, Release{strings.Clone(bot), at.In(q.Period.From.Location())})
	}
}

// releases returns the releases of the bots that match the filter, oldest first.
func (r *Report) releases() []Release {
	list := slices.DeleteFunc(r.result.Releases, func(release Release) bool {
		return r.filter.Channel != "" && !slices.Contains(r.result.Pairs, Pair{release.Bot, r.filter.Channel})
	})
	slices.SortFunc(list, func(a, b Release) int { return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Bot, b.Bot)) })
	return list
}

package why

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// ParseFilter returns the filter for the chats that have attributes such as "model gpt-5", and that failed in a period by a KPI
// such as "fallback" or "csat:4". Both parts are optional.
func ParseFilter(with []string, failed string, period timetext.TimeRange) (f chats.Filter, err error) {
	var dimensions []string
	for d := range chats.ReleaseTime {
		dimensions = append(dimensions, d.String())
	}
	for _, text := range with {
		if !slices.ContainsFunc(dimensions, func(d string) bool { return strings.HasPrefix(text, d+" ") }) {
			return f, fmt.Errorf(`invalid attribute %q: expected a kind and a name, such as "model gpt-5"; the kinds are %s`,
				text, strings.Join(dimensions, ", "))
		}
		f.With = append(f.With, console.Printable(text))
	}
	if failed != "" {
		f.Failed, err = parseFailure(failed, period)
	}
	return f, err
}

// parseFailure combines the tallies that an incident counts with the attributes that the search for its cause examines.
func parseFailure(text string, period timetext.TimeRange) (*chats.Failure, error) {
	invalid := fmt.Errorf("invalid failure %q: expected one of %s, or csat with a highest score from 1 to 4, such as csat:4",
		text, strings.Join(collectors.CauseKPI.Values, ", "))
	name, score, hasScore := strings.Cut(text, ":")
	b := collectors.BaselineNamed(name)
	if b == nil || !b.FindsCause {
		return nil, invalid
	}
	q, err := Lookup(b.Alerts[0])
	if err != nil {
		return nil, err
	}
	limit := cmp.Or(q.maxScore(), 1)
	if hasScore {
		limit, err = strconv.Atoi(score)
		if err != nil || !q.surveys || limit < 1 || limit > 4 {
			return nil, invalid
		}
	}
	return &chats.Failure{KPI: b.Measures[0].KPI.PerChat, Max: int64(limit), Period: period, IsLate: q.ratings, Factors: q.factorsOf}, nil
}

// maxScore returns the highest CSAT score that counts as a failure, or 0 if the question is about another KPI.
func (q *Question) maxScore() (score int) {
	if !q.surveys {
		return 0
	}
	chosen := slices.IndexFunc(q.fixed, func(c criterion) bool { return c.predicate == q.predicate })
	for q.fixed[max(chosen, 0)].fails(float32(score + 1)) {
		score++
	}
	return score
}

// filterOf returns the attributes that select the chats of a cause within its bot and channel. It leaves out the equivalents,
// because the figures of the cause do not require them. It also leaves out the values that can identify a user, because proxies log URLs.
func (c *Cases) filterOf(cause *Cause) (with []string) {
	for i, v := range cause.Values {
		isRelease := cause.ByTime && i == 0
		isFactor := slices.ContainsFunc(cause.found.factors, func(id uint32) bool { return c.Values[id] == v })
		if (isRelease || isFactor) && v.Dimension > chats.Channel && c.hasManyUsers(v) {
			with = append(with, console.Printable(v.String()))
		}
	}
	return with
}

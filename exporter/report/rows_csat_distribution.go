package report

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// addDistribution adds the CSAT distribution to the query, if any of its KPIs is an average over CSAT ratings.
func (b *builder) addDistribution() {
	b.distribution = nil
	if !slices.ContainsFunc(b.query.KPIs, func(k collectors.KPI) bool { return k.PerVote != nil }) {
		return
	}
	add := func(k collectors.KPI) int {
		b.query.KPIs = append(b.query.KPIs, b.filter.restrict(k))
		return len(b.query.KPIs) - 1
	}
	b.distribution = &distribution{firstVotes: add(collectors.Votes)}
	scores := collectors.VotesByScore()
	for i := range scores {
		b.distribution.scores = append(b.distribution.scores, add(scores[i]))
	}
}

// distribution holds the indexes of the KPIs that make up the CSAT distribution in a Query.
type distribution struct {
	firstVotes int
	scores     []int
}

// averageDistribution replaces the averages over CSAT ratings with the averages of the distribution. They differ if users
// have changed ratings from before a span. That can make the change in a score's votes negative, which the distribution shows as 0.
func (b *builder) averageDistribution() {
	for kpi := range b.query.KPIs {
		perVote := b.query.KPIs[kpi].PerVote
		if perVote == nil {
			continue
		}
		for group, spans := range b.result.Values[b.distribution.firstVotes] {
			for span := range spans {
				b.result.put(cell{kpi, span, group}, b.distribution.average(b.result.Values, span, group, perVote))
			}
		}
	}
}

// average returns NaN if the distribution is empty or incomplete. Prometheus has an incomplete distribution if the span
// includes a recount, or a release that lacked the distribution.
func (d *distribution) average(values kpiValues, span int, group string, perVote []float64) float64 {
	var sum, total float64
	for i, kpi := range d.scores {
		votes := values.at(cell{kpi, span, group})
		sum += votes * perVote[i]
		total += votes
	}
	roundingError := float64(len(d.scores)) / 2 // each estimate of Prometheus is rounded
	if total+roundingError < values.at(cell{d.firstVotes, span, group}) {
		return math.NaN()
	}
	return sum / total
}

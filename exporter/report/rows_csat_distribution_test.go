package report

import (
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestCSATScoreIsTheMeanOfTheDistribution(t *testing.T) {
	for name, c := range map[string]struct {
		from, to         uint8 // three users change their rating of the day before
		newVotes         int   // with the score 2
		score, satisfied float64
	}{
		"raised":       {1, 5, 4, 23.0 / 7, 3.0 / 7},
		"lowered":      {5, 1, 4, 11.0 / 7, 0},
		"only changes": {1, 4, 0, 4, 1},
		"unchanged":    {5, 5, 4, 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			vote := func(score uint8) event.Event { return event.Event{Kind: event.CSATSubmitted, Score: score} }
			var monday, tuesday []step
			for _, chat := range []string{"a", "b", "c"} {
				monday = append(monday, containedChat(9, chat, vote(c.from))...)
				tuesday = append(tuesday, step{10, chat, vote(c.to)})
			}
			for i := range c.newVotes {
				tuesday = append(tuesday, containedChat(10, strconv.Itoa(i), vote(2))...)
			}
			events := replayOf(append(monday, tuesday...))
			o := Options{Period: periodOf(t, "2026-11-10", "2026-11-10", pageNow), Bot: "shop", ChartStep: Day}
			for _, source := range []Source{events, historyOf(t, events)} {
				r := mustMake(t, source, o)
				score := rowsOfKPI(r.rowsByKPI(), "CSAT score")[0]
				assert.Equal(t, c.score, score.Value)
				assert.Equal(t, []float64{c.score}, score.ChartValues)
				kpi := slices.IndexFunc(r.perBot, func(k kpiByBot) bool { return k.Name == score.KPI })
				assert.Equal(t, c.score, r.perBot[kpi].rows[0].Value, "the score in the table of bots")
				assert.Equal(t, c.satisfied, rowsOfKPI(r.rowsByKPI(), "Satisfaction rate")[0].Value)
			}
		})
	}
}

func TestIncompleteDistributionHasNoAverage(t *testing.T) {
	d := distribution{firstVotes: 5, scores: []int{0, 1, 2, 3, 4}}
	for firstVotes, want := range map[float64]string{12: "3", 13: ""} {
		var result Result
		for kpi, votes := range []float64{2, 2, 2, 2, 2, firstVotes} {
			result.put(cell{kpi: kpi}, votes)
		}
		assert.Equal(t, want, formatPlain(d.average(result.Values, 0, "", collectors.AverageCSAT.PerVote)))
	}
}

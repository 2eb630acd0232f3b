package report

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const evaluatorChangesTitle = "Significantly changed evaluation scores"

// scoring describes the scores that an evaluator gives to a bot on one day.
type scoring struct {
	day            int // of November 2026; the report compares the 9th to 15th with the week before
	bot, evaluator string
	count          int
	score          float64
}

func scoreReport(t *testing.T, cfg collectors.Config, list []scoring) *Report {
	t.Helper()
	day := func(n int) time.Time { return time.Date(2026, 11, n, 10, 0, 0, 0, time.UTC) }
	list = append([]scoring{{1, list[0].bot, list[0].evaluator, 1, 0}}, list...) // the events must start before the previous week
	slices.SortStableFunc(list, func(a, b scoring) int { return a.day - b.day })
	source := &Events{Config: cfg, Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for i, s := range list {
			for n := range s.count {
				at := day(s.day).UnixNano()
				set.Apply(at, &event.Event{Kind: event.EvaluationGiven, ID: fmt.Sprint(i, "-", n), Source: "/", Time: at, HasTime: true,
					Bot: s.bot, Channel: "web", Evaluator: s.evaluator, HasGrade: true, Grade: uint64(s.score * 1e9)}, nil)
			}
		}
		return day(17), nil
	}}
	p, err := ParsePeriod("2026-11-09", "2026-11-15", day(20), time.UTC)
	require.NoError(t, err)
	r, err := Make(t.Context(), source, Options{Period: p}.Charted())
	require.NoError(t, err)
	return r
}

func linesByTitle(r *Report) map[string][]string {
	blocks := map[string][]string{}
	for _, b := range summaryTables(r) {
		blocks[b.Title] = nil
		for _, l := range cellTexts(b) {
			blocks[b.Title] = append(blocks[b.Title], strings.Join(l, " "))
		}
	}
	return blocks
}

func TestEvaluationScoresAreReportedForEachEvaluatorWithoutAVerdict(t *testing.T) {
	for name, c := range map[string]struct {
		scores []scoring
		want   []string
	}{
		"rise": {
			[]scoring{{3, "shop", "hallucination", 200, 0.05}, {10, "shop", "hallucination", 200, 0.6}},
			[]string{"shop: hallucination 0.60 0.05 +0.55"},
		},
		"fall to zero": {
			[]scoring{{3, "shop", "judge: toxicity", 200, 0.3}, {10, "shop", "judge: toxicity", 200, 0}},
			[]string{"shop: judge: toxicity 0.00 0.30 -0.30"},
		},
		"opposite moves of two evaluators": {
			[]scoring{{3, "shop", "a", 100, 0.2}, {10, "shop", "a", 100, 0.8}, {3, "shop", "b", 100, 0.7}, {10, "shop", "b", 100, 0.3}},
			[]string{"shop: a 0.80 0.20 +0.60", "shop: b 0.30 0.70 -0.40"},
		},
		"opposite moves in two bots": {
			[]scoring{{3, "shop", "a", 100, 0.2}, {10, "shop", "a", 100, 0.8}, {3, "bank", "a", 100, 0.7}, {10, "bank", "a", 100, 0.3}},
			[]string{"shop: a 0.80 0.20 +0.60", "bank: a 0.30 0.70 -0.40"},
		},
		"rise on one day": {
			[]scoring{{3, "shop", "a", 200, 0.1}, {10, "shop", "a", 2000, 0.1}, {11, "shop", "a", 50, 0.9}},
			[]string{"shop: a on Wednesday, 11 November 0.90 0.10 +0.80"},
		},
		"fall on one day": {
			[]scoring{{3, "shop", "a", 200, 0.9}, {10, "shop", "a", 2000, 0.9}, {11, "shop", "a", 50, 0.1}},
			[]string{"shop: a on Wednesday, 11 November 0.10 0.90 -0.80"},
		},
		"another mix": {
			scores: []scoring{{3, "shop", "a", 500, 0.9}, {10, "shop", "a", 50, 0.9}, {3, "shop", "b", 50, 0.1}, {10, "shop", "b", 500, 0.1}},
		},
		"a replaced evaluator": {scores: []scoring{{3, "shop", "a", 200, 0.9}, {10, "shop", "b", 200, 0.1}}},
		"too few scores next to a busy evaluator": {
			scores: []scoring{{3, "shop", "a", 500, 0.1}, {10, "shop", "a", 500, 0.1}, {3, "shop", "b", 9, 0.2}, {10, "shop", "b", 9, 0.9}},
		},
		// 50 and then 64 passes out of 100 differ by only two standard deviations.
		"noise in scores of 0 and 1": {
			scores: []scoring{{3, "shop", "a", 50, 1}, {3, "shop", "a", 50, 0}, {10, "shop", "a", 64, 1}, {10, "shop", "a", 36, 0}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := scoreReport(t, collectors.Defaults(), c.scores)
			blocks := linesByTitle(r)
			require.Equal(t, c.want, blocks[evaluatorChangesTitle])
			title := evaluatorChangesTitle
			if c.want == nil {
				title = "Significant changes" // the section that says that nothing changed
			}
			require.ElementsMatch(t, []string{title, "Bots", "Missing data"}, slices.Collect(maps.Keys(blocks)))
			page := render(t, r.HTML)
			require.NotRegexp(t, `class="[^"]*(better|worse)`, page)
			require.Equal(t, c.want != nil, strings.Contains(page, "<h2>Evaluation scores that changed</h2>"))
		})
	}
}

func TestEvaluatorsBeyondTheLimitAreNotTestedTogether(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.MaxEvaluators = 1
	r := scoreReport(t, cfg, []scoring{{3, "shop", "a", 50, 0.5}, {3, "shop", "b", 200, 0.9}, {10, "shop", "c", 200, 0.1}})
	require.Contains(t, render(t, r.CSV), "Score by evaluator: (all others),score,0.1,0.9")
	require.NotContains(t, linesByTitle(r), evaluatorChangesTitle)
}

package history

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func TestSeedingAndCountingGiveSimilarForecasts(t *testing.T) {
	const upgradeDay, signalDay, chatsPerDay = 15, 6, 200
	start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	counted := collectors.New(collectors.Defaults())
	upgraded := collectors.New(collectors.Defaults())
	upgraded.StopBaselines()
	recorder := NewRecorder(upgraded, time.UTC)
	random := rand.New(rand.NewPCG(1, 1))
	var before map[[2]string]float64
	for i := range (upgradeDay + 1) * chatsPerDay {
		at := start.Add(time.Duration(i)*24*time.Hour/chatsPerDay + time.Second).UnixNano()
		if i == upgradeDay*chatsPerDay {
			for seeds := range BaselineSeeds(recorder.Unstored(0), at, func(_ Label, err error) { t.Error(err) }) {
				upgraded.SeedBaselines(seeds)
			}
			upgraded.StartBaselines()
			upgraded.ServeBaselines()
			before = baselineTotals(counted)
		}
		hasSignals := i >= signalDay*chatsPerDay
		turn := []event.Event{{Kind: event.ToolCalled, Tool: "search"}, {Kind: event.MessageBot}}
		turns := 2
		if random.Float64() < 0.04 {
			turn[0].Error, turn[1].Fallback = "timeout", hasSignals
			if before == nil { // afterwards, the variance must come only from the forecast
				turns = 8
			}
		}
		chat := append([]event.Event{{Kind: event.MessageUser, Segment: "gold"}}, slices.Repeat(turn, turns)...)
		if hasSignals && random.Float64() < 0.1 {
			chat = append(chat, event.Event{Kind: event.HandoverRequested, Via: event.ViaTicket})
		}
		for k, e := range append(chat, event.Event{Kind: event.ChatEnded}) {
			e.ID, e.Bot, e.Channel, e.Chat = fmt.Sprint(i, "-", k), "b", "web", strconv.Itoa(i)
			counted.Apply(at, &e, nil)
			upgraded.Apply(at, &e, nil)
		}
	}
	have := baselineTotals(upgraded)
	require.Len(t, have, 6*len(collectors.BaselineCounters))
	for key, total := range baselineTotals(counted) {
		require.InEpsilon(t, total-before[key], have[key], 0.1, key)
	}
}

// baselineTotals returns the baseline counters by their name and labels.
func baselineTotals(set *collectors.Set) map[[2]string]float64 {
	totals := map[[2]string]float64{}
	for _, f := range set.Families() {
		if slices.Contains(collectors.BaselineCounters, f.Def()) {
			for i, v := range f.(metric.Scalars).Read(nil, 0) {
				totals[[2]string{f.Def().Name, strings.Join(f.Labels(nil, i), " ")}] = v
			}
		}
	}
	return totals
}

func TestSeedsEqualTheObservationsOfTheLast28Days(t *testing.T) {
	chats := [][]event.Event{{
		{Kind: event.MessageUser, Segment: "gold"},
		{Kind: event.LLMCalled, Provider: "p", Model: "m", Error: "timeout"},
		{Kind: event.ToolCalled, Tool: "search", Error: "timeout"},
		{Kind: event.MessageBot, Fallback: true},
		{Kind: event.FeedbackGiven, Rating: event.Negative},
		{Kind: event.FeedbackGiven, Rating: event.Neutral},
		{Kind: event.CSATSubmitted, Score: 2},
		{Kind: event.CSATSubmitted, Score: 5},
		{Kind: event.EvaluationGiven, Evaluator: "tone", HasGrade: true, Grade: 0.7e9},
		{Kind: event.EvaluationGiven, Evaluator: "tone", HasGrade: true, Grade: 0.65e9},
		{Kind: event.EvaluationGiven, Evaluator: "tone", Label: "pass"},
	}, {
		{Kind: event.MessageUser, Segment: "gold"},
		{Kind: event.LLMCalled, Provider: "p", Model: "other"},
		{Kind: event.ToolCalled, Tool: "search"},
		{Kind: event.MessageBot},
		{Kind: event.FeedbackGiven, Rating: event.Positive},
		{Kind: event.HandoverRequested, Via: event.ViaTicket},
	}, {
		{Kind: event.ChatStarted, Segment: "gold"},
	}}
	set := collectors.New(collectors.Defaults())
	recorder := NewRecorder(set, time.FixedZone("", 19800))
	start := time.Date(2026, 3, 2, 12, 5, 0, 0, time.UTC)
	id := 0
	for day := range 29 {
		copies := 1
		if day == 0 {
			copies = 100 // makes the usual values known, but is too old for the seeds
		}
		for i := range copies * len(chats) {
			for _, e := range append(chats[i%len(chats)], event.Event{Kind: event.ChatEnded}) {
				id++
				e.ID, e.Message = strconv.Itoa(id), strconv.Itoa(id)
				e.Bot, e.Channel, e.Chat = "b", "web", strconv.Itoa(i)
				set.Apply(start.AddDate(0, 0, day).UnixNano(), &e, nil)
			}
		}
	}
	want := map[*metric.Def]map[string]float64{collectors.BaselineObservations: {}, collectors.BaselineObserved: {}}
	for _, f := range set.Families() {
		if totals, ok := want[f.Def()]; ok {
			for i, v := range f.(metric.Scalars).Read(nil, 0) {
				totals[strings.Join(f.Labels(nil, i), "")] = v
			}
		}
	}
	require.Equal(t, 2*28.0, want[collectors.BaselineObserved]["bwebcsat"])
	// These baselines have no counters.
	maps.Copy(want[collectors.BaselineObservations], map[string]float64{"bwebuser_messages": 2 * 28, "bwebevaluation_scoretone": 2 * 28})
	maps.Copy(want[collectors.BaselineObserved], map[string]float64{"bwebuser_messages": 0, "bwebevaluation_scoretone": (70 + 65) * 28})

	files := recorder.Unstored(0)
	counts, sums := map[string]float64{}, map[string]float64{}
	latest := int64(0)
	for seeds := range BaselineSeeds(append(files, files...), set.Clock()+int64(time.Hour), func(_ Label, err error) { t.Error(err) }) {
		for _, s := range seeds {
			require.Equal(t, "12:00:00", time.Unix(0, s.At).UTC().Format(time.TimeOnly))
			require.GreaterOrEqual(t, s.At, latest)
			latest = s.At
			subject := s.Bot + s.Channel + s.KPI + s.Item + s.Outcome
			counts[subject] += float64(s.Count)
			sums[subject] += float64(int32(s.Sum)) // a part of a score can be negative
		}
	}
	require.Equal(t, want[collectors.BaselineObservations], counts)
	require.Equal(t, want[collectors.BaselineObserved], sums)

	day, err := new(Decoder).Decode(files[1], false)
	require.NoError(t, err)
	require.NotContains(t, day.seriesOf(collectors.BaselineMetrics), true, "the history must not record the baselines")
}

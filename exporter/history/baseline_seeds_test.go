package history

import (
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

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

package why

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Chats at the edges of the periods must be judged as if the whole stream had been read.
func TestPartialReadFindsTheSameCasesInItsPeriods(t *testing.T) {
	nats := analysistest.StoreSimulated(t, simulate.Config{NoAI: true})
	const budget = 8000
	for name, c := range map[string]struct {
		question string
		span     timetext.TimeRange
		subjects []string
	}{
		"chats":          {question: "BotChatsAbandoned"},
		"replies":        {question: "Fallback rate", span: timetext.TimeRange{From: analysistest.SimulatedEnd.Add(-30 * time.Hour)}},
		"earlier end":    {question: "Containment rate", span: timetext.TimeRange{To: analysistest.SimulatedEnd.Add(-20 * time.Hour)}},
		"subject filter": {question: "BotChatsAbandoned", subjects: []string{"bot.events.shop.>"}},
	} {
		t.Run(name, func(t *testing.T) {
			q, err := Lookup(c.question)
			require.NoError(t, err)
			in := analysistest.StreamInput(nats, budget)
			if c.subjects != nil {
				in.Stream.Subjects = c.subjects
			}
			read, err := readCases(t.Context(), in, q, Scope{Span: c.span})
			require.NoError(t, err)
			require.GreaterOrEqual(t, len(read.coverage.Periods), 4)
			require.InDelta(t, 0.9*budget, sumCounter(read.set, collectors.Events), 0.15*budget, "events read")
			require.Zero(t, sumCounter(read.set, collectors.ClockDoubted))
			require.Zero(t, sumCounter(read.set, collectors.EventsLost))

			whole, wholeSet := New(q, in.Config.KPIs)
			whole.Periods = read.coverage.Periods
			whole.Until = c.span.To
			_, err = in.Read(t.Context(), wholeSet, input.ReadOptions{Extent: read.coverage.Extent, UntilNow: true})
			require.NoError(t, err)
			from := read.coverage.Periods[len(read.coverage.Periods)-1].From
			got, want := read.cases.Explain(from, analysistest.SimulatedEnd), whole.Explain(from, analysistest.SimulatedEnd)
			require.Positive(t, want.Before.Bad)
			require.Equal(t, want.Now, got.Now)
			require.Equal(t, want.Before, got.Before)
		})
	}
}

func TestWhyReadsMoreForABotWithLittleTraffic(t *testing.T) {
	nats := analysistest.StoreSimulated(t, simulate.Config{NoAI: true, Bots: []simulate.Bot{{Name: "large", Share: 500}, {Name: "tiny", Share: 1}}})
	q, err := Lookup("Fallback rate")
	require.NoError(t, err)
	const budget = 8000
	eventsRead := func(scope Scope) float64 {
		read, err := readCases(t.Context(), analysistest.StreamInput(nats, budget), q, scope)
		require.NoError(t, err)
		return sumCounter(read.set, collectors.Events)
	}
	require.LessOrEqual(t, eventsRead(Scope{Bot: "large"}), float64(budget))
	require.Greater(t, eventsRead(Scope{Bot: "tiny"}), 3.0*budget)
	require.LessOrEqual(t, eventsRead(Scope{Bot: "tiny", MaxEvents: budget}), float64(budget), "--max-events must be respected")
}

// sumCounter returns the sum of all series of a counter.
func sumCounter(set *collectors.Set, counter *metric.Def) (n float64) {
	for _, f := range set.Families() {
		if s, ok := f.(metric.Scalars); ok && f.Def() == counter {
			for _, v := range s.Read(nil, 0) {
				n += v
			}
		}
	}
	return n
}

func TestSampleIsExtendedForARareBot(t *testing.T) {
	events := analysistest.TurnLines(analysistest.December(1, 3, 0), "/v1 rare app a", `,"segment":"acme"`, "") + analysistest.ReleaseEvents()
	in := analysistest.StreamInput(analysistest.Serve(t, events), 300)
	question, err := Lookup("Fallback rate")
	require.NoError(t, err)
	for scope, isPartial := range map[*Scope]bool{
		{}: true, {Bot: "shop"}: true, {Bot: "rare", MaxEvents: 300}: true, {Bot: "rare"}: false, {Channel: "app"}: false, {Segment: "acme"}: false,
	} {
		read, err := readCases(t.Context(), in, question, *scope)
		require.NoError(t, err)
		require.Equal(t, isPartial, read.coverage.Partial, "%+v", scope)
	}
}

func TestSampleForMissingChatsCoversTheHoursOfTheSilence(t *testing.T) {
	died := time.Now().Add(-6 * time.Hour)
	var events strings.Builder
	for at := died.Add(-96 * time.Hour); at.Before(died); at = at.Add(10 * time.Minute) {
		events.WriteString(analysistest.TurnLines(at, fmt.Sprint("/v1 shop web c", at.Unix()), "", ""))
	}
	question, err := Lookup("BotTrafficStopped")
	require.NoError(t, err)
	read, err := readCases(t.Context(), analysistest.StreamInput(analysistest.Serve(t, events.String()), 300), question, Scope{})
	require.NoError(t, err)
	require.True(t, read.coverage.Partial)
	dayAgo := time.Now().Add(-24*time.Hour - 10*time.Minute)
	includes := func(r timetext.TimeRange) bool { return r.From.Before(dayAgo) && r.To.After(dayAgo) }
	require.True(t, slices.ContainsFunc(read.coverage.Periods, includes), read.coverage.Periods)
}

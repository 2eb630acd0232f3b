package verdict

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

func TestVerdictIsTheSameFromPartsOfALargeStream(t *testing.T) {
	ago := func(hours int) time.Time { return analysistest.SimulatedEnd.Add(-time.Duration(hours) * time.Hour) }
	releases := []simulate.BadRelease{
		{Bot: "bank", Tool: "cards", At: ago(32), Rollback: ago(20)}, {Bot: "shop", Tool: "orders", At: ago(6), Rollback: ago(-1)},
	}
	nats := analysistest.StoreSimulated(t, simulate.Config{BadReleases: releases}, func(at time.Time, e *event.Event) {
		if e.Source = "/old"; at.After(ago(9)) && e.Chat != "" && e.Chat[len(e.Chat)-1]%2 == 0 {
			e.Source = "/new"
		}
	})
	for name, c := range map[string]struct {
		Options
		since time.Time
	}{
		"latest release":     {since: ago(6)},
		"release of one bot": {Options{Bot: "bank", To: ago(26)}, ago(32)},
		"given time":         {Options{From: ago(4)}, ago(4)},
		"canary":             {Options{Old: "/old", New: "/new"}, ago(9)},
	} {
		t.Run(name, func(t *testing.T) {
			in := analysistest.StreamInput(nats, 1000)
			got, _, err := JudgeRelease(t.Context(), in, c.Options)
			require.NoError(t, err)
			require.WithinDuration(t, c.since, got.Since, 30*time.Minute)
			part, _, err := locateRelease(t.Context(), in, c.Options)
			require.NoError(t, err)
			require.NotEmpty(t, part.Ranges)
			for _, r := range part.Ranges {
				require.False(t, r.From.Before(ago(65)) && (r.To.IsZero() || r.To.After(ago(65))), "the range %s has hours that are not needed", r)
			}
			require.Equal(t, c.To.IsZero(), part.Ranges[len(part.Ranges)-1].To.IsZero(), "reading must stop after --to")

			want, _, err := JudgeRelease(t.Context(), analysistest.StreamInput(nats, math.MaxUint64), c.Options)
			require.NoError(t, err)
			require.Positive(t, want.Old)
			require.Equal(t, []any{want.Since, want.Verdict, want.Old, want.New, want.BaselineDays},
				[]any{got.Since, got.Verdict, got.Old, got.New, got.BaselineDays})
		})
	}

	in := analysistest.StreamInput(nats, 1000)
	_, _, err := JudgeRelease(t.Context(), in, Options{Old: "/old", New: "/missing"})
	require.ErrorIs(t, err, ErrNoChats)
	_, _, err = JudgeRelease(t.Context(), in, Options{To: ago(40)})
	require.ErrorContains(t, err, `there is no custom event named "release"`)
}

func TestVerdictFindsTheHistoryOfABotThatWasQuietInTheComparedHours(t *testing.T) {
	nats := analysistest.StoreSimulated(t, simulate.Config{NoAI: true}, func(at time.Time, e *event.Event) {
		if at.Hour() == 3 || analysistest.SimulatedEnd.Sub(at) < time.Hour {
			e.Bot = "rare"
		}
	})
	r, _, err := JudgeRelease(t.Context(), analysistest.StreamInput(nats, 1000), Options{Bot: "rare", From: analysistest.SimulatedEnd.Add(-time.Hour)})
	require.NoError(t, err)
	require.Equal(t, TooFewChats, r.Verdict)
}

// Only the release has a day of history, so the same replies would be abandoned chats in the baseline alone.
func TestRepliesToTheHelpDeskAreNoChatsInPartsOfALargeStream(t *testing.T) {
	var events strings.Builder
	for day := 1; day <= 4; day++ {
		sender := func(chat string, i int) string { return fmt.Sprint("/b shop web ", chat, day, "-", i) }
		for i := range 10 {
			events.WriteString(analysistest.EventLine(analysistest.December(day, 3, i), sender("case", i), "message.operator", ""))
		}
		for i := range 60 {
			at := analysistest.December(day, 10, i)
			events.WriteString(analysistest.TurnLines(at, sender("chat", i), "", ""))
			if i < 10 {
				events.WriteString(analysistest.EventLine(at.Add(30*time.Second), sender("case", i), "message.user", ""))
			}
		}
		events.WriteString(analysistest.TurnLines(analysistest.December(day, 14, 0), sender("later", 0), "", ""))
	}
	nats := analysistest.Serve(t, events.String())
	o := Options{From: analysistest.December(4, 10, 0), To: analysistest.December(4, 11, 0)}
	want, _, err := JudgeRelease(t.Context(), analysistest.StreamInput(nats, math.MaxUint64), o)
	require.NoError(t, err)
	require.Equal(t, []int{180, 60}, []int{want.Old, want.New})
	got, _, err := JudgeRelease(t.Context(), analysistest.StreamInput(nats, 100), o)
	require.NoError(t, err)
	require.Equal(t, []int{want.Old, want.New}, []int{got.Old, got.New})
}

package verdict

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

var december = analysistest.December

func TestVerdictReadsOnlyTheReleaseAndItsBaseline(t *testing.T) {
	nats := analysistest.Serve(t, analysistest.ReleaseEvents())
	for name, c := range map[string]struct {
		options Options
		found   bool
		want    string // the last two ranges
	}{
		"latest release":        {Options{}, true, "01 07:00-01 12:48 02 07:00-end"},
		"release of one bot":    {Options{Bot: "bank", To: december(2, 11, 30)}, true, "30 10:00-30 12:30 01 10:00-02 12:30"},
		"other bot's release":   {Options{Bot: "shop", To: december(2, 11, 30)}, false, "30 10:30-30 12:30 01 10:30-02 12:30"},
		"release exactly at to": {Options{To: december(3, 8, 0)}, true, "01 07:00-01 09:00 02 07:00-03 09:00"},
		"given time":            {Options{From: december(3, 10, 0), To: december(9, 0, 0)}, true, "01 09:00-01 12:48 02 09:00-end"},
		"time after the end":    {Options{From: december(9, 0, 0)}, true, "01 10:48-01 12:48 02 10:48-end"},
		"canary":                {Options{Old: "/v1", New: "/v2", Channel: "web"}, true, "02 07:02-end"},
		"canary elsewhere":      {Options{Old: "/v1", New: "/v2", Channel: "sms"}, false, "02 10:48-end"},
	} {
		t.Run(name, func(t *testing.T) {
			part, found, err := locateRelease(t.Context(), analysistest.StreamInput(nats, 723), c.options)
			require.NoError(t, err)
			require.Equal(t, c.found, found)
			require.EqualValues(t, 724, part.Extent.Messages)
			var got []string
			for _, r := range part.Ranges[max(0, len(part.Ranges)-2):] {
				to := "end"
				if !r.To.IsZero() {
					to = r.To.UTC().Format("02 15:04")
				}
				got = append(got, r.From.UTC().Format("02 15:04-")+to)
			}
			require.Equal(t, c.want, strings.Join(got, " "))
		})
	}
	part, _, err := locateRelease(t.Context(), analysistest.StreamInput(nats, 724), Options{})
	require.NoError(t, err)
	require.Empty(t, part.Ranges, "a stream that fits the budget is read whole")

	_, read, err := JudgeRelease(t.Context(), analysistest.StreamInput(nats, 100), Options{From: december(3, 11, 0)})
	require.NoError(t, err)
	require.Empty(t, read.Warnings, "the invalid event is outside the compared hours")
	require.EqualValues(t, 724, read.StreamSize)
}

func TestNewReleaseIsRecognizedByItsVersion(t *testing.T) {
	fact := &session.Fact{Event: &event.Event{Version: "2"}, Session: 1}
	require.True(t, (&Options{New: "2"}).isChatOfNewRelease(fact))
	require.False(t, (&Options{Old: "2", New: "3"}).isChatOfNewRelease(fact))
}

func TestSampleIsExtendedForARareBot(t *testing.T) {
	events := analysistest.TurnLines(december(1, 3, 0), "/v1 rare app a", `,"segment":"acme"`, "") + analysistest.ReleaseEvents()
	in := analysistest.StreamInput(analysistest.Serve(t, events), 300)
	_, _, err := JudgeRelease(t.Context(), in, Options{Bot: "rare", From: december(3, 10, 0)})
	require.NotErrorIs(t, err, chats.ErrNoMatch, "verdict must find the bot outside the compared hours")
}

func TestCanaryIsComparedWithTheOldRelease(t *testing.T) {
	in := analysistest.StreamInput(analysistest.Serve(t, analysistest.ReleaseEvents()), math.MaxUint64)
	r, _, err := JudgeRelease(t.Context(), in, Options{Old: "/v1", New: "/v2"})
	require.NoError(t, err)
	require.Positive(t, r.Old)
	require.Positive(t, r.New)
}

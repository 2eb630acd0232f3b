package analysis

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/why"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input/count"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

func TestVerdictReadsOnlyTheReleaseAndItsBaseline(t *testing.T) {
	url := "--nats.url=" + serveEvents(t, releaseEvents()).URL()
	for name, c := range map[string]struct {
		options verdictOptions
		found   bool
		want    string // the last two ranges
	}{
		"latest release":        {verdictOptions{}, true, "01 07:00-01 12:48 02 07:00-end"},
		"release of one bot":    {verdictOptions{bot: "bank", to: december(2, 11, 30)}, true, "30 10:00-30 12:30 01 10:00-02 12:30"},
		"other bot's release":   {verdictOptions{bot: "shop", to: december(2, 11, 30)}, false, "30 10:30-30 12:30 01 10:30-02 12:30"},
		"release exactly at to": {verdictOptions{to: december(3, 8, 0)}, true, "01 07:00-01 09:00 02 07:00-03 09:00"},
		"given time":            {verdictOptions{from: december(3, 10, 0), to: december(9, 0, 0)}, true, "01 09:00-01 12:48 02 09:00-end"},
		"time after the end":    {verdictOptions{from: december(9, 0, 0)}, true, "01 10:48-01 12:48 02 10:48-end"},
		"canary":                {verdictOptions{old: "/v1", new: "/v2", channel: "web"}, true, "02 07:02-end"},
		"canary elsewhere":      {verdictOptions{old: "/v1", new: "/v2", channel: "sms"}, false, "02 10:48-end"},
	} {
		t.Run(name, func(t *testing.T) {
			part, found, err := locateRelease(t.Context(), inputWithBudget(t, 723, url), c.options)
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
	part, _, err := locateRelease(t.Context(), inputWithBudget(t, 724, url), verdictOptions{})
	require.NoError(t, err)
	require.Empty(t, part.Ranges, "a stream that fits the budget is read whole")

	_, read, err := judgeRelease(t.Context(), inputWithBudget(t, 100, url), verdictOptions{from: december(3, 11, 0)})
	require.NoError(t, err)
	require.Empty(t, read.Warnings, "the invalid event is outside the compared hours")
	require.EqualValues(t, 724, read.StreamSize)
}

func TestNewReleaseIsRecognizedByItsVersion(t *testing.T) {
	fact := &session.Fact{Event: &event.Event{Version: "2"}, Session: 1}
	require.True(t, (&verdictOptions{new: "2"}).isChatOfNewRelease(fact))
	require.False(t, (&verdictOptions{old: "2", new: "3"}).isChatOfNewRelease(fact))
}

func TestSampleIsExtendedForARareBot(t *testing.T) {
	events := turnLines(december(1, 3, 0), "/v1 rare app a", `,"segment":"acme"`, "") + releaseEvents()
	in := inputWithBudget(t, 300, "--nats.url="+serveEvents(t, events).URL())
	question, err := why.Lookup("Fallback rate")
	require.NoError(t, err)
	for scope, isPartial := range map[whyScope]bool{
		{}: true, {bot: "shop"}: true, {bot: "rare", maxEvents: 300}: true, {bot: "rare"}: false, {channel: "app"}: false, {segment: "acme"}: false,
	} {
		read, err := readCases(t.Context(), in, question, scope)
		require.NoError(t, err)
		require.Equal(t, isPartial, read.coverage.partial, "%+v", scope)
	}
	_, _, err = judgeRelease(t.Context(), in, verdictOptions{bot: "rare", from: december(3, 10, 0)})
	require.NotErrorIs(t, err, errNoChatsMatch, "verdict must find the bot outside the compared hours")
}

func TestStreamSourceDescribesItsLastRead(t *testing.T) {
	in := newInput(t, "--nats.url="+serveEvents(t, releaseEvents()).URL())
	var total uint64
	options := count.StreamOptions{Progress: func(_, all uint64) { total = all }}
	source := StreamSource(in.Config, in.NATS, in.Stream, options)
	nc, err := jetstream.Connect(t.Context(), in.NATS)
	require.NoError(t, err)
	defer nc.Close()
	for expired := range 2 {
		until, err := source.Run(t.Context(), collectors.New(source.Config))
		require.NoError(t, err)
		require.NotZero(t, until)
		require.EqualValues(t, 724-expired, total)
		require.Equal(t, expired > 0, source.Expired())
		about, warnings := source.Notes()
		require.Empty(t, about)
		require.Equal(t, []string{"rejected events are missing from the results (1 event); to see why, open the exporter's status page"}, warnings)
		_, err = nc.RequestWithContext(t.Context(), "$JS.API.STREAM.PURGE."+cli.DefaultStream, []byte(`{"seq":2}`))
		require.NoError(t, err)
	}
}

package whycmd

import (
	"encoding/json"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func TestWhySaysWhichPartsOfALargeStreamItRead(t *testing.T) {
	began := analysistest.SimulatedEnd.Add(-14 * time.Hour)
	nats := analysistest.StoreSimulated(t, simulate.Config{NoAI: true, Adjust: func(at time.Time, bot, _ string, b *simulate.Behavior) {
		if bot == "shop" && at.After(began) {
			b.FallbackShare = 0.6
		}
	}})
	answer := func(args ...string) string {
		out, err := runWhy(t, append(append(args, "Fallback rate"), commandtest.NATSFlags(nats)...)...)
		require.NoError(t, err)
		return out
	}
	require.NotContains(t, answer(), "periods were analyzed", "a small stream must be read whole")

	out := answer("--max-events=10000")
	require.Contains(t, out, `Likely cause: bot "shop"`)
	require.Regexp(t, `only these periods were analyzed:\n(  from \S+ \S+ to \S+ \S+\n){3}  from 2026-03-13 \S+ to the last event\n`, out)
	require.Regexp(t, `may have begun at any time from 2026-03-12 1[45]:\d\d to 2026-03-13 \S+ To look there, .* --to=2026-03-13T`, out)

	out = answer("--max-events=10000", "--from="+began.Format(time.RFC3339))
	require.Contains(t, out, `Likely cause: bot "shop"`)
	require.Regexp(t, `The time from 2026-03-13 \S+ to 2026-03-13 \S+ is part of the period that you asked about, but was not analyzed`, out)
	require.NotContains(t, answer("--max-events=20000", "--from="+began.Format(time.RFC3339)), "was not analyzed")

	var doc struct{ Periods []periodJSON }
	require.NoError(t, json.Unmarshal([]byte(answer("--max-events=10000", "--format=json")), &doc))
	require.Len(t, doc.Periods, 4)
	require.Nil(t, doc.Periods[3].To)

	for _, outside := range []string{"--to=2026-03-01", "--from=2026-03-20"} {
		_, err := runWhy(t, append([]string{"Fallback rate", "--max-events=10000", outside}, commandtest.NATSFlags(nats)...)...)
		require.ErrorContains(t, err, "the available events are from 2026-03-08 15:0", outside)
		require.ErrorContains(t, err, " to 2026-03-13 14:5", outside)
	}
}

func TestWhyFindsAProblemThatHasLastedForDaysInALargeStream(t *testing.T) {
	nats := analysistest.StoreSimulated(t, simulate.Config{NoAI: true, Adjust: func(at time.Time, bot, _ string, b *simulate.Behavior) {
		if bot == "shop" && analysistest.SimulatedEnd.Sub(at) < 60*time.Hour {
			b.FallbackShare = 0.35
		}
	}})
	out, err := runWhy(t, append([]string{"Fallback rate", "--max-events=15000"}, commandtest.NATSFlags(nats)...)...)
	require.NoError(t, err)
	require.Contains(t, out, `Likely cause: bot "shop"`)
	require.Regexp(t, `may have begun at any time from 2026-03-09 \S+ to 2026-03-11 `, out)
}

func TestWhyFindsMissingChatsInALargeStream(t *testing.T) {
	began := analysistest.SimulatedEnd.Add(-20 * time.Hour)
	nats := analysistest.StoreSimulated(t, simulate.Config{NoAI: true, Adjust: func(at time.Time, bot, _ string, b *simulate.Behavior) {
		if bot == "shop" && at.After(began) {
			b.Load = simulate.MinLoad
		}
	}})
	for _, flags := range [][]string{nil, {"--from=" + began.Format(time.RFC3339)}} {
		out, err := runWhy(t, slices.Concat([]string{"BotTrafficStopped", "--max-events=15000"}, flags, commandtest.NATSFlags(nats))...)
		require.NoError(t, err)
		require.Contains(t, out, `Likely cause: bot "shop"`)
	}
}

func runWhy(t *testing.T, args ...string) (string, error) {
	t.Helper()
	app := kingpin.New("test", "")
	name, run := Command(app)
	_, err := app.Parse(append([]string{name}, args...))
	require.NoError(t, err)
	var out strings.Builder
	_, err = run(t.Context(), console.Stdio{Out: &out, Err: io.Discard})
	return out.String(), err
}

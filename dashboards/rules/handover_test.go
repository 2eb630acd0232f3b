package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// helpDesk returns a bot that has chats around the clock, but handovers only for ten hours from the given hour of each day.
func helpDesk(t *testing.T, hourly float64, opens func(day int) int) history {
	t.Helper()
	const days, step = learningDays + 2, 5 * time.Minute
	chats := counterSeries(days, step, func(int, int) float64 { return hourly })
	asked := counterSeries(days, step, func(day, hour int) float64 {
		if hour < opens(day) || hour >= opens(day)+10 {
			return 0
		}
		return 0.2 * hourly
	})
	bot := firingCase{interval: "5m", series: "bot_chats_started_total " + chats + "; bot_handover_chats_total " + asked}
	return bot.history(t).withBaselines(t, step, days*oneDay)
}

func TestHandoverFellIgnoresAClockChangeButNotAMissingMorning(t *testing.T) {
	const step = 5 * time.Minute
	rules := rulesNamed(t, fellAlert, "{}")
	for _, hourly := range testutil.Sample(1, []float64{120, 6000}) {
		for shift, want := range map[int]int{-1: 0, 1: 0, 4: 1} {
			t.Run(fmt.Sprint(hourly, " chats an hour, shift ", shift), func(t *testing.T) {
				h := helpDesk(t, hourly, func(day int) int { return 8 + shift*(day/learningDays) })
				until := onset + 30*time.Hour
				assert.Len(t, h.evaluate(t, rules, onset, until, step), want)
			})
		}
	}
}

func TestHandoverFellFiresWithinTwoHoursAndResolvesOnce(t *testing.T) {
	const step = 5 * time.Minute
	for _, hourly := range []float64{120, 6000} {
		handovers := slices.Concat(slices.Repeat([]float64{0.1 * hourly}, learningDays), []float64{0, 0.1 * hourly})
		chats := counterSeries(len(handovers), step, func(int, int) float64 { return hourly })
		asked := counterSeries(len(handovers), step, func(day, _ int) float64 { return handovers[day] })
		bot := firingCase{interval: "5m", series: "bot_chats_started_total " + chats + "; bot_handover_chats_total " + asked}
		until := onset + 36*time.Hour

		alerts := bot.history(t).withBaselines(t, step, until).evaluate(t, rulesNamed(t, fellAlert, "{}"), onset, until, step)

		require.Len(t, alerts, 1)
		assert.Less(t, hoursAfterOnset(alerts[0].From), 2.0)
		assert.InDelta(t, 24+1, hoursAfterOnset(alerts[0].Until), 1)
		assert.Regexp(t, `: 0 of \d+ chats had a handover since Jan 16`, alerts[0].Annotation(t, "summary", alerts[0].From))
	}
}

func TestDocumentedObjectiveFindsASmallerFallThanTheAlert(t *testing.T) {
	queries := codeBlocks(testutil.ReadText(t, deploy+"/docs/how-to/tune-alerts.md"), "promql")
	require.Len(t, queries, 1)
	query := strings.ReplaceAll(queries[0], `bot="shop",`, "")
	const lasts = 14 * time.Hour
	for rate, want := range map[float64]int{0.2: 0, 0.08: 0, 0.05: 1} {
		h := handoverBot(t, "a", 400, 0.2, phase{14, 400, rate})
		assert.Len(t, h.At(t, query, afterEpoch(onset+lasts)), want, "at a rate of %v", rate)
		assert.Empty(t, h.evaluate(t, rulesNamed(t, fellAlert, "{}"), onset, onset+lasts, coarseStep), "at a rate of %v", rate)
	}
}

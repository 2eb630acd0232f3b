package rules

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const (
	oneDay         = time.Duration(day)
	scrapeInterval = 5 * time.Minute
)

// tenant is a simulated segment.
type tenant struct {
	name         string
	hourly       float64            // average number of engaged chats per hour on weekdays
	rates        map[string]float64 // usual rates of the outcomes escalated and abandoned
	joins, quits time.Duration      // the period in which it has chats; quits is 0 if it stays

	breaks      time.Duration // when brokenRates begin to apply
	brokenRates map[string]float64
}

// scrape adds the tenant's series up to the given time. Traffic and rates follow a daily and a weekly
// cycle, and the rates also vary at random from day to day. One user in 50 starts between 2 and 8
// chats at once, which all have the same outcome. As in the exporter, a series appears with its first
// chat, and its first sample is 0.
func (s tenant) scrape(h *history, until time.Duration, rng *rand.Rand) {
	outcomes := []string{"escalated", "abandoned", "contained"}
	totals, points := make([]float64, len(outcomes)), make([][]promql.FPoint, len(outcomes))
	var today [2]float64
	for at := time.Duration(0); at <= until; at += scrapeInterval {
		if at%oneDay == 0 {
			today = [2]float64{0.1 * rng.NormFloat64(), 0.1 * rng.NormFloat64()}
		}
		cycle := math.Sin(2 * math.Pi * at.Hours() / 24)
		users, logOdds := s.hourly*scrapeInterval.Hours()*(1+0.8*cycle)/1.08, -0.15*cycle // a user starts 1.08 chats on average
		if at/oneDay%7 >= 5 {
			users, logOdds = 0.4*users, logOdds+0.15
		}
		if at < s.joins || s.quits > 0 && at > s.quits {
			users = 0
		}
		var rates [2]float64
		for i, outcome := range outcomes[:2] {
			p := s.rates[outcome]
			if broken, ok := s.brokenRates[outcome]; ok && at > s.breaks {
				p = broken
			}
			rates[i] = 1 / (1 + (1-p)/p*math.Exp(-logOdds-today[i]))
		}
		for arrival := rng.ExpFloat64(); arrival < users; arrival += rng.ExpFloat64() {
			outcome, chats := 2, 1
			if draw := rng.Float64(); draw < rates[0] {
				outcome = 0
			} else if draw < rates[0]+rates[1] {
				outcome = 1
			}
			if rng.IntN(50) == 0 {
				chats = 2 + rng.IntN(7)
			}
			totals[outcome] += float64(chats)
		}
		for i, total := range totals {
			if len(points[i]) > 0 {
				points[i] = append(points[i], promql.FPoint{T: at.Milliseconds(), F: total})
			} else if total > 0 {
				points[i] = append(points[i], promql.FPoint{T: at.Milliseconds()})
			}
		}
	}
	for i, outcome := range outcomes {
		h.History = append(h.History, promql.Series{Floats: points[i], Metric: labels.FromStrings("__name__", "bot_segment_chats_total",
			"job", "j", "instance", "i", "bot", "b", "channel", "web", "segment", s.name, "outcome", outcome)})
	}
}

// segmentAlerts evaluates the default rules of BotSegmentUnhealthy. It returns the sorted times at which
// the alert fires, keyed by segment and outcome.
func (h history) segmentAlerts(t *testing.T, from, until time.Duration) map[string][]time.Duration {
	t.Helper()
	const step = 30 * time.Minute
	found := map[string][]time.Duration{}
	for _, a := range h.withBaselines(t, scrapeInterval, until).evaluate(t, rulesNamed(t, "BotSegmentUnhealthy", "{}"), from, until, step) {
		key := a.Labels.Get("segment") + " " + a.Labels.Get("outcome")
		for at := a.From; at.Before(a.Until); at = at.Add(step) {
			found[key] = append(found[key], at.Sub(afterEpoch(0)))
		}
	}
	return found
}

// longestRun returns the longest period in which the sorted times have no gap of more than an hour.
func longestRun(times []time.Duration) (longest time.Duration) {
	var since time.Duration
	for i, at := range times {
		if i == 0 || at-times[i-1] > time.Hour {
			since = at
		}
		longest = max(longest, at-since)
	}
	return longest
}

// simulatedRuns returns the number of random histories to test, which is higher in make check-alerts.
func simulatedRuns(thorough uint64) uint64 {
	if os.Getenv("CHECK_ALERTS") == "" {
		return 1
	}
	return thorough
}

// The tenants range from 2,000 chats per hour to 5 per week, and their rates from 2% to 50%. A tenth
// of them join during the month, and another tenth leave.
func TestSegmentAlertStaysQuietForHealthySegments(t *testing.T) {
	testutil.Slow(t)
	const from, until = 10 * oneDay, 40 * oneDay
	months, alarms := simulatedRuns(12), 0
	for seed := range months {
		var h history
		rng := rand.New(rand.NewPCG(seed, 1))
		for rank := 1; rank <= 200; rank++ {
			handover := 0.02 * math.Pow(25, rng.Float64())
			s := tenant{name: fmt.Sprint(rank), hourly: 2000 * math.Pow(float64(rank), -2.1),
				rates: map[string]float64{"escalated": handover, "abandoned": min(0.02*math.Pow(25, rng.Float64()), 0.8-handover)}}
			switch at := from + time.Duration(rng.Int64N(int64(until-from))); rng.IntN(10) {
			case 0:
				s.joins = at
			case 1:
				s.quits = at
			}
			s.scrape(&h, until, rng)
		}
		for key, times := range h.segmentAlerts(t, from, until) {
			t.Logf("false alarm for segment %s after %s in month %d", key, times[0], seed)
			alarms++
		}
	}
	t.Logf("%d false alarms in %d months", alarms, months)
	require.LessOrEqual(t, alarms, int(months/6), "expected at most one false alarm in six months")
}

// The alert must fire only for the broken tenant and rate, and must keep firing while the problem lasts.
func TestSegmentAlertFiresOnlyForTheBrokenSegment(t *testing.T) {
	testutil.Slow(t)
	const breaks, until = 14 * oneDay, 21 * oneDay
	usual := map[string]float64{"escalated": 0.1, "abandoned": 0.07}
	for _, size := range []struct {
		hourly        float64
		within, lasts time.Duration
	}{{1000, 2 * time.Hour, 2 * oneDay}, {100, 8 * time.Hour, 2 * oneDay}, {20, 2 * oneDay, 2 * oneDay}, {5, 4 * oneDay, 2 * oneDay}} {
		for outcome, rate := range map[string]float64{"escalated": 0.35, "abandoned": 0.3} {
			t.Run(fmt.Sprint(size.hourly, " chats per hour, ", outcome), func(t *testing.T) {
				var delays, lengths []time.Duration
				var falseAlarms []string
				runs := simulatedRuns(9)
				for seed := range runs {
					var h history
					rng := rand.New(rand.NewPCG(seed, 2))
					tenant{name: "broken", hourly: size.hourly, rates: usual, breaks: breaks, brokenRates: map[string]float64{outcome: rate}}.
						scrape(&h, until, rng)
					for rank := 1; rank < 20; rank++ {
						tenant{name: fmt.Sprint(rank), hourly: 100 / float64(rank), rates: usual}.scrape(&h, until, rng)
					}
					found := h.segmentAlerts(t, breaks-oneDay, until)
					times := found["broken "+outcome]
					require.NotEmpty(t, times, "the alert does not fire with seed %d", seed)
					delete(found, "broken "+outcome)
					falseAlarms = slices.AppendSeq(falseAlarms, maps.Keys(found))
					assert.Greater(t, times[0], breaks, "seed %d", seed)
					assert.LessOrEqual(t, times[0]-breaks, size.within, "the alert fires too late with seed %d", seed)
					longest := longestRun(times)
					assert.GreaterOrEqual(t, longest, size.lasts, "the alert resolves too early with seed %d", seed)
					lengths = append(lengths, longest)
					delays = append(delays, times[0]-breaks)
				}
				assert.LessOrEqual(t, len(falseAlarms), int(runs/6), "expected at most one false alarm in six runs, got %q", falseAlarms)
				slices.Sort(delays)
				slices.Sort(lengths)
				t.Log("the condition first holds after", delays, "and holds without a break for", lengths)
			})
		}
	}
}

package report

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// usualKPIs holds the cases per chat of each simulated KPI, and its share of bad cases or its seconds.
var usualKPIs = map[string]struct{ perChat, usual float64 }{
	"Chats": {1, 0}, "Containment rate": {0.9, 0.2}, "Abandonment rate": {0.9, 0.08}, "Fallback rate": {4, 0.06},
	"Outreach reply rate": {0.05, 0.7}, "Chat handover rate": {1, 0.11}, "Positive feedback rate": {0.3, 0.2},
	"CSAT score": {0.15, 0.2}, "Satisfaction rate": {0.15, 0.2}, "Survey response rate": {0.5, 0.7}, "Run success rate": {1, 0.15},
	"LLM error rate": {5, 0.01}, "Tool error rate": {1, 0.03}, "Guardrail flag rate": {4, 0.02}, "Guardrail block rate": {4, 0.005},
	"Average bot response time": {3, 2}, "Average LLM latency": {5, 1.5}, "Average handover wait time": {0.1, 120},
}

// swingingBots is a Source of counts like those of the alert benchmark: the traffic and each KPI differ from day to day, and
// depend on the time of the week.
type swingingBots struct {
	random      *rand.Rand
	bots        int
	swings      [2]float64              // the range of the bots' standard deviations from day to day
	chatsPerDay float64                 // if 0, each bot has between 100 and 100,000
	traffic     func(time.Time) float64 // if nil, the traffic and the odds have random rhythms
	shift       int                     // the days by which the weekend comes before Saturday and Sunday
	fault       func(bot int, kpi string, at time.Time) (factor float64)
}

func byTimeOfWeek(office, night, weekend float64) func(time.Time) float64 {
	return func(at time.Time) float64 {
		switch {
		case at.Weekday() == time.Saturday || at.Weekday() == time.Sunday:
			return weekend
		case at.Hour() >= 8 && at.Hour() < 16:
			return office
		default:
			return night
		}
	}
}

var (
	trafficRhythms = []func(time.Time) float64{byTimeOfWeek(2.2, 0.6, 0.7), byTimeOfWeek(1, 1, 1), byTimeOfWeek(4, 0.1, 0.1)}
	oddsRhythms    = []func(time.Time) float64{
		byTimeOfWeek(1, 1, 1), byTimeOfWeek(1.34, 0.67, 0.9), byTimeOfWeek(0.8, 1.2, 1), byTimeOfWeek(1, 1, 1.5),
	}
)

func (s swingingBots) poisson(mean float64) (n float64) {
	if mean > 50 {
		return math.Round(mean + math.Sqrt(mean)*s.random.NormFloat64())
	}
	for sum := s.random.ExpFloat64(); sum < mean; sum += s.random.ExpFloat64() {
		n++
	}
	return n
}

// draw returns the numerator and the denominator of a KPI. The factor applies to a duration, or to the odds of a bad case.
func (s swingingBots) draw(k *collectors.KPI, chats, factor float64) (sum, cases float64) {
	expected := chats * usualKPIs[k.Name].perChat
	usual := usualKPIs[k.Name].usual
	if k.Unit == collectors.UnitSeconds {
		cases = s.poisson(expected)
		variance := math.Log1p(3 / max(1, cases))
		return cases * usual * factor * math.Exp(math.Sqrt(variance)*s.random.NormFloat64()-variance/2), cases
	}
	share := usual * factor / (usual*factor + 1 - usual)
	bad := s.poisson(expected * share)
	good := s.poisson(expected * (1 - share))
	switch {
	case k.Unit == collectors.UnitScore:
		return 2*bad + 4.7*good, bad + good
	case k.LowIsBad:
		return good, bad + good
	default:
		return bad, bad + good
	}
}

func (s swingingBots) Read(_ context.Context, q *Query) (*Result, error) {
	result := &Result{Summary: &Result{}}
	for bot := range s.bots {
		s.simulateBot(bot, q.Summary, result.Summary)
	}
	return result, nil
}

func (s swingingBots) simulateBot(bot int, q *Query, result *Result) {
	size := cmp.Or(s.chatsPerDay, 100*math.Pow(1000, s.random.Float64()))
	swing := s.swings[0] + (s.swings[1]-s.swings[0])*s.random.Float64()
	traffic := trafficRhythms[s.random.IntN(len(trafficRhythms))]
	odds := oddsRhythms[s.random.IntN(len(oddsRhythms))]
	if s.traffic != nil {
		traffic = s.traffic
		odds = oddsRhythms[0]
	}
	step := 8 * time.Hour
	if q.Period.Length() <= 24*time.Hour {
		step = time.Hour
	}
	for kpi := range q.KPIs {
		k := &q.KPIs[kpi]
		if _, ok := usualKPIs[k.Name]; !ok || k.Description == "" { // a KPI without a description is a sample size
			continue
		}
		sums, cases := []float64{0}, []float64{0} // running totals
		var chats, ofDay float64
		for at := q.Previous.From; at.Before(q.Period.To); at = at.Add(step) {
			if at.Hour() == 0 {
				chats = size * step.Hours() / 24 * (1 + 0.08*s.random.NormFloat64())
				ofDay = math.Exp(swing * s.random.NormFloat64())
			}
			inWeek := at.AddDate(0, 0, s.shift)
			factor := ofDay * odds(inWeek)
			if s.fault != nil {
				factor *= s.fault(bot, k.Name, at)
			}
			sum, n := s.draw(k, chats*traffic(inWeek), factor)
			sums = append(sums, sums[len(sums)-1]+sum)
			cases = append(cases, cases[len(cases)-1]+n)
		}
		for i, span := range q.Spans {
			from, to := span.From.Sub(q.Previous.From)/step, span.To.Sub(q.Previous.From)/step
			c := cell{kpi, i, strconv.Itoa(bot)}
			if k.Unit != collectors.UnitCount {
				result.put(c, (sums[to]-sums[from])/(cases[to]-cases[from]))
				c.kpi++
			}
			result.put(c, cases[to]-cases[from])
		}
	}
}

// simulationSettings returns the number of reports for each case and a random source, from FINDINGS_RUNS and FINDINGS_SEED.
func simulationSettings(t *testing.T) (runs int, random *rand.Rand) {
	t.Helper()
	runs, err := strconv.Atoi(cmp.Or(os.Getenv("FINDINGS_RUNS"), "10"))
	require.NoError(t, err)
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("FINDINGS_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	return runs, rand.New(rand.NewPCG(seed, 0))
}

func TestUneventfulPeriodsRarelyHaveAFinding(t *testing.T) {
	testutil.Slow(t)
	runs, random := simulationSettings(t)
	periods := []struct {
		name, from, to string
		fault          func(int, string, time.Time) float64
	}{
		{"days", "2026-11-10", "2026-11-10", nil},
		{"weeks", "2026-11-09", "2026-11-15", nil},
		{"months", "2026-11", "2026-11", nil},
		{"days after an outage", "2026-11-10", "2026-11-10", outageOn(previousTuesday)},
		{"weeks after an outage", "2026-11-09", "2026-11-15", outageOn(previousTuesday)},
	}
	var reports, allFlagged int
	for _, swings := range [][2]float64{{0.08, 0.08}, {0.05, 0.3}} {
		for _, bots := range []int{2, 40} {
			for _, period := range periods {
				flagged := 0
				for range runs {
					s := chartedReport(t, swingingBots{random: random, bots: bots, swings: swings, fault: period.fault}, period.from, period.to).summary()
					flagged += min(1, len(s.worse.changes)+len(s.better.changes))
				}
				name := fmt.Sprintf("swings %v, %d bots, %s", swings, bots, period.name)
				t.Logf("%s: %.1f%%", name, 100*float64(flagged)/float64(runs))
				if runs >= 200 { // Fewer reports are meaningful only together.
					assert.LessOrEqual(t, 100*flagged, 5*runs, name)
				}
				reports += runs
				allFlagged += flagged
			}
		}
	}
	assert.LessOrEqual(t, 100*allFlagged, 5*reports)
}

// The days off are shifted through the week. Friday and Saturday must be recognized even if they are as busy as other days.
func TestBadWeekendsAreListedOnlyIfTheyHaveAnOutage(t *testing.T) {
	testutil.Slow(t)
	runs, random := simulationSettings(t)
	var reports, allFlagged int
	for _, c := range []struct {
		shift         int
		traffic, odds float64
	}{{0, 0.3, 4}, {0, 0.3, 6}, {0, 1, 5}, {1, 0.3, 5}, {1, 1, 5}, {2, 0.5, 5}, {5, 0.3, 5}, {-1, 0.3, 5}} {
		healthy := swingingBots{
			random: random, bots: 1, swings: [2]float64{0.08, 0.08}, chatsPerDay: 1000,
			shift: c.shift, traffic: byTimeOfWeek(1, 1, c.traffic),
		}
		healthy.fault = func(_ int, kpi string, at time.Time) float64 {
			if kpi == "Abandonment rate" || kpi == "Containment rate" || kpi == "Satisfaction rate" {
				return byTimeOfWeek(1, 1, c.odds)(at.AddDate(0, 0, c.shift))
			}
			return 1
		}
		dayOff := time.Date(2026, 11, 21-c.shift, 0, 0, 0, 0, time.UTC)
		broken := healthy
		broken.fault = func(bot int, kpi string, at time.Time) float64 {
			if kpi == "Abandonment rate" && at.Day() == dayOff.Day() {
				return 6 * c.odds
			}
			return healthy.fault(bot, kpi, at)
		}
		for _, period := range [][2]string{{"2026-11-16", "2026-11-22"}, {dayOff.Format(time.DateOnly), dayOff.Format(time.DateOnly)}} {
			var flagged, listed int
			for range runs {
				flagged += min(1, len(findingLines(chartedReport(t, healthy, period[0], period[1]))))
				worse := chartedReport(t, broken, period[0], period[1]).summary().worse.changes
				if slices.ContainsFunc(worse, func(c change) bool { return c.KPI == "Abandonment rate" }) {
					listed++
				}
			}
			t.Logf("%+v, %s: %d%% with a false finding, %d%% of the outages listed", c, period, 100*flagged/runs, 100*listed/runs)
			assert.GreaterOrEqual(t, 100*listed, 90*runs, "%+v, %s", c, period)
			reports += runs
			allFlagged += flagged
		}
	}
	assert.LessOrEqual(t, 100*allFlagged, 5*reports)
}

var previousTuesday = time.Date(2026, 11, 3, 0, 0, 0, 0, time.UTC)

// outageOn returns a fault that multiplies the odds of every KPI of all bots by 100 on one day.
func outageOn(day time.Time) func(int, string, time.Time) float64 {
	return func(_ int, _ string, at time.Time) float64 {
		if at.Truncate(24 * time.Hour).Equal(day) {
			return 100
		}
		return 1
	}
}

// The smallest faults show the limits of the test, and need not be listed.
func TestFaultsOfSwingingBotsAreListed(t *testing.T) {
	testutil.Slow(t)
	runs, random := simulationSettings(t)
	for _, c := range []struct {
		kpi                 string
		chats, factor       float64
		days, wantedPercent int
	}{
		{"Average bot response time", 1000, 10, 7, 90}, {"LLM error rate", 1000, 20, 1, 90},
		{"Abandonment rate", 1000, 2.3, 7, 90}, {"Abandonment rate", 1000, 4, 3, 90},
		{"Abandonment rate", 1000, 4, 1, 0}, {"Abandonment rate", 1000, 2.3, 3, 0}, {"Abandonment rate", 1000, 2.3, 1, 0},
		{"Abandonment rate", 1000, 1.3, 7, 0}, {"Abandonment rate", 100, 2.3, 7, 0},
	} {
		for _, outage := range []time.Time{{}, previousTuesday} {
			source := swingingBots{random: random, bots: 2, swings: [2]float64{0.08, 0.08}, chatsPerDay: c.chats}
			source.fault = func(bot int, kpi string, at time.Time) float64 {
				if bot == 0 && kpi == c.kpi && at.Day() >= 9 && at.Day() < 9+c.days {
					return c.factor
				}
				return outageOn(outage)(bot, kpi, at)
			}
			listed := 0
			for range runs {
				for _, found := range chartedReport(t, source, "2026-11-09", "2026-11-15").summary().worse.changes {
					if found.bot() == "0" && found.KPI == c.kpi {
						listed++
					}
				}
			}
			t.Logf("%s × %v for %d days at %v chats a day, earlier outage %t: %d%% listed",
				c.kpi, c.factor, c.days, c.chats, !outage.IsZero(), 100*listed/runs)
			assert.GreaterOrEqual(t, 100*listed, c.wantedPercent*runs)
		}
	}
}

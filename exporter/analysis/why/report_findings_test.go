package why

import (
	"cmp"
	"context"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// affectedRows matches the rows of a report in which a fault happens. The other faults have no such row.
var affectedRows = map[string]string{
	"a broken tool":             "tool orders|topic order-status",
	"a model on one channel":    "channel whatsapp|topic product-advisor",
	"a topic without an answer": "topic returns",
	"a slow provider":           "claude-haiku-4-5|topic general",
	"a model that fails":        "gpt-5-mini",
	// Only the web has tablets.
	"answers that send people away": "channel web",
}

// kpiOfAlert names the KPI of a report that shows the fault behind an alert.
var kpiOfAlert = map[string]string{
	"BotChatsAbandoned": "Abandonment rate", "BotSilent": "Abandonment rate", "BotFallbackRateHigh": "Fallback rate",
	"BotAnswersSlow": "Average bot response time", "BotModelErrorsHigh": "LLM error rate",
	"BotHandoverFell": "Chat handover rate", "BotHandoverRateHigh": "Chat handover rate",
}

func inMarch(day int) time.Time { return time.Date(2026, 3, day, 0, 0, 0, 0, time.UTC) }

// swingingWeeks returns the events from 2 to 15 March of two bots whose rates differ by 8% from day to day.
func swingingWeeks(seed uint64) (list []storedEvent) {
	adjust := func(at time.Time, bot, _ string, b *simulate.Behavior) {
		random := rand.New(rand.NewPCG(seed, uint64(at.Day())<<8+uint64(bot[0])))
		for _, v := range []*float64{&b.Load, &b.HandoverShare, &b.FallbackShare, &b.Latency, &b.ModelErrorShare, &b.OperatorWait} {
			*v *= 1 + 0.08*random.NormFloat64()
		}
	}
	sim := simulate.New(simulate.Config{Seed: seed, Start: inMarch(2), ChatsPerHour: 40, Adjust: adjust, PeakLoad: 1.5})
	for at, e := range sim.Until(inMarch(16)) {
		list = append(list, storedEvent{at.UnixNano(), *e})
	}
	return list
}

// secondWeek returns the report by bot from 9 to 15 March, and the text of its significant changes.
func secondWeek(t *testing.T, batches ...[]storedEvent) (*report.Report, string) {
	t.Helper()
	source := &report.Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for _, events := range batches {
			for i := range events {
				set.Apply(events[i].at, &events[i].Event, nil)
			}
		}
		return inMarch(16), nil
	}}
	o := report.Options{Period: report.PeriodOf(inMarch(9), inMarch(15), time.UTC), By: []string{"bot"}}
	r, err := report.Make(t.Context(), source, o.Charted())
	require.NoError(t, err)
	var text strings.Builder
	require.NoError(t, r.Table(&text))
	return r, strings.Join(regexp.MustCompile(`(?s)SIGNIFICANTLY .*?\n\n`).FindAllString(text.String(), -1), "")
}

// changesClearly reports whether a fault changes a bot's KPI for the whole period by a factor of 1.5 or more.
func changesClearly(kpi string, healthy, faulty *report.Report) bool {
	values := map[string]float64{}
	for i := range healthy.Rows {
		if row := &healthy.Rows[i]; row.KPI == kpi {
			values[row.Group[0]] = row.Value
		}
	}
	return slices.ContainsFunc(faulty.Rows, func(row report.Row) bool {
		return row.KPI == kpi && math.Abs(math.Log(row.Value/values[row.Group[0]])) >= math.Log(1.5)
	})
}

// judgeRows says whether the findings name the right row, a wrong row or none.
func judgeRows(fault, findings string) string {
	named := regexp.MustCompile(`mostly in .*`).FindAllString(findings, -1)
	affected := regexp.MustCompile(cmp.Or(affectedRows[fault], "^$"))
	switch {
	case slices.ContainsFunc(named, func(row string) bool { return !affected.MatchString(row) }):
		return "wrong row"
	case named != nil:
		return "right row"
	case affectedRows[fault] != "":
		return "row missed"
	default:
		return "rightly no row"
	}
}

// TestReportListsFaults injects the faults of TestCauses into the second of two weeks. WHY_RUNS sets the number of simulated
// streams, and FINDINGS_SEED the seed of the first stream.
func TestReportListsFaults(t *testing.T) {
	testutil.Slow(t)
	runs, _ := strconv.ParseUint(cmp.Or(os.Getenv("WHY_RUNS"), "1"), 10, 64)
	firstSeed, _ := strconv.ParseUint(cmp.Or(os.Getenv("FINDINGS_SEED"), "1"), 10, 64)
	counts := map[string]int{}
	for seed := firstSeed; seed < firstSeed+runs; seed++ {
		events := swingingWeeks(seed)
		healthy, findings := secondWeek(t, events)
		if findings != "" {
			counts["uneventful weeks with a finding"]++
			t.Logf("stream %d, without a fault:\n%s", seed, findings)
		}
		random := rand.New(rand.NewPCG(seed, 0))
		for _, name := range slices.Sorted(maps.Keys(faults)) {
			f := faults[name]
			from := len(events)*6/10 + random.IntN(len(events)*3/10)
			injected, _ := f.inject(events[from:], 0, 0.2+0.8*random.Float64(), random)
			faulty, findings := secondWeek(t, events[:from], injected)
			size := "small"
			if changesClearly(kpiOfAlert[f.alert], healthy, faulty) {
				size = "clear"
			}
			counts[size]++
			outcome := "not listed"
			if strings.Contains(findings, kpiOfAlert[f.alert]) {
				counts[size+" and listed"]++
				outcome = judgeRows(name, findings)
				counts[outcome]++
			}
			t.Logf("stream %d, %s: %s, %s\n%s", seed, name, size, outcome, findings)
		}
	}
	t.Log(counts)
	assert.GreaterOrEqual(t, 100*counts["clear and listed"], 90*counts["clear"])
	assert.Greater(t, counts["right row"], counts["row missed"])
	assert.LessOrEqual(t, 10*counts["wrong row"], counts["right row"])
}

package report

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// containmentByDay returns a report on the days from 7 December. The previous rate is based on 1,000 chats.
func containmentByDay(t *testing.T, previous float64, rates, chats []float64) *Report {
	t.Helper()
	var contained, total float64
	for i := range rates {
		contained += zeroIfUnknown(rates[i]) * chats[i]
		total += chats[i]
	}
	return chartedReport(t, fixedSource{
		"Containment rate":          {"shop": append([]float64{previous, contained / total}, rates...)},
		"cases of Containment rate": {"shop": append([]float64{1000, total}, chats...)},
	}, "2026-12-07", fmt.Sprintf("2026-12-%02d", 6+len(rates)), "bot")
}

func TestChangeIsDatedToTheDayThatExplainsIt(t *testing.T) {
	even := []float64{1000, 1000, 1000}
	busyTuesday := []float64{1000, 4000, 1000}
	lasting := decemberRange(7, 10)
	for name, c := range map[string]struct {
		previous     float64
		rates, chats []float64
		want         string
		span         timetext.TimeRange
	}{
		"just below the threshold": {previous: 0.5, rates: []float64{0.55, 0.4, 0.55}, chats: even},
		"just above the threshold": {0.5, []float64{0.55, 0.395, 0.555}, even, "0.500 to 0.395 on Tuesday, 8 December", decemberRange(8, 9)},
		"two days":                 {0.5, []float64{0.7, 0.3}, even[:2], "0.500 to 0.300 on Tuesday, 8 December", decemberRange(8, 9)},
		"worst day first":          {0.5, []float64{0.3, 0.85, 0.35}, even, "0.500 to 0.300 on Monday, 7 December", decemberRange(7, 8)},
		"worst day last":           {0.5, []float64{0.35, 0.85, 0.3}, even, "0.500 to 0.300 on Wednesday, 9 December", decemberRange(9, 10)},
		"other days within chance": {0.5, []float64{0.453, 0.1, 0.453}, busyTuesday,
			"0.500 to 0.100 on Tuesday, 8 December", decemberRange(8, 9)},
		"other days worse too": {0.5, []float64{0.4, 0.1, 0.4}, busyTuesday, "0.500 to 0.200", lasting},
		"no bad day":           {0.5, []float64{0.43, 0.43, 0.43}, even, "0.500 to 0.430", lasting},
		"several days":         {0.5, []float64{0.5, 0.35, 0.15}, even, "0.500 to 0.250 from 8 to 9 December", decemberRange(8, 10)},
		"several days from the start": {0.5, []float64{0.3, 0.35, 0.85}, even,
			"0.500 to 0.325 from 7 to 8 December", decemberRange(7, 9)},
		"a day without chats in between": {0.5, []float64{0.5, 0.2, nan, 0.2, nan}, []float64{1000, 1000, 0, 1000, 0},
			"0.500 to 0.200 from 8 to 10 December", decemberRange(8, 11)},
		"two incidents": {0.5, []float64{0.2, 0.5, 0.2}, even, "0.500 to 0.300", lasting},
		"earlier days weighted by their chats": {nan, []float64{0.64, nan, 0.72, 0.2}, []float64{1000, 0, 3000, 500},
			"0.700 to 0.200 on Thursday, 10 December", decemberRange(10, 11)},
		"an outage among the earlier days": {nan, []float64{0, 0.8, 0.8, 0.5}, []float64{1000, 1000, 1000, 1000},
			"0.800 to 0.500 on Thursday, 10 December", decemberRange(10, 11)},
		"an incident before a large improvement": {nan, []float64{0.5, 0.2, 0.9, 0.9}, []float64{1000, 1000, 1000, 1000},
			"0.500 to 0.200 on Tuesday, 8 December", decemberRange(8, 9)},
		"a noisy day before an outage": {0.9, []float64{0.84, 0.2, 0.9}, even, "0.900 to 0.200 on Tuesday, 8 December", decemberRange(8, 9)},
		"a bad day before an outage": {0.9, []float64{0.9, 0.75, 0, 0.9}, []float64{1000, 1000, 1000, 1000},
			"0.900 to 0.375 from 8 to 9 December", decemberRange(8, 10)},
		"earlier days too small": {previous: nan, rates: []float64{0.7, 0.5}, chats: []float64{40, 5000}},
	} {
		t.Run(name, func(t *testing.T) {
			r := containmentByDay(t, c.previous, c.rates, c.chats)
			worse := r.summary().worse.changes
			if c.want == "" {
				require.Empty(t, worse)
				return
			}
			require.Len(t, worse, 1)
			assert.Equal(t, c.want, strings.TrimSpace(fmt.Sprintf("%.3f to %.3f %s", worse[0].Previous, worse[0].Value, worse[0].when)))
			assert.Equal(t, c.span.String(), r.timeline.spanOf(worse[0].steps).String())
		})
	}
}

func TestVerdictAllowsForSamplingAndDailySwings(t *testing.T) {
	const unchanged = "What got worse or better: No rate, score or response time of any bot changed significantly from its usual value. " +
		"A short period or a small channel can have too few chats to show a change."
	for rate, want := range map[float64][]string{
		0.422: {"worse", "What got worse: ", "#chart-containment-rate"},
		0.425: {"", unchanged},
		0.575: {"", unchanged},
		0.578: {"better", "What got worse: No rate, score or response time got significantly worse.", "What got better: ", "#kpi-containment-rate"},
	} {
		r := containmentByDay(t, 0.5, []float64{rate, rate}, []float64{500, 500})
		row := findRow(t, r.Rows, "Containment rate")
		got := []string{r.markOf(&row).verdict}
		for _, list := range r.page(nil).Overview.Changes {
			got = append(got, list.Title+": "+list.Note)
			for _, entry := range entriesOf(list) {
				got = append(got, entry.URL)
			}
		}
		assert.Equal(t, want, got, rate)
		r.By = []string{"channel"}
		assert.Empty(t, r.markOf(&row).verdict, "a channel with the name of a bot has another sample size")
	}
}

func TestTotalOfAllBotsIsTheSumOfTheKnownObservations(t *testing.T) {
	total := totalSeries([]*kpiSeries{
		{kpi: &collectors.Containment, now: observation{1, 4, 7}, before: observation{10, 20, 7}},
		{now: observation{2, 8, 7}},
		{before: observation{20, 40, 7}},
	})
	assert.Equal(t, observation{3, 12, 7}, total.now)
	assert.Equal(t, observation{30, 60, 7}, total.before)
}

func TestSummaryListsRegressionsBeforeLargerImprovements(t *testing.T) {
	source := fixedSource{"Containment rate": {}, "cases of Containment rate": {}}
	for bot, rate := range []float64{0.4, 0.9, 0.2, 0.7, 0.05, 0.35, 0.75, 0.15, 0.15} {
		source["Containment rate"][strconv.Itoa(bot)] = []float64{0.5, rate}
		source["cases of Containment rate"][strconv.Itoa(bot)] = []float64{1000, 1000}
	}
	r := chartedReport(t, source, "2026-12-07", "2026-12-09", "bot")
	var got []string
	for _, list := range r.page(newForm(htmlpage.Controls{Now: pageNow}, r.Period.TimeRange)).Overview.Changes {
		bots := ""
		for _, entry := range entriesOf(list) {
			bots += entry.Bot
			assert.Equal(t, "report?bot="+entry.Bot+"#kpi-containment-rate", entry.URL)
		}
		got = append(got, list.Verdict, bots, list.Note)
	}
	require.Equal(t, []string{"worse", "478250", "", "better", "16", "Showing the 8 most important changes out of 9."}, got)
}

func TestChangesAreListedByBotAndNoBotIsCrowdedOut(t *testing.T) {
	var all []change
	for i, bot := range "babababaac" {
		all = append(all, change{Row: Row{Group: []string{string(bot)}}, significance: float64(i - 20)})
	}
	worse, _ := mostSignificant(all)
	bots := ""
	for i := range worse.changes {
		bots += worse.changes[i].bot()
	}
	require.Equal(t, "bbbbaaac", bots)
}

func TestIncidentIsDescribedInTheUnitOfItsSteps(t *testing.T) {
	for want, c := range map[string]struct {
		step  Step
		steps stepRange
	}{
		"from 09:00 to 12:00 on 30 November":               {hour, stepRange{9, 12}},
		"from 23:00 on 30 November to 01:00 on 1 December": {hour, stepRange{23, 25}},
		"from 30 November to 1 December":                   {Day, stepRange{0, 2}},
		"from 30 November 2026 to 13 December 2026":        {Week, stepRange{0, 2}},
	} {
		line := newTimeline(periodOf(t, "2026-11-30", "2026-12-14", pageNow), c.step)
		assert.Equal(t, want, line.describe(c.steps))
	}
}

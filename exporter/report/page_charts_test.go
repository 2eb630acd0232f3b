package report

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestAxisHasRoundTicks(t *testing.T) {
	for values, want := range map[[2]float64][]float64{
		{0, 1}: {0, 1}, {0, 3}: {0, 1, 2, 3}, {0, 6}: {0, 2, 4, 6}, {0, 7}: {0, 5, 10}, {0, 16}: {0, 10, 20},
		{100, 101}: {100, 105}, {100, 100}: {95, 100}, {-4, 4}: {-5, 0, 5}, {0, 0}: {0, 1},
	} {
		assert.Equal(t, want, axisTicks(collectors.UnitCount, values[0], values[1]), values)
	}
}

func TestTicksAreShort(t *testing.T) {
	for unit, cases := range map[collectors.Unit]map[float64]string{
		collectors.UnitRatio:   {0.125: "12.5%"},
		collectors.UnitSeconds: {0.5: "0.5s", 999: "999s", 1000: "17m", 35999: "600m", 36000: "10h", 50000: "14h"},
		collectors.UnitCount:   {999.4: "999", 999.6: "1k", -12345: "-12.3k", 2e6: "2M", 3e9: "3G", 4e12: "4T", math.Inf(1): None},
	} {
		for v, want := range cases {
			assert.Equal(t, want, formatTick(unit, v))
		}
	}
}

func TestChartStepFollowsTheLengthOfThePeriod(t *testing.T) {
	const day = 24 * time.Hour
	for length, want := range map[time.Duration]Step{
		4 * time.Hour: fiveMinutes, 4*time.Hour + time.Second: hour, 25 * time.Hour: hour, 25*time.Hour + time.Second: Day,
		1464 * day: Month, 1465 * day: quarter, 4392 * day: quarter, 4393 * day: year,
	} {
		p := Period{TimeRange: timetext.TimeRange{From: pageNow.Add(-length), To: pageNow}}
		assert.Equal(t, want, Options{Period: p}.Charted().ChartStep, length)
	}
}

func TestChartTakesTheShortestStepThatGivesAtMostAThousandSpans(t *testing.T) {
	for days, want := range map[float64]Step{
		3: fiveMinutes, 4: quarterHour, 11: hour, 41: hour, 42: Day, 1000: Day, 1001: Week, 7001: Month, 31_000: quarter, 92_000: year,
	} {
		_, step := Period{TimeRange: decemberRange(0, days)}.chartSpans(fiveMinutes)
		assert.Equal(t, want, step, days)
	}
}

func TestStepsHaveTheirBoundsAndNames(t *testing.T) {
	at := time.Date(2026, 8, 13, 10, 37, 21, 5, loadZone(t, "Asia/Kathmandu"))
	for step, want := range map[Step][]string{
		fiveMinutes: {"5m0s", "10:35", "Thu 13 Aug 2026, 10:35", "at 10:35 on 13 August"},
		hour:        {"1h0m0s", "10:00", "Thu 13 Aug 2026, 10:00", "at 10:00 on 13 August"},
		Day:         {"24h0m0s", "13 Aug", "Thu 13 Aug 2026", "on Thursday, 13 August"},
		Week:        {"168h0m0s", "10 Aug", "Week of 10 Aug 2026", "in the week from 10 August 2026"},
		Month:       {"744h0m0s", "Aug 2026", "August 2026", "in the month from 1 August 2026"},
		quarter:     {"2208h0m0s", "Jul 2026", "July 2026", "in the quarter from 1 July 2026"},
		year:        {"8760h0m0s", "2026", "2026", "in the year from 1 January 2026"},
	} {
		s := wholeStep(at, step)
		r := Report{chartStep: step, ChartSpans: []timetext.TimeRange{s}}
		assert.Equal(t, want, []string{s.Length().String(), s.From.Format(r.stepLayouts().axis), r.stepName(0), step.describe(s.From)})
		assert.Equal(t, s.From.Truncate(time.Minute), s.From)
	}
}

// chartedWeek is like weekReport, with a chart step for each day.
func chartedWeek(result *Result) *Report {
	r := weekReport(result)
	r.ChartSpans, r.chartStep = r.Period.chartSpans(Day)
	return r
}

func TestChartPlacesBarsDatesAndReleases(t *testing.T) {
	r := chartedWeek(&Result{Coverage: decemberRanges(15, 19.5)})
	r.Releases = []Release{{"shop", inDecember(15.75)}}
	c := r.chart(&Row{KPI: "Cost", Unit: collectors.UnitMoney, Previous: 99, ChartValues: []float64{0, 3, 0, 6, 1, 2, 0}})
	assert.Equal(t, "Cost by day. The lowest value is 0.00 (Wed 16 Dec 2026), and the highest is 6.00 (Thu 17 Dec 2026).", c.Description)
	assert.Equal(t, []htmlpage.Mark{{At: 114, Text: "0"}, {At: 80.7, Text: "2"}, {At: 47.3, Text: "4"}, {At: 14, Text: "6"}}, c.Values)
	assert.Equal(t, []htmlpage.Mark{{At: 18.14, Text: "14 Dec"}, {At: 42.71, Text: "16 Dec"}, {At: 67.29, Text: "18 Dec"}, {At: 91.86, Text: "20 Dec"}}, c.Dates)
	assert.Equal(t, []htmlpage.Mark{{At: 33.5, Text: "Release of shop on 15 December 2026, 18:00"}}, c.Releases)
	assert.Equal(t, htmlpage.ChartPoint{Left: 73.43, Width: 12.3, BarLeft: 75.27, BarWidth: 8.6, X: 79.57, Y: 80.7, Height: 33.3,
		Known: true, Incomplete: true, Tooltip: "Sat 19 Dec 2026: 2.00 (incomplete)"}, c.Steps[5])
	assert.False(t, c.Steps[6].Known, "a 0 after the end of the data")
	assert.Empty(t, c.Segments)
	assert.Len(t, r.chart(&Row{ChartValues: []float64{1, 2, 3, 4, 5}}).Dates, 5)
	assert.Len(t, r.chart(&Row{ChartValues: []float64{1, 2, 3, 4, 5, 6}}).Dates, 3)
	r.ChartSpans[2] = decemberRange(16.5, 17)
	assert.True(t, r.isIncomplete(2), "the period starts within the day")
}

func TestPointIsNeverDrawnBeforeAReleaseInItsStep(t *testing.T) {
	r := chartedWeek(&Result{})
	r.Releases = []Release{{"shop", inDecember(15)}, {"shop", inDecember(15.75)}}
	c := r.chart(&Row{Unit: collectors.UnitRatio, Previous: nan, ChartValues: []float64{0, 0.3, 0.9, 0, 0, 0, 0}})
	assert.Equal(t, []float64{c.Steps[1].Left, c.Steps[1].X}, []float64{c.Releases[0].At, c.Releases[1].At})
}

func TestReleaseIsDrawnAfterTheLabelOfItsHour(t *testing.T) {
	r := &Report{Period: PeriodOf(inDecember(14), inDecember(14), time.UTC), result: &Result{}}
	r.ChartSpans, r.chartStep = r.Period.chartSpans(hour)
	r.Releases = []Release{{"shop", inDecember(14).Add(5*time.Hour + 6*time.Minute)}}
	c := r.chart(&Row{Unit: collectors.UnitRatio, Previous: nan, ChartValues: slices.Repeat([]float64{0.1, 0.2}, 12)})
	assert.Equal(t, htmlpage.Mark{At: c.Steps[5].Left, Text: "05:00"}, c.Dates[1])
	assert.Greater(t, c.Releases[0].At, c.Dates[1].At)
}

func TestSparklineIsCenteredAndDampsNoise(t *testing.T) {
	for want, values := range map[string][]float64{"M0 18h0M66 2h0L100 10": {10, nan, 30, 20}, "M0 10.8h0L100 9.2": {99, 100}} {
		assert.Equal(t, want, chartedWeek(&Result{}).sparkline(&Row{ChartValues: values}).Path)
	}
}

func TestLegendNamesTheLatestFiveReleases(t *testing.T) {
	r := weekReport(nil)
	r.Releases = append([]Release{{"old", inDecember(14)}}, slices.Repeat([]Release{{"shop", inDecember(15)}}, 5)...)
	want := strings.Repeat("Release of shop on 15 December 2026, 00:00. ", 5) + "Showing the 5 latest releases out of 6."
	require.Equal(t, want, r.releaseLegend())
}

func TestOverviewExplainsTheReleaseMarks(t *testing.T) {
	r := chartedWeek(&Result{})
	r.Releases = []Release{{"before the period", inDecember(13.9)}, {"shop", inDecember(15)}}
	require.Equal(t, "Release of shop on 15 December 2026, 00:00.", newPageBuilder(r, nil).overview().Releases)
}

package report

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// hourly returns a source with one user message per hour.
func hourly(from, to string) *Events {
	first, _ := time.Parse(time.DateTime, from)
	last, _ := time.Parse(time.DateTime, to)
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (end time.Time, err error) {
		for at := first; at.Before(last); at = at.Add(time.Hour) {
			id := at.String()
			set.Apply(at.UnixNano(), &event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: id, User: id, ID: id, Source: "/", Time: at.UnixNano(), HasTime: true}, nil)
		}
		return end, nil
	}}
}

// messages returns the current and previous values of each row that counts user messages.
func messages(r *Report) (list [][2]float64) {
	for _, row := range r.Rows {
		if row.KPI == "User messages" && row.Item == "" {
			list = append(list, [2]float64{row.Value, row.Previous})
		}
	}
	return list
}

// When a monthly report is split by day, each day is compared with the same date in the previous
// month. When it is split by week, each week is compared with the same range of dates. If the
// previous month is longer, its extra days count only toward the monthly total. If it is shorter,
// the extra days of this month have no previous value.
func TestMonthsOfDifferentLengthAreComparedByDate(t *testing.T) {
	for _, c := range []struct {
		from, to, by string
		last         [2]float64 // value and previous value of the last row
	}{
		{"2026-11", "2026-11", "day", [2]float64{24, 24}},
		{"2026-02", "2026-02", "week", [2]float64{144, 144}},
		{"2026-02", "2026-02", "month", [2]float64{28 * 24, 31 * 24}},
		{"2026-10", "2026-10", "day", [2]float64{24, math.NaN()}},
		{"2026-10", "2026-10", "week", [2]float64{144, math.NaN()}},
		{"2026-04", "2026-06", "month", [2]float64{30 * 24, 31 * 24}},
	} {
		p := parsePeriod(t, c.from, c.to)
		start, end := p.Previous(p.TimeRange).From.AddDate(0, 0, -1), p.To.Add(time.Hour)
		all := messages(makeReport(t, hourly(start.Format(time.DateTime), end.Format(time.DateTime)), c.from, c.to, "UTC", c.by))
		last := all[len(all)-1]
		require.Equal(t, c.last[0], last[0], c)
		if math.IsNaN(c.last[1]) {
			require.True(t, math.IsNaN(last[1]), c)
		} else {
			require.Equal(t, c.last[1], last[1], c)
		}
		for _, row := range all {
			if c.by == "day" && !math.IsNaN(row[1]) {
				require.Equal(t, row[0], row[1], "each day has 24 messages")
			}
		}
	}
}

// If data is missing at the end of a period, both periods are cut to the same length. If that is
// not possible, or if data is missing at the start, the report shows no previous values. In both
// cases, a note in the report says so.
func TestPartialPeriodIsNotComparedWithCompletePeriod(t *testing.T) {
	for _, c := range []struct {
		from, to      string
		value, before float64
		wantNote      string
	}{
		{"2026-11-02 00:00:00", "2026-11-16 01:00:00", 168, 168, "The previous period is 2 to 8 November 2026."},
		{"2026-11-04 06:00:00", "2026-11-16 01:00:00", 168, math.NaN(), "The report has no comparison with the previous period, because there are no events before 4 November 2026, 06:00."},
		{"2026-11-11 06:00:00", "2026-11-16 01:00:00", 115, math.NaN(), "The report has no comparison with the previous period, because there are no events before 11 November 2026, 06:00."},
		{"2026-11-02 00:00:00", "2026-11-12 12:00:00", 83, 83, "The previous period is 2 November 2026, 00:00 to 5 November 2026, 11:00. Both periods were shortened, because there are no events after 12 November 2026, 11:00."},
		{"2026-11-02 00:00:00", "2026-11-15 07:00:00", 150, 150, "The previous period is 2 November 2026, 00:00 to 8 November 2026, 06:00. Both periods were shortened, because there are no events after 15 November 2026, 06:00."},
		{"2026-11-02 00:00:00", "2026-11-15 22:00:00", 165, 168, "The previous period is 2 to 8 November 2026."}, // only 3 hours of the week are missing, so it counts as complete
	} {
		r := makeReport(t, hourly(c.from, c.to), "2026-11-09", "2026-11-15", "UTC")
		shortened, _, _ := strings.Cut(r.earlyEndNote(), " The report compares")
		require.Equal(t, c.wantNote, strings.TrimSpace(r.comparisonNote()+" "+shortened))
		row := messages(r)[0]
		require.Equal(t, c.value, row[0], c)
		require.Equal(t, math.IsNaN(c.before), math.IsNaN(row[1]), c)
		if !math.IsNaN(c.before) {
			require.Equal(t, c.before, row[1], c)
		}
	}
	half := hourly("2026-11-02 00:00:00", "2026-11-12 12:00:00")
	run := half.Run
	half.Run = func(ctx context.Context, set *collectors.Set) (time.Time, error) {
		end, err := run(ctx, set)
		last := time.Date(2026, 11, 12, 12, 0, 0, 5e8, time.UTC)
		set.Apply(last.UnixNano(), &event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: "c", ID: "last", Source: "/"}, nil)
		return end, err
	}
	require.Equal(t, [2]float64{84, 84}, messages(makeReport(t, half, "2026-11-09", "2026-11-15", "UTC"))[0], "the last event counts, too")
	once := hourly("2026-11-02 00:00:00", "2026-11-12 12:00:00")
	once.SinglePass = true
	r := makeReport(t, once, "2026-11-09", "2026-11-15", "UTC")
	require.Equal(t, "The report has no comparison with the previous period, because there are no events after 12 November 2026, 11:00.", r.comparisonNote())
	require.True(t, math.IsNaN(messages(r)[0][1]))
}

// If the first event arrives late, the report says that the data starts when that event happened,
// not when the broker stored it.
func TestCoverageStartsAtFirstEventTime(t *testing.T) {
	late := &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (end time.Time, err error) {
		stored := time.Date(2026, 11, 10, 8, 0, 0, 0, time.UTC)
		set.Apply(stored.UnixNano(), &event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: "c", ID: "1", Source: "/", Time: stored.Add(-20 * time.Hour).UnixNano(), HasTime: true}, nil)
		return stored.AddDate(0, 0, 9), nil
	}}
	require.Equal(t, "The report has no comparison with the previous period, because there are no events before 9 November 2026, 12:00.", makeReport(t, late, "2026-11-09", "2026-11-15", "UTC").comparisonNote())
}

func TestPointsMatchTheDisplayedValuesAndPercentagesAreExact(t *testing.T) {
	for _, c := range []struct {
		unit            collectors.Unit
		value, previous float64
		want            string
	}{
		{collectors.UnitRatio, 0.1215, 0.11549, "+0.7\u202fpp"},
		{collectors.UnitRatio, 0.12449, 0.12351, "±0.0\u202fpp"},
		{collectors.UnitScore, 4.054, 3.966, "+0.08"},
		{collectors.UnitMoney, 0.034, 0.011, "+209%"},
		{collectors.UnitMoney, 0.0249, 0.0101, "+147%"},
		{collectors.UnitSeconds, 1.44, 1.36, "+6%"},
		{collectors.UnitSeconds, 0.03, 0.01, "+200%"},
		{collectors.UnitSeconds, 1.44, 1e-7, ""}, // the previous value is shown as 0s
		{collectors.UnitCount, 3, 2, "+50%"},
		{collectors.UnitCount, 3, 0, ""},
		{collectors.UnitCount, 3, math.NaN(), ""},
	} {
		r := Row{Unit: c.unit, Value: c.value, Previous: c.previous}
		require.Equal(t, c.want, r.change(), c)
	}
}

// Bars for counts start at 0, whereas ratios are scaled between their lowest and highest values. A
// single value has no chart.
func TestChartsScaleByUnit(t *testing.T) {
	day := time.Date(2026, 12, 7, 0, 0, 0, 0, time.UTC)
	r := &Report{ChartSpans: []timetext.TimeRange{wholeStep(day, Day), wholeStep(day.AddDate(0, 0, 1), Day)}, result: &Result{}}
	heights := func(unit collectors.Unit, course ...float64) (list []float64) {
		if c := r.chart(&Row{Unit: unit, Previous: math.NaN(), ChartValues: course}); c != nil {
			for _, step := range c.Steps {
				list = append(list, step.Height)
			}
		}
		return list
	}
	require.Equal(t, []float64{50, 100}, heights(collectors.UnitCount, 5, 10))
	require.Equal(t, []float64{0, 100}, heights(collectors.UnitRatio, 0.75, 0.85))
	require.Equal(t, []float64{100, 100}, heights(collectors.UnitRatio, 1, 1))
	require.Empty(t, heights(collectors.UnitCount, 5, math.NaN()))
	b := newPageBuilder(r, nil)
	costs := []Row{{KPI: "Cost", Item: "EUR", Value: 3}, {KPI: "Cost", Item: "USD", Value: 6}}
	require.Zero(t, b.listTable(costs[:1]).Rows[0].Cells[1].Bar)
	require.InDelta(t, longestBar/2, b.listTable(costs).Rows[0].Cells[1].Bar, 0)
}

func TestKPIsAreDescribedUnlessSelfExplanatory(t *testing.T) {
	r := makeReport(t, simulated(6, 20, nil), "2026-03-23", "2026-03-24", "UTC", "bot")
	for _, m := range collectors.Catalog() {
		for _, k := range m.KPIs {
			there := slices.ContainsFunc(r.Rows, func(row Row) bool {
				return row.Module == m.Title && (row.description == k.Description || k.Description == k.Name+".")
			})
			require.True(t, there, k.Name)
		}
	}
}

// Readers look up a KPI by the name that they see in a report, so the reference page must contain
// the display name of every KPI.
func TestDefinitionsPageUsesReportNames(t *testing.T) {
	page := testutil.ReadText(t, "../../deploy/docs/reference/kpis.md")
	text := strings.ToLower(page)
	var missing []string
	for _, m := range collectors.Catalog() {
		for _, k := range m.KPIs {
			if !strings.Contains(text, strings.ToLower(k.Name)) {
				missing = append(missing, k.Name)
			}
		}
	}
	require.Empty(t, missing, "add these KPIs to deploy/docs/reference/kpis.md")
}

// Only a history loses the events of a gap. Other sources count them later.
func TestSameWeekdayIsNotComparedIfItsEventsAreLost(t *testing.T) {
	tuesday := PeriodOf(inDecember(15), inDecember(15), time.UTC)
	coverage := decemberRanges(1, 8.25, 8.75, 30)
	for resolution, want := range map[time.Duration]timetext.TimeRange{0: decemberRange(8, 9), time.Hour: decemberRange(14, 15)} {
		p := tuesday.adjustedTo(Capabilities{Coverage: coverage, Resolution: resolution})
		require.Equal(t, want, p.Previous(p.TimeRange), resolution)
	}
}

func TestPeriodIsRoundedToAtLeastOneIntervalOfTheSource(t *testing.T) {
	minutes := func(from, to float64) timetext.TimeRange {
		return decemberRange(14+from/(24*60), 14+to/(24*60))
	}
	dataEnd := minutes(0, 590).To
	for name, c := range map[string]struct{ period, want timetext.TimeRange }{
		"nearest hours":         {minutes(80, 160), minutes(60, 180)},
		"both ends round down":  {minutes(125, 140), minutes(60, 120)},
		"both ends round up":    {minutes(160, 170), minutes(120, 180)},
		"in the last interval":  {minutes(575, 580), minutes(540, 580)},
		"just before that hour": {minutes(420, 535), minutes(420, 540)},
	} {
		t.Run(name, func(t *testing.T) {
			got := Period{TimeRange: c.period, requested: c.period}.roundedTo(time.Hour, dataEnd)
			require.Equal(t, c.want, got.TimeRange)
			require.Equal(t, c.want, got.requested)
		})
	}
}

func TestEndDateInTheFutureMeansToday(t *testing.T) {
	for _, from := range []string{"2026-11-01", "2026-12-01", "2026-12-10", "today", "3h"} {
		for _, to := range []string{"2026-12-17", "2026-12-17 00:00", "2027-01", "2099-12-31", "now+3d"} {
			require.Equal(t, periodOf(t, from, "today", pageNow), periodOf(t, from, to, pageNow), "from %s to %s", from, to)
		}
	}
}

func TestCurrentCalendarPeriodIsComparedWithTheSamePartOfThePreviousOne(t *testing.T) {
	for period, want := range map[[2]string]string{
		{"now/M", "now/M"}:           "from 2026-11-01 00:00 to 2026-11-16 10:00",
		{"2026-12-01", "2026-12-31"}: "from 2026-11-01 00:00 to 2026-11-16 10:00",
		{"2026-10-01", "2026-12-31"}: "from 2026-07-01 00:00 to 2026-09-16 10:00",
		{"2026-01-01", "2026-12-31"}: "from 2025-01-01 00:00 to 2025-12-16 10:00",
		{"2026-12-14", "2026-12-20"}: "from 2026-12-07 00:00 to 2026-12-09 10:00",
		{"now-1w/w", "now/w"}:        "from 2026-11-23 00:00 to 2026-12-02 10:00",
	} {
		p := periodOf(t, period[0], period[1], pageNow)
		require.Equal(t, want, p.Previous(p.TimeRange).String(), period)
	}
}

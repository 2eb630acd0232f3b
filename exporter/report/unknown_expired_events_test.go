package report

import (
	"context"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// The source has one new user per hour, and the period is the week from 9 November. An event at midnight
// belongs to the day that ends, so a stream that starts on 12 November has 4*24+1 events in the period.
func TestExpiredEventsOmitWhatWouldBeWrong(t *testing.T) {
	for name, c := range map[string]struct {
		oldest                  string
		expired                 bool
		unique, fresh, messages [2]string // value and previous value
		note                    string
	}{
		"nothing lost": {"2026-11-12", false, [2]string{"97"}, [2]string{"97"}, [2]string{"97"},
			"The stream starts on 12 November 2026, 00:00. The report covers only the part of the period after that time."},
		"part of the period expired": {"2026-11-12", true, [2]string{}, [2]string{}, [2]string{"97"},
			"Events before 12 November 2026, 00:00 have expired from the stream. The report covers only the part of the period after " +
				"that time. The report omits the KPIs that depend on those events, such as new and returning users. To get more history"},
		"previous period expired": {"2026-11-08", true, [2]string{"168"}, [2]string{}, [2]string{"168"}, "The report omits the KPIs"},
		"some earlier visits expired": {"2026-10-25", true, [2]string{"168", "168"}, [2]string{"168"}, [2]string{"168", "168"},
			"Users whose last visit was earlier count as new"},
		"only forgotten visits expired": {"2025-06-01", true, [2]string{"168", "168"}, [2]string{"168", "168"}, [2]string{"168", "168"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			source := hourly(c.oldest+" 00:00:00", "2026-11-16 01:00:00")
			source.Expired = func() bool { return c.expired }
			r := makeCharted(t, source, Options{Period: parsePeriod(t, "2026-11-09", "2026-11-15")})
			for kpi, want := range map[string][2]string{"Unique users (last 7d)": c.unique, "First-time users": c.fresh, "Messages": c.messages} {
				rows := exportedRows(r)
				row := &rows[slices.IndexFunc(rows, func(row Row) bool { return row.KPI == kpi })]
				require.Equal(t, want, [2]string{formatPlain(row.Value), formatPlain(row.Previous)}, kpi)
			}
			require.Equal(t, c.note == "", warningText(r) == "", warningText(r))
			require.Contains(t, render(t, r.Table), c.note)
			require.Contains(t, render(t, r.HTML), c.note)
		})
	}
}

func TestMoneySavedNeedsTheEarlierChats(t *testing.T) {
	source := hourly("2026-11-08 00:00:00", "2026-11-16 01:00:00")
	source.Expired = func() bool { return true }
	r := makeCharted(t, source, Options{Period: parsePeriod(t, "2026-11-09", "2026-11-15"), Value: ChatValue{4, "EUR"}})
	require.Empty(t, r.moneySaved().Rows)
	require.Contains(t, r.moneySaved().Note, "without the events before 8 November 2026, 00:00")
}

func TestPeriodWithoutDataReturnsTheAvailableRange(t *testing.T) {
	_, err := Make(t.Context(), hourly("2026-11-20 00:00:00", "2026-11-21 01:00:00"), Options{Period: parsePeriod(t, "2026-11-09", "2026-11-15")})
	var noData *NoDataError
	require.ErrorAs(t, err, &noData)
	require.Equal(t, parsePeriod(t, "2026-11-20", "2026-11-20").TimeRange, noData.Available)
}

func TestAnyPeriodTakesOnePassAndBoundedSteps(t *testing.T) {
	for _, c := range [][2]string{{"0001-01-01", "9999-12-31"}, {"0001-01-01T05:00:00Z", ""}, {"1600-01", "2026-11"}, {"2026-11-02", "9999-12-31"}} {
		for _, by := range [][]string{nil, {"day"}} {
			source, passes := hourly("2026-11-02 00:30:00", "2026-11-04 00:00:00"), 0
			run := source.Run
			source.Run = func(ctx context.Context, set *collectors.Set) (time.Time, error) {
				passes++
				_, err := run(ctx, set)
				return time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), err
			}
			r := makeCharted(t, source, Options{Period: parsePeriod(t, c[0], c[1]), By: by})
			require.Equal(t, 1, passes, c)
			require.LessOrEqual(t, len(r.ChartSpans), maxChartSpans, c)
			require.Equal(t, 48.0, messages(r)[0][0], c)
			require.True(t, math.IsNaN(messages(r)[0][1]), c)
		}
	}
	_, err := Make(t.Context(), fixedSource{}, Options{Period: parsePeriod(t, "0001-01-01", ""), By: []string{"day"}})
	require.ErrorContains(t, err, "more than 40000 days; choose a shorter period")
}

func TestEachKindOfKPILooksBackItsOwnTime(t *testing.T) {
	const day = 24 * time.Hour
	e := newExpiry(inDecember(1), &session.Config{Retention: 20 * day, RecontactWindow: 2 * day})
	rollingNewUsers := collectors.UniqueUsers
	rollingNewUsers.Lookback = collectors.EarlierVisits
	newUsers := rollingNewUsers.Where(collectors.Window, periodWindow)
	for name, c := range map[string]struct {
		kpi             *collectors.KPI
		right, complete float64 // the first days that are not wrong and not partial
	}{
		"repeat contacts":   {&collectors.ChatsWithoutRecontact, 3, 3},
		"rolling users":     {&collectors.UniqueUsers, 4, 4},
		"new users":         {&newUsers, 8, 21},
		"rolling new users": {&rollingNewUsers, 11, 24},
	} {
		for _, early := range []float64{0, 0.01} {
			assert.Equal(t, early > 0, e.isWrong(c.kpi, decemberRange(c.right-early, c.right+1-early), 4*day), name)
			assert.Equal(t, early > 0, e.isPartial(c.kpi, decemberRange(c.complete-early, c.complete+1-early), 4*day), name)
		}
	}
	assert.False(t, e.isWrong(&collectors.Chats, decemberRange(0, 2), day))

	filled := decemberRange(3, 5)
	e.filled = &filled
	for from, want := range map[float64]bool{2: false, 2.5: true, 4.5: true, 5: false} {
		assert.Equal(t, want, e.isWrong(&newUsers, decemberRange(from, from+1), day), from)
	}
	assert.True(t, e.isWrong(&rollingNewUsers, decemberRange(1, 5), day))
	assert.False(t, e.isWrong(&rollingNewUsers, decemberRange(1, 5.5), day), "the value is read after the filled days")
}

func TestExpiryNoteSaysWhichPeriodLacksVisits(t *testing.T) {
	for from, rest := range map[float64]string{
		10: ", so new and returning users are not compared with the previous period.", 15: ".",
	} {
		filled := decemberRange(from, 22)
		r := weekReport(&Result{expired: &expiry{oldest: inDecember(2), userRetention: 1000 * time.Hour, filled: &filled}})
		assert.Equal(t, "Events before 2 December 2026, 00:00 had expired from the stream when the exporter counted the days up to "+
			"22 December 2026, 00:00. Users whose last visit was earlier count as new"+rest, r.expiryNote())
	}
}

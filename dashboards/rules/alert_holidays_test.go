package rules

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDateWithAYearCoversExactlyItsLocalDay(t *testing.T) {
	for name, c := range map[string]struct {
		zone       string
		date       Date
		start, end string
	}{
		"UTC":                   {"UTC", Date{2026, time.December, 31}, "2026-12-31T00:00:00Z", "2027-01-01T00:00:00Z"},
		"far from UTC":          {"Pacific/Kiritimati", Date{2027, time.January, 1}, "2027-01-01T00:00:00+14:00", "2027-01-02T00:00:00+14:00"},
		"23 hours":              {"Europe/Berlin", Date{2026, time.March, 29}, "2026-03-29T00:00:00+01:00", "2026-03-30T00:00:00+02:00"},
		"25 hours":              {"Europe/Berlin", Date{2026, time.October, 25}, "2026-10-25T00:00:00+02:00", "2026-10-26T00:00:00+01:00"},
		"skipped midnight":      {"America/Santiago", Date{2024, time.September, 8}, "2024-09-08T01:00:00-03:00", "2024-09-09T00:00:00-03:00"},
		"before a skipped hour": {"America/Santiago", Date{2024, time.September, 7}, "2024-09-07T00:00:00-04:00", "2024-09-08T01:00:00-03:00"},
		"skipped east of UTC":   {"Asia/Beirut", Date{2024, time.March, 31}, "2024-03-31T01:00:00+03:00", "2024-04-01T00:00:00+03:00"},
		"repeated midnight":     {"America/Havana", Date{2024, time.November, 3}, "2024-11-03T00:00:00-04:00", "2024-11-04T00:00:00-05:00"},
		"repeated east of UTC":  {"Asia/Amman", Date{2021, time.October, 29}, "2021-10-29T00:00:00+03:00", "2021-10-30T00:00:00+02:00"},
		"the last hour, twice":  {"America/Santiago", Date{2024, time.April, 6}, "2024-04-06T00:00:00-03:00", "2024-04-07T00:00:00-04:00"},
	} {
		t.Run(name, func(t *testing.T) {
			start, err := time.Parse(time.RFC3339, c.start)
			require.NoError(t, err)
			end, err := time.Parse(time.RFC3339, c.end)
			require.NoError(t, err)
			for _, ago := range []Duration{0, 12 * hour} {
				query, err := calendar{dates: []Date{c.date}, zone: c.zone}.inFixedZone(ago).PromQL()
				require.NoError(t, err)
				for at, want := range map[time.Time]int{start.Add(-time.Second): 0, start: 1, end.Add(-time.Second): 1, end: 0} {
					require.Len(t, history{}.At(t, query, at.Add(time.Duration(ago))), want, "%s, %s later", at, time.Duration(ago))
				}
			}
		})
	}
}

func TestRecurringDatesCoverTheirLocalDayInEveryYear(t *testing.T) {
	dates := []Date{{0, time.October, 26}, {0, time.March, 29}, {0, time.May, 1}, {0, time.December, 25}, {0, time.November, 2}}
	for _, zone := range []string{"Europe/Vienna", "America/New_York", "Australia/Lord_Howe", "Africa/Casablanca"} {
		location, err := time.LoadLocation(zone)
		require.NoError(t, err)
		query, err := calendar{dates: dates, zone: zone}.inFixedZone(12 * hour).PromQL()
		require.NoError(t, err)
		for _, year := range []int{2025, 2026, 2027, 2028, 2050} {
			for _, d := range dates {
				start := time.Date(year, d.Month, d.Day, 0, 0, 0, 0, location)
				end := start.AddDate(0, 0, 1)
				for at, want := range map[time.Time]int{start.Add(-time.Second): 0, start: 1, end.Add(-time.Second): 1, end: 0} {
					require.Len(t, history{}.At(t, query, at.Add(12*time.Hour)), want, "%s in %s", at, zone)
				}
			}
		}
	}
}

func TestDateWithAYearHasOneOffset(t *testing.T) {
	query, err := calendar{dates: []Date{{2026, time.April, 6}}, zone: "Europe/Rome"}.inFixedZone(0).PromQL()
	require.NoError(t, err)
	require.Equal(t, "vector(1) unless floor(vector(time() + 7200) / 86400) != 20549", query)
}

func TestRulesWithYearsOfHolidaysFitTheQueryLimitOfVictoriaMetrics(t *testing.T) {
	const maxQueryLen = 16384
	dates := []string{"01-01", "03-25", "05-01", "10-26", "10-31", "12-25"}
	for week := range 90 {
		dates = append(dates, time.Date(2027, time.January, 1+7*week, 0, 0, 0, 0, time.UTC).Format(time.DateOnly))
	}
	for _, zone := range []string{"", "time_zone: Europe/Berlin\n"} {
		cfg, err := decodeConfig(zone + "holidays: [" + strings.Join(dates, ", ") + "]")
		require.NoError(t, err)
		for _, a := range AlertRules(cfg) {
			query, err := a.Expr.PromQL()
			require.NoError(t, err)
			require.LessOrEqual(t, len(query), maxQueryLen, a.Name)
		}
	}
}

package rules

import (
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// addExporter adds the series of an exporter that is scraped every 15 minutes. If zone is empty, it lacks the offset metric.
func (h *history) addExporter(t *testing.T, job, zone string, from, until time.Time) {
	t.Helper()
	location, err := time.LoadLocation(zone)
	require.NoError(t, err)
	ready := promql.Series{Metric: labels.FromStrings("__name__", self.Ready.Name, "job", job)}
	offset := promql.Series{Metric: labels.FromStrings("__name__", self.TimeZoneOffset.Name, "job", job)}
	for at := from; !at.After(until); at = at.Add(15 * time.Minute) {
		_, seconds := at.In(location).Zone()
		ready.Floats = append(ready.Floats, promql.FPoint{T: at.UnixMilli(), F: 1})
		offset.Floats = append(offset.Floats, promql.FPoint{T: at.UnixMilli(), F: float64(seconds)})
	}
	h.History = append(h.History, ready)
	if zone != "" {
		h.History = append(h.History, offset)
	}
}

// jobsOnHoliday returns the jobs for which it was a holiday at the given time ago.
func (h history) jobsOnHoliday(t *testing.T, holidays string, ago Duration, at time.Time) (jobs []string) {
	t.Helper()
	cfg, err := decodeConfig("holidays: [" + holidays + "]")
	require.NoError(t, err)
	query, err := newBuilder(cfg).holidays().inExporterZone(ago).PromQL()
	require.NoError(t, err)
	for _, sample := range h.At(t, query, at) {
		jobs = append(jobs, sample.Metric.Get("job"))
	}
	return jobs
}

func TestHolidayCoversExactlyTheLocalDayOfTheExporter(t *testing.T) {
	for name, c := range map[string]struct{ zone, holidays, start, end string }{
		"no offset metric":       {"", "2026-12-31", "2026-12-31T00:00:00Z", "2027-01-01T00:00:00Z"},
		"east":                   {"Australia/Sydney", "2027-01-26, 12-25", "2027-01-26T00:00:00+11:00", "2027-01-27T00:00:00+11:00"},
		"west":                   {"America/Los_Angeles", "2027-01-26, 12-25", "2026-12-25T00:00:00-08:00", "2026-12-26T00:00:00-08:00"},
		"quarter of an hour":     {"Asia/Kathmandu", "01-01", "2027-01-01T00:00:00+05:45", "2027-01-02T00:00:00+05:45"},
		"23 hours":               {"Europe/Berlin", "2026-03-29", "2026-03-29T00:00:00+01:00", "2026-03-30T00:00:00+02:00"},
		"recurring in summer":    {"Europe/Vienna", "10-26", "2027-10-26T00:00:00+02:00", "2027-10-27T00:00:00+02:00"},
		"recurring in winter":    {"Europe/Vienna", "10-26", "2026-10-26T00:00:00+01:00", "2026-10-27T00:00:00+01:00"},
		"recurring, 25 hours":    {"Europe/Vienna", "10-26", "2025-10-26T00:00:00+02:00", "2025-10-27T00:00:00+01:00"},
		"recurring in leap year": {"Europe/Vienna", "10-26", "2028-10-26T00:00:00+02:00", "2028-10-27T00:00:00+02:00"},
		"February 29":            {"UTC", "02-29", "2028-02-29T00:00:00Z", "2028-03-01T00:00:00Z"},
		"no February 29":         {"UTC", "02-28, 02-29", "2027-02-28T00:00:00Z", "2027-03-01T00:00:00Z"},
		"skipped midnight":       {"America/Santiago", "09-08", "2024-09-08T01:00:00-03:00", "2024-09-09T00:00:00-03:00"},
		"the last hour, twice":   {"America/Santiago", "04-06", "2024-04-06T00:00:00-03:00", "2024-04-07T00:00:00-04:00"},
	} {
		t.Run(name, func(t *testing.T) {
			start, err := time.Parse(time.RFC3339, c.start)
			require.NoError(t, err)
			end, err := time.Parse(time.RFC3339, c.end)
			require.NoError(t, err)
			var h history
			h.addExporter(t, "j", c.zone, start.Add(-time.Hour), end.Add(13*time.Hour))
			for _, ago := range []Duration{0, 12 * hour} {
				for at, want := range map[time.Time]int{start.Add(-time.Second): 0, start: 1, end.Add(-time.Second): 1, end: 0} {
					assert.Len(t, h.jobsOnHoliday(t, c.holidays, ago, at.Add(time.Duration(ago))), want, "%s, %s later", at, ago)
				}
			}
		})
	}
}

func TestEachInstallationHasItsOwnHoliday(t *testing.T) {
	at := time.Date(2026, time.December, 24, 15, 0, 0, 0, time.UTC) // 02:00 on the next day in Sydney
	var h history
	h.addExporter(t, "sydney", "Australia/Sydney", at.Add(-time.Hour), at)
	h.addExporter(t, "lima", "America/Lima", at.Add(-time.Hour), at)

	assert.Equal(t, []string{"sydney"}, h.jobsOnHoliday(t, "12-25", 0, at))
	assert.Equal(t, []string{"sydney"}, h.jobsOnHoliday(t, "12-25", 0, at.Add(6*time.Hour)), "alerts outlast the exporter by six hours")
	assert.Empty(t, h.jobsOnHoliday(t, "12-25", 0, at.Add(8*time.Hour)), "without an exporter, nothing is muted")
}

func TestMutedDaysAreInTheZoneOfTheAlertOrTheRulesOrTheExporter(t *testing.T) {
	const inTokyo, inExporterZone = "time() + 32400", "bot_exporter_time_zone_offset_seconds"
	for config, want := range map[string]string{
		"alerts: {BotTrafficStopped: {mute_days: [12-25]}}":                                        inExporterZone,
		"time_zone: Asia/Tokyo\nalerts: {BotTrafficStopped: {mute_days: [12-25]}}":                 inTokyo,
		"time_zone: UTC\nalerts: {BotTrafficStopped: {mute_days: [12-25], time_zone: Asia/Tokyo}}": inTokyo,
	} {
		for _, a := range rulesNamed(t, "BotTrafficStopped", config) {
			query, err := a.Expr.PromQL()
			require.NoError(t, err)
			assert.Contains(t, query, want, config)
		}
	}
}

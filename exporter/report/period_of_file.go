package report

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// PeriodOf returns the whole days in the given time zone that contain the times from first to last.
func PeriodOf(first, last time.Time, zone *time.Location) Period {
	days := timetext.TimeRange{From: startOf(first.In(zone), Day), To: startOfNext(last.In(zone), Day)}
	return Period{TimeRange: days, requested: days}
}

// startsWithFile reports whether the events come from a file that has none before the period. Such a
// report has nothing to compare with.
func (r *Report) startsWithFile() bool {
	return r.result.file != nil && !r.result.Coverage[0].From.Before(r.Period.From)
}

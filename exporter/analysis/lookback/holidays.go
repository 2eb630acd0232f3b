package lookback

import (
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// WithoutHolidays corrects the days off by comparing each day of a period with the same hours of earlier days. The function traffic
// returns false for hours that were not read.
func WithoutHolidays(w calendar.Weekend, period timetext.TimeRange, traffic func(timetext.TimeRange) (float64, bool)) calendar.Weekend {
	for from := period.From; from.Before(period.To); from = session.EndOfDay(from) {
		hours := timetext.TimeRange{From: from, To: earlier(session.EndOfDay(from), period.To)}
		var days []calendar.Day
		for n := 1; n <= maxLookback; n++ {
			same := DaysEarlier(hours, n)
			if count, ok := traffic(same); ok {
				days = append(days, calendar.Day{Weekday: same.From.Weekday(), Traffic: count})
			}
		}
		count, _ := traffic(hours)
		w = w.WithoutHoliday(days, calendar.Day{Weekday: from.Weekday(), Traffic: count})
	}
	return w
}

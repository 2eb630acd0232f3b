// Package calendar tells a bot's days off from its working days, for the report and for the commands why and verdict.
package calendar

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// MaxFactor returns how much worse the odds can be at the same time of each week. Anything worse is a repeated outage.
func MaxFactor(onWeekend bool) float64 {
	if onWeekend { // A weekend can have other users and fewer human agents.
		return 10
	}
	return 3
}

// Weekend holds a bot's days off. The zero value is Saturday and Sunday.
type Weekend struct {
	days       weekdays
	quiet, bad weekdays // see quietWeekdays and badWeekdays; they can include working days
	holidays   weekdays // see WithoutHoliday
}

// weekdays is a set with one bit for each time.Weekday.
type weekdays uint8

const (
	wholeWeek         weekdays = 1<<7 - 1
	saturdayAndSunday weekdays = 1<<time.Saturday | 1<<time.Sunday
	fridayAndSaturday weekdays = 1<<time.Friday | 1<<time.Saturday
)

func (w weekdays) has(day time.Weekday) bool { return w&(1<<day) != 0 }

// neighbors returns the days before and after the days of w.
func (w weekdays) neighbors() weekdays { return (w<<1 | w>>6 | w>>1 | w<<6) & wholeWeek }

// hasRun reports whether w has some consecutive days, but neither the day before them nor the day after them.
func (w weekdays) hasRun(run weekdays) bool { return w&(run|run.neighbors()) == run }

// Contains reports whether t falls on a day off.
func (w Weekend) Contains(t time.Time) bool {
	return cmp.Or(w.days, saturdayAndSunday).has(t.Weekday())
}

// IsQuiet reports whether t falls on a day off that has little traffic.
func (w Weekend) IsQuiet(t time.Time) bool { return (w.days & w.quiet).has(t.Weekday()) }

// IsOnlyBad reports whether t falls on a day that only its failures mark as a day off.
func (w Weekend) IsOnlyBad(t time.Time) bool {
	return (w.days &^ w.quiet &^ saturdayAndSunday).has(t.Weekday())
}

// IsUsuallyBad reports whether t falls on a day off that always has many failures. With ordinary traffic, that must apply to all
// days off, because a single bad day is more likely an outage.
func (w Weekend) IsUsuallyBad(t time.Time) bool {
	allAreBad := w.days&^w.bad == 0
	return (w.days & w.bad).has(t.Weekday()) && (w.IsQuiet(t) || allAreBad)
}

// Share returns the share of a time range that falls on days off.
func (w Weekend) Share(r timetext.TimeRange) float64 {
	const probes = 48
	n := 0
	for i := range time.Duration(probes) {
		if w.Contains(r.From.Add(r.To.Sub(r.From) / probes * i)) {
			n++
		}
	}
	return float64(n) / probes
}

// SameKind reports whether two periods with the given results of Weekend.Share are comparable.
func SameKind(a, b float64) bool { return math.Abs(a-b) < 0.3 }

// Day describes one day of a bot. The days that are compared must cover the same hours.
type Day struct {
	Weekday     time.Weekday
	Traffic     float64 // the number of chats or other cases
	FailureRate float64 // or the odds of failure; 0 if unknown
}

// FindWeekend returns the days off, which are Saturday and Sunday unless the days show otherwise. Low traffic can mark any weekday.
// Failures alone can mark only the two common weekends, because on other days they are more likely a repeated outage.
func FindWeekend(days []Day) Weekend {
	if len(days) == 0 {
		return Weekend{}
	}
	return Weekend{quiet: quietWeekdays(days), bad: badWeekdays(days)}.withDaysOff()
}

func (w Weekend) withDaysOff() Weekend {
	w.days = saturdayAndSunday
	switch {
	case w.quiet&^saturdayAndSunday != 0 && !w.bad.hasRun(saturdayAndSunday):
		w.days = w.quiet
	case w.quiet == 0 && w.bad.hasRun(fridayAndSaturday):
		w.days = fridayAndSaturday
	}
	return w
}

// WithoutHoliday makes today's weekday a working day if it was quiet among the earlier days, but has ordinary traffic today.
// The two common weekends stay days off even if they are busy.
func (w Weekend) WithoutHoliday(earlier []Day, today Day) Weekend {
	const maxHolidays = 2 // in consecutive weeks, such as Christmas and New Year's Day
	same := slices.DeleteFunc(slices.Clone(earlier), func(d Day) bool { return d.Weekday != today.Weekday })
	isCommon := saturdayAndSunday.has(today.Weekday) || today.Weekday == time.Friday && w.days == fridayAndSaturday
	if isCommon || len(same) == 0 || len(same) > maxHolidays {
		return w
	}
	peak := busiestFirst(same)[0].Traffic
	typical := busiestFirst(earlier)[(len(earlier)-1)/3].Traffic // With holidays, half of the days can be quiet.
	if !isClearlyLess(peak, typical) || today.Traffic < (peak+typical)/2 {
		return w
	}
	w.holidays |= 1 << today.Weekday
	w.quiet &^= w.holidays
	return w.withDaysOff()
}

// HadHoliday reports whether t falls on a weekday that was a holiday in the earlier weeks.
func (w Weekend) HadHoliday(t time.Time) bool { return w.holidays.has(t.Weekday()) }

func busiestFirst(days []Day) []Day {
	return slices.SortedFunc(slices.Values(days), func(a, b Day) int { return cmp.Compare(b.Traffic, a.Traffic) })
}

// quietWeekdays returns the weekdays that always have little traffic. An outage or a holiday is quiet too, so a weekday must have
// been similarly quiet twice. If it occurs only once in a whole week, an adjacent weekday must be quiet.
func quietWeekdays(days []Day) (confirmed weekdays) {
	const maxVariation = 1.25 // of a day off from week to week
	days = busiestFirst(days)
	typical := days[(len(days)-1)/2].Traffic
	traffic := map[time.Weekday][]float64{} // the busiest day first
	var peaks []Day                         // the busiest day of each weekday
	for _, d := range days {
		if traffic[d.Weekday] == nil {
			peaks = append(peaks, d)
		}
		traffic[d.Weekday] = append(traffic[d.Weekday], d.Traffic)
	}
	// A slow Friday before a much quieter weekend is a working day.
	secondLowest := peaks[max(0, len(peaks)-2)].Traffic
	var quiet weekdays
	for _, peak := range peaks {
		if isClearlyLess(peak.Traffic, typical) && !isClearlyLess(secondLowest, peak.Traffic) {
			quiet |= 1 << peak.Weekday
		}
	}
	for day, counts := range traffic {
		isRegular := len(peaks) == 7 && quiet.neighbors().has(day)
		if len(counts) > 1 {
			isRegular = !isClearlyLess(maxVariation*counts[1], counts[0])
		}
		if quiet.has(day) && (isRegular || saturdayAndSunday.has(day)) {
			confirmed |= 1 << day
		}
	}
	return confirmed
}

// badWeekdays returns the weekdays that always have more than twice the typical failure rate.
func badWeekdays(days []Day) weekdays {
	days = slices.SortedFunc(slices.Values(days), func(a, b Day) int { return cmp.Compare(a.FailureRate, b.FailureRate) })
	typical := days[(len(days)-1)/2].FailureRate
	var bad, ordinary weekdays
	for _, d := range days {
		if d.FailureRate > 2*typical && isClearlyLess(typical*d.Traffic, d.FailureRate*d.Traffic) {
			bad |= 1 << d.Weekday
		} else {
			ordinary |= 1 << d.Weekday
		}
	}
	return bad &^ ordinary
}

// isClearlyLess reports whether the count a is lower than b by more than a quarter, and by more than three standard deviations.
func isClearlyLess(a, b float64) bool { return b-a > max(b/4, 3*math.Sqrt(a+b)) }

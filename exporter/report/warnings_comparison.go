package report

import (
	"fmt"
	"math"

	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// unequalPeriodsNote says why the totals of the previous period differ even if the traffic is steady, or returns "".
func (r *Report) unequalPeriodsNote() string {
	if _, missing := r.comparisonGap(); missing || !r.isCompared() {
		return ""
	}
	current := r.Period.TimeRange
	previous := r.Period.Previous(current)
	if r.rounded && (current.Length()-previous.Length()).Abs() > gapTolerance(current) {
		return fmt.Sprintf("After rounding, it has %.0f minutes and this period has %.0f, which affects the totals.",
			previous.Length().Minutes(), current.Length().Minutes())
	}
	before := workingDays(previous)
	now := workingDays(current)
	if math.Abs(now-before) < 0.1 {
		return ""
	}
	before = roundToTenth(before)
	now = roundToTenth(now)
	unit := "working days"
	if before == 1 {
		unit = "working day"
	}
	return fmt.Sprintf("It has %g %s (Monday to Friday) and this period has %g, which can affect the totals.", before, unit, now)
}

// workingDays returns the number of days from Monday to Friday in s. A part of a day counts as a fraction.
func workingDays(s timetext.TimeRange) float64 {
	var saturdayAndSunday calendar.Weekend
	days := 0.0
	for _, part := range (Period{TimeRange: s}).Split(Day) {
		if !saturdayAndSunday.Contains(part.From) {
			days += part.Length().Seconds() / wholeStep(part.From, Day).Length().Seconds()
		}
	}
	return days
}

package report

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// None is the placeholder for a missing value in human-readable output.
const None = "–"

// FormatValue formats v for human readers according to its unit. Counts use narrow spaces as
// thousands separators.
func FormatValue(u collectors.Unit, v float64) string {
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return None
	case u == collectors.UnitRatio:
		return fmt.Sprintf("%.1f%%", 100*v)
	case u == collectors.UnitSeconds:
		step := time.Duration(math.Round(precision(u, v) * float64(time.Second)))
		return time.Duration(v * float64(time.Second)).Round(step).String()
	case u == collectors.UnitMoney:
		return strconv.FormatFloat(v, 'f', moneyDecimals(v), 64)
	case u == collectors.UnitScore || u == collectors.UnitMean:
		return fmt.Sprintf("%.2f", v)
	default:
		return formatInteger(v)
	}
}

// precision returns the smallest difference that is displayed for a value, such as 0.01 for money.
func precision(u collectors.Unit, v float64) float64 {
	switch {
	case u == collectors.UnitRatio:
		return 0.001
	case u == collectors.UnitSeconds && v < 60: // three significant digits, down to microseconds
		magnitude := math.Floor(math.Log10(max(math.Abs(v), 1e-4)))
		return math.Pow10(int(magnitude) - 2)
	case u == collectors.UnitMoney:
		return math.Pow10(-moneyDecimals(v))
	case u == collectors.UnitScore || u == collectors.UnitMean:
		return 0.01
	default:
		return 1
	}
}

// moneyDecimals returns the number of decimal places for an amount. An amount below 0.01 gets two
// significant digits, so that it does not look free.
func moneyDecimals(v float64) int {
	const roundingError = 1e-12 // costs are counted in billionths
	v = math.Abs(v)
	if v > roundingError && v < 0.01 {
		return 1 - int(math.Floor(math.Log10(v)))
	}
	return 2
}

// formatInteger formats v as an integer with thousands separators.
func formatInteger(v float64) string {
	s := strconv.FormatFloat(v, 'f', 0, 64)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "\u202f" + s[i:]
	}
	return s
}

func formatSigned(v float64, digits int) string {
	text := strconv.FormatFloat(v, 'f', digits, 64)
	if zero := strconv.FormatFloat(0, 'f', digits, 64); text == zero || text == "-"+zero {
		return "±" + zero
	}
	if v > 0 {
		return "+" + text
	}
	return text
}

// maxListItems is the number of items that the text table shows per list. CSV and JSON contain all
// items.
const maxListItems = 10

// rangeName formats the span in natural language, such as "7 to 13 December 2026".
func rangeName(s timetext.TimeRange) string {
	const day = "2 January 2006"
	from, to := s.From, s.To
	if !isWholeDays(s) && daysBetween(from, to) == 0 {
		return from.Format(day+", 15:04") + " to " + to.Format("15:04")
	}
	if !isWholeDays(s) {
		return from.Format(day+", 15:04") + " to " + to.Format(day+", 15:04")
	}
	to = startOfDate(to, 0, -1)
	switch {
	case to.Equal(from):
		return from.Format("Monday, " + day)
	case to.Year() != from.Year():
		return from.Format(day) + " to " + to.Format(day)
	case to.Month() != from.Month():
		return from.Format("2 January") + " to " + to.Format(day)
	default:
		return from.Format("2") + " to " + to.Format(day)
	}
}

// describe returns a phrase for the step that starts at t, such as "on Monday, 7 December".
func (s Step) describe(t time.Time) string {
	switch s {
	case fiveMinutes, quarterHour, hour:
		return t.Format("at 15:04 on 2 January")
	case Day:
		return t.Format("on Monday, 2 January")
	default:
		return "in the " + string(s) + t.Format(" from 2 January 2006")
	}
}

// comparisonGap returns the gap in the data that prevents comparing the period with the previous
// period. It returns false if the periods can be compared.
func (r *Report) comparisonGap() (gap timetext.TimeRange, ok bool) {
	gap, ok = r.result.gap(r.Period.Previous(r.Period.TimeRange))
	if !ok {
		gap, ok = r.result.gap(r.Period.TimeRange)
	}
	return gap, ok
}

// title names the period and the filter.
func (r *Report) title() string {
	return strings.TrimSuffix(rangeName(r.Period.TimeRange)+", "+r.filter.describe(), ", ")
}

const momentLayout = "2 January 2006, 15:04"

// moment formats a time in the report's time zone.
func (r *Report) moment(t time.Time) string {
	return t.In(r.Period.From.Location()).Format(momentLayout)
}

// comparisonNote names the previous period, or explains why there are no previous values.
func (r *Report) comparisonNote() string {
	if r.startsWithFile() && r.result.file.chatLog != nil {
		log := r.result.Coverage[0]
		return "The chat log runs from " + r.moment(log.From) + " to " + r.moment(log.To) + "."
	}
	previous := "The previous period is " + rangeName(r.Period.Previous(r.Period.TimeRange)) + "."
	switch gap, missing := r.comparisonGap(); {
	case !missing:
		return previous
	case r.isCompared(): // as in a report by day
		return previous + " Some previous values are missing, because " + r.describeGap(gap) + "."
	default:
		return "The report has no comparison with the previous period, because " + r.describeGap(gap) + "."
	}
}

// describeGap returns a phrase that describes a gap in the data.
func (r *Report) describeGap(gap timetext.TimeRange) string {
	text := "there are no events "
	if r.result.Estimated {
		text = "Prometheus has no data "
	} else if r.result.fromHistory {
		text = "the exporter has no data "
	}
	if first := r.result.First; gap.From.IsZero() && first.After(time.Time{}) && first.Before(gap.To) {
		gap.To = first
	}
	switch {
	case gap.From.IsZero():
		return text + "before " + r.moment(gap.To)
	case gap.To.IsZero():
		return text + "after " + r.moment(gap.From)
	default:
		return text + "from " + r.moment(gap.From) + " to " + r.moment(gap.To)
	}
}

// notes returns the remarks about the report's data.
func (r *Report) notes() (list []string) {
	if r.result.Estimated {
		list = append(list, "The values are estimates from Prometheus, so small counts can be slightly off.")
		list = append(list, r.MergeNotes()...)
	}
	if r.rounded && r.roundingNote() == "" {
		list = append(list, roundedPeriod)
	}
	if note := r.userNote(); note != "" {
		list = append(list, note)
	}
	if note := r.lateOutcomesNote(); note != "" {
		list = append(list, note)
	}
	if slices.Contains(slices.Collect(maps.Values(r.result.unrecorded)), unrecordedBucket) {
		list = append(list, "Some values are missing, because "+unrecordedReason+".")
	}
	reported, _ := r.comparisonGap()
	for _, gap := range r.gaps {
		if gap != reported {
			list = append(list, "Some previous values are missing, because "+r.describeGap(gap)+".")
		}
	}
	return list
}

// MergeNotes says which Prometheus targets the report has merged. CSV and JSON have no place for these notes, so the
// caller must show them.
func (r *Report) MergeNotes() []string { return r.result.MergeNotes }

func roundToTenth(v float64) float64 { return math.Round(10*v) / 10 }

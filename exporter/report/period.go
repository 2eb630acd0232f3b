package report

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Period is the time range of a report, in the report's time zone.
type Period struct {
	timetext.TimeRange
	requested timetext.TimeRange // the range as requested, which may extend into the future

	endsNow, startMoves bool          // the period ends at the current time, and its start depends on that time
	afterPrevious       bool          // the previous period ends where this period starts, even if it has other weekdays
	approximate         bool          // see Approximate
	resolution          time.Duration // the ends of the previous period are rounded to this time; see roundedTo
}

// epoch is the earliest time that an event or a sample can have.
var epoch = time.Unix(0, 0)

// totalLength returns the sum of the lengths of the ranges.
func totalLength(list []timetext.TimeRange) (total time.Duration) {
	for _, s := range list {
		total += s.Length()
	}
	return total
}

func isMidnight(t time.Time) bool { return t.Equal(startOf(t, Day)) }

// isWholeDays reports whether s starts and ends at midnight.
func isWholeDays(s timetext.TimeRange) bool { return isMidnight(s.From) && isMidnight(s.To) }

// Step is a calendar unit into which a period can be split.
type Step string

// The available steps. Weeks start on Monday.
const (
	Day   Step = "day"
	Week  Step = "week"
	Month Step = "month"
)

// Additional steps for the charts of very short and very long periods.
const (
	fiveMinutes Step = "five-minute interval"
	quarterHour Step = "quarter of an hour"
	hour        Step = "hour"
	quarter     Step = "quarter"
	year        Step = "year"
)

// clockSteps holds the lengths of the steps that are shorter than a day.
var clockSteps = map[Step]time.Duration{fiveMinutes: 5 * time.Minute, quarterHour: 15 * time.Minute, hour: time.Hour}

// IsStep reports whether name is "day", "week" or "month" rather than a label such as "bot".
func IsStep(name string) bool {
	return name == string(Day) || name == string(Week) || name == string(Month)
}

// ParsePeriod parses the --from and --to flags, which are both inclusive and accept the same values as ParseSpan. Without --to, the
// period ends now. Without either flag, the period is the last complete week from Monday to Sunday.
func ParsePeriod(from, to string, now time.Time, zone *time.Location) (Period, error) {
	now = now.In(zone).Truncate(time.Second)
	var p Period
	if from == "" && to == "" {
		monday := startOf(now, Week)
		p.requested = timetext.TimeRange{From: startOfDate(monday, 0, -7), To: monday}
		p.TimeRange = p.requested
		return p, nil
	}
	if from == "" {
		return p, errors.New("--to requires --from")
	}
	first, err := parseSpan(from, now)
	if err != nil {
		return p, fmt.Errorf("invalid --from: %w", err)
	}
	last := timetext.TimeRange{To: startOfNext(now, Day)}
	// If the period starts in the middle of a day, end it now rather than at the coming midnight,
	// so that the previous period has the same length.
	if !first.From.Equal(startOf(first.From, Day)) {
		last.To = now
	}
	if to != "" {
		if last, err = parseSpan(to, now); err != nil {
			return p, fmt.Errorf("invalid --to: %w", err)
		}
	}
	// Days that have yet to come would move the previous period further back.
	today := wholeStep(now, Day)
	if !last.From.Before(today.To) && !isCurrentCalendarPeriod(first.From, last.To, now) {
		last = today
	}
	p.requested = timetext.TimeRange{From: first.From, To: last.To}
	p.TimeRange = p.requested
	if p.To.After(now) {
		p.To = now
	}
	toMeansNow := last.To.Equal(now) && movesWithTheClock(to, now)
	p.endsNow = to == "" || last.To.After(now) || toMeansNow
	p.startMoves = movesWithTheClock(from, now)
	switch {
	case !p.From.Before(now):
		return p, fmt.Errorf("--from=%s is in the future", from)
	case !p.From.Before(p.To):
		return p, fmt.Errorf("--to=%s must not be before --from=%s", to, from)
	}
	return p, nil
}

// isCurrentCalendarPeriod reports whether a range is exactly this month, quarter or year. Such a period is compared with the same
// part of the month, quarter or year before.
func isCurrentCalendarPeriod(from, to, now time.Time) bool {
	return slices.ContainsFunc([]Step{Month, quarter, year}, func(step Step) bool {
		return from.Equal(startOf(now, step)) && to.Equal(startOfNext(now, step))
	})
}

// movesWithTheClock reports whether a valid time flag, such as 7d, selects another time in each second.
func movesWithTheClock(text string, now time.Time) bool {
	first, _ := parseSpan(text, now)
	later, _ := parseSpan(text, now.Add(time.Second))
	return !later.From.Equal(first.From)
}

// Split divides the period into days, weeks or months. The first and last spans may be partial. For
// an empty Step, it returns the whole period as one span.
func (p Period) Split(by Step) []timetext.TimeRange {
	if by == "" {
		return []timetext.TimeRange{p.TimeRange}
	}
	var list []timetext.TimeRange
	for at := p.From; at.Before(p.To); {
		end := startOfNext(at, by)
		if end.After(p.To) {
			end = p.To
		}
		list = append(list, timetext.TimeRange{From: at, To: end})
		at = end
	}
	return list
}

// Limits on the number of spans, which bound the memory of a report for any period.
const (
	maxChartSpans = 1000
	maxRowSpans   = 40_000 // more than 100 years of days
)

// splitsInto reports whether Split would return at most limit spans.
func splitsInto(s timetext.TimeRange, limit int, by Step) bool {
	at := s.From
	for ; limit > 0 && at.Before(s.To); limit-- {
		at = startOfNext(at, by)
	}
	return !at.Before(s.To)
}

// chartSpans splits the period for a chart, and returns the step that it used. It chooses a longer
// step if there would be more than maxChartSpans. A chart starts in 1970 at the earliest.
func (p Period) chartSpans(by Step) ([]timetext.TimeRange, Step) {
	p.TimeRange = p.Since(epoch)
	steps := []Step{fiveMinutes, quarterHour, hour, Day, Week, Month, quarter, year}
	for i := slices.Index(steps, by); by != year && !splitsInto(p.TimeRange, maxChartSpans, by); i++ {
		by = steps[i+1]
	}
	return p.Split(by), by
}

// daysBetween returns the number of calendar days between two dates.
func daysBetween(from, to time.Time) int {
	utc := func(t time.Time) time.Time { return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC) }
	return int((utc(to).Unix() - utc(from).Unix()) / (24 * 60 * 60)) // a Duration holds only 292 years
}

// startOf returns the start of the day, week or other step that contains t.
func startOf(t time.Time, step Step) time.Time {
	switch step {
	case fiveMinutes, quarterHour, hour:
		// Time.Truncate would be wrong in time zones whose offset is not a whole number of hours.
		intoHour := time.Duration(60*t.Minute()+t.Second())*time.Second + time.Duration(t.Nanosecond())
		return t.Add(-intoHour % clockSteps[step])
	case quarter:
		return startOfDate(t, -int(t.Month()-1)%3, 1-t.Day())
	case year:
		return startOfDate(t, -int(t.Month()-1), 1-t.Day())
	case Week:
		return startOfDate(t, 0, -(int(t.Weekday())+6)%7)
	case Month:
		return startOfDate(t, 0, 1-t.Day())
	default:
		return startOfDate(t, 0, 0)
	}
}

// startOfNext returns the start of the day, week or other step that follows t.
func startOfNext(t time.Time, step Step) time.Time {
	switch first := startOf(t, step); step {
	case fiveMinutes, quarterHour, hour:
		return first.Add(clockSteps[step])
	case quarter:
		return startOfDate(first, 3, 0)
	case year:
		return startOfDate(first, 12, 0)
	case Week:
		return startOfDate(first, 0, 7)
	case Month:
		return startOfDate(first, 1, 0)
	default:
		return startOfDate(first, 0, 1)
	}
}

// startOfDate adds the given months and days to the date of t, and returns the start of the
// resulting day. A day starts at midnight unless a daylight saving change skips midnight.
func startOfDate(t time.Time, months, days int) time.Time {
	before := time.Date(t.Year(), t.Month()+time.Month(months), t.Day()+days-1, 12, 0, 0, 0, t.Location())
	return session.EndOfDay(before)
}

func noon(t time.Time, zone *time.Location) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, zone)
}

package report

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Previous returns the time range that s is compared with, where s is the period or a part of it.
// If the period consists of whole months, s is shifted back by that many months. If it consists of up to
// seven whole days, s is shifted back by a week, because traffic depends on the weekday. Otherwise, it
// is shifted back by the period's length. If s is a day or week with dates that the earlier month
// lacks, such as the 31st, the result is empty.
func (p Period) Previous(s timetext.TimeRange) timetext.TimeRange {
	previous := p.unroundedPrevious(s)
	return timetext.TimeRange{From: p.round(previous.From), To: p.round(previous.To)}
}

func (p Period) unroundedPrevious(s timetext.TimeRange) timetext.TimeRange {
	previous := timetext.TimeRange{From: p.shiftBack(s.From), To: p.shiftBack(s.To)}
	isMonthStart := func(t time.Time) bool { return t.Equal(startOf(t, Month)) }
	isWholePeriod := s.From.Equal(p.From) && s.To.Equal(p.To)
	if !p.wholeMonths() || isWholePeriod {
		return previous
	}
	if isMonthStart(s.From) && isMonthStart(s.To) {
		return previous
	}
	last := startOf(s.To, Day)
	previous.To = startOfDate(previous.From, 0, daysBetween(s.From, last)).Add(s.To.Sub(last))
	if previous.From.Day() != s.From.Day() || previous.To.After(p.From) {
		return timetext.TimeRange{From: previous.From, To: previous.From}
	}
	return previous
}

// wholeMonths reports whether the period consists of whole months.
func (p Period) wholeMonths() bool {
	return p.requested.From.Equal(startOf(p.requested.From, Month)) && p.requested.To.Equal(startOf(p.requested.To, Month))
}

func (p Period) shiftBack(t time.Time) time.Time {
	from, to := p.requested.From, p.requested.To
	if !isWholeDays(p.requested) {
		return t.Add(-to.Sub(from))
	}
	today := startOf(t, Day)
	if !p.wholeMonths() {
		days := daysBetween(from, to)
		if !p.afterPrevious {
			days = max(days, 7)
		}
		return startOfDate(today, 0, -days).Add(t.Sub(today))
	}
	months := 12*(to.Year()-from.Year()) + int(to.Month()-from.Month())
	first := startOfDate(startOf(t, Month), -months, 0)
	end := startOfNext(first, Month)
	if day := startOfDate(first, 0, t.Day()-1).Add(t.Sub(today)); day.Before(end) {
		return day
	}
	return end
}

// adjustedTo returns the period for a source with the given capabilities. If the source lacks the same weekdays of the
// week before, the period is compared with the days right before it.
func (p Period) adjustedTo(source Capabilities) Period {
	if source.Resolution != 0 {
		p = p.roundedTo(source.Resolution, source.Coverage[len(source.Coverage)-1].To)
	}
	data := Result{Coverage: source.Coverage, fromHistory: source.Resolution != 0}
	p.afterPrevious = false // so that Previous returns the same weekdays
	_, lacksWeekdays := data.gap(p.Previous(p.TimeRange))
	p.afterPrevious = lacksWeekdays
	return p
}

// roundedTo returns the period with its start and end at multiples of the resolution. An end in the last
// interval of the data stays as it is, because nothing was counted after it.
func (p Period) roundedTo(resolution time.Duration, dataEnd time.Time) Period {
	p.resolution = resolution
	rounded := timetext.TimeRange{From: p.round(p.From), To: p.round(p.To)}
	if lastInterval := p.To.Truncate(resolution).Add(resolution); !lastInterval.Before(dataEnd) {
		rounded.To = p.To
	}
	if !rounded.From.Before(rounded.To) {
		rounded.From = rounded.To.Add(-time.Nanosecond).Truncate(resolution)
	}
	if p.requested.To.Equal(p.To) {
		p.requested.To = rounded.To
	}
	p.TimeRange = rounded
	p.requested.From = rounded.From
	return p
}

// round rounds t to the resolution, if the period has one. It keeps midnight, which some time zones used to
// have at odd times.
func (p Period) round(t time.Time) time.Time {
	if p.resolution == 0 || isMidnight(t) {
		return t
	}
	return t.Round(p.resolution)
}

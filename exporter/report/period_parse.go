package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// TimeHelp is a sentence for the help of a flag that ParseSpan parses.
const TimeHelp = "Accepts " + timeExamples + "."

const timeExamples = `a day (2026-12-01), a month (2026-12), a time ("2026-12-01 09:00", 09:00, RFC 3339 or Unix time) ` +
	"or a relative time (7d, yesterday, now-1M/M)"

// ParseSpan parses the value of a time flag into the time range that it covers. A day, a month and a rounded relative time such as
// now-1d/d cover that whole unit. For any other time, the range has zero length. Times without a zone are in zone.
func ParseSpan(text string, zone *time.Location) (timetext.TimeRange, error) {
	return parseSpan(text, time.Now().In(zone))
}

// parseSpan is ParseSpan at the time now, in the zone of now.
func parseSpan(text string, now time.Time) (timetext.TimeRange, error) {
	text = strings.TrimSpace(text)
	zone := now.Location()
	if t, err := time.Parse(time.DateOnly, text); err == nil {
		return wholeStep(noon(t, zone), Day), nil
	}
	if t, err := time.Parse("2006-01", text); err == nil {
		return wholeStep(noon(t, zone), Month), nil
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return instant(t.In(zone)), nil
	}
	if n, ok := timetext.ScanNumber(text); ok {
		if t, _, ok := n.Unix(); ok {
			return instant(t.In(zone)), nil
		}
	}
	if span, ok := parseRelative(text, now); ok {
		return span, nil
	}
	if stamp, ok := timetext.Scan(text); ok {
		return writtenSpan(text, stamp, now)
	}
	return timetext.TimeRange{}, notATime(text)
}

func notATime(text string) error { return fmt.Errorf("expected %s, but got %q", timeExamples, text) }

func instant(t time.Time) timetext.TimeRange { return timetext.TimeRange{From: t, To: t} }

// wholeStep returns the day, week or month that contains t.
func wholeStep(t time.Time, step Step) timetext.TimeRange {
	first := startOf(t, step)
	return timetext.TimeRange{From: first, To: startOfNext(first, step)}
}

// writtenSpan returns the range of s, which was scanned from text. Without a date or a year, s means the latest such time up to now.
func writtenSpan(text string, s timetext.Stamp, now time.Time) (timetext.TimeRange, error) {
	var candidates [][3]int // year, month and day, latest first
	latest := true
	switch {
	case !s.HasDate:
		for days := 2; days >= -2; days-- { // In another zone, the date can differ from the date of now.
			y, m, d := noon(now, time.UTC).AddDate(0, 0, days).Date()
			candidates = append(candidates, [3]int{y, int(m), d})
		}
	case s.Order == timetext.Unknown:
		date, err := yearLastDate(text, s)
		if err != nil {
			return timetext.TimeRange{}, err
		}
		candidates = append(candidates, date)
		latest = false
	case s.Date[0] == 0:
		for years := range 9 { // 29 February can be eight years ago.
			candidates = append(candidates, [3]int{now.Year() - years, s.Date[1], s.Date[2]})
		}
	case s.Date[2] == 0:
		return wholeStep(time.Date(s.Date[0], time.Month(s.Date[1]), 1, 12, 0, 0, 0, now.Location()), Month), nil
	default:
		candidates = append(candidates, s.Date)
		latest = false
	}
	resolver := timetext.NewResolver(now.Location())
	s.Order = timetext.YearFirst
	for _, s.Date = range candidates {
		t, result := resolver.Resolve(&s, s.Order)
		switch result {
		case timetext.NoSuchDate:
			continue
		case timetext.UnknownZone:
			return timetext.TimeRange{}, fmt.Errorf("the time zone %s in %q is unknown or ambiguous; "+
				"use an offset such as +01:00 or a name such as Europe/Rome", s.Zone, text)
		}
		span := instant(t.In(now.Location()))
		switch local := localTime(s, now.Location()); {
		case !s.HasClock:
			span = wholeStep(local, Day)
		case latest && result == timetext.Repeated:
			if second := secondOccurrence(span.From); !second.After(now) {
				span = instant(second)
			}
		case !latest && !s.HasOffset && s.Zone == "":
			span = instant(local) // During a change of the clocks, this agrees with time.ParseInLocation.
		}
		if !latest || !span.From.After(now) {
			return span, nil
		}
	}
	return timetext.TimeRange{}, notATime(text)
}

// localTime returns the time of s, whose date has the year first, in zone. It returns noon if s has no time of day.
func localTime(s timetext.Stamp, zone *time.Location) time.Time {
	if !s.HasClock {
		s.Clock = 12 * time.Hour
	}
	return time.Date(s.Date[0], time.Month(s.Date[1]), s.Date[2], 0, 0, int(s.Clock/time.Second), int(s.Clock%time.Second), zone)
}

// secondOccurrence returns the instant at which the clocks show the local time of first again, after they were set back.
func secondOccurrence(first time.Time) time.Time {
	_, before := first.Zone()
	_, after := first.Add(24 * time.Hour).Zone()
	return first.Add(time.Duration(before-after) * time.Second)
}

// yearLastDate returns the year, month and day of a date such as 31/12/2026, unless it can be read as two different days.
func yearLastDate(text string, s timetext.Stamp) ([3]int, error) {
	a := s.Date[0]
	b := s.Date[1]
	year := s.Date[2]
	switch {
	case year < 100:
		return [3]int{}, notATime(text)
	case b > 12:
		return [3]int{year, a, b}, nil
	case a > 12 || a == b || s.Dotted:
		return [3]int{year, b, a}, nil
	}
	return [3]int{}, fmt.Errorf("the date in %q could have either the day or the month first; write %d-%02d-%02d or %d-%02d-%02d",
		text, year, b, a, year, a, b)
}

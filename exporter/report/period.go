package report

import (
	"errors"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Period is what a report is about, in local time. The end is not part of it.
type Period struct {
	Span
	whole Span // with a part that is still to come
}

// Span is a stretch of time without its end.
type Span struct{ From, To time.Time }

// Length is how long it is, to the second.
func (s Span) Length() time.Duration { return s.To.Sub(s.From).Round(time.Second) }

func (s Span) String() string {
	const layout = "2006-01-02 15:04"
	return "from " + s.From.Format(layout) + " to " + s.To.Format(layout)
}

// Step is what a period is cut into.
type Step string

// Steps. Weeks begin on Monday.
const (
	Day   Step = "day"
	Week  Step = "week"
	Month Step = "month"
)

// IsStep reports whether a grouping is one over time.
func IsStep(name string) bool {
	return name == string(Day) || name == string(Week) || name == string(Month)
}

// ParsePeriod reads the first and the last day, month or moment of a period: 2026-12-01, 2026-12 or 2026-12-01T09:00:00Z. Without a
// last one, the period lasts until now; without both, it is the last week from Monday to Sunday.
func ParsePeriod(from, to string, now time.Time, zone *time.Location) (Period, error) {
	now = now.In(zone).Truncate(time.Second)
	var p Period
	if from == "" && to == "" {
		monday := begin(now, Week)
		p.whole = Span{date(monday, 0, -7), monday}
		p.Span = p.whole
		return p, nil
	}
	if from == "" {
		return p, errors.New("--to needs --from")
	}
	first, err := ParseSpan(from, zone)
	if err != nil {
		return p, fmt.Errorf("--from: %w", err)
	}
	last := Span{To: next(now, Day)}
	if !first.From.Equal(begin(first.From, Day)) {
		last.To = now // the period before is as long, and not of whole days
	}
	if to != "" {
		if last, err = ParseSpan(to, zone); err != nil {
			return p, fmt.Errorf("--to: %w", err)
		}
	}
	p.whole = Span{first.From, last.To}
	p.Span = p.whole
	if p.To.After(now) {
		p.To = now
	}
	switch {
	case !p.From.Before(now):
		return p, fmt.Errorf("--from=%s is in the future", from)
	case !p.From.Before(p.To):
		return p, errors.New("--to must not be before --from")
	}
	return p, nil
}

// ParseSpan returns what a text means: a day, a month or a moment.
func ParseSpan(text string, zone *time.Location) (Span, error) {
	if t, err := time.Parse(time.DateOnly, text); err == nil {
		first := date(noon(t, zone), 0, 0)
		return Span{first, next(first, Day)}, nil
	}
	if t, err := time.Parse("2006-01", text); err == nil {
		first := date(noon(t, zone), 0, 0)
		return Span{first, next(first, Month)}, nil
	}
	if t, err := time.ParseInLocation("2006-01-02 15:04", text, zone); err == nil {
		return Span{t, t}, nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return Span{}, fmt.Errorf("%q must be a day such as 2026-12-01, a month such as 2026-12 or a moment such as 2026-12-01T09:00:00Z", text)
	}
	return Span{t.In(zone), t.In(zone)}, nil
}

// Cut returns the spans of a period: whole days, weeks or months but for the first and the last, or the period itself without a step.
func (p Period) Cut(by Step) []Span {
	if by == "" {
		return []Span{p.Span}
	}
	var list []Span
	for at := p.From; at.Before(p.To); {
		end := next(at, by)
		if end.After(p.To) {
			end = p.To
		}
		list = append(list, Span{at, end})
		at = end
	}
	return list
}

// Before returns what a span of the period is compared with: the same days of the period before it. That is as many months earlier
// if the period consists of whole months, else as many days. Where the earlier months lack some of the days, there is nothing to
// compare with, and the span is empty.
func (p Period) Before(s Span) Span {
	b := Span{p.earlier(s.From), p.earlier(s.To)}
	whole := func(t time.Time) bool { return t.Equal(begin(t, Month)) }
	if !p.months() || s.From.Equal(p.From) && s.To.Equal(p.To) || whole(s.From) && whole(s.To) {
		return b
	}
	last := begin(s.To, Day)
	b.To = date(b.From, 0, days(s.From, last)).Add(s.To.Sub(last))
	if b.From.Day() != s.From.Day() || b.To.After(p.From) {
		return Span{b.From, b.From}
	}
	return b
}

// months reports whether the period consists of whole months.
func (p Period) months() bool {
	return p.whole.From.Equal(begin(p.whole.From, Month)) && p.whole.To.Equal(begin(p.whole.To, Month))
}

func (p Period) earlier(t time.Time) time.Time {
	from, to := p.whole.From, p.whole.To
	if !from.Equal(begin(from, Day)) || !to.Equal(begin(to, Day)) {
		return t.Add(-to.Sub(from))
	}
	today := begin(t, Day)
	if !p.months() {
		return date(today, 0, -days(from, to)).Add(t.Sub(today))
	}
	months := 12*(to.Year()-from.Year()) + int(to.Month()-from.Month())
	first := date(begin(t, Month), -months, 0)
	end := next(first, Month)
	if day := date(first, 0, t.Day()-1).Add(t.Sub(today)); day.Before(end) {
		return day
	}
	return end
}

// days counts the dates from one to another.
func days(from, to time.Time) int {
	utc := func(t time.Time) time.Time { return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC) }
	return int(utc(to).Sub(utc(from)) / (24 * time.Hour))
}

// begin returns the first moment of the day, week or month of a time.
func begin(t time.Time, of Step) time.Time {
	switch of {
	case Week:
		return date(t, 0, -(int(t.Weekday())+6)%7)
	case Month:
		return date(t, 0, 1-t.Day())
	default:
		return date(t, 0, 0)
	}
}

// next returns the first moment of the next day, week or month.
func next(t time.Time, of Step) time.Time {
	switch first := begin(t, of); of {
	case Week:
		return date(first, 0, 7)
	case Month:
		return date(first, 1, 0)
	default:
		return date(first, 0, 1)
	}
}

// date returns the first moment of the date so many months and days away, which is not midnight where that is skipped.
func date(t time.Time, months, days int) time.Time {
	before := time.Date(t.Year(), t.Month()+time.Month(months), t.Day()+days-1, 12, 0, 0, 0, t.Location())
	return session.EndOfDay(before)
}

func noon(t time.Time, zone *time.Location) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, zone)
}

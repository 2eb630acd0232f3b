package report

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

var (
	// ago matches a duration before now, such as 7d or -1h30m.
	ago = regexp.MustCompile(`^-?(\d+[smhdwMQy])+$`)
	// operation matches the next step of one of Grafana's relative times, such as -7d or /w. An amount without a sign continues the
	// previous step, as in now-1h30m.
	operation = regexp.MustCompile(`^([-+/]?)(\d{0,9})([smhdwMQy])`)

	unitSeconds = map[string]int64{"s": 1, "m": 60, "h": 3600}
	unitDays    = map[string]int{"d": 1, "w": 7}
	unitMonths  = map[string]int{"M": 1, "Q": 3, "y": 12}
)

// parseRelative parses a time that is relative to now: a duration such as 7d, "today", "yesterday", or an expression in Grafana's
// syntax, such as now-1d/d. The units are case-sensitive, because m means minutes and M means months.
func parseRelative(text string, now time.Time) (timetext.TimeRange, bool) {
	text = strings.ReplaceAll(text, " ", "")
	var steps string
	switch lower := strings.ToLower(text); {
	case lower == "today":
		return wholeStep(now, Day), true
	case lower == "yesterday":
		return wholeStep(startOfDate(now, 0, -1), Day), true
	case strings.HasPrefix(lower, "now"):
		steps = text[len("now"):]
	case ago.MatchString(text):
		steps = "-" + strings.TrimPrefix(text, "-")
	default:
		d, err := time.ParseDuration(strings.TrimPrefix(text, "-")) // such as 1.5h
		return instant(now.Add(-d)), err == nil && d > 0 && text[0] != '+'
	}
	span := instant(now)
	sign := ""
	for steps != "" {
		m := operation.FindStringSubmatch(steps)
		if m == nil {
			return span, false
		}
		continuesShift := m[2] != "" && (sign == "+" || sign == "-")
		if m[1] == "" && !continuesShift {
			return span, false
		}
		steps = steps[len(m[0]):]
		if m[1] != "" {
			sign = m[1]
		}
		amount := 1
		unit := m[3]
		if m[2] != "" {
			amount, _ = strconv.Atoi(m[2]) // Nine digits always fit.
		}
		switch {
		case sign == "+":
			span = timetext.TimeRange{From: shift(span.From, amount, unit), To: shift(span.To, amount, unit)}
		case sign == "-":
			span = timetext.TimeRange{From: shift(span.From, -amount, unit), To: shift(span.To, -amount, unit)}
		case amount == 1:
			span = wholeUnit(span.From, unit)
		default:
			return span, false
		}
		if span.From.Year() < 1 || span.To.Year() > 9999 {
			return span, false
		}
	}
	return span, true
}

// shift adds an amount of a unit to t. Days and longer units keep the time of day. If the resulting month is too short for the day,
// the result is on its last day.
func shift(t time.Time, amount int, unit string) time.Time {
	if seconds, ok := unitSeconds[unit]; ok {
		return time.Unix(t.Unix()+int64(amount)*seconds, int64(t.Nanosecond())).In(t.Location())
	}
	month := t.Month() + time.Month(amount*unitMonths[unit])
	day := min(t.Day(), time.Date(t.Year(), month+1, 0, 0, 0, 0, 0, time.UTC).Day()) + amount*unitDays[unit]
	shifted := time.Date(t.Year(), month, day, t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), t.Location())
	// If a change of the clocks skips the time of day, time.Date can return a time on the previous day.
	if midday := time.Date(t.Year(), month, day, 12, 0, 0, 0, t.Location()); shifted.Day() != midday.Day() {
		return startOf(midday, Day)
	}
	return shifted
}

// wholeUnit returns the second, minute, hour, day, week, month, quarter or year that contains t.
func wholeUnit(t time.Time, unit string) timetext.TimeRange {
	if seconds, ok := unitSeconds[unit]; ok {
		// Truncate alone would ignore offsets such as +05:30.
		_, east := t.Zone()
		offset := time.Duration(east) * time.Second
		length := time.Duration(seconds) * time.Second
		first := t.Add(offset).Truncate(length).Add(-offset)
		return timetext.TimeRange{From: first, To: first.Add(length)}
	}
	if months, ok := unitMonths[unit]; ok {
		first := startOfDate(startOf(t, Month), -(int(t.Month()-1) % months), 0)
		return timetext.TimeRange{From: first, To: startOfDate(first, months, 0)}
	}
	if unit == "w" {
		return wholeStep(t, Week)
	}
	return wholeStep(t, Day)
}

package report

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// None stands for a missing number where people read.
const None = "–"

// Spell writes a number for people, with narrow spaces between thousands.
func Spell(u collectors.Unit, v float64) string {
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return None
	case u == collectors.UnitRatio:
		return fmt.Sprintf("%.1f\u202f%%", 100*v)
	case u == collectors.UnitSeconds:
		return time.Duration(v * float64(time.Second)).Round(time.Duration(precision(u, v) * float64(time.Second))).String()
	case u == collectors.UnitScore || u == collectors.UnitMean || u == collectors.UnitMoney:
		return fmt.Sprintf("%.2f", v)
	default:
		return grouped(v)
	}
}

// precision is the last digit that people see of a number.
func precision(u collectors.Unit, v float64) float64 {
	switch {
	case u == collectors.UnitRatio:
		return 0.001
	case u == collectors.UnitSeconds && v < 60:
		return 0.1
	case u == collectors.UnitScore || u == collectors.UnitMean || u == collectors.UnitMoney:
		return 0.01
	default:
		return 1
	}
}

// grouped writes a whole number.
func grouped(v float64) string {
	s := strconv.FormatFloat(v, 'f', 0, 64)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "\u202f" + s[i:]
	}
	return s
}

// change writes by how much a row differs from its earlier number, as people see both: a ratio in percentage points, a score in points,
// anything else in percent.
func (r *Row) change() string {
	seen := func(v float64) float64 { return math.Round(v/precision(r.Unit, v)) * precision(r.Unit, v) }
	previous := seen(r.Previous)
	switch d := seen(r.Value) - previous; {
	case math.IsNaN(d) || math.IsInf(d, 0):
		return ""
	case r.Unit == collectors.UnitRatio:
		return signed(100*d, 1) + "\u202fpp"
	case r.Unit == collectors.UnitScore:
		return signed(d, 2)
	case previous == 0:
		return ""
	default:
		return signed(100*d/math.Abs(previous), 0) + "\u202f%"
	}
}

func signed(v float64, digits int) string {
	text := strconv.FormatFloat(v, 'f', digits, 64)
	if zero := strconv.FormatFloat(0, 'f', digits, 64); text == zero || text == "-"+zero {
		return "±" + zero
	}
	if v > 0 {
		return "+" + text
	}
	return text
}

// listed is how many items of a list people see: the largest. CSV and JSON have all.
const listed = 10

// inWords writes a period as people say it.
func (s Span) inWords() string {
	const day = "2 January 2006"
	from, to := s.From, s.To
	if !from.Equal(begin(from, Day)) || !to.Equal(begin(to, Day)) {
		return from.Format(day+", 15:04") + " to " + to.Format(day+", 15:04")
	}
	switch to = date(to, 0, -1); {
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

// missing returns the time without numbers for which the periods cannot be compared.
func (r *Report) missing() (gap Span, ok bool) {
	if gap, ok = r.answer.gap(r.Period.Before(r.Period.Span)); !ok {
		gap, ok = r.answer.gap(r.Period.Span)
	}
	return gap, ok
}

// CutNote explains that the periods were cut short because the data ends early. It is empty if they were not. CSV and JSON have no
// place for this note, so the caller must show it.
func (r *Report) CutNote() string {
	if !r.early {
		return ""
	}
	return fmt.Sprintf("both periods were cut short because %s; the report compares %s with %s",
		r.none(Span{From: r.Period.To}), r.Period.inWords(), r.Period.Before(r.Period.Span).inWords())
}

// compared says what the earlier numbers are, or why there are none.
func (r *Report) compared() string {
	if gap, ok := r.missing(); ok {
		return "Earlier numbers are missing: " + r.none(gap) + "."
	}
	text := "Previous: " + r.Period.Before(r.Period.Span).inWords() + "."
	if r.early {
		text += " Both end where the numbers do: " + r.none(Span{From: r.Period.To}) + "."
	}
	return text
}

// none says when there are no numbers.
func (r *Report) none(gap Span) string {
	moment := func(t time.Time) string { return t.In(r.Period.From.Location()).Format("2 January 2006, 15:04") }
	text := "there are no events "
	if r.answer.Estimated {
		text = "Prometheus has no numbers "
	}
	if first := r.answer.First; gap.From.IsZero() && first.After(time.Time{}) && first.Before(gap.To) {
		gap.To = first
	}
	switch {
	case gap.From.IsZero():
		return text + "before " + moment(gap.To)
	case gap.To.IsZero():
		return text + "after " + moment(gap.From)
	default:
		return text + "from " + moment(gap.From) + " to " + moment(gap.To)
	}
}

// notes say how to read a report.
func (r *Report) notes() []string {
	list := []string{fmt.Sprintf("Days are those of %s. Of long lists, the %d largest are shown. pp are percentage points.",
		r.Period.From.Location(), listed)}
	if r.answer.Estimated {
		list = append(list, "Numbers are estimates: a small one can be off by a few.")
	}
	told, _ := r.missing()
	for _, gap := range r.gaps {
		if gap != told {
			list = append(list, "Some earlier numbers are missing: "+r.none(gap)+".")
		}
	}
	return list
}

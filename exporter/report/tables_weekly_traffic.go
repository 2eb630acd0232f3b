package report

import (
	"cmp"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// weeklyTraffic holds the messages of a period by weekday (Monday first) and hour. Its methods return averages, because totals
// would favor the weekdays and hours that the period has most often.
type weeklyTraffic struct {
	messages *[7][24]float64
	// occurrences holds how often each hour occurs in the part of the period that has data. An hour that is only partly
	// covered counts as a fraction.
	occurrences [7][24]float64
}

// average is a number of messages for each occurrence of a weekday or an hour.
type average struct {
	messages float64 // NaN if the weekday or the hour does not occur
	repeated bool    // the weekday or the hour occurs more than once
}

// weeklyTraffic returns the report's traffic, or nil if the part of the period that has data has no messages.
func (r *Report) weeklyTraffic() *weeklyTraffic {
	if r.Heatmap == nil {
		return nil
	}
	w := &weeklyTraffic{messages: r.Heatmap}
	for _, span := range r.spansWithData() {
		w.addOccurrences(span)
	}
	if _, most := w.busiestHour(); !(most.messages > 0) {
		return nil
	}
	return w
}

// spansWithData returns the parts of the period that have data, in the period's time zone. Some may be empty.
func (r *Report) spansWithData() (list []timetext.TimeRange) {
	period := r.Period.Since(epoch)
	if r.result.Coverage == nil {
		return []timetext.TimeRange{period}
	}
	for i, covered := range r.result.Coverage {
		// Messages count in the hour of their own time, which can precede the time at which they were stored.
		if first := r.result.First; i == 0 && !first.IsZero() && first.Before(covered.From) {
			covered.From = first
		}
		if r.result.file != nil { // A file ends with an event, which may be the only one in its hour.
			covered.To = covered.To.Add(time.Nanosecond)
		}
		span := period.Since(covered.From)
		if covered.To.Before(span.To) {
			span.To = covered.To
		}
		list = append(list, span)
	}
	return list
}

// addOccurrences counts the hours of a span. When daylight saving time starts or ends, an hour is skipped or occurs twice.
func (w *weeklyTraffic) addOccurrences(span timetext.TimeRange) {
	for _, part := range (Period{TimeRange: span}).Split(hour) {
		day := (int(part.From.Weekday()) + 6) % 7
		w.occurrences[day][part.From.Hour()] += part.To.Sub(part.From).Hours()
	}
}

// newAverage divides messages by occurrences. It does not extrapolate a few minutes to a whole hour.
func newAverage(messages, occurrences float64) average {
	if occurrences == 0 {
		return average{messages: math.NaN()}
	}
	return average{zeroIfUnknown(messages) / max(1, occurrences), occurrences > 1}
}

// at returns the average for one hour of one weekday.
func (w *weeklyTraffic) at(day, hour int) average {
	return newAverage(w.messages[day][hour], w.occurrences[day][hour])
}

// ofDay returns the average for a weekday. It is the sum of the averages of its hours, so an incomplete day does not lower it.
func (w *weeklyTraffic) ofDay(day int) average {
	sum := average{messages: math.NaN()}
	for hour := range w.messages[day] {
		if a := w.at(day, hour); isKnown(a.messages) {
			sum = average{zeroIfUnknown(sum.messages) + a.messages, sum.repeated || a.repeated}
		}
	}
	return sum
}

// weekdaysWithData returns how many different weekdays have data.
func (w *weeklyTraffic) weekdaysWithData() (n int) {
	for day := range w.messages {
		if isKnown(w.ofDay(day).messages) {
			n++
		}
	}
	return n
}

// ofHour returns the average for an hour of the day, on all weekdays.
func (w *weeklyTraffic) ofHour(hour int) average {
	var messages, occurrences float64
	for day := range w.messages {
		if w.occurrences[day][hour] > 0 {
			messages += zeroIfUnknown(w.messages[day][hour])
			occurrences += w.occurrences[day][hour]
		}
	}
	return newAverage(messages, occurrences)
}

func (w *weeklyTraffic) busiestHour() (hour int, a average) { return busiest(24, w.ofHour) }

// busiest returns the first index below n that has the highest average.
func busiest(n int, of func(int) average) (index int, highest average) {
	highest = average{messages: math.NaN()}
	for i := range n {
		if a := of(i); cmp.Less(highest.messages, a.messages) {
			index = i
			highest = a
		}
	}
	return index, highest
}

// rounded returns the number of messages as it is shown. A small average has a decimal place, so that it does not look like 0.
func (a average) rounded() float64 {
	if a.messages < 10 {
		return roundToTenth(a.messages)
	}
	return math.Round(a.messages)
}

// number formats the number of messages. It returns "" if that number is unknown.
func (a average) number() string {
	if a.messages >= 10 {
		return formatInteger(a.rounded())
	}
	return formatPlain(a.rounded())
}

// describe returns a phrase such as "120 messages on average".
func (a average) describe() string {
	text := a.number() + " messages"
	switch {
	case !isKnown(a.messages):
		return "no data"
	case a.rounded() == 1:
		text = "1 message"
	}
	if a.repeated {
		text += " on average"
	}
	return text
}

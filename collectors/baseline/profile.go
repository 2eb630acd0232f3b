package baseline

import (
	"slices"
	"time"
)

const (
	hoursPerDay = 24
	daysPerWeek = 7
	firstDays   = 2 // the first 24 hours of a profile fall on two dates
	// Days is the number of days that a profile learns from. Days without observations do not count.
	Days = 4 * daysPerWeek
)

// Scale is the range of a single observation.
type Scale struct{ Best, Worst float64 }

// Scales of KPIs.
var (
	Rate   = Scale{Best: 0, Worst: 1} // an observation is 1 if something failed, and 0 otherwise
	Rating = Scale{Best: 5, Worst: 1}
	Score  = Scale{Best: percent, Worst: 0} // hundredths of a score from 0 to 1, which can be bad at either end
)

const percent = 100

// valueOf converts a share of the scale to the KPI's unit.
func (s Scale) valueOf(rate float64) float64 { return s.Best + (s.Worst-s.Best)*rate }

// Totals holds sums over the observations for which a usual value was known. They never decrease.
type Totals struct {
	Observations float64
	Observed     float64
	Expected     float64 // the usual value at the time of each observation
	Variance     float64 // the variance that chance causes
	Tolerance    float64 // how much worse than usual an ordinary bad day is
}

// tally holds a number of observations and the sum of their values.
type tally struct{ count, sum uint32 }

// day holds the observations of one day in UTC.
type day struct {
	number int64 // days since the Unix epoch
	hours  [hoursPerDay]tally
}

// Profile learns the usual value of one KPI of one subject, such as a channel or a tool.
type Profile struct {
	spec   *Spec
	totals Totals
	past   []day // oldest first
	today  day
	hour   int64 // hours since the Unix epoch at the latest observation

	forecast *forecast // cached for today; nil if it must be calculated
}

// NewProfile returns a profile that has learned nothing.
func NewProfile(scale Scale) *Profile { return &Profile{spec: &Spec{Scale: scale}} }

// Totals returns the profile's counters.
func (p *Profile) Totals() Totals { return p.totals }

// Observe is like [Profile.Learn], but also adds the observations to the totals if their usual value is known.
func (p *Profile) Observe(at int64, count, sum uint32) {
	p.Learn(at, count, sum)
	usual, known := p.usual()
	if !known {
		return
	}
	n := float64(count)
	p.totals.Observations += n
	p.totals.Observed += float64(sum)
	p.totals.Expected += n * usual.value
	p.totals.Variance += n * usual.variance
	p.totals.Tolerance += n * usual.tolerance
}

// usual returns the forecast for the hour of the latest observation.
func (p *Profile) usual() (_ *usual, known bool) {
	f := p.currentForecast()
	return &f.hours[p.hour%hoursPerDay], f.known
}

func (p *Profile) currentForecast() *forecast {
	if p.forecast == nil {
		p.forecast = p.newForecast(p.lessons())
		p.forecast.until = p.today.number * hoursPerDay
		if p.isNew() {
			p.forecast.until = p.hour
		}
	}
	return p.forecast
}

// Learn remembers a number of observations and the sum of their values. The time is in Unix nanoseconds,
// and is treated as the latest time so far if it is earlier than that. A value may follow its count in a
// later call, as a handover follows the start of its chat.
func (p *Profile) Learn(at int64, count, sum uint32) {
	if hour := at / int64(time.Hour); hour > p.hour {
		p.startHour(hour)
	}
	current := &p.today.hours[p.hour%hoursPerDay]
	current.count += count
	current.sum += sum
}

func (p *Profile) startHour(hour int64) {
	p.hour = hour
	if p.isNew() {
		p.forecast = nil
	}
	number := hour / hoursPerDay
	if number == p.today.number {
		return
	}
	if p.today.hours != [hoursPerDay]tally{} {
		if len(p.past) == Days {
			p.past = slices.Delete(p.past, 0, 1)
		}
		p.past = append(p.past, p.today)
	}
	p.today = day{number: number}
	p.forecast = nil
}

func (p *Profile) isEmpty() bool { return len(p.past) == 0 && p.today.hours == [hoursPerDay]tally{} }

// isNew reports whether the profile has not seen a whole day yet.
func (p *Profile) isNew() bool { return len(p.past) < firstDays }

// lessons returns the days to learn from. A new profile also learns from the hours of today that have ended.
func (p *Profile) lessons() []day {
	if !p.isNew() {
		return p.past
	}
	ended := p.today
	ended.hours[p.hour%hoursPerDay] = tally{}
	return append(slices.Clone(p.past), ended)
}

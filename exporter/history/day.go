package history

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Range is the stream time after From up to and including To, in Unix nanoseconds.
type Range struct{ From, To int64 }

// Overlaps reports whether the ranges have any time in common.
func (r Range) Overlaps(other Range) bool { return r.From < other.To && r.To > other.From }

func (r Range) isEmpty() bool { return r.From >= r.To }

// touches reports whether r includes any time of the step.
func (r Range) touches(s Step) bool {
	return !r.isEmpty() && stepOf(r.From+1) <= s && s <= stepOf(r.To)
}

// Resolution is the length of a Step. Every time zone starts its days at a multiple of it.
const Resolution = 15 * time.Minute

// Step numbers the quarters of an hour since 1970. Like a Range, a step includes its end.
type Step int32

func stepOf(at int64) Step { return Step((at - 1) / int64(Resolution)) }

// Start returns the time at which the step starts, in Unix nanoseconds.
func (s Step) Start() int64 { return int64(s) * int64(Resolution) }

// Day is the contents of a File.
type Day struct {
	Label
	// KnownSince is set if the day was counted from a stream that had already lost its oldest events. It is
	// the time at which the stream began. Users whose last visit was earlier were counted as new.
	KnownSince int64
	// UsersSince is the time since which the exporter has remembered its users, or 0 if that is unknown. A user whose
	// last visit was earlier is counted again.
	UsersSince int64

	Series  []string // see SplitSeries
	Changes []Point  // see Point.Series

	Groups          []Group
	Visits          []Point // see Day.Visit
	BadRatings      []Point // see Day.BadRating
	LateAcceptances []Point // see Day.LateAcceptance

	Releases []Release
	Stalls   Stalls
}

// Point is the change of one number in one step. The list that holds it determines what its cell identifies.
type Point struct {
	cell uint64
	Step Step
	N    int64
}

// Field is one of the integers that make up the value of a series. Sums of integers do not depend on when
// checkpoints are written, as sums of floating-point numbers would.
type Field uint8

// Fields of a Value. For a histogram, the first two hold the sum of the observations.
const (
	whole Field = iota
	billionths
	observations
	fields
)

// Value is the value of a series.
type Value [fields]int64

// Integer returns the Value of a counter or gauge that has no fraction.
func Integer(n int64) Value { return Value{whole: n} }

// Number returns the value of a counter or gauge, or the sum of a histogram.
func (v *Value) Number() float64 {
	return float64(v[whole]+v[billionths]/1e9) + float64(v[billionths]%1e9)/1e9
}

// Count returns the number of observations of a histogram.
func (v *Value) Count() int64 { return v[observations] }

func seriesCell(series int, f Field) uint64 { return uint64(f)<<32 | uint64(series) }

// Series decodes a point of Day.Changes into an index into Day.Series and a field. The changes of a
// series for which IsLevel is true start from 0 in each Day.
func (p Point) Series() (index int, f Field) { return int(uint32(p.cell)), Field(p.cell >> 32) }

// labelSeparator is safe, because label values contain no control characters.
const labelSeparator = "\x00"

// SplitSeries returns the metric and the label values of an element of Day.Series.
func SplitSeries(series string) (name string, labels []string) {
	parts := strings.Split(series, labelSeparator)
	return parts[0], parts[1:]
}

// seriesOf reports for each element of d.Series whether it belongs to one of the metrics.
func (d *Day) seriesOf(metrics []*metric.Def) []bool {
	belongs := make([]bool, len(d.Series))
	for i, series := range d.Series {
		name, _, _ := strings.Cut(series, labelSeparator)
		belongs[i] = slices.ContainsFunc(metrics, func(def *metric.Def) bool { return def.Name == name })
	}
	return belongs
}

// Group holds the labels of visits, badly rated chats or late acceptances. Only visits have more than a bot and a channel.
type Group struct {
	Cohort                        session.Cohort
	Bot, Channel, Device, Browser string
}

// KeepGroupPoints removes the visits, bad ratings and late acceptances whose steps the function rejects. Copies of d do not change.
func (d *Day) KeepGroupPoints(keeps func(Step) bool) {
	for _, list := range []*[]Point{&d.Visits, &d.BadRatings, &d.LateAcceptances} {
		*list = slices.DeleteFunc(slices.Clone(*list), func(p Point) bool { return !keeps(p.Step) })
	}
}

// The cell of a visit, a bad rating or a late acceptance consists of an index into Day.Groups and two numbers.
const (
	numberBits = 20
	numberMask = 1<<numberBits - 1
	// maxDaysAhead is how much later than its Day a visit can be. An event at midnight counts in the day that
	// ends, and a change of the time zone moves the date.
	maxDaysAhead = 2
)

func groupCell(group, first, second int) uint64 {
	clamp := func(n int) uint64 { return uint64(min(max(n, 0), numberMask)) }
	return uint64(group)<<(2*numberBits) | clamp(first)<<numberBits | clamp(second)
}

func (p Point) splitGroupCell() (group, first, second int) {
	return int(p.cell >> (2 * numberBits)), int(p.cell >> numberBits & numberMask), int(p.cell & numberMask)
}

func (d *Day) visitCell(group int, v *session.Visit) uint64 {
	pause := 0
	if v.Previous != session.Never {
		pause = int(v.Date - v.Previous)
	}
	return groupCell(group, int(d.Date+maxDaysAhead-v.Date), pause)
}

// Visit decodes a point of d.Visits into an index into d.Groups and the dates of a [session.Visit].
func (d *Day) Visit(p Point) (group int, date, previous session.Date) {
	group, age, pause := p.splitGroupCell()
	date = d.Date + maxDaysAhead - session.Date(age)
	if pause == 0 {
		return group, date, session.Never
	}
	return group, date, date - session.Date(pause)
}

func (d *Day) badRatingCell(group int, b *session.BadRating) uint64 {
	cameBack := 0
	if b.CameBack {
		cameBack = 1
	}
	return groupCell(group, cameBack, int(d.lastPossibleStep()-stepOf(b.At)))
}

// BadRating decodes a point of d.BadRatings into an index into d.Groups and the fields of a
// [session.BadRating]. The time is rounded to a step.
func (d *Day) BadRating(p Point) (group int, cameBack bool, at Step) {
	group, flag, age := p.splitGroupCell()
	return group, flag == 1, d.lastPossibleStep() - Step(age)
}

func (d *Day) lateAcceptanceCell(group int, a *session.LateAcceptance) uint64 {
	return groupCell(group, 0, int(d.lastPossibleStep()-stepOf(a.MissedAt)))
}

// LateAcceptance decodes a point of d.LateAcceptances into an index into d.Groups and the step in which the request was missed.
func (d *Day) LateAcceptance(p Point) (group int, missed Step) {
	group, _, age := p.splitGroupCell()
	return group, d.lastPossibleStep() - Step(age)
}

// lastPossibleStep returns a step that is after the end of the day in every time zone.
func (d *Day) lastPossibleStep() Step {
	const stepsPerDay = Step(24 * time.Hour / Resolution)
	return Step(d.Date+maxDaysAhead) * stepsPerDay
}

// Release is the deployment of a new version of a bot.
type Release struct {
	Bot string
	At  int64 // event time in Unix nanoseconds
}

// Limits on releases, in case a bot sends the event with every chat.
const (
	MaxReleases = 200
	// ReleaseGap is the time within which further release events of a bot belong to the same release, because each
	// replica or channel of the bot may send its own event.
	ReleaseGap = 10 * time.Minute
)

// Stalls lists the times in which the stored times were behind stream time, because the NATS clock had been ahead earlier, or because
// the exporter switched to a stream with older messages. The events that were stored during a stall count at its end.
type Stalls []Range

const (
	minStall  = time.Minute // the clocks of a NATS cluster always differ a little
	maxStalls = 100
)

// Observe extends the list if the event of f was stored during a stall.
func (s *Stalls) Observe(f *session.Fact) {
	if f.Stored == 0 || f.Clock-f.Stored <= int64(minStall) {
		return
	}
	last := len(*s) - 1
	isNew := last < 0 || f.Stored > (*s)[last].To
	if isNew && len(*s) < maxStalls {
		*s = append(*s, Range{f.Stored, f.Clock})
		return
	}
	(*s)[last] = Range{min((*s)[last].From, f.Stored), f.Clock}
}

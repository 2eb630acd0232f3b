package report

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// allBots is the bot of a kpiSeries that adds up several bots.
const allBots = ""

// kpiSeries holds the observations of one bot's KPI, which the summary tests for changes.
type kpiSeries struct {
	kpi         *collectors.KPI
	row         Row // for the whole period
	scale       scale
	swing       float64       // see deviations
	now, before observation   // of the period and of the previous period
	spans       []observation // for each span of the timeline
	lastChats   observation   // the step in which a file ends, if that is too distorted to be among the spans
	hasRunaways bool          // see leaveOutRunaways

	weekend      calendar.Weekend
	usual        observation          // what the period is compared with; empty if there is no earlier data
	usualSpans   []timetext.TimeRange // the times that usual covers
	hasOtherDays bool                 // see addSimilarDays
	outliers     []timetext.TimeRange // the earlier incidents, oldest first
}

func (s *kpiSeries) bot() string { return s.row.Group[0] }

func (s *kpiSeries) isTraffic() bool { return s.kpi.Unit == collectors.UnitCount }

// sibling returns the same bot's series of a KPI, or nil.
func (s *kpiSeries) sibling(all []*kpiSeries, kpi string) *kpiSeries {
	for _, other := range all {
		if other.kpi.Name == kpi && other.bot() == s.bot() {
			return other
		}
	}
	return nil
}

// rise returns by how many standard deviations the KPI has risen.
func (s *kpiSeries) rise(now, before observation) float64 {
	return deviations(s.scale, now, before, s.swing)
}

// withMinSwing returns a copy of the series that has the lowest possible swing.
func (s *kpiSeries) withMinSwing() *kpiSeries {
	copied := *s
	copied.swing = minSwing
	return &copied
}

// badDirections returns 1 if a rise is bad, -1 if a fall is bad, and both if either can be bad.
func (s *kpiSeries) badDirections() []float64 {
	switch {
	case s.kpi.NoDirection:
		return []float64{1, -1}
	case s.kpi.LowIsBad || s.isTraffic():
		return []float64{-1}
	default:
		return []float64{1}
	}
}

// Traffic and durations drift for harmless reasons, so smaller changes than these do not matter.
const (
	minTrafficLoss    = 0.5
	minDurationFactor = 1.5
)

// matters reports whether a change has enough cases and is large enough to be listed, should it be significant.
func (s *kpiSeries) matters(now, before observation) bool {
	switch {
	case s.isTraffic():
		return before.sum >= collectors.MinSampleSize && now.value() <= (1-minTrafficLoss)*before.value()
	case min(now.cases, before.cases) < collectors.MinSampleSize:
		return false
	case s.kpi.Unit == collectors.UnitSeconds:
		shorter := min(now.value(), before.value())
		longer := max(now.value(), before.value())
		return longer >= minDurationFactor*shorter && longer-shorter >= s.kpi.MinChange
	default:
		return true
	}
}

// allSeries returns the series of each tested KPI and bot. The total of a KPI follows its bots, if there are several.
func (r *Report) allSeries() (list []*kpiSeries) {
	for i := range r.perBot {
		k := &r.perBot[i]
		if !isTested(&k.KPI) {
			continue
		}
		first := len(list)
		for n := range k.rows {
			// The evaluators beyond the limit share one item, whose average also moves when their mix changes.
			if row := &k.rows[n]; row.Item == "" || row.Item != k.ItemName([]string{metric.Other}) {
				list = append(list, r.newSeries(k, row))
			}
		}
		if len(list)-first > 1 && len(k.GroupBy) == 0 {
			list = append(list, totalSeries(list[first:]))
		}
	}
	for _, s := range list {
		// The chats themselves keep the default, because an earlier loss of traffic must not pass for days off.
		if chats := s.sibling(list, collectors.Chats.Name); chats != nil && s != chats {
			r.timeline.findWeekend(s, chats)
		}
	}
	r.timeline.estimateSwings(list)
	for _, s := range list {
		r.timeline.findUsual(s)
	}
	r.timeline.estimateSwings(list) // Several earlier incidents inflate the first estimate.
	return list
}

func (r *Report) newSeries(k *kpiByBot, row *Row) *kpiSeries {
	s := &kpiSeries{kpi: &k.KPI, row: *row, scale: scaleOf(&k.KPI), spans: make([]observation, len(r.timeline.spans))}
	s.row.ChartValues = row.ChartValues[:len(r.ChartSpans)]
	sample := k.samples[sampleID{s.bot(), row.Item}]
	if sample == nil {
		return s
	}
	observe := func(value, cases float64, span timetext.TimeRange) observation {
		if !isKnown(value * cases) {
			return observation{}
		}
		if !s.isTraffic() {
			return observation{value * cases, cases, daysIn(span)}
		}
		if _, incomplete := r.result.gap(span); incomplete { // missing data is not lost traffic
			return observation{}
		}
		return observation{value, daysIn(span), daysIn(span)}
	}
	s.now = observe(row.Value, sample.Value, r.Period.TimeRange)
	if !s.isTraffic() || r.Period.hasComparableTraffic() {
		s.before = observe(row.Previous, sample.Previous, r.Period.Previous(r.Period.TimeRange))
	}
	for i, span := range r.timeline.spans {
		o := observe(row.ChartValues[i], sample.ChartValues[i], span)
		if isDistortedIn(r.timeline.step, k.Name) && r.closesLastChatsIn(span) {
			s.lastChats = s.lastChats.plus(o)
		} else {
			s.spans[i] = o
		}
	}
	r.leaveOutRunaways(s)
	return s
}

// hasComparableTraffic reports whether the period and the previous period have about the same weekdays and times of day.
func (p Period) hasComparableTraffic() bool {
	shift := daysIn(timetext.TimeRange{From: p.Previous(p.TimeRange).From, To: p.From})
	return daysIn(p.TimeRange) >= 7 || math.Round(shift) == 7
}

// totalSeries adds up the series of several bots.
func totalSeries(bots []*kpiSeries) *kpiSeries {
	first := bots[0]
	total := &kpiSeries{kpi: first.kpi, scale: first.scale, spans: make([]observation, len(first.spans))}
	total.row = Row{KPI: first.row.KPI, Unit: first.row.Unit, Group: []string{allBots}}
	for _, s := range bots {
		total.now = total.merge(total.now, s.now)
		total.before = total.merge(total.before, s.before)
		total.lastChats = total.merge(total.lastChats, s.lastChats)
		for i := range s.spans {
			total.spans[i] = total.merge(total.spans[i], s.spans[i])
		}
	}
	total.row.Value = total.shown(total.now)
	total.row.Previous = total.shown(total.before)
	return total
}

// merge adds up two observations of the same time.
func (s *kpiSeries) merge(a, b observation) observation {
	sum := a.plus(b)
	sum.days = max(a.days, b.days)
	if s.isTraffic() {
		sum.cases = sum.days
	}
	return sum
}

// shown returns the KPI's value for an observation.
func (s *kpiSeries) shown(o observation) float64 {
	if s.isTraffic() {
		return o.sum
	}
	return o.value()
}

// ordinaryDays returns the days without an earlier incident, oldest first. Days off that differ greatly come last, so that the
// change at each weekend does not count as a swing.
func (t *timeline) ordinaryDays(s *kpiSeries) (days []observation) {
	const minFactor = 2
	var working, off []observation
	for _, i := range t.days {
		if s.hasOutlierIn(t.spans[i]) {
			continue
		}
		days = append(days, s.spans[i])
		if t.isDayOff(s, i) {
			off = append(off, s.spans[i])
		} else {
			working = append(working, s.spans[i])
		}
	}
	if !s.isTraffic() && s.factor(sumOf(working), sumOf(off)) >= minFactor {
		return append(working, off...)
	}
	return days
}

// estimateSwings sets the swing of each series. A few days say little about one KPI, so each KPI is assumed to swing at least as
// much as all KPIs of its bot do together.
func (t *timeline) estimateSwings(list []*kpiSeries) {
	shiftsOfBot := map[string][]dailyShift{}
	for _, s := range list {
		shifts := dailyShifts(s.scale, t.ordinaryDays(s))
		s.swing = estimateSwing(shifts, 2) // The few days of a small bot often vary more than expected.
		if s.isTraffic() {
			s.swing = max(s.swing, minTrafficSwing)
		} else {
			shiftsOfBot[s.bot()] = append(shiftsOfBot[s.bot()], shifts...)
		}
	}
	swingOfBot := map[string]float64{}
	for bot, shifts := range shiftsOfBot {
		swingOfBot[bot] = estimateSwing(shifts, 1)
	}
	for _, s := range list {
		s.swing = max(s.swing, swingOfBot[s.bot()])
		if s.hasOtherDays || t.lacksSameTimes(s, stepRange{0, t.steps}) {
			s.swing = max(s.swing, rhythmSwing)
		}
	}
}

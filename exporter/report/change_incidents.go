package report

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
)

// Standard deviations by which a KPI must be worse than usual.
const (
	slightlyWorse = 0.5 // for a step in the middle of an incident
	clearlyWorse  = 2.5 // for a single test, which needs no correction
	beyondDoubt   = 5   // for a step that is much milder than the rest of its incident
)

// incident is a range of steps in which a KPI was worse than usual.
type incident struct {
	stepRange
	now, before observation
	deviations  float64 // by which now is worse than before; 0 if there is no incident
}

// incidentSearch looks for the incidents of a series in one direction.
type incidentSearch struct {
	*kpiSeries
	timeline  *timeline
	direction float64       // 1 for a rise, and -1 for a fall
	earlier   []observation // for each step, the sum of the steps before it; without the outliers, if enough cases remain
}

// worstIncident returns the series' most significant incident, which can be too short to show in the value of the whole period.
func (t *timeline) worstIncident(s *kpiSeries) (worst incident) {
	search := incidentSearch{kpiSeries: s, timeline: t, earlier: make([]observation, t.steps+1)}
	var all, ordinary observation
	for i := range t.steps {
		all = all.plus(s.spans[i])
		if !s.hasOutlierIn(t.spans[i]) {
			ordinary = ordinary.plus(s.spans[i])
		}
		search.earlier[i+1] = ordinary
		if ordinary.cases < collectors.MinSampleSize {
			search.earlier[i+1] = all
		}
	}
	for _, search.direction = range s.badDirections() {
		for _, steps := range search.candidates() {
			if found := search.test(steps); found.deviations > worst.deviations {
				worst = found
			}
		}
	}
	return worst
}

// baseline returns the usual value for an incident with the given first step, or else the sum of the earlier steps.
func (s *incidentSearch) baseline(first int) observation {
	if s.usual.cases > 0 {
		return s.usual
	}
	return s.earlier[first]
}

// counterpart returns the observation at the same time of an earlier week as a step. If an incident affected that time, it
// returns an estimate instead.
func (s *incidentSearch) counterpart(step int) observation {
	t := s.timeline
	span := t.counterparts[step]
	exists := span >= 0 && s.spans[span].cases > 0
	switch {
	case exists && !s.hadIncident(span):
		return s.spans[span]
	case s.isDistorted():
		return t.worstDistortion(s.kpiSeries, step)
	case exists:
		return s.usual.scaledTo(s.spans[span].cases)
	case t.step != Day || !isWholeDays(t.spans[step]):
		return observation{}
	}
	for i := step % 7; i < step; i += 7 {
		if s.spans[i].cases > 0 && !s.hasOutlierIn(t.spans[i]) {
			return s.spans[i]
		}
	}
	return observation{}
}

// hadIncident reports whether an earlier span was worse than the daily or weekly rhythm can explain.
func (s *incidentSearch) hadIncident(span int) bool {
	t := s.timeline
	if s.usual.cases == 0 || !s.hasOutlierIn(t.spans[span]) {
		return false
	}
	isModerate := s.isTraffic() || s.factor(s.spans[span], s.usual) < calendar.MaxFactor(false)
	mayBeDailyRhythm := t.step != Day && isModerate
	isQuietAnyway := s.isTraffic() && s.weekend.Contains(t.spans[span].From)
	return !mayBeDailyRhythm && !isQuietAnyway
}

// compareStep returns by how much a step of an incident is worse than usual, both as a stabilized difference and in standard
// deviations. Both are NaN if the step has too little data, as it may have at night.
func (s *incidentSearch) compareStep(step, first int) (shift, deviations float64) {
	now := s.spans[step]
	before := s.baseline(first)
	size := now.cases
	if s.isTraffic() {
		before = s.counterpart(step)
		size = before.sum
	} else if s.isDistorted() {
		before = s.counterpart(step)
	}
	if size < collectors.MinRankedSample {
		return math.NaN(), math.NaN()
	}
	return s.direction * (s.scale.stabilized(now.value()) - s.scale.stabilized(before.value())), s.direction * s.rise(now, before)
}

// candidates returns the ranges of consecutive bad steps.
func (s *incidentSearch) candidates() (list []stepRange) {
	for first := 0; first < s.timeline.steps; first++ {
		if _, deviations := s.compareStep(first, first); !(deviations >= slightlyWorse) {
			continue
		}
		end := first + 1
		for ; end < s.timeline.steps; end++ {
			if _, deviations := s.compareStep(end, first); deviations < slightlyWorse {
				break
			}
		}
		list = append(list, s.trim(stepRange{first, end}))
		first = end
	}
	return list
}

// trim removes the steps at both ends that may be noise. The milder a step is compared with the most significant step, the more
// evidence it needs. A mild step is noise too if an almost usual step separates it from the severe steps.
func (s *incidentSearch) trim(steps stepRange) stepRange {
	var peak observation
	var peakShift, peakDeviations float64
	for i := steps.first; i < steps.end; i++ {
		if shift, deviations := s.compareStep(i, steps.first); deviations > peakDeviations {
			peak = s.spans[i]
			peakShift = shift
			peakDeviations = deviations
		}
	}
	trimmed := stepRange{first: steps.end - 1}
	firstMild := steps.end // of the clearly worse steps that lead up to the current step
	followsSevere := false // whether no almost usual step has followed the last severe step
	for i := steps.first; i < steps.end; i++ {
		if s.isUsualDayOff(i, steps.first) && s.direction*s.rise(peak, s.spans[i]) >= outlierDeviations {
			continue
		}
		shift, deviations := s.compareStep(i, steps.first)
		switch {
		case shift >= peakShift/2 || deviations >= min(beyondDoubt, peakDeviations):
			trimmed.first = min(trimmed.first, firstMild, i)
			trimmed.end = i + 1
			followsSevere = true
		case shift < peakShift/8:
			firstMild = steps.end
			followsSevere = false
		case shift >= peakShift/4 && deviations >= clearlyWorse:
			firstMild = min(firstMild, i)
			if followsSevere {
				trimmed.end = i + 1
			}
		}
	}
	return trimmed
}

// isUsualDayOff reports whether a step of an incident is a day off that was about as bad in an earlier week.
func (s *incidentSearch) isUsualDayOff(step, first int) bool {
	earlier := s.counterpart(step)
	wasWorse := s.direction*s.rise(earlier, s.baseline(first)) >= clearlyWorse
	return s.timeline.isDayOff(s.kpiSeries, step) && wasWorse && s.direction*s.rise(s.spans[step], earlier) < clearlyWorse
}

// test returns the incident of the given steps. There is none if the KPI is like this every week, such as on each weekend.
func (s *incidentSearch) test(steps stepRange) incident {
	found := incident{stepRange: steps, now: sumOf(s.spans[steps.first:steps.end]), before: s.baseline(steps.first)}
	if !s.matters(found.now, found.before) {
		return incident{}
	}
	swing := s.swing
	if s.timeline.lacksSameTimes(s.kpiSeries, steps) {
		swing = max(swing, rhythmSwing)
	}
	found.deviations = s.direction * deviations(s.scale, found.now, found.before, swing)
	var sameTimes observation
	for i := steps.first; i < steps.end; i++ {
		if s.spans[i].cases > 0 {
			sameTimes = sameTimes.plus(s.counterpart(i))
		}
	}
	fromSameTimes := s.direction * s.rise(found.now, sameTimes)
	if s.isTraffic() || s.isDistorted() {
		if !s.matters(found.now, sameTimes) {
			return incident{}
		}
		found.deviations = min(found.deviations, fromSameTimes)
	}
	if s.isTraffic() {
		found.before = sameTimes
	}
	// A counterpart with few cases does not differ clearly from anything, so it must also be worse than usual.
	wasWorse := s.direction*s.rise(sameTimes, found.before) >= slightlyWorse
	onWeekend := s.mayBeUsualWeekend(steps)
	isModerate := s.factor(found.now, found.before) < calendar.MaxFactor(onWeekend)
	recurs := wasWorse && fromSameTimes < clearlyWorse
	if isModerate && (recurs || onWeekend && s.isLikeOtherDaysOff(found)) {
		return incident{}
	}
	return found
}

// mayBeUsualWeekend reports whether all steps are days off, and none of them stands out from the others as an outage would.
func (s *incidentSearch) mayBeUsualWeekend(steps stepRange) bool {
	all := sumOf(s.spans[steps.first:steps.end])
	for i := steps.first; i < steps.end; i++ {
		day := s.spans[i]
		excess := min(s.direction*s.rise(day, all.minus(day)), s.direction*s.rise(day, s.counterpart(i)))
		if !s.timeline.isDayOff(s.kpiSeries, i) || excess >= outlierDeviations {
			return false
		}
	}
	return true
}

// isLikeOtherDaysOff reports whether the other ordinary days off were about as bad as an incident. They stand in for a previous
// weekend that is unknown or had an outage.
func (s *incidentSearch) isLikeOtherDaysOff(found incident) bool {
	t := s.timeline
	var others observation
	for _, i := range t.days {
		isInIncident := found.first <= i && i < found.end
		if !isInIncident && t.isDayOff(s.kpiSeries, i) && !s.hasOutlierIn(t.spans[i]) {
			others = others.plus(s.spans[i])
		}
	}
	wereWorse := s.direction*s.rise(others, found.before) >= clearlyWorse
	return !s.isTraffic() && wereWorse && s.direction*s.rise(found.now, others) < outlierDeviations
}

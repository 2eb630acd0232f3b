package baseline

import (
	"math"
	"slices"
	"time"
)

// Threshold describes the default threshold of the alert on a KPI. The alerting rule compares the KPI with it, and asks
// [Subject.ThresholdApplies] whether the subject is exempt.
type Threshold struct {
	Value  float64       // in the KPI's unit
	Window time.Duration // the longest window of the rule
	// Exempts reports whether a subject is a known source of false alarms. It may be nil.
	Exempts func(*Profile, *Threshold) bool
}

// ThresholdApplies reports whether the KPI's default threshold applies to the subject. It does not while its window
// overlaps an incident, which has its own alert.
func (s *Subject) ThresholdApplies(now int64) bool {
	t := &s.spec.Threshold
	windowStart := minuteOf(now - int64(t.Window))
	switch {
	case s.spec.Queue:
		return !s.hasExpectedBacklog(minuteOf(now))
	case s.spec.Presence: // the threshold belongs to an alert with another name, which may have another receiver
		return !s.hasResumedSince(windowStart)
	case s.detectors[0].incident.wasOpenSince(windowStart), s.wasFixedWithPeerSince(windowStart), s.omitsSuccesses():
		return false
	}
	return t.Exempts == nil || !t.Exempts(s.profile, t)
}

// omitsSuccesses reports whether the subject's rate means nothing, because its profile has only failures.
func (s *Subject) omitsSuccesses() bool {
	if !s.spec.MayOmitSuccesses {
		return false
	}
	hasSuccess := false
	s.profile.eachHour(func(_ int64, t *tally) { hasSuccess = hasSuccess || t.count > t.sum })
	return !hasSuccess
}

// hasResumedSince reports whether missing events returned after a minute, and have not been clearly below half their usual rate since.
func (s *Subject) hasResumedSince(minute int64) bool {
	in := &s.detectors[0].incident
	if in.closed <= minute {
		return false
	}
	p := s.profile
	var arrived, usual float64
	for hour := in.closed/minutesPerHour + 1; hour <= p.hour; hour++ {
		arrived += float64(p.at(hour).sum)
		usual += float64(p.at(hour).count) * p.currentForecast().hours[hour%hoursPerDay].value
	}
	return arrived >= usual/2-math.Sqrt(usual)
}

// wasFixedWithPeerSince reports whether another channel recovered after a minute, and the subject has met the threshold since
// that fix. A small channel can have shared the problem without having an incident.
func (s *Subject) wasFixedWithPeerSince(minute int64) bool {
	scale := s.spec.Scale
	limit := (s.spec.Threshold.Value - scale.Best) / (scale.Worst - scale.Best)
	return slices.ContainsFunc(s.monitor.troubled[s.bot], func(peer *Subject) bool {
		in := &peer.detectors[0].incident
		if !s.isPeerOf(peer) || in.closed <= minute {
			return false
		}
		after := s.profile.during(max(in.fixed(), minute)/minutesPerHour+1, s.profile.hour+1)
		return after.failures < limit*after.size
	})
}

// UsuallyNear exempts a subject that has no usual rate yet, or whose rate comes near the threshold on a slightly bad day.
// It does not exempt a rate that is implausible for a healthy bot, until that rate has become usual.
func UsuallyNear(p *Profile, t *Threshold) bool {
	const near, nearInFirstWeek = 0.8, 0.5 // shares of the threshold
	f := p.currentForecast()
	switch {
	case p.isImplausible(f):
		return false
	case !f.known || p.mayBeLaunching() || f.hours[p.hour%hoursPerDay].opening > 0:
		return true
	}
	// The rule's window reaches into yesterday, which may be a worse day of the week.
	weekBefore := (p.today.number - 1 - daysPerWeek) * hoursPerDay
	if yesterday := p.during(weekBefore, weekBefore+hoursPerDay); yesterday.failures > near*t.Value*yesterday.size {
		return true
	}
	for _, usual := range &f.hours {
		// In the first week, the tolerance is wide whatever the rate is.
		isLow := f.days <= daysPerWeek && usual.value < nearInFirstWeek*t.Value
		if !isLow && usual.value+usual.tolerance/2 >= near*t.Value {
			return true
		}
	}
	return false
}

// isImplausible reports whether the rate since the launch, or in the last week, is too high for a healthy bot. Chance
// must have been ruled out at some time. One such time is enough, so that the result does not flap.
func (p *Profile) isImplausible(f *forecast) bool {
	const plausible = 0.85
	isClear := func(s sample, standardErrors float64) bool {
		return s.failures > maxHealthyRate*s.size+standardErrors*math.Sqrt(variance(maxHealthyRate)*s.size)
	}
	if p.isUsuallyBad(f) || p.latest(hoursPerDay*time.Hour).rate() < maxHealthyRate {
		return false
	}
	from := max(f.from, p.hour-hoursPerWeek)
	if p.mayBeLaunching() {
		from = p.hour - hoursPerDay
	}
	var all sample
	wasClear := false
	for hour := from; hour <= p.hour; hour++ {
		wasClear = wasClear || isClear(all, 3)
		all.add(p.spec.Scale.sampleOf(p.at(hour)))
	}
	return all.rate() > plausible && (wasClear || isClear(all, 4))
}

// AboveOnlyByChance exempts a subject whose rate over the last day meets the threshold, if chance decides on which side of the
// threshold the rule's window is. A window at night has few chats, so it would often exceed a threshold that is near the usual rate.
func AboveOnlyByChance(p *Profile, t *Threshold) bool {
	const standardErrors, minSize = 2, 30
	window := p.latest(t.Window)
	if window.size < minSize || p.latest(hoursPerDay*time.Hour).rate() >= t.Value {
		return false
	}
	return math.Abs(window.rate()-t.Value) < standardErrors*math.Sqrt(variance(t.Value)/window.size)
}

// TooFewRatings exempts a subject in its first week if chance decides on which side of the threshold its average is.
func TooFewRatings(p *Profile, t *Threshold) bool {
	const spread = 3 // about two standard deviations of a single rating
	s := p.latest(t.Window)
	age := p.hour - p.firstHour()
	return age < hoursPerWeek && math.Abs(p.spec.Scale.valueOf(s.rate())-t.Value) < spread/math.Sqrt(s.size)
}

// Recent returns the average of the KPI since it last changed clearly, over at most a week. It is 0 after a week without
// observations, or if the subject reports only failures. It leaves out an incident that is over, and a quiet night does not
// change it, so a rule can use it to decide whether its alert has to continue.
func (s *Subject) Recent(now int64) float64 {
	if minuteOf(now)-minuteOf(s.last) > maxIdle || s.omitsSuccesses() {
		return 0
	}
	in := &s.detectors[0].incident
	if s.hasRecent && s.recentAfter == in.closed {
		return s.recent
	}
	if s.spec.Queue {
		s.recent = s.acceptedWhileOpen()
	} else {
		s.recent = s.profile.currentLevel(in)
	}
	s.hasRecent = true
	s.recentAfter = in.closed
	return s.recent
}

// currentLevel returns the average of the longest period that agrees with every shorter period within a margin of error.
func (p *Profile) currentLevel(latest *incident) float64 {
	const standardErrors = 3.5
	var period, agreed sample
	low, high := 0.0, 1.0
	for hours := int64(1); hours <= hoursPerWeek; hours++ {
		hour := p.spec.Scale.sampleOf(p.at(p.hour + 1 - hours))
		if hour == (sample{}) || latest.isOverAndIncluded(p.hour+1-hours) {
			continue
		}
		period.add(hour)
		if period.size == 0 {
			continue
		}
		if rate := period.rate(); rate < low || rate > high {
			break
		}
		agreed = period
		// This is the Agresti-Coull interval, which also suits a few observations without a failure.
		padded := sample{period.size + square(standardErrors), period.failures + square(standardErrors)/2}
		margin := standardErrors * math.Sqrt(padded.rate()*(1-padded.rate())/padded.size)
		low = max(low, padded.rate()-margin)
		high = min(high, padded.rate()+margin)
	}
	if agreed.size == 0 {
		return 0
	}
	return p.spec.Scale.valueOf(agreed.rate())
}

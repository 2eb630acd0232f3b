package baseline

import "math"

// A run lasts for as long as its excess is above one of these multiples of its tolerance. The lowest suits a small and
// lasting change, and the highest finds the start of an outage to the minute.
var referenceValues = [...]float64{0.5, 1.2, 3}

// overdue holds the number of failures that are still to come from earlier observations, before and after the latest
// minute. Both are 0 unless [Spec.Lags] is set.
type overdue struct{ before, after float64 }

// watchShift looks for a KPI that is higher than usual by more than chance and an ordinary bad day explain. It discards a
// recovery for which the function isMisleading returns true.
func (d *detector) watchShift(latest *evidence, late overdue, spec *Spec, isMisleading func(*incident) bool) {
	minute := latest.since
	if d.incident.isOpen() && d.incident.hasRecovered(latest) {
		if !isMisleading(&d.incident) {
			d.close(minute)
			return
		}
		d.incident.relapse()
	}
	highest := 0.0
	var clearest *evidence
	for i := range d.runs {
		r := &d.runs[i]
		if r.isEmpty() {
			r.overdue = late.before
		}
		r.add(latest)
		if r.excess() <= referenceValues[i]*r.tolerance {
			*r = run{}
			continue
		}
		if deviation := r.deviation(late.after, spec.Spare); deviation > highest {
			highest = deviation
			clearest = &r.evidence
		}
	}
	if highest >= 1 && d.hasCreptUp(clearest) {
		clearest = &d.runs[0].evidence
	}
	d.report(minute, highest/(1+spec.Margin), clearest)
}

// hasCreptUp reports whether the KPI had been clearly high for a day when a run began. Unless that run is far worse, it
// is only the worst part of a slow change, and its end would be no recovery.
func (d *detector) hasCreptUp(latest *evidence) bool {
	const standardErrors, outageFactor = 3, 6
	long := &d.runs[0]
	if long.span-latest.span < minutesPerDay || latest.size() > outageFactor*long.size() {
		return false
	}
	return long.excess()-latest.excess() > standardErrors*math.Sqrt(long.variance-latest.variance)
}

// deviation returns the run's excess as a multiple of what chance and an ordinary bad day explain together.
func (r *run) deviation(overdueNow, spare float64) float64 {
	const (
		continuity = 0.5
		// These are the limits for a run of one day, in standard deviations and in tolerances. A shorter run has more chances
		// to be unlucky, and in a longer run good and bad hours even out, so both follow the logarithm of its length.
		chanceLimit, chanceSlope       = 3.75, 0.25
		toleranceLimit, toleranceSlope = 0.9, 0.1
		// A blip, such as a restart of the bot, must be bad enough to spoil this many minutes.
		minSpan = 15
	)
	inherited := max(r.overdue-overdueNow, 0) // these failures belong to observations before the run
	excess := r.excess() - continuity - spare - inherited
	if r.count == 0 || excess <= 0 {
		return 0
	}
	padding := max(minSpan/r.span, 1)
	usual := r.usualRate()
	seen := clampRate(usual + excess/(padding*r.count))
	chance := r.variance + usual*(r.overdue+overdueNow)
	chiSquare := 2 * padding * r.effectiveCount(chance) * divergence(seen, usual)
	if chiSquare <= 0 {
		return 0
	}

	brevity := math.Log(minutesPerDay / min(padding*r.span, maxIdle))
	byChance := (chanceLimit + chanceSlope*brevity) / math.Sqrt(chiSquare)
	byBadDay := (toleranceLimit + toleranceSlope*brevity) * padding * r.tolerance / excess
	return 1 / math.Sqrt(square(byChance)+square(byBadDay))
}

package baseline

import "math"

// A run lasts for as long as its average excess is above one of these multiples of the tolerance. The lowest
// suits a small, lasting change, and the highest finds the start of an outage to the minute.
var referenceValues = [...]float64{0.5, 1.2, 3}

// T is temporary.
var T = struct{ Cont, Z, Short, ShortRate, Sw0, SwDays, SwDiv, Allow, Small, Rec, RecMin, Lag, Fall, FallH, A, B, C, D float64 }{
	Cont: 0.5, Z: 3.8, Short: 1, ShortRate: 4, Sw0: 0.75, SwDays: 1, SwDiv: 3.8, Allow: 0.6, Small: 2.3, Rec: 7, RecMin: 20, Lag: 10, Fall: 0.1, FallH: 4}

// Refs is temporary.
var Refs = &referenceValues

// watchShift looks for a KPI that is higher than usual by more than chance and an ordinary bad day explain.
// For overdue, see [state].
func (d *detector) watchShift(latest *evidence, overdue [2]float64, margin float64) {
	minute := latest.since
	if d.incident.isOpen() && d.incident.hasRecovered(latest) {
		d.close(minute)
		return
	}
	highest := 0.0
	var best *evidence
	for i := range d.runs {
		r := &d.runs[i]
		if r.isEmpty() {
			r.overdue = overdue[0]
		}
		r.add(latest)
		if r.excess() <= referenceValues[i]*r.tolerance {
			*r = run{}
			continue
		}
		if deviation := r.deviation(minute, overdue[1]) / (1 + margin); deviation > highest {
			highest = deviation
			best = &r.evidence
		}
	}
	d.report(minute, highest, best)
}

func (r *run) deviation(minute int64, overdue float64) float64 {
	excess := r.excess() - T.Cont - max(r.overdue-overdue, 0)
	if r.count == 0 || excess <= 0 {
		return 0
	}
	usual := min(max(r.expected/r.count, minVariance), 1-minVariance)
	seen := min(usual+excess/r.count, 0.9999)
	chance := r.variance + usual*(r.overdue+overdue)
	dispersion := chance / (r.count * usual * (1 - usual))
	chiSquare := 2 * r.count * divergence(seen, usual) / dispersion

	days := float64(minute-r.since) / minutesPerDay
	swing := r.tolerance / T.SwDiv * (T.Sw0 + (1-T.Sw0)/(1+days/T.SwDays))
	required := T.Z + T.Short/(1+T.ShortRate*days)
	return math.Sqrt(max(chiSquare, 0)/(1+square(swing)/chance)) / required
}

// divergence returns the Kullback-Leibler divergence between two rates.
func divergence(seen, usual float64) float64 {
	return seen*math.Log(seen/usual) + (1-seen)*math.Log((1-seen)/(1-usual))
}

func (in *incident) hasRecovered(latest *evidence) bool {
	r := &in.recovery
	r.add(latest)
	allowed := min(in.size()/2*r.count, T.Allow*r.tolerance)
	lead := allowed - r.excess()
	if lead <= 0 {
		in.relapse()
		return false
	}
	rate := in.observed / in.count
	usual := in.expected / in.count
	spread := in.variance / in.count * max(1, variance(rate)/variance(usual))
	size := min(in.size(), T.Small*r.tolerance/r.count)
	logRatio := 2 * (size - allowed/r.count) * lead / spread
	return logRatio > T.Rec && float64(latest.since-r.since) >= T.RecMin
}

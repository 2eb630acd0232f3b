package baseline

import "cmp"

// incident is the latest incident of a KPI in one direction. Its zero value means that there has been none.
type incident struct {
	evidence          // from the estimated start until the latest sign of the incident
	recovery evidence // the observations since then
	peak     float64  // the highest deviation so far, which is at least 1

	opened, closed int64 // minutes; closed is 0 while the incident is open
	hasReturned    bool  // it opened soon after the previous incident had closed
	explained      bool  // an incident of another KPI is the likely cause
}

func (in *incident) exists() bool { return in.peak > 0 }

func (in *incident) isOpen() bool { return in.exists() && in.closed == 0 }

// wasOpenSince reports whether the incident was open at some time after the given minute.
func (in *incident) wasOpenSince(minute int64) bool {
	return in.isOpen() || in.exists() && in.closed > minute
}

// isOverAndIncluded reports whether the incident has closed, and an hour lies between its start and its recovery.
func (in *incident) isOverAndIncluded(hour int64) bool {
	return in.closed != 0 && hour >= in.since/minutesPerHour && hour <= in.fixed()/minutesPerHour
}

// fixed returns the minute in which a closed incident probably ended.
func (in *incident) fixed() int64 { return cmp.Or(in.recovery.since, in.closed) }

// total returns all observations since the estimated start.
func (in *incident) total() evidence {
	total := in.evidence
	total.add(&in.recovery)
	return total
}

// relapse counts the observations that looked like a recovery as part of the incident.
func (in *incident) relapse() {
	in.add(&in.recovery)
	in.recovery = evidence{}
}

// detector holds the state of the tests for one direction of a KPI.
type detector struct {
	runs      [len(referenceValues)]run
	deviation float64 // of the most unusual run
	incident  incident
}

// run holds the observations since a CUSUM statistic was last zero.
type run struct {
	evidence
	overdue float64 // the failures that earlier observations were still expected to have when the run began
}

// report opens an incident if the most unusual run has a deviation of 1 or more.
func (d *detector) report(minute int64, deviation float64, from *evidence) {
	d.deviation = deviation
	switch {
	case d.incident.isOpen():
		d.incident.peak = max(d.incident.peak, deviation)
	case deviation >= 1:
		hasReturned := d.incident.wasOpenSince(minute - 2*minutesPerDay)
		d.incident = incident{evidence: *from, peak: deviation, opened: minute, hasReturned: hasReturned}
	}
}

// close ends the open incident, if there is one. The observations so far cannot start another.
func (d *detector) close(minute int64) {
	if d.incident.isOpen() {
		d.incident.closed = minute
	}
	*d = detector{incident: d.incident}
}

package baseline

// watchCollapse looks for a rate that has fallen to almost zero. The lowest plausible number of failures for the
// latest observations takes the place of their tolerance.
func (d *detector) watchCollapse(latest *evidence) {
	minute := latest.since
	if d.incident.isOpen() && d.incident.hasResumed(latest) {
		d.close(minute)
		return
	}
	r := &d.runs[0]
	r.add(latest)
	shortfall := T.Fall*r.tolerance - r.observed
	if shortfall <= 0 {
		*r = run{}
	}
	d.report(minute, max(shortfall, 0)/T.FallH, &r.evidence)
}

// hasResumed reports whether the failures have returned, or their absence has become usual.
func (in *incident) hasResumed(latest *evidence) bool {
	r := &in.recovery
	r.add(latest)
	lead := r.observed - 2*T.Fall*r.tolerance
	if lead < 0 {
		in.relapse()
	}
	return lead > T.FallH
}

package baseline

import "math"

const (
	// collapseShare is the share of the lowest plausible number of failures below which they have collapsed. A real
	// improvement rarely comes close to it.
	collapseShare = 0.1
	// maxPlausibleRate limits that number, because a bot that is usually bad may be fixed at any time.
	maxPlausibleRate = 0.2
	// An incident opens when this many failures are missing from that share, and closes when this many have returned.
	collapseLimit, resumeLimit = 2.2, 4
)

// collapse holds the parameters of the test for one hour.
type collapse struct {
	plausible float64 // the lowest plausible rate
	cluster   float64 // the number of failures that count as one in collapseLimit and resumeLimit
	mayDrop   bool    // a lower rate can be an improvement
	patience  int64   // the number of minutes for which no gap is an incident
}

func (spec *Spec) collapseOf(u *usual) collapse {
	if !spec.Presence {
		return collapse{plausible: min(u.floor, maxPlausibleRate), cluster: 1, mayDrop: true}
	}
	const (
		hourlyBatch = 75   // minutes; the events may be imported every hour
		burstMargin = 1.25 // the measured dispersion is limited
		minCluster  = 0.5
	)
	dispersion := u.variance / variance(u.value)
	cluster := max(dispersion*(1-u.floor), minCluster) // an event that almost always follows is rarely missing by chance
	if spec.Bursts {
		cluster = burstMargin * dispersion
	}
	return collapse{plausible: u.floor, cluster: cluster, patience: hourlyBatch}
}

// watchCollapse looks for a rate that has fallen to almost zero.
func (d *detector) watchCollapse(latest evidence, c collapse) {
	minute := latest.since
	latest.tolerance = latest.count * c.plausible // this test uses the field for the plausible failures
	if d.incident.isOpen() && d.incident.hasResumed(&latest, c.cluster) {
		d.close(minute)
		return
	}
	current, earlier := &d.runs[0].evidence, &d.runs[1].evidence
	current.add(&latest)
	level := 1.0
	if c.mayDrop { // a rate that has settled on a lower level must collapse from that level
		level = min(2*(earlier.observed+1)/(earlier.tolerance+1), 1)
	}
	missing := collapseShare*level*current.tolerance - current.observed
	if missing <= 0 {
		earlier.fade(current)
		*current = evidence{}
	}
	lasted := min(float64(minute-current.since)/minutesPerHour, 1) // a busy bot can afford to wait
	if minute-current.since < c.patience {
		lasted = 0
	}
	d.report(minute, lasted*max(missing, 0)/(collapseLimit*c.cluster), current)
}

// fade adds the failures of later observations, and gradually forgets the earlier ones.
func (e *evidence) fade(later *evidence) {
	const memory = 60 // plausible failures
	kept := math.Exp(-later.tolerance / memory)
	e.observed = kept*e.observed + later.observed
	e.tolerance = kept*e.tolerance + later.tolerance
}

// hasResumed reports whether the failures have returned, or their absence has become usual.
func (in *incident) hasResumed(latest *evidence, cluster float64) bool {
	r := &in.recovery
	r.add(latest)
	returned := r.observed - 2*collapseShare*r.tolerance
	if returned < 0 {
		in.relapse()
	}
	isUsual := r.span > maxIdle
	return returned > resumeLimit*cluster || isUsual
}

// withoutSurge returns how many of the latest observations lie within a generous limit for their hour. A broadcast brings many short
// chats without ratings or LLM calls, but these events are missing only if there are also fewer than on other days.
func (s *Subject) withoutSurge(latest uint32) uint32 {
	const factor, spare = 2, 10
	p := s.profile
	hour := minuteOf(s.last) / minutesPerHour
	usual := make([]float64, 0, 3)
	for _, ago := range [...]int64{hoursPerDay, 2 * hoursPerDay, hoursPerWeek} {
		if hour-ago >= p.firstHour() {
			usual = append(usual, float64(p.at(hour-ago).count))
		}
	}
	if len(usual) == 0 {
		return latest
	}
	surplus := float64(p.at(hour).count) - (factor*lowMedian(usual) + spare)
	return latest - uint32(min(max(surplus, 0), float64(latest)))
}

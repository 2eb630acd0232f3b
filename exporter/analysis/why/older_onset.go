package why

import "time"

// compareAcrossGaps is like compare, but also finds a problem that was already present in the earlier
// Periods. The compare method uses those periods only as a baseline, so a problem that has lasted for days would
// look normal.
func (c *Cases) compareAcrossGaps(cases []judgedCase, from, until time.Time) Answer {
	best := c.compare(cases, from, until)
	foundOnset := best.Causes != nil && !best.MayBeOlder
	if !from.IsZero() || foundOnset {
		return best
	}
	// The split between healthy and affected periods gives the largest rise, provided that no affected period is left out as an outage.
	rise := func(a *Answer) float64 {
		before := a.Before
		for _, o := range a.Outages {
			before = before.Plus(o.Share)
		}
		return a.Now.Percent() - before.Percent()
	}
	for i := len(c.Periods) - 2; i > 0; i-- {
		a := c.compare(cases, c.Periods[i].From, until)
		if a.Causes == nil || best.follows(&a) {
			continue
		}
		if best.Causes == nil || rise(&a) > rise(&best) {
			best = a
			best.MayBeOlder = true
		}
	}
	return best
}

package verdict

import (
	"maps"
	"math"
	"slices"
	"time"
)

// collapseFactor is the number of severe changes that separate a broken bot from a working bot.
const collapseFactor = 2

// outages holds the slots in which a KPI was unusually bad, by the start of their period. The two sides of a canary start
// together, so they share their slots.
type outages map[int64]slotSet

func (o outages) in(p *period) slotSet { return o[p.From.UnixNano()] }

func (o outages) add(p *period, slots slotSet) { o[p.From.UnixNano()] |= slots }

// without returns a copy of the KPI that ignores the chats of the outages.
func (k *kpi) without(o outages) *kpi {
	result := *k
	result.skipped = maps.Clone(o)
	return &result
}

// findSharedOutages returns the outages that show in failures or response times. They distort the other KPIs too, and can even
// improve them, because failed calls are cheap and fast.
func (c *comparer) findSharedOutages(t Tolerances) outages {
	failures := outages{}
	kpis := c.mainKPIs(t)
	for i := range kpis {
		if !kpis[i].showsFailure {
			continue
		}
		for start, slots := range c.findOutages(&kpis[i], nil) {
			failures[start] |= slots
		}
	}
	return c.findOutages(new(c.mean(responseTime, t.Latency, minLatencyChange)), failures)
}

// findOutages returns the hours and the whole periods in which a KPI was far worse than in the rest of the baseline. The result
// includes the shared outages, unless they cannot have improved the KPI or nothing else remains.
func (c *comparer) findOutages(k *kpi, shared outages) outages {
	found := outages{}
	hasRest := slices.ContainsFunc(c.baseline, func(p *period) bool { return !p.blank && shared.in(p) != allSlots })
	if hasRest && !k.showsFailure {
		maps.Copy(found, shared)
	}
	c.addBadHours(k.without(found), found)
	k = k.without(found)
	now := k.measure(c.new, nil)
	if now.total == 0 {
		return nil
	}
	for _, day := range c.measureBaseline(k).badDays(&now, c.previousRelease) {
		found.add(day.period, allSlots)
	}
	return found
}

func (p *periods) measureBaseline(k *kpi) baseline {
	b := baseline{k: k}
	for _, earlier := range p.baseline {
		if m := k.measure(earlier, nil); m.total > 0 {
			b.days = append(b.days, m)
		}
	}
	return b
}

// addBadHours adds the bad runs of each baseline period to found. A run that is bad in most periods, such as a night without
// human agents, is left out of all periods, so that the remaining hours stay comparable. It stays if it is the usual level of the
// new period's kind of day.
func (p *periods) addBadHours(k *kpi, found outages) {
	now := k.timeline(new(k.measure(p.new, nil)))
	var lines []*timeline
	for _, day := range p.measureBaseline(k).days {
		lines = append(lines, k.timeline(&day))
	}
	for _, line := range lines {
		others := slices.DeleteFunc(slices.Clone(lines), func(other *timeline) bool {
			return other == line || !sameKindOfDay(other.period, p.new)
		})
		if len(others) == 0 {
			others = append(others, now)
		}
		for _, run := range line.badRuns() {
			switch {
			case line.isWeeklyRhythm(run, now):
			case !line.recursIn(others, run):
				found.add(line.period, run)
			case line.hasBothKindsOfDay() && !sameKindOfDay(line.period, p.new): // the run is the period's weekend or its working days
			case !line.isStandard(run, now):
				for _, other := range p.all() {
					found.add(other, run)
				}
			}
		}
	}
}

// evidence returns by how many standard errors a is worse than b, or 0 unless it is notably worse.
func (k *kpi) evidence(a, b *measurement) float64 {
	if !k.isNotablyWorse(b.value, a.value) {
		return 0
	}
	z := k.scale.to(b.value, b.n)
	daily := k.scale.dailyVariation(z)
	standardError := math.Sqrt(k.scale.variance(a.n) + k.scale.variance(b.n) + 2*daily*daily)
	return k.badDirection() * (k.scale.to(a.value, a.n) - z) / standardError
}

func (k *kpi) isFarWorse(a, b *measurement) bool { return k.evidence(a, b) > outlierLimit }

func (k *kpi) isCollapse(a, b *measurement) bool {
	return k.isFarWorse(a, b) && math.Abs(a.value-b.value) > collapseFactor*k.scale.severe(b.value)
}

// badDays returns the days that are far worse than the best days. Unlike typical, it finds them even if they are half of the
// baseline or more. It spares a worse level that has become the bot's standard.
func (b baseline) badDays(now *measurement, previousRelease time.Time) []measurement {
	if len(b.days) < 2 {
		return nil
	}
	best := b.clusters()[0].middleDay()
	// A release that continues a level is no worse for it, but a release that is much better shows that the level was an outage.
	mayBeStandard := func(level *measurement) bool {
		isBroken := b.k.showsFailure && b.k.isCollapse(level, best)
		return !isBroken && !b.k.isFarWorse(level, now)
	}
	like := b.preferDaysLike(now.period)
	if level := like.clusters()[0].middleDay(); !b.k.isCollapse(level, best) || mayBeStandard(level) {
		b = like
	}
	var bad []measurement
	for i, cluster := range b.clusters() {
		isMajority := 2*len(cluster.days) > len(b.days)
		switch {
		case i == 0, isMajority && b.k.twoSided, b.isDominatedBy(cluster, previousRelease) && mayBeStandard(cluster.middleDay()):
			bad = nil
		default:
			bad = append(bad, cluster.days...)
		}
	}
	return bad
}

// clusters sorts the days from the best to the worst, and divides them wherever a day is far worse than the day before it.
func (b baseline) clusters() (list []baseline) {
	sorted := b.bestFirst()
	start := 0
	for end := 1; end <= len(sorted); end++ {
		if end == len(sorted) || b.k.isFarWorse(&sorted[end], &sorted[end-1]) {
			list = append(list, baseline{b.k, sorted[start:end]})
			start = end
		}
	}
	return list
}

// isDominatedBy reports whether a cluster has more than two thirds of the days, or the latest days in a row. After an earlier
// release, the days since that release are enough.
func (b baseline) isDominatedBy(cluster baseline, previousRelease time.Time) bool {
	if 3*len(cluster.days) > 2*len(b.days) {
		return true
	}
	run := slices.IndexFunc(b.days, func(day measurement) bool { return !slices.Contains(cluster.days, day) })
	sinceRelease := slices.IndexFunc(b.days, func(day measurement) bool { return day.From.Before(previousRelease) })
	return run >= minBadRun || (sinceRelease > 0 && run >= sinceRelease)
}

package verdict

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

func (k *kpi) format(value float64) string { return report.FormatValue(k.Unit, value) }

// testFunc tests a KPI, and reports whether the KPI is measured.
type testFunc func(k *kpi, alpha float64) (test, bool)

// testOrdinary repeats a test without the outages of the baseline. It returns false if there were none.
func (c *comparer) testOrdinary(k *kpi, alpha float64, run testFunc) (test, bool) {
	if dayBefore := c.beforeOutageOfOldVersion(k); dayBefore != nil {
		return dayBefore.testKPI(k, nil, 0, alpha)
	}
	found := c.findOutages(k, c.outages)
	if len(found) == 0 {
		return test{}, false
	}
	ordinary := k.without(found)
	if k.rebuild != nil {
		ordinary = new(k.rebuild(found))
	}
	t, ok := run(ordinary, alpha)
	t.partial = found.in(c.new) != 0
	return t, ok
}

// beforeOutageOfOldVersion returns a comparison of a canary with the day before, if the old version has since been far worse than
// both. Otherwise it returns nil.
func (c *comparer) beforeOutageOfOldVersion(k *kpi) *comparer {
	if !c.canary || c.routing != nil {
		return nil
	}
	old := k.measure(c.baseline[0], nil)
	now := k.measure(c.new, nil)
	before := k.measure(c.earlier[0], nil)
	if min(old.total, now.total, before.total) == 0 || !k.isFarWorse(&old, &now) || !k.isFarWorse(&old, &before) {
		return nil
	}
	return c.within(&periods{new: c.new, baseline: c.earlier})
}

// testWorstReading returns the test without the outages of the baseline if only that test finds the KPI worse.
func (c *comparer) testWorstReading(k *kpi, alpha float64) (test, bool) {
	t, ok := c.testAdjusted(k, alpha)
	if !ok || t.Assessment == Worse {
		return t, ok
	}
	if ordinary, found := c.testOrdinary(k, alpha, c.testAdjusted); found && ordinary.Assessment == Worse {
		return ordinary, true
	}
	return t, true
}

// reviewOutages checks a test against the ordinary hours of the baseline, and returns the test that counts. The data does not say
// whether the bad hours are an exception or the bot's usual variation, so they can neither fail nor clear a KPI.
func (c *comparer) reviewOutages(k *kpi, t test, alpha float64) test {
	// An outage lowers this rate, because users then repeat themselves or ask for a human agent.
	isSingleMessageRate := k.Name == chats.SingleMessageRate.Name
	if t.Assessment == Worse && !isSingleMessageRate {
		return t
	}
	ordinary, found := c.testOrdinary(k, alpha, c.testBothMixes)
	onlyDoubts := k.doubt != "" || k.neverFails || isSingleMessageRate
	switch {
	case !found, t.Assessment == Worse && ordinary.partial:
	case t.Assessment == Worse:
		return ordinary
	case onlyDoubts && ordinary.Assessment == Worse, ordinary.readings != "":
		return ordinary
	case !onlyDoubts && (ordinary.Assessment == Worse || ordinary.undecided || ordinary.suspect):
		ordinary.readings = fmt.Sprintf("%s went from %s to %s if the unusually bad hours of the baseline are left out, and from %s to %s "+
			"otherwise. Either those hours were an outage and the release is worse, or the bot often varies that much.",
			k.Name, k.format(ordinary.Old), k.format(ordinary.New), k.format(t.Old), k.format(t.New))
		if ordinary.Assessment == Worse {
			ordinary.Assessment = Changed
		}
		return ordinary
	case t.Assessment == Better:
		t.Change = ordinary.Change
	case ordinary.Assessment == NotSignificant && !ordinary.partial && !t.undecided && !t.suspect:
		t.Change = ordinary.Change
		t.samplingMargin = min(t.samplingMargin, ordinary.samplingMargin)
	}
	return t
}

// testBothMixes tests a KPI with and without the adjustment for the mix. The mix can explain a difference, but the release may have
// changed the mix, for example by assigning other topics. Only the mix of bots is beyond its reach.
func (c *comparer) testBothMixes(k *kpi, alpha float64) (test, bool) {
	t, ok := c.testAdjusted(k, alpha)
	// A canary's test has been reviewed by unevenCanary.
	if !ok || t.Assessment == Worse || len(c.strata.parent) <= 1 || c.pooled || c.canary {
		return t, ok
	}
	raw, _ := c.testKPI(k, nil, 0, alpha)
	harm := k.harm(&raw)
	severe := k.scale.severe(raw.Old)
	if raw.Assessment == Worse && harm > severe && harm-raw.Margin > severe/2 {
		return raw, true
	}
	t.suspect = t.suspect || raw.suspect
	isUnexplained := raw.Assessment == Worse || (raw.undecided && !t.undecided)
	if isUnexplained && k.isNotablyWorse(raw.Old, raw.New) {
		t.readings = mixReadings(k, &raw, &t, "topics, languages, channels or segments", "other chats came in")
	}
	t.limitPraise(k, &raw)
	return t, true
}

// mixReadings describes a KPI that is worse unless it is adjusted for the mix.
func mixReadings(k *kpi, plain, adjusted *test, dimensions, otherCause string) string {
	return fmt.Sprintf("%s went from %s to %s, but the baseline would have had %s with the same mix of %s. Either the release "+
		"changed that mix and is worse, or %s and the release is not at fault.",
		k.Name, k.format(plain.Old), k.format(plain.New), k.format(adjusted.Old), dimensions, otherCause)
}

// limitPraise keeps a KPI from being called better if it is significantly worse without the adjustment for the mix.
func (t *test) limitPraise(k *kpi, plain *test) {
	if t.Assessment == Better && k.harm(plain) > plain.Margin {
		t.Assessment = Changed
	}
}

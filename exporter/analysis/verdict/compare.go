package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	// These are the accepted probabilities of a false alarm, summed over all bots.
	containmentAlpha = 0.012
	otherKPIsAlpha   = 0.008 // shared by all other KPIs

	doubtAlpha       = 0.01 // a severe change needs only this much evidence to prevent an approval
	detectableChange = 0.05 // margin of sampling error that containment may have in an approved release
	sufficientZ      = 2.25 // standard errors in that margin
	mixZ             = 2    // standard errors from which an adjustment for the mix is more than chance
	minUsers         = 50   // users needed on each side to approve a release
	// minBaselineDays is the number of typical days that show how much a KPI varies between days.
	minBaselineDays = 4
)

// comparer compares one group of chats, which is either one bot or all bots together.
type comparer struct {
	*Collector
	*periods
	Comparison
	strata          strata
	previousRelease time.Time     // zero if unknown
	pooled          bool          // the group has several bots
	differs         *difference   // nil if the sides served comparable traffic
	routing         routing       // nil unless a canary got another mix of users
	uneven          *unevenCanary // nil if routing is nil
	outages         outages       // see findSharedOutages
}

// test is the outcome of comparing one KPI.
type test struct {
	Change
	suspect        bool    // the change is severe and probably real, although it may not be significant
	undecided      bool    // the change exceeds its sampling error, but the baseline is too short to tell it from a bad day
	confounded     bool    // the KPI is worse, and it is unclear whether the different traffic is the reason
	declined       bool    // the KPI is worse than before in the groups that only the canary serves
	partial        bool    // some hours of the new period are left out
	readings       string  // describes the two readings of the data, if only one of them shows harm
	mixMargin      float64 // the margin of error of the adjustment for the mix
	samplingMargin float64 // the margin of error without the variation between days
	users          float64 // on the smaller side
}

// badDirection returns 1 if high values are bad, and -1 if low values are bad.
func (k *kpi) badDirection() float64 { return 1 - 2*oneIf(k.LowIsBad) }

// harm returns the change for the worse, which is negative for an improvement.
func (k *kpi) harm(t *test) float64 { return k.badDirection() * t.Difference }

// notable returns the size from which a change raises a doubt, although the mix of chats may explain it.
func (k *kpi) notable(old float64) float64 { return k.scale.severe(old) / 3 }

// isNotablyWorse reports whether a change for the worse is notable, or doubles a rare failure.
func (k *kpi) isNotablyWorse(old, now float64) bool {
	harm := k.badDirection() * (now - old)
	doubles := k.Unit == collectors.UnitRatio && harm >= max(min(old, 1-old), minGreatChange)
	return harm > k.notable(old) || doubles
}

// compare judges the group. The budget is its share of the accepted false alarms.
func (c *comparer) compare(t Tolerances, budget float64) Comparison {
	c.Comparison = Comparison{KPIs: []Change{}, NotMeasured: []string{}, Doubts: []string{}}
	c.Comparison.Old, c.Comparison.New = c.chats()
	c.differs = c.difference()
	if c.differs != nil && !c.pooled {
		c.doubt("", "%s", c.differs.reason)
	}
	if c.canary {
		c.adjustForRouting()
	} else {
		c.strata = stratify(c.periods, c.rate(containment, 0), true)
	}
	c.ChatsNeeded = max(minUsers, c.Comparison.New)
	c.outages = c.findSharedOutages(t)
	kpis := c.kpis(t)
	// Guards have tolerances so wide that chance rarely exceeds them, so they need no share of their own.
	others := 1
	for i := range kpis[1:] {
		others += int(oneIf(!kpis[i+1].guard))
	}
	alpha := budget * otherKPIsAlpha / float64(others)
	result := c.compareKPI(&kpis[0], budget*containmentAlpha)
	if result.users >= minUsers {
		excess := result.samplingMargin / detectableChange
		c.ChatsNeeded = max(0, int(math.Ceil(float64(c.Comparison.New)*(excess*excess-1))))
	}
	for i := range kpis[1:] {
		c.compareKPI(&kpis[i+1], alpha)
	}
	if c.canary {
		c.checkSharedSilence()
	} else {
		c.compareVolume(alpha)
	}
	c.judgeSingleMessages()
	c.compareUnknownDirections(budget)
	c.checkLatestReplies()
	isWorse := slices.ContainsFunc(c.KPIs, func(k Change) bool { return k.Assessment == Worse })
	if !isWorse && !c.pooled {
		c.compareGroups(t, budget)
		c.checkLostUsers()
	}
	switch {
	case isWorse:
		c.Verdict = Worse
		c.ChatsNeeded = 0
	case c.ChatsNeeded > 0:
		c.Verdict = TooFewChats
		c.MoreChatsMayHelp = true
	case len(c.Doubts) > 0 || c.NoCommonUsers:
		c.Verdict = TooFewChats
		c.ChatsNeeded = c.Comparison.New
	default:
		c.Verdict = MayStay
	}
	return c.Comparison
}

// compareKPI compares a KPI and records the outcome. It returns a zero test if the KPI is not measured.
func (c *comparer) compareKPI(k *kpi, alpha float64) test {
	t, ok := c.testBothMixes(k, alpha)
	if !ok {
		if !k.guard {
			c.NotMeasured = append(c.NotMeasured, k.Name)
		}
		return t
	}
	t = c.reviewOutages(k, t, alpha)
	t = c.reviewAgainstWorkingDays(k, t, alpha)
	c.reviewPossibleDayOff(k, &t, func(day *period) (test, bool) { return c.testAgainst([]*period{day}, k, alpha) })
	if t.Assessment == Worse && c.differs != nil && !c.isWorseForSameTraffic(k, alpha) {
		t.Assessment = Changed
		t.confounded = true
	}
	if t.readings != "" {
		c.doubt(k.Name, "%s", t.readings)
	} else if t.confounded {
		c.passingDoubt("", "%s is worse, but the different traffic may be the reason.", k.Name)
	}
	if t.declined {
		c.doubt(k.Name, "%s is worse than on the day before for the users that only the new release serves.", k.Name)
	}
	c.record(k, &t)
	if !k.guard {
		c.explainAdjustments(k, &t)
	}
	return t
}

// isWorseForSameTraffic reports whether a KPI is also worse in the chats that have a counterpart on the other side.
func (c *comparer) isWorseForSameTraffic(k *kpi, alpha float64) bool {
	same := c.only(c.differs.hasCounterpart)
	if same == nil {
		return false
	}
	t, ok := c.within(same).testKPI(k, nil, 0, alpha)
	return ok && t.Assessment == Worse
}

// record lists the outcome of a test, and raises a doubt if the test does not rule out harm.
func (c *comparer) record(k *kpi, t *test) {
	isSevere := math.Abs(t.Difference) >= k.scale.severe(t.Old)
	switch {
	case k.doubt != "":
		isRealImprovement := k.Name == chats.ChatsWithFallback.Name && c.ratingsImproved()
		if t.Assessment == Worse && !isRealImprovement {
			c.doubt(k.Name, "%s", k.doubt)
		}
		return
	case t.Assessment == Worse && k.neverFails:
		t.Assessment = Changed
		c.doubt(k.Name, "%s got much worse. Check whether the release caused that.", k.Name)
	case t.Assessment == Worse, t.Assessment == Changed, t.readings != "":
	case k.Name == chats.SingleMessageRate.Name: // even a significant rise is only a doubt
	case t.Assessment == WithinTolerance && isSevere && k.guard && !k.detectsStop && !k.neverFails:
		c.doubt(k.Name, "%s got much worse, but not enough to fail the release.", k.Name)
	case t.suspect:
		c.passingDoubt(k.Name, "%s looks much worse, but the change is within its margin of error.", k.Name)
	case t.undecided:
		c.passingDoubt(k.Name, "%s is worse than chance explains, and there are too few earlier days to tell whether that is a usual "+
			"change from day to day.", k.Name)
	case k.guard && t.Assessment != WithinTolerance:
		if !k.detectsStop {
			c.Passed = append(c.Passed, t.Change)
		}
		return
	}
	c.KPIs = append(c.KPIs, t.Change)
}

// doubt adds a doubt. The question is the argument with which the why command investigates it, or "".
func (c *Comparison) doubt(question, format string, args ...any) {
	c.Doubts = append(c.Doubts, fmt.Sprintf(format, args...))
	c.Question = cmp.Or(c.Question, question)
}

// passingDoubt adds a doubt that more chats may resolve.
func (c *Comparison) passingDoubt(question, format string, args ...any) {
	c.doubt(question, format, args...)
	c.MoreChatsMayHelp = true
}

// testAdjusted tests a KPI against a baseline that is adjusted to the new period's mix of strata.
func (c *comparer) testAdjusted(k *kpi, alpha float64) (test, bool) {
	var predictions []float64
	var inflation float64
	if len(c.strata.parent) > 1 {
		predictions, inflation = c.strata.predict(k, c.periods)
	}
	t, ok := c.testKPI(k, predictions, inflation, alpha)
	if ok && c.uneven != nil {
		t = c.uneven.review(k, t, alpha)
	}
	return t, ok
}

// testKPI measures a KPI in all periods and tests the difference. With predictions, the baseline is
// adjusted to the mix of chats in the new period.
func (c *comparer) testKPI(k *kpi, predictions []float64, inflation, alpha float64) (test, bool) {
	now := k.measure(c.new, predictions)
	b := baseline{k: k}
	reported := !k.optional || now.value > 0
	for _, p := range c.baseline {
		if m := k.measure(p, predictions); m.total > 0 {
			reported = reported || m.value > 0
			m.value = k.scale.clamp(m.value + now.expected - m.expected)
			b.days = append(b.days, m)
		}
	}
	if now.total == 0 || len(b.days) == 0 || !reported {
		return test{}, false
	}
	return c.test(b.typical(c.new, c.previousRelease), &now, inflation, alpha), true
}

// test compares a measurement with its baseline.
func (c *comparer) test(b baseline, now *measurement, inflation, alpha float64) test {
	k := b.k
	quantile := normalQuantile(alpha)
	daily := 0.0
	defaultDaily := 0.0
	if !c.canary {
		daily = b.dailyVariance()
		defaultDaily = b.middle().dailyVariance()
		if len(b.days) > 1 {
			quantile = tQuantile(alpha, float64(len(b.days)+priorFreedom))
		}
	}
	sampling := k.scale.variance(now.n) + inflation*b.level(0).variance
	// margin returns how far from a level the new value must be in the given direction.
	margin := func(l level, direction, quantile, daily float64) float64 {
		return math.Abs(k.scale.from(l.z+direction*quantile*math.Sqrt(l.variance+daily+sampling), now.n) - l.value)
	}
	old := b.level(daily)
	bad := k.badDirection()
	t := test{users: min(old.users, now.users), samplingMargin: margin(b.level(0), bad, sufficientZ, 0), Change: Change{
		KPI: k.KPI, JSONKey: k.Key(), Old: old.value, New: now.value, Difference: now.value - old.value,
		Margin: margin(old, bad, quantile, daily), Tolerance: k.tolerance(old.value), Assessment: NotSignificant,
	}}
	mixError := mixZ * math.Sqrt(inflation*old.variance)
	t.mixMargin = math.Abs(k.scale.from(old.z-bad*mixError, now.n) - k.scale.from(old.z, now.n))
	harm := k.harm(&t)
	if harm < 0 {
		t.Margin = max(t.Margin, margin(old, -bad, quantile, daily))
	}
	switch {
	case -harm > t.Margin:
		t.Assessment = Better
	case harm > max(t.Margin, t.Tolerance):
		t.Assessment = Worse
	case harm > t.Margin:
		t.Assessment = WithinTolerance
	}
	exceedsChance := func(l level) bool {
		return bad*(now.value-l.value) > max(k.tolerance(l.value), margin(l, bad, normalQuantile(alpha), 0))
	}
	// One bad day can move the mean of a few days a lot, so a notable change from their median counts too. If the days
	// differ only by chance, however, the better of two days is a lucky day, and their mean is the right standard.
	middle := b.middle().level(0)
	exceedsMiddle := !k.twoSided && b.hasBadDay() && k.isNotablyWorse(middle.value, now.value) && exceedsChance(middle)
	isShort := !c.canary && len(b.days) < minBaselineDays
	t.undecided = isShort && (exceedsChance(b.level(0)) || exceedsMiddle)
	// An erratic baseline widens the margin without limit, so also compare with its median day alone.
	usual := b.middle().level(defaultDaily)
	doubtMargin := margin(usual, bad, normalQuantile(doubtAlpha), defaultDaily)
	t.suspect = bad*(now.value-usual.value) > max(k.scale.severe(usual.value), k.tolerance(usual.value), doubtMargin)
	return t
}

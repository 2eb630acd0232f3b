package verdict

import (
	"maps"
	"math"
	"slices"
)

// These are shares of a severe change. For a rate, they are ten percentage points and one percentage point.
const (
	maxHiddenHarm  = 2.0 / 3  // an adjustment is imprecise unless it rules out this much harm
	negligibleHarm = 1.0 / 15 // an imprecise adjustment excuses a worse KPI only if at most this much harm remains
)

// unevenCanary holds further comparisons for a canary that got another mix of users. Adjusting for the mix is not enough, because it
// is imprecise if the sides have few chats in common, and says nothing about the groups that only the canary serves.
type unevenCanary struct {
	plain   *comparer // all chats, without an adjustment for the routing
	common  *comparer // the groups that both versions serve; nil if there are none
	earlier *comparer // the other groups, against their chats before the canary started; nil if those are too few

	unproven  routing // the dimensions whose shift may be the release's own doing
	flattered bool    // the mix alone makes failures rarer
}

// adjustForRouting sets the strata of a canary, and prepares the further comparisons if its mix of users differs.
func (c *comparer) adjustForRouting() {
	groups := []*periods{c.periods}
	if c.pooled {
		groups = slices.AppendSeq(groups, maps.Values(c.split((*sample).bot)))
	}
	c.routing = findRouting(groups...)
	c.strata = c.routed(c.periods, c.routing).strata
	if c.routing == nil {
		return
	}
	// Each comparison needs its own copy of the samples, because they store their strata.
	c.uneven = &unevenCanary{plain: c.routed(c.only(func(*sample) bool { return true }), nil)}
	c.uneven.unproven = slices.DeleteFunc(slices.Clone(c.routing), c.provesRouting)
	exclusive := c.routing.exclusiveChats(c.periods)
	hasStandard := false
	if common := c.only(func(s *sample) bool { return !exclusive(s) }); common != nil {
		hasStandard = common.hasEnoughChats()
		c.uneven.common = c.routed(common, c.routing)
	}
	if own := c.only(exclusive); own != nil {
		own.baseline = own.earlier
		if own.hasEnoughChats() {
			hasStandard = true
			c.uneven.earlier = c.routed(own, c.routing)
		}
	}
	c.NoCommonUsers = !c.pooled && !hasStandard && c.mixDifference() != nil
}

// routed returns a comparer for some of the chats that adjusts for the mix of bots and for the routing.
func (c *comparer) routed(p *periods, r routing) *comparer {
	contained := c.rate(containment, 0)
	result := c.within(p)
	result.strata = stratify(p, contained, false)
	for _, d := range r {
		result.strata.subdivide(p, d, contained)
	}
	return result
}

// review checks the adjusted test of a KPI against the further comparisons, and returns the test that counts.
func (u *unevenCanary) review(k *kpi, adjusted test, alpha float64) test {
	if adjusted.Assessment == Worse {
		return u.reviewGroups(k, adjusted, alpha)
	}
	plain, _ := u.plain.testAdjusted(k, alpha)
	t := u.reviewGroups(k, reviewAdjustment(k, adjusted, &plain), alpha)
	t.limitPraise(k, &plain)
	if k.showsFailure && plain.Assessment == Better && adjusted.Assessment != Better {
		u.flattered = true
	}
	if len(u.unproven) == 0 || t.Assessment == Worse {
		return t
	}
	t.suspect = t.suspect || plain.suspect
	if plain.Assessment == Worse {
		t.readings = mixReadings(k, &plain, &adjusted, u.unproven.String(), "it was routed other users")
	}
	return t
}

// reviewGroups checks a test against the groups that both versions serve, and against the day before for the other groups.
func (u *unevenCanary) reviewGroups(k *kpi, t test, alpha float64) test {
	var common test
	if u.common != nil {
		common, _ = u.common.testAdjusted(k, alpha)
	}
	if common.Assessment == Worse && t.Assessment != Worse {
		return common
	}
	t.suspect = t.suspect || common.suspect
	if common.Assessment == Worse || u.earlier == nil {
		return t
	}
	// Days differ, so the earlier chats can neither fail nor clear a KPI.
	earlier, ok := u.earlier.testAdjusted(k, alpha)
	if !ok {
		return t
	}
	if t.Assessment != Worse {
		t.declined = earlier.Assessment == Worse && k.harm(&earlier) > k.notable(earlier.Old)
	} else if earlier.Assessment != Worse && k.harm(&earlier) < k.harm(&t)/2 {
		t.Assessment = Changed
		t.confounded = true
	}
	return t
}

// reviewAdjustment accepts the mix as the reason for a worse KPI only if the old version's chats prove that the groups differ.
func reviewAdjustment(k *kpi, t test, plain *test) test {
	remaining := k.harm(&t)
	explained := k.harm(plain) - remaining
	severe := k.scale.severe(t.Old)
	mayHideHarm := remaining+t.samplingMargin >= maxHiddenHarm*severe
	if math.Abs(explained) > t.mixMargin {
		limit := max(plain.Margin, k.notable(t.Old))
		if plain.Assessment == Worse && mayHideHarm {
			limit = negligibleHarm * severe
		}
		t.confounded = remaining > max(limit, t.Tolerance)
		return t
	}
	if plain.Assessment == Worse && explained < remaining {
		return *plain
	}
	t.confounded = plain.Assessment == Worse
	t.suspect = t.suspect || plain.suspect
	// If the groups look alike and cannot hide much harm, an uneven split needs no more chats than an even split.
	if remaining <= plain.Margin && !mayHideHarm {
		t.samplingMargin = min(t.samplingMargin, plain.samplingMargin)
	}
	return t
}

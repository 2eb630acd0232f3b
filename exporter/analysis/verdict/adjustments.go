package verdict

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

const (
	// noticeable is the share of a severe change from which an adjustment is mentioned. For a rate, it is about two percentage points.
	noticeable = 0.15
	// sharedIDShare is the share of the chats from which one user ID probably stands for many people.
	sharedIDShare = 0.1
)

// plainValue returns the value of a KPI if all chats count equally, as they do in the metrics.
func (k *kpi) plainValue(list ...*period) float64 {
	var numerator, denominator float64
	for _, p := range list {
		for _, t := range p.termsOf(k) {
			numerator += t.numerator
			denominator += t.denominator
		}
	}
	return numerator / denominator
}

// explainAdjustments adds a note if the compared values differ noticeably from the plain values. It raises a doubt if the low weight
// of one user ID hides harm, unless that ID looks like a passing automated client.
func (c *comparer) explainAdjustments(k *kpi, t *test) {
	old := k.plainValue(c.baseline...)
	now := k.plainValue(c.new)
	limit := noticeable * k.scale.severe(t.Old)
	weighted := math.Abs(now-t.New) > limit
	adjusted := weighted || math.Abs(old-t.Old) > limit
	if limit == 0 || !adjusted {
		return
	}
	values := fmt.Sprintf("%s is %s in the baseline and %s in the release if all chats count equally", k.Name, k.format(old), k.format(now))
	hidesHarm := t.Assessment != Worse && k.badDirection()*(now-old) > max(t.Margin, t.Tolerance)
	if weighted && hidesHarm && c.hasSharedID() {
		c.doubt(k.Name, "%s. One user ID has many of these chats. Check whether it stands for many people.", values)
		return
	}
	c.Notes = append(c.Notes, values+".")
}

// hasSharedID reports whether the most active user of the new period has a large share of the chats, or is in the baseline too.
func (p *periods) hasSharedID() bool {
	busiest := slices.MinFunc(p.new.samples, func(a, b sample) int { return cmp.Compare(a.weight, b.weight) })
	if maxUserChats/busiest.weight >= sharedIDShare*float64(len(p.new.samples)) {
		return true
	}
	return slices.ContainsFunc(p.baseline, func(b *period) bool {
		return slices.ContainsFunc(b.samples, func(s sample) bool { return s.User == busiest.User })
	})
}

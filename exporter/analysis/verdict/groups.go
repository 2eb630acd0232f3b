package verdict

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	groupsAlpha     = 0.005 // accepted probability of a doubt by chance, summed over all bots, groups and KPIs
	minGroupChats   = 10    // on each side
	minUsualChats   = 20    // chats that a group must usually have before it is missed
	lostChatsFactor = 5     // a group is missed if it has this many times fewer chats than usual
	maxGroupsNamed  = 5
)

// userDimensions describe the user rather than the conversation, so a release does not choose their values.
var userDimensions = []chats.Dimension{chats.Segment, chats.Channel, chats.Language, chats.Device, chats.Browser}

// compareGroups raises a doubt for each group of users that is broken, such as a segment or a channel, because one group among
// many barely moves the totals. The group's own systems may be at fault, so that does not prove the release worse.
func (c *comparer) compareGroups(t Tolerances, budget float64) {
	groups := map[string]*periods{}
	usualChats := map[string]int{}
	var newGroups []string
	for _, d := range userDimensions {
		for name, group := range c.groupsOf(d) {
			groups[name] = group
			usualChats[name] = group.usualChats(d)
		}
		newGroups = append(newGroups, c.newGroupsOf(d)...)
	}
	// A group that no longer reports its handover requests would look like an improvement.
	requests := c.stopGuard(chats.ChatsWithKind.For(event.HandoverRequested.String()))
	kpis := append(c.mainKPIs(t), c.missedHandovers(), requests)
	alpha := budget * groupsAlpha / float64(len(groups)*len(kpis))
	limit := len(c.Doubts) + maxGroupsNamed
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		if len(c.Doubts) == limit {
			return
		}
		old, now := groups[name].chats()
		if usual := usualChats[name]; usual >= minUsualChats && now <= usual/lostChatsFactor {
			c.doubt(volumeName, "Apart from outages, the chats of the %s fell from at least %d on earlier days to %d. Either the "+
				"release fails for these users before they can chat, or they stayed away for another reason.", name, usual, now)
		} else if min(old, now) >= minGroupChats {
			c.compareGroup(name, groups[name], kpis, alpha)
		}
	}
	if newGroups == nil {
		return
	}
	ordinary := make([]kpi, len(kpis))
	overall := make([]measurement, len(kpis))
	for i := range kpis {
		ordinary[i] = *kpis[i].without(c.findOutages(&kpis[i], c.outages))
		overall[i] = ordinary[i].measure(c.baseline[0], nil)
	}
	slices.Sort(newGroups)
	for _, name := range newGroups {
		if len(c.Doubts) < limit {
			c.compareNewGroup(name, groups[name], ordinary, overall, alpha)
		}
	}
}

func groupName(d chats.Dimension, value string) string { return fmt.Sprintf("%s \"%s\"", d, value) }

// groupsOf returns the chats with each value of a dimension, under names such as `channel "web"`. It returns nil if the
// dimension does not divide the chats, or if the release no longer reports it.
func (p *periods) groupsOf(d chats.Dimension) map[string]*periods {
	counts, totals := p.countBy(d)
	if len(counts) < 2 || counts[""][1] == totals[1] {
		return nil
	}
	groups := map[string]*periods{}
	for value, group := range p.split(func(s *sample) string { return s.value(d) }) {
		if _, hasChats := counts[value]; hasChats && value != "" {
			groups[groupName(d, value)] = group
		}
	}
	return groups
}

// newGroupsOf returns the names of the groups that a canary serves, and the old version hardly does.
func (p *periods) newGroupsOf(d chats.Dimension) (names []string) {
	if !p.canary {
		return nil
	}
	counts, totals := p.countBy(d)
	// If the canary reports the dimension more often, the old version may have served the same group without naming it.
	newlyReported := counts[""][0]*totals[1]/totals[0] - counts[""][1]
	for value, n := range counts {
		mayBeUnreported := newlyReported > n[1]/2
		isNew := n[0] < minUsers && n[1] >= minGroupChats && isMostlyNew(n, totals)
		if value != "" && isNew && !mayBeUnreported {
			names = append(names, groupName(d, value))
		}
	}
	return names
}

// usualChats returns the lowest number of chats that a group had on the earlier days that are like the new one, or 0 if that is
// unknown. A day with less than half of the median counts as an outage.
func (p *periods) usualChats(d chats.Dimension) int {
	var counts []int
	for _, b := range p.baseline {
		if !b.blank && sameKindOfDay(b, p.new) {
			counts = append(counts, b.chats())
		}
	}
	slices.Sort(counts)
	// Customers and regions come and go, so they must have had their chats on most of several days.
	mayBeOccasional := d == chats.Segment || d == chats.Language
	if p.canary || len(counts) == 0 || (mayBeOccasional && len(counts) == 1) { // for a canary, see checkLostUsers
		return 0
	}
	middle := counts[len(counts)/2]
	if mayBeOccasional {
		middle = counts[(len(counts)-1)/2]
	}
	return counts[slices.IndexFunc(counts, func(n int) bool { return 2*n >= middle })]
}

// compareGroup raises a doubt for the first KPI that is severely worse in a group.
func (c *comparer) compareGroup(name string, group *periods, kpis []kpi, alpha float64) {
	adjusted := c.routed(group, c.routing)
	for i := range kpis {
		k := &kpis[i]
		t, ok := adjusted.testWorstReading(k, alpha)
		isSevere := k.detectsStop || math.Abs(t.Difference) >= k.scale.severe(t.Old)
		if ok && t.Assessment == Worse && isSevere {
			c.doubt(k.Name, "%s of the %s went from %s to %s.", k.Name, name, k.format(t.Old), k.format(t.New))
			return
		}
	}
}

// compareNewGroup raises a doubt for the first KPI that is notably worse in a group than in the old version overall, unless the old
// version's few chats in that group are similar.
func (c *comparer) compareNewGroup(name string, group *periods, kpis []kpi, overall []measurement, alpha float64) {
	for i := range kpis {
		k := &kpis[i]
		now := k.measure(group.new, nil)
		if now.total == 0 || overall[i].total == 0 {
			continue
		}
		t := c.test(baseline{k, overall[i : i+1]}, &now, 0, alpha)
		isSimilar := func(p *period) bool {
			old := k.measure(p, nil)
			return old.users >= minGroupChats && k.badDirection()*(now.value-old.value) < k.harm(&t)/2
		}
		isNotable := t.Assessment == Worse && k.harm(&t) > k.notable(t.Old)
		if isNotable && !isSimilar(group.baseline[0]) && !isSimilar(group.earlier[0]) {
			c.doubt(k.Name, "%s is %s for the %s, compared with %s for all chats of the old release.", k.Name,
				k.format(t.New), name, k.format(t.Old))
			return
		}
	}
}

// within returns a comparer for some of the chats.
func (c *comparer) within(p *periods) *comparer {
	return &comparer{Collector: c.Collector, periods: p, previousRelease: c.previousRelease, outages: c.outages}
}

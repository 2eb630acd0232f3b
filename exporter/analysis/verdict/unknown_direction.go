package verdict

import (
	"fmt"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	// unknownDirectionAlpha is the accepted probability of reporting a change by chance, summed over all bots and numbers.
	// Such a change never fails a release, so it takes nothing from the budget of the KPIs.
	unknownDirectionAlpha = 0.01

	// A change is great if it is severe, or if it doubles or halves a share and is at least minGreatChange.
	minGreatChange = 0.02
)

// compareUnknownDirections compares the numbers whose meaning the bot chooses: the scores and labels of evaluators, and custom events.
// A change can be the improvement that the release was made for, so even a great change is only a doubt.
func (c *comparer) compareUnknownDirections(budget float64) {
	// A new evaluator or custom event only shows that the release reports more, but an evaluator's new label is a change.
	list := slices.Concat(c.itemsOf(chats.ScoreByEvaluator), c.itemsOf(chats.LabelShare))
	for _, m := range c.itemsOf(chats.ChatsWithCustom) {
		if c.occurs(*m, c.baseline...) {
			list = append(list, m)
		}
	}
	doubted := map[string]bool{}
	for _, m := range list {
		// Each direction is tested as if it were the bad direction, and gets half of the number's budget.
		alpha := budget * unknownDirectionAlpha / float64(2*len(list))
		k := c.rate(*m, 0).asTwoSided()
		for _, falls := range []bool{false, true} {
			k.LowIsBad = falls
			t, ok := c.testWorstReading(&k, alpha)
			if !ok || t.Assessment != Worse {
				continue
			}
			t.Assessment = Changed
			c.KPIs = append(c.KPIs, t.Change)
			if subject := c.subjectOf(m); isGreat(&k, t.Old, t.New) && !doubted[subject] {
				doubted[subject] = true
				c.doubt(m.Name, "%s changed greatly. Check whether the release was meant to change it.", subject)
			}
			break
		}
	}
}

// subjectOf names the custom event or the evaluator of a measure. An evaluator's labels and its score change together.
func (c *comparer) subjectOf(m *chats.Measure) string {
	if m.PerChat == chats.ChatsWithCustom.PerChat {
		return fmt.Sprintf("The share of chats with the custom event %q", m.Item)
	}
	_, denominator := c.Counters(*m)
	return fmt.Sprintf("The result of the evaluator %q", c.ItemOf(denominator.ID))
}

func isGreat(k *kpi, old, now float64) bool {
	size := math.Abs(now - old)
	distanceToBound := min(old, now, 1-old, 1-now)
	return size >= min(k.scale.severe(old), max(distanceToBound, minGreatChange))
}

// judgeSingleMessages takes the verdict away from the share of the chats that end after one message, which rises both if users give
// up and if they get their answer at once. A rise is a doubt, unless the users' ratings have improved.
func (c *comparer) judgeSingleMessages() {
	if i := c.find(&chats.SingleMessageRate, Better); i >= 0 {
		c.KPIs[i].Assessment = Changed
	}
	i := c.find(&chats.SingleMessageRate, Worse)
	if i < 0 {
		return
	}
	c.KPIs[i].Assessment = Changed
	if !c.ratingsImproved() {
		c.doubt(c.KPIs[i].Name, "More chats end after one message. Check whether these users got their answer or gave up.")
	}
}

func (c *Comparison) ratingsImproved() bool {
	return c.find(&csatScore, Better) >= 0 || c.find(&positiveFeedback, Better) >= 0
}

// find returns the index of a measure in c.KPIs if it has the given assessment, and otherwise -1.
func (c *Comparison) find(m *chats.Measure, assessment string) int {
	return slices.IndexFunc(c.KPIs, func(k Change) bool { return k.Name == m.Name && k.Assessment == assessment })
}

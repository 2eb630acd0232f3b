package verdict

import (
	"fmt"
	"math"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
)

const (
	// maxCanaryShift is the share of the chats by which the traffic of two versions may differ.
	maxCanaryShift = 0.1
	// maxUnmatchedShare is the share of a release's chats that may have no counterpart in the baseline.
	maxUnmatchedShare = 0.25
	// A value has no counterpart if its share of the baseline is this many times smaller.
	unmatchedFactor = 5
)

// difference returns a sentence that says why the two sides are not comparable, or "" if they are.
func (c *comparer) difference() string {
	for _, d := range []struct {
		chats.Dimension
		of func(*sample) string
	}{
		{chats.Channel, func(s *sample) string { return s.channel }},
		{chats.Language, func(s *sample) string { return s.language }},
		{chats.Segment, func(s *sample) string { return c.Values[s.segment()].Name }},
	} {
		if c.mixDiffers(d.of) {
			return fmt.Sprintf("The release and its baseline are not comparable, because they served different %ss.", d.Dimension)
		}
	}
	if c.canary && c.shareAfterOldRelease() > 0.5 {
		return "The releases are not comparable, because most chats of the new release started after the last chat of the old release. " +
			"To compare with earlier days, use --from instead of --old and --new."
	}
	return ""
}

// mixDiffers reports whether the sides differ too much in an attribute. It ignores the chats without a value, because a release can
// start to report the attribute. The mix of earlier days can be adjusted, as long as the baseline has such chats at all.
func (c *comparer) mixDiffers(attribute func(*sample) string) bool {
	counts, totals := c.countBy(attribute)
	totals[0] -= counts[""][0]
	totals[1] -= counts[""][1]
	delete(counts, "")
	if min(totals[0], totals[1]) < minUsers {
		return false
	}
	var shifted, unmatched float64
	for _, n := range counts {
		old, now := n[0]/totals[0], n[1]/totals[1]
		if now < old || !isShift(n, totals) {
			continue
		}
		shifted += now - old
		if now > unmatchedFactor*old {
			unmatched += now
		}
	}
	return unmatched >= maxUnmatchedShare || c.canary && shifted >= maxCanaryShift
}

// countBy returns the numbers of chats in the baseline and in the new period, for each value of an attribute and in total.
func (p *periods) countBy(attribute func(*sample) string) (counts map[string][2]float64, totals [2]float64) {
	counts = map[string][2]float64{}
	for _, period := range p.all() {
		side := int(oneIf(period == p.new))
		for i := range period.samples {
			if !period.samples[i].owns {
				continue
			}
			value := attribute(&period.samples[i])
			n := counts[value]
			n[side]++
			counts[value] = n
			totals[side]++
		}
	}
	return counts, totals
}

// isShift reports whether the shares of a value on the two sides differ by more than four standard errors.
func isShift(n, totals [2]float64) bool {
	pooled := (n[0] + n[1]) / (totals[0] + totals[1])
	return math.Abs(n[1]/totals[1]-n[0]/totals[0]) >= 4*math.Sqrt(pooled*(1-pooled)*(1/totals[0]+1/totals[1]))
}

func (c *comparer) shareAfterOldRelease() float64 {
	old := c.baseline[0].samples
	if min(c.Comparison.Old, c.Comparison.New) < minUsers {
		return 0
	}
	var later float64
	for i := range c.new.samples {
		later += oneIf(c.new.samples[i].Start > old[len(old)-1].Start)
	}
	return later / float64(len(c.new.samples))
}

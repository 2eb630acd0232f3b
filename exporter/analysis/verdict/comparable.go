package verdict

import (
	"fmt"
	"math"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	// maxUnmatchedShare is the share of a release's chats that may have no counterpart in the baseline.
	maxUnmatchedShare = 0.25
	// A value has no counterpart if its share of the baseline is this many times smaller.
	unmatchedFactor = 5
	// maxLaterShare is the share of a version's chats that may start after the last chat of the other version.
	maxLaterShare    = 0.5
	minShiftEvidence = 4 // standard errors
)

// difference describes why the two sides are not comparable.
type difference struct {
	reason string
	// hasCounterpart reports whether the other side has chats like the given one.
	hasCounterpart func(*sample) bool
}

// difference returns nil if the sides are comparable.
func (p *periods) difference() *difference {
	if !p.canary {
		return p.mixDifference()
	}
	if !p.hasEnoughChats() {
		return nil
	}
	bothRanUntil := min(p.new.lastStart(), p.baseline[0].lastStart())
	if max(p.new.shareAfter(bothRanUntil), p.baseline[0].shareAfter(bothRanUntil)) <= maxLaterShare {
		return nil
	}
	return &difference{
		"The releases are not comparable, because most chats of one release started after the last chat of the other. " +
			"To compare with earlier days, use --from instead of --old and --new. To compare only the time in which both ran, set --to.",
		func(s *sample) bool { return s.Start <= bothRanUntil },
	}
}

// mixDifference returns nil unless many chats of the release have no counterpart in the baseline.
func (p *periods) mixDifference() *difference {
	for _, d := range userDimensions {
		if unmatched, differs := p.mixDiffers(d); differs {
			return &difference{
				fmt.Sprintf("The release and its baseline are not comparable, because they served different %ss.", d),
				func(s *sample) bool { return !unmatched[s.value(d)] },
			}
		}
	}
	return nil
}

// mixDiffers reports whether the sides differ too much in a dimension, and returns the values that have no counterpart in the
// baseline. The mix can be adjusted, as long as the baseline has such chats at all.
func (p *periods) mixDiffers(d chats.Dimension) (unmatched map[string]bool, differs bool) {
	counts, totals := p.countReported(d)
	unmatched = map[string]bool{}
	var unmatchedShare float64
	for value, n := range counts {
		if isShift(n, totals) && isMostlyNew(n, totals) {
			unmatched[value] = true
			unmatchedShare += n[1] / totals[1]
		}
	}
	return unmatched, unmatchedShare >= maxUnmatchedShare
}

// countReported is like countBy, but ignores the chats without a value, because a release can start to report the dimension. It
// returns no counts if too few chats remain.
func (p *periods) countReported(d chats.Dimension) (counts map[string][2]float64, totals [2]float64) {
	counts, totals = p.countBy(d)
	totals[0] -= counts[""][0]
	totals[1] -= counts[""][1]
	delete(counts, "")
	if min(totals[0], totals[1]) < minUsers {
		return nil, totals
	}
	return counts, totals
}

// countBy returns the numbers of chats in the baseline and in the new period, for each value of a dimension and in total.
func (p *periods) countBy(d chats.Dimension) (counts map[string][2]float64, totals [2]float64) {
	counts = map[string][2]float64{}
	for side, s := range p.bySide {
		if !s.owns {
			continue
		}
		n := counts[s.value(d)]
		n[side]++
		counts[s.value(d)] = n
		totals[side]++
	}
	return counts, totals
}

// isMostlyNew reports whether a value's share of the new period is many times its share of the baseline.
func isMostlyNew(n, totals [2]float64) bool { return n[1]*totals[0] > unmatchedFactor*n[0]*totals[1] }

func shareChange(n, totals [2]float64) float64 { return n[1]/totals[1] - n[0]/totals[0] }

// isShift reports whether the shares of a value on the two sides differ significantly.
func isShift(n, totals [2]float64) bool {
	return math.Abs(shareChange(n, totals)) > minShiftEvidence*shareError(n, totals)
}

// shareError returns the standard error of shareChange.
func shareError(n, totals [2]float64) float64 {
	pooled := (n[0] + n[1]) / (totals[0] + totals[1])
	return math.Sqrt(pooled * (1 - pooled) * (1/totals[0] + 1/totals[1]))
}

func (p *period) lastStart() int64 { return p.samples[len(p.samples)-1].Start }

// shareAfter returns the share of the samples that started after the given time.
func (p *period) shareAfter(at int64) float64 {
	var later float64
	for i := range p.samples {
		later += oneIf(p.samples[i].Start > at)
	}
	return later / float64(len(p.samples))
}

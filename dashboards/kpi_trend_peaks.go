package dashboards

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/common"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// A window of a day evens out chance, but it also flattens an outage of an hour. Trends therefore draw peaks too,
// which are the values over a short window wherever they are too bad to be chance.

// peakMargin is how much worse than the whole day a rate must be to count as a peak. For a rate of 12% and a sample of
// minSampleSize, chance exceeds it in fewer than 1 of 5,000 windows. An hour in which everything fails adds about 0.4.
const peakMargin = 0.25

// peakLine is the name of the series with a trend's peaks.
const peakLine = "worst " + string(peakWindow)

// ratePeaks returns a ratio over the short window, where it is much worse than over the whole day.
func (b *board) ratePeaks(k collectors.KPI) promql.Expr {
	return b.ratePeaksBeyond(k, b.scope.KPI(k, b.sampled(wholeDays), ""))
}

// ratePeaksBeyond returns a ratio over the short window, where it is much worse than a reference.
func (b *board) ratePeaksBeyond(k collectors.KPI, reference promql.Expr) promql.Expr {
	s := b.scope
	s.MinCount = minSampleSize
	brief := s.KPI(k, b.sampled(peakWindow), "")
	if k.LowIsBad {
		return brief.Compare("<", reference.Sub(promql.Number(peakMargin)))
	}
	return brief.Compare(">", reference.Add(promql.Number(peakMargin)))
}

// overWholeDays describes the reference of [board.ratePeaks].
const overWholeDays = "over " + string(wholeDays)

// withPeaks adds a series of peaks. The description calls their value and their reference by the given words.
func (p *panel) withPeaks(name, noun, reference string, peaks promql.Expr) *panel {
	*p.Description += fmt.Sprintf("\n\nOrange points show %s over only %s, where that is at least %v percentage points worse than %s.",
		noun, peakWindow, 100*peakMargin, reference)
	return p.series(name, peaks, peakStyle()...)
}

// peakStyle draws points, because a peak can be as short as one step.
func peakStyle() []field {
	return []field{color(negative), custom("drawStyle", common.GraphDrawStylePoints), custom("pointSize", 6)}
}

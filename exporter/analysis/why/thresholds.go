package why

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// criterion decides by the amount of a case, such as its response time, whether the case failed.
type criterion struct {
	predicate string // see Question.predicate
	fails     func(amount float32) bool
}

// quantiles are the parts of the baseline that a threshold lies beyond, in the order in which they are tried. The first one suits most
// problems. The others reveal a shift of the usual amounts, a few extreme amounts, and a loss of the best amounts.
var quantiles = [...]float64{0.95, 0.5, 0.995, 0.1}

// The least distances of a threshold from its quantile.
const (
	relativeMargin = 0.1
	secondsMargin  = 0.25
	scoreMargin    = 0.05
)

// criteria returns the ways in which a case can fail, given the amounts of the earlier cases.
func (q *Question) criteria(baseline []float32) []criterion {
	m := &q.measure
	occurred := criterion{q.predicate, func(n float32) bool { return n > 0 }}
	missing := criterion{q.predicate, func(n float32) bool { return n <= 0 }}
	switch {
	case q.fixed != nil:
		return q.fixed
	case m.Unit == collectors.UnitRatio && m.NoDirection:
		occurred.predicate = "had " + q.predicate
		missing.predicate = "did not have " + q.predicate
		return []criterion{missing, occurred}
	case m.Unit == collectors.UnitRatio && m.LowIsBad:
		return []criterion{missing}
	case m.Unit == collectors.UnitRatio:
		return []criterion{occurred}
	}
	slices.Sort(baseline)
	at := func(quantile float64) float64 {
		if len(baseline) == 0 {
			return 0
		}
		return float64(baseline[int(quantile*float64(len(baseline)))])
	}
	var list []criterion
	add := func(c criterion) {
		if !slices.ContainsFunc(list, func(other criterion) bool { return other.predicate == c.predicate }) {
			list = append(list, c)
		}
	}
	for _, quantile := range quantiles {
		below := float32(at(1-quantile)) - scoreMargin // in the precision of the amounts, so that 0.05 - 0.05 is 0
		low := float32(twoDigits(float64(below)))
		if m.NoDirection && low > 0 {
			add(criterion{q.describeLimit("less", low), func(n float32) bool { return n < low }})
		}
		high := float32(twoDigits(at(quantile) + marginAbove(m.Unit, at(quantile))))
		if !m.NoDirection || high < 1 {
			add(criterion{q.describeLimit("more", high), func(n float32) bool { return n > high }})
		}
	}
	return list
}

func marginAbove(unit collectors.Unit, amount float64) float64 {
	switch unit {
	case collectors.UnitScore:
		return scoreMargin
	case collectors.UnitSeconds:
		return max(relativeMargin*amount, secondsMargin)
	default:
		return relativeMargin * amount
	}
}

// twoDigits rounds to two significant digits.
func twoDigits(v float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(v, 'g', 2, 64), 64)
	return rounded
}

func (q *Question) describeLimit(comparison string, limit float32) string {
	text := strconv.FormatFloat(float64(limit), 'f', -1, 32)
	if q.measure.Unit == collectors.UnitSeconds {
		text += "s"
		if limit >= 60 {
			text = report.FormatValue(collectors.UnitSeconds, math.Round(float64(limit)))
		}
	}
	return strings.Replace(q.predicate, "LIMIT", comparison+" than "+text, 1)
}

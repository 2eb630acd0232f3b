package report

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// This file keeps single chats from dominating the chart of a rate or an average.

// minChartChats is the number of chats whose cases a step needs to be drawn with its own value.
const minChartChats = collectors.MinRankedSample

// chartSample holds the denominators of a row's chart values.
type chartSample struct {
	cases  []float64 // for each step; nil if they are unknown
	enough float64   // the cases that a step needs
}

// addSampleSizes adds the denominator of each quotient that can have a chart to the query.
func (b *builder) addSampleSizes() {
	b.sampleSizes = map[int]int{}
	for kpi := range len(b.query.KPIs) {
		if k := &b.query.KPIs[kpi]; hasSampleSize(k) && hasChartValues(k) {
			b.sampleSizes[kpi] = len(b.query.KPIs)
			b.query.KPIs = append(b.query.KPIs, sampleSizeOf(k))
		}
	}
}

// chartSample returns the sample of a row. The arguments are the cell of its KPI, and its bot or channel.
func (b *builder) chartSample(c cell, group string) (s chartSample) {
	var ok bool
	if c.kpi, ok = b.sampleSizes[c.kpi]; !ok {
		return s
	}
	for i := range b.ChartSpans {
		c.span = 2*len(b.spans) + i
		s.cases = append(s.cases, b.result.Values.at(c))
	}

	// One chat can have many cases, such as LLM calls. The upper limit is for bots whose calls mostly belong to no chat.
	c.span = len(b.spans)
	chats := slices.IndexFunc(b.query.KPIs, func(k collectors.KPI) bool { return k.Name == collectors.Chats.Name })
	perChat := zeroIfUnknown(b.result.Values.at(c) / b.result.Values.at(cell{chats, c.span, group}))
	s.enough = min(math.Round(minChartChats*max(1, perChat)), collectors.MinSampleSize)
	return s
}

// isSmall reports whether the step with index i has too few cases to be drawn with its own value.
func (s chartSample) isSmall(i int) bool {
	return i < len(s.cases) && s.cases[i] > 0 && s.cases[i] < s.enough
}

// steady returns the number of cases among which one chat makes a difference of only about a tenth.
func (s chartSample) steady() float64 { return 2 * s.enough }

// drawn returns the value to draw for the step with index i. A small step gets the average of itself and as many steps on
// both sides as it takes to be steady. Leaving the step out instead would empty the chart of a small bot.
func (s chartSample) drawn(values []float64, i int) float64 {
	if !s.isSmall(i) || !isKnown(values[i]) {
		return values[i]
	}
	total := observation{sum: values[i] * s.cases[i], cases: s.cases[i]}
	for distance := 1; distance < len(values) && total.cases < s.steady(); distance++ {
		for _, step := range []int{i - distance, i + distance} {
			if step >= 0 && step < len(values) && isKnown(values[step]*s.cases[step]) {
				total = total.plus(observation{sum: values[step] * s.cases[step], cases: s.cases[step]})
			}
		}
	}
	return toBillionths(total.value()) // Rounding errors must not make a constant value look like a trend.
}

// axisOfRate widens the range of a rate's axis, so that one chat in an average step moves the line by at most a tenth of it.
// Otherwise, a single error on a calm day would reach the top.
func (s chartSample) axisOfRate(lowest, highest float64) (bottom, top float64) {
	var cases, steps float64
	for _, n := range s.cases {
		if n > 0 {
			cases += n
			steps++
		}
	}
	minRange := zeroIfUnknown(s.steady() * steps / cases)
	top = max(highest, min(lowest+minRange, 1))
	bottom = min(lowest, max(top-minRange, 0))
	return bottom, top
}

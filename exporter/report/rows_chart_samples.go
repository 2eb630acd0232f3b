package report

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// This file finds the steps of a chart in which a single chat can dominate a rate or an average.

// minChartChats is the number of chats whose cases a step needs to be drawn as a solid point.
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

// isSmall reports whether the step with index i has too few cases to be drawn as a solid point.
func (s chartSample) isSmall(i int) bool {
	return i < len(s.cases) && s.cases[i] > 0 && s.cases[i] < s.enough
}

// steady returns the number of cases among which one chat makes a difference of only about a tenth.
func (s chartSample) steady() float64 { return 2 * s.enough }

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

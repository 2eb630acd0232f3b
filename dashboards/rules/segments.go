package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// SegmentRise configures the alert on a segment whose rates are far above its own earlier rates.
type SegmentRise struct {
	Common   `yaml:",inline"`
	Windows  []Duration `yaml:"windows" doc:"Time windows to evaluate. Longer windows cover the segments with fewer chats."`
	Margin   float64    `yaml:"margin" most:"1" doc:"Tolerated rise in the square root of a rate. With 0.15, a rate of 10% may rise to 22%."`
	MinCount float64    `yaml:"min_count" doc:"Minimum number of affected chats. A higher value raises the threshold for small samples."`
}

func segmentAlert() alertSpec {
	return alert("BotSegmentUnhealthy", SegmentRise{
		Common: Common{Severity: warning, For: 15 * minute}, Windows: []Duration{hour, 12 * hour, 3 * day}, Margin: 0.15, MinCount: 9,
	}, selection.segmentUnhealthy)
}

const (
	// baselinePadding is added to the number of affected chats in the baseline. A segment with
	// little history may have had few such chats by chance, so its baseline must err on the high side.
	baselinePadding = 3
	// baselineWindow samples the baseline hourly, so that a query over hundreds of segments stays
	// far below Prometheus's limit on samples.
	baselineWindow promql.Window = "7d:1h"
)

var (
	segmentOutcome = collectors.SegmentChats.Labels[3] // tells the alert's two rates apart
	perSegment     = slices.Concat(perBot, []metric.Label{collectors.Segment})
	perSegmentRate = slices.Concat(perSegment, []metric.Label{segmentOutcome})
)

// segmentUnhealthy adds one rule for each window. A rule fires if a segment's rate among n engaged
// chats is above
//
//	(√baseline + √(margin² + min_count/n))²
//
// On the square root scale, the standard error of a rate is at most 1/(2√n), whatever the rate is.
// The test therefore remains valid for low rates and small counts, where a normal approximation of
// the rate itself fires far too often. The default min_count of 9 corresponds to 6 standard errors,
// which allows for hundreds of segments and for users who start several chats. The margin allows for
// the variation between days, which does not shrink as n grows.
//
// One rule covers both rates, so that they share the expensive query for the baseline's denominator.
func (sel selection) segmentUnhealthy(s SegmentRise) {
	const rateName = `{{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate`
	for _, w := range s.Windows {
		r := segmentRule{s, w}
		sel.addAlert(Alert{
			Window: w.String(), Expr: r.rate(sel.scope).Compare(">", r.threshold(sel.scope)), Signal: Signal{window: w},
			Slow: true, Dashboard: perSegment,
			Summary: "Segment {{ $labels.segment }} of " + botChannelText + ": the " + rateName +
				" rose to {{ $value | humanizePercentage }} in the last " + w.words() + ".",
			Description: "In the last " + w.words() + ", {{ $value | humanizePercentage }} of the engaged chats of segment " +
				`{{ $labels.segment }} {{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}. ` +
				"That is far more than usual for this segment.",
			Cause: r.baselineAnnotation(sel.scope),
			Meaning: "One segment (a customer, plan or region) has far more handovers or abandoned chats than usual. The alert compares " +
				"the segment's escalation rate and abandonment rate with its own earlier rates.",
			Threshold: fmt.Sprintf("a segment's escalation or abandonment rate among its n engaged chats in the last %s is above "+
				"(√b + √({margin}² + {min_count}/n))². The baseline b is the segment's rate in the 7d that ended %s ago, "+
				"with %d affected chats added", w, r.baselineEnd(), baselinePadding),
		})
	}
}

// segmentRule builds the queries of one window's rule.
type segmentRule struct {
	SegmentRise
	window Duration
}

// baselineEnd returns how long ago the baseline ends. The gap of at least a day keeps an incident
// out of the baseline, so that the alert does not resolve while the problem lasts.
func (r segmentRule) baselineEnd() Duration { return max(r.window, day) }

// rate returns both rates of each segment. It omits the overflow segment, whose rates change whenever
// its mixture of segments does.
func (r segmentRule) rate(s promql.Scope) promql.Expr {
	affected := affectedChats(s).Not(collectors.Segment, metric.Other).Increase(r.window.window())
	return affected.Sum(perSegmentRate...).DivIgnoring(segmentOutcome, r.chats(s))
}

// chats returns the number of engaged chats of each segment in the window.
func (r segmentRule) chats(s promql.Scope) promql.Expr {
	return engagedChats(s).Increase(r.window.window()).Sum(perSegment...)
}

// threshold returns the threshold for both rates of each segment. Without history, it is missing or
// infinite, so the rule does not fire.
func (r segmentRule) threshold(s promql.Scope) promql.Expr {
	ago, affected := r.baselineEnd().window(), affectedChats(s)
	// The series of an outcome does not exist before the segment's first chat with that outcome.
	before := affected.Ago(ago).Increase(baselineWindow).Or(promql.Number(0).Mul(affected.Now())).Sum(perSegmentRate...)
	baseline := before.Add(promql.Number(baselinePadding)).
		DivIgnoring(segmentOutcome, engagedChats(s).Ago(ago).Increase(baselineWindow).Sum(perSegment...))
	tolerance := promql.Number(round(r.Margin * r.Margin)).Add(promql.Number(r.MinCount).Div(r.chats(s)))
	return baseline.Func("sqrt").AddIgnoring(segmentOutcome, tolerance.Func("sqrt")).Squared()
}

// baselineAnnotation returns an annotation template that reports the segment's earlier rate.
func (r segmentRule) baselineAnnotation(s promql.Scope) string {
	s = printfScope(s, perSegment...)
	count := func(chats promql.Selector) promql.Expr {
		return chats.Ago(r.baselineEnd().window()).Increase(baselineWindow).Sum()
	}
	all := count(engagedChats(s))
	s.BotChannel = append(s.BotChannel, segmentOutcome.Name+"=%[5]q")
	rate := count(s.Of(collectors.SegmentChats)).Or(promql.Number(0).Func("vector")).Per(all)
	return "{{ with query (printf `" + mustPromQL(rate) + "` $labels.job $labels.bot $labels.channel $labels.segment $labels.outcome) }}" +
		` In the week before, the rate was {{ . | first | value | printf "%.2g" | humanizePercentage }}.{{ end }}`
}

// affectedChats selects the chats that had a handover or were abandoned.
func affectedChats(s promql.Scope) promql.Selector {
	return s.Of(collectors.SegmentChats).Is(segmentOutcome, session.Escalated.String(), session.Abandoned.String())
}

func engagedChats(s promql.Scope) promql.Selector {
	return s.Of(collectors.SegmentChats).Not(segmentOutcome, session.Unengaged.String())
}

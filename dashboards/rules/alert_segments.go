package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

func segmentAlert() alertSpec {
	return alert("BotSegmentUnhealthy", SegmentRise{
		Common: Common{Severity: warning, For: 15 * minute}, Adaptive: automatic,
		Windows: []Duration{hour, 12 * hour, 3 * day}, Margin: 0.15, MinCount: 9,
	}, selection.segmentUnhealthy).explainedBy(llmErrors, "BotHandoverRateHigh", "BotChatsAbandoned")
}

// baselinePadding is added to the number of affected chats in the baseline. A segment with
// little history may have had few such chats by chance, so its baseline must err on the high side.
const baselinePadding = 3

var (
	segmentOutcome = collectors.SegmentChats.Label("outcome") // tells the alert's two rates apart
	perSegment     = slices.Concat(perBot, []metric.Label{collectors.Segment})
)

const (
	segmentRateName = `{{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate`
	segmentVerb     = `{{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}`
	segmentPrefix   = "Segment {{ $labels.segment }} of " + botChannelText + ": "
	segmentMeaning  = "One segment (a customer, plan or region) has far more handovers or abandoned chats than usual."
)

// segmentUnhealthy adds the rules for BotSegmentUnhealthy. Each rule covers both rates, so that they
// share the query for the number of chats.
func (sel selection) segmentUnhealthy(s SegmentRise) {
	if s.enabled() {
		a := incidentAlert{
			baseline: collectors.SegmentBaseline, prefix: segmentPrefix,
			problem: "the " + segmentRateName + " is higher than usual", sample: "engaged chats " + segmentVerb,
		}.rule(sel, Alert{Meaning: segmentMeaning, Dashboard: perSegment})
		a.Threshold = strings.Replace(a.Threshold, "the "+segmentRateName, "a segment's escalation or abandonment rate", 1)
		sel.addAlert(a)
	}
	if !s.enabled() || isTuned(s, sel.spec.defaults) {
		for _, w := range s.Windows {
			sel.addAlert(segmentRule{w, sel.perBot(collectors.Segment), sel.perBot(collectors.Segment, segmentOutcome)}.withMargin(sel, s))
		}
	}
}

// segmentRule builds the queries of one window's rule.
type segmentRule struct {
	window              Duration
	perSegment, perRate []metric.Label
}

// withMargin returns a rule that fires if a segment's rate among n engaged chats is above
//
//	(√baseline + √(margin² + min_count/n))²
//
// On the square root scale, the standard error of a rate is at most 1/(2√n), so the default min_count
// of 9 corresponds to 6 standard errors. The margin allows for the variation between days.
func (r segmentRule) withMargin(sel selection, rise SegmentRise) Alert {
	s := sel.scope
	tolerance := promql.Number(round(rise.Margin * rise.Margin)).Add(promql.Number(rise.MinCount).Div(r.chats(s)))
	baseline := r.baseline(s)
	threshold := baseline.Func("sqrt").AddIgnoring(segmentOutcome, tolerance.Func("sqrt")).Squared()

	a := Alert{
		Window: r.window.String(), Expr: r.rate(s).Compare(">", threshold), period: r.window, Slow: true, Dashboard: perSegment,
		Cause: r.baselineAnnotation(sel.builder), Meaning: segmentMeaning,
	}
	a.Summary = segmentPrefix + "the " + segmentRateName + " rose to {{ $value | humanizePercentage }} in the last " + r.window.words() + "."
	a.Description = "In the last " + r.window.words() + ", {{ $value | humanizePercentage }} of the engaged chats of segment " +
		"{{ $labels.segment }} " + segmentVerb + ". That is far more than usual for this segment."
	a.Threshold = fmt.Sprintf("a segment's escalation or abandonment rate among its n engaged chats in the last %s is above "+
		"(√b + √({margin}² + {min_count}/n))². The baseline b is the segment's rate in the 7d that ended %s ago, "+
		"with %d affected chats added", r.window, r.baselineEnd(), baselinePadding)
	return a
}

// baselineEnd returns how long ago the baseline ends. The gap of at least a day keeps an incident
// out of the baseline, so that the alert does not resolve while the problem lasts.
func (r segmentRule) baselineEnd() Duration { return max(r.window, day) }

// rate returns both rates of each segment. It omits the overflow segment, whose rates change whenever
// its mixture of segments does.
func (r segmentRule) rate(s promql.Scope) promql.Expr {
	affected := affectedChats(s).Not(collectors.Segment, metric.Other).Increase(r.window.window())
	return affected.Sum(r.perRate...).DivIgnoring(segmentOutcome, r.chats(s))
}

// chats returns the number of engaged chats of each segment in the window.
func (r segmentRule) chats(s promql.Scope) promql.Expr {
	return engagedChats(s).Increase(r.window.window()).Sum(r.perSegment...)
}

// baseline returns the earlier rates of each segment.
// Without history, they are missing or infinite, so no rule fires.
func (r segmentRule) baseline(s promql.Scope) promql.Expr {
	const w = baselineWindow
	ago := r.baselineEnd().window()
	// The series of an outcome does not exist before the segment's first chat with that outcome.
	none := promql.Number(0).Mul(s.Of(collectors.SegmentChats).Now())
	before := affectedChats(s).Ago(ago).Increase(w).Or(none).Sum(r.perRate...)
	return before.Add(promql.Number(baselinePadding)).DivIgnoring(segmentOutcome, engagedChats(s).Ago(ago).Increase(w).Sum(r.perSegment...))
}

// baselineAnnotation returns an annotation template that reports the segment's earlier rate.
func (r segmentRule) baselineAnnotation(b *builder) string {
	s := printfScope(b.scope)
	ago := r.baselineEnd().window()
	affected := affectedChats(s).Ago(ago).Increase(baselineWindow).Sum(segmentOutcome)
	rates := affected.Per(engagedChats(s).Ago(ago).Increase(baselineWindow).Sum())
	return declareSubject(r.perSegment) + withQuery(rates) + `{{ range . }}{{ if eq (label "outcome" .) $labels.outcome }}` +
		" In the week before, the rate was {{ value . | " + percentFormat + " }}.{{ end }}{{ end }}{{ end }}"
}

// affectedChats selects the chats that had a handover or were abandoned.
func affectedChats(s promql.Scope) promql.Selector {
	return s.Of(collectors.SegmentChats).Is(segmentOutcome, session.Escalated.String(), session.Abandoned.String())
}

func engagedChats(s promql.Scope) promql.Selector {
	return s.Of(collectors.SegmentChats).Not(segmentOutcome, session.Unengaged.String())
}

package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// SegmentRise configures the alert on a segment whose rates are far above its own earlier rates. The
// settings after Adaptive apply only while the comparison with usual values is off.
type SegmentRise struct {
	Common   `yaml:",inline"`
	Adaptive `yaml:",inline"`
	Windows  []Duration `yaml:"windows" doc:"Time windows to evaluate if sensitivity is off. Longer windows cover the segments with fewer chats."`
	Margin   float64    `yaml:"margin" most:"1" doc:"Tolerated rise in the square root of a rate. With 0.15, a rate of 10% may rise to 22%."`
	MinCount float64    `yaml:"min_count" doc:"Minimum number of affected chats. A higher value raises the threshold for small samples."`
}

func segmentAlert() alertSpec {
	return alert("BotSegmentUnhealthy", SegmentRise{
		Common: Common{Severity: warning, For: 15 * minute}, Adaptive: automatic,
		Windows: []Duration{hour, 12 * hour, 3 * day}, Margin: 0.15, MinCount: 9,
	}, selection.segmentUnhealthy)
}

const (
	// baselinePadding is added to the number of affected chats in the baseline. A segment with
	// little history may have had few such chats by chance, so its baseline must err on the high side.
	baselinePadding = 3

	// A bot can have hundreds of segments, and a user who starts several chats dominates a small one.
	// The rules on usual values therefore need more evidence than those for a whole bot.
	segmentEvidence, segmentMinSample = 80, 20
	segmentMinUsual, containedPadding = 0.05, 25
)

// segmentWindows has the smallest factor that fires for each window. It is higher than for a whole bot,
// because a segment's usual value is the same at all times. Several days even out that variation.
var segmentWindows = []struct {
	window Duration
	factor float64
}{{30 * minute, 2.5}, {2 * hour, 2.5}, {8 * hour, 2.5}, {3 * day, 2.2}}

var (
	segmentOutcome = collectors.SegmentChats.Label("outcome") // tells the alert's two rates apart
	perSegment     = slices.Concat(perBot, []metric.Label{collectors.Segment})
	perSegmentRate = slices.Concat(perSegment, []metric.Label{segmentOutcome})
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
	if !s.enabled() {
		for _, w := range s.Windows {
			sel.addAlert(segmentRule{s, w}.withMargin(sel.scope))
		}
		return
	}
	for _, u := range segmentWindows {
		sel.addUsualRule(segmentRule{s, u.window}.worseThanUsual(sel.scope, u.factor), u.window)
	}
	const recent, factor = day, 2
	affected := affectedChats(sel.scope)
	lastWeek := affected.Ago(week.window()).Increase(recent.window()).Sum(perSegmentRate...)
	sel.addIncidentRule(incident{
		by: perSegmentRate, value: segmentValue, format: percentFormat,
		lasts:   affected.Increase(recent.window()).Sum(perSegmentRate...).Compare(">", promql.Number(factor).Mul(lastWeek)),
		until:   fmt.Sprintf("the last %s had at most %d times as many affected chats as the same period last week", recent, factor),
		problem: segmentPrefix + "the " + segmentRateName + " is unusually high", meaning: segmentMeaning,
	})
}

// segmentRule builds the queries of one window's rule.
type segmentRule struct {
	SegmentRise
	window Duration
}

// worseThanUsual returns a rule with the same form as the rules on a bot's rates. It compares the
// affected chats with the contained chats instead of all chats. A failure also reduces the contained
// chats, but a user who starts many chats does not.
func (r segmentRule) worseThanUsual(s promql.Scope, minFactor float64) Alert {
	w := r.window.window()
	chats := containedChats(s)
	contained := chats.Not(collectors.Segment, metric.Other).Increase(w).Sum(perSegment...).Add(promql.Number(containedPadding))
	expected := r.baseline(s, chats, wholeDays).Func("clamp_min", segmentMinUsual).MulIgnoring(segmentOutcome, contained)
	affected := affectedChats(s).Increase(w).Sum(perSegmentRate...)
	factor, formula := r.rateFactor(minFactor, segmentEvidence, affected.Where(">=", segmentMinSample))

	a := r.alert(s, affected.Compare(">", expected.Mul(factor)))
	count := `{{ $value | printf "%.0f" }} chats `
	a.Summary = segmentPrefix + count + segmentVerb + " in the last " + r.window.words() + ", which is unusually many."
	a.Description = r.description(count)
	a.Threshold = fmt.Sprintf("k / (c + %d) is above its usual value × %s, where k is the number of a segment's escalated chats "+
		"in the last %s, and c is the number of its contained, resolved and transferred chats. The same applies to abandoned chats. "+
		"There must be at least %d affected chats, and a usual value below %v counts as %[5]v",
		containedPadding, formula, r.window, segmentMinSample, segmentMinUsual)
	return a
}

// withMargin returns a rule that fires if a segment's rate among n engaged chats is above
//
//	(√baseline + √(margin² + min_count/n))²
//
// On the square root scale, the standard error of a rate is at most 1/(2√n), so the default min_count
// of 9 corresponds to 6 standard errors. The margin allows for the variation between days.
func (r segmentRule) withMargin(s promql.Scope) Alert {
	tolerance := promql.Number(round(r.Margin * r.Margin)).Add(promql.Number(r.MinCount).Div(r.chats(s)))
	baseline := r.baseline(s, engagedChats(s), baselineWindow)
	threshold := baseline.Func("sqrt").AddIgnoring(segmentOutcome, tolerance.Func("sqrt")).Squared()

	a := r.alert(s, r.rate(s).Compare(">", threshold))
	a.Summary = segmentPrefix + "the " + segmentRateName + " rose to {{ $value | humanizePercentage }} in the last " + r.window.words() + "."
	a.Description = r.description("{{ $value | humanizePercentage }} of the engaged chats ")
	a.Threshold = fmt.Sprintf("a segment's escalation or abandonment rate among its n engaged chats in the last %s is above "+
		"(√b + √({margin}² + {min_count}/n))². The baseline b is the segment's rate in the 7d that ended %s ago, "+
		"with %d affected chats added", r.window, r.baselineEnd(), baselinePadding)
	return a
}

// alert returns a rule with the given condition, and without the texts that depend on its value.
func (r segmentRule) alert(s promql.Scope, condition promql.Expr) Alert {
	return Alert{
		Window: r.window.String(), Expr: condition, period: r.window, Slow: true, Dashboard: perSegment,
		Cause: r.baselineAnnotation(s), Meaning: segmentMeaning,
	}
}

func (r segmentRule) description(affected string) string {
	return "In the last " + r.window.words() + ", " + affected + "of segment {{ $labels.segment }} " + segmentVerb +
		". That is far more than usual for this segment."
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

// baseline returns the earlier numbers of each segment's affected chats, relative to the given chats.
// Without history, they are missing or infinite, so no rule fires.
func (r segmentRule) baseline(s promql.Scope, chats promql.Selector, w promql.Window) promql.Expr {
	ago := r.baselineEnd().window()
	// The series of an outcome does not exist before the segment's first chat with that outcome.
	none := promql.Number(0).Mul(s.Of(collectors.SegmentChats).Now())
	before := affectedChats(s).Ago(ago).Increase(w).Or(none).Sum(perSegmentRate...)
	return before.Add(promql.Number(baselinePadding)).DivIgnoring(segmentOutcome, chats.Ago(ago).Increase(w).Sum(perSegment...))
}

// baselineAnnotation returns an annotation template that reports the segment's earlier rate.
func (r segmentRule) baselineAnnotation(s promql.Scope) string {
	rate := segmentValue(printfScope(s, perSegmentRate...), baselineWindow, r.baselineEnd().window())
	return withQuery(rate, labelArguments(perSegmentRate)) + " In the week before, the rate was {{ . | first | value | " + percentFormat +
		" }}.{{ end }}"
}

// segmentValue returns the query for one rate of one segment. The scope's last matcher selects the outcome.
func segmentValue(s promql.Scope, w, ago promql.Window) promql.Expr {
	count := func(chats promql.Selector) promql.Expr {
		if ago != "" {
			chats = chats.Ago(ago)
		}
		return chats.Increase(w).Sum()
	}
	affected := count(s.Of(collectors.SegmentChats)).Or(promql.Number(0).Func("vector"))
	s.BotChannel = s.BotChannel[:len(s.BotChannel)-1]
	return affected.Per(count(engagedChats(s)))
}

// affectedChats selects the chats that had a handover or were abandoned.
func affectedChats(s promql.Scope) promql.Selector {
	return s.Of(collectors.SegmentChats).Is(segmentOutcome, session.Escalated.String(), session.Abandoned.String())
}

func engagedChats(s promql.Scope) promql.Selector {
	return s.Of(collectors.SegmentChats).Not(segmentOutcome, session.Unengaged.String())
}

// containedChats selects the engaged chats that are not affected.
func containedChats(s promql.Scope) promql.Selector {
	outcomes := []string{session.Contained.String(), session.Resolved.String(), session.Transferred.String()}
	return s.Of(collectors.SegmentChats).Is(segmentOutcome, outcomes...)
}

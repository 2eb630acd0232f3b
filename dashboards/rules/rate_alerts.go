package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Shares of a fixed threshold.
const (
	nearThreshold     = 0.8  // a rate above this share also crosses the threshold on ordinary days
	farBelowThreshold = 0.75 // a rate has recovered if it is certainly below this share
	widespread        = 0.6  // a rate that falls below this share when each chat's influence is capped comes from very few chats
)

var (
	highRateSeries       = baselineSeries("kpi:bot_rate:high")
	aboveThresholdSeries = baselineSeries("kpi:bot_rate:above_default_threshold")
	upperBoundSeries     = baselineSeries("window:bot_rate:upper_bound")
)

// highOrUnusual adds a rule that fires if the rate is worse than usual, and a rule for its fixed threshold.
func (a shareAlert) highOrUnusual(sel selection, s Rate) {
	if !s.enabled() {
		a.high(sel, s.Share)
		return
	}
	sel.recordLimit(a.kpi, s.Above, 0, s.MinCount)
	threshold := thresholdRule{comparison{sel, a.baseline}, a, s}
	usual := usualAlert{
		baseline: a.baseline, followsLLM: a.followsLLM, name: "the " + a.rate,
		problem: "the " + a.rate + " is {{ $value | humanizePercentage }}, which is unusually high.",
		facts:   facts{cmp.Or(a.prefix, botChannelPrefix), a.affected},
		covered: threshold.covered,
	}
	rule := Alert{Module: a.module(sel), Meaning: a.meaning, Cause: a.cause.annotation(sel.scope, 3*hour)}
	if a.manyPerChat {
		rule.Description = fmt.Sprintf(" The figures leave out the rest of a chat after %d such events.", collectors.MaxFailuresPerChat)
	}
	if s.pagesOnlyAboveThreshold() {
		s.Severity = warning
	}
	rule.Settings = s
	sel.addWorseThanUsual(usual, s.Adaptive, rule)
	threshold.add()
}

func (a shareAlert) module(sel selection) string { return moduleOf(sel.ratio(a.kpi, hour, 0)) }

// thresholdRule builds the rule for the fixed threshold of an alert that also compares with usual values.
// The baseline only refines this rule, so it still fires if the exporter is too old to have one.
type thresholdRule struct {
	comparison
	alert shareAlert
	rate  Rate
}

// isDefault reports whether the user has left the threshold and the severity alone.
func (r thresholdRule) isDefault() bool {
	return !r.rate.Chosen && !isTuned(r.rate, r.spec.defaults) && r.rate.Severity == r.spec.defaults.common().Severity
}

// skipsHighBots reports whether the threshold does not apply to a bot whose usual rate is near or above it.
func (r thresholdRule) skipsHighBots() bool { return r.alert.oftenHigh && r.isDefault() }

// covered returns the windows in which this rule has reported a rate that is worse than usual. If a bot is
// usually near the threshold, this rule may fire all the time, and must not hide an incident.
func (r thresholdRule) covered(c comparison) promql.Expr {
	fired := c.fired(fixed, c.spec.key)
	if r.skipsHighBots() {
		return fired
	}
	return fired.Unless(r.usuallyNear(c.recorded(day)), c.subject()...)
}

// usuallyNear has a result if a slightly bad day comes near the threshold, or if the usual rate is not known yet.
func (r thresholdRule) usuallyNear(s sums) promql.Expr {
	return s.expected.Add(s.tolerance.Div(promql.Number(2))).Compare(">=", r.share(nearThreshold).Mul(s.observations))
}

func (r thresholdRule) share(share float64) promql.Expr {
	return promql.Number(round(share * r.rate.Above))
}

// exception has a result for the subjects to which the default threshold does not apply.
func (r thresholdRule) exception(s sums) (e promql.Expr, text string) {
	switch {
	case r.skipsHighBots():
		// In a bot's first week, the tolerance is wide whatever the rate is.
		low := s.expected.Compare("<", r.share(0.5).Mul(s.observations))
		newAndLow := r.unlessScraped(low, r.olderThan(week), r.subject()...)
		return r.usuallyNear(s).Unless(newAndLow), ", unless the bot reaches " + formatPercent(nearThreshold*r.rate.Above) + " on ordinary days"
	case r.isDefault() && r.alert.oneUserCanRaise:
		return s.observed.Compare("<", r.share(widespread).Mul(s.observations)), ", unless very few chats cause it"
	}
	return promql.Expr{}, ""
}

func (r thresholdRule) add() {
	var windows []string
	for _, w := range r.rate.Windows {
		windows = append(windows, w.String())
	}
	prefix := cmp.Or(r.alert.prefix, botChannelPrefix)
	a := Alert{
		Suffix: fixed, Labels: map[string]string{alertBaseline.Name: fixed}, Module: r.alert.module(r.selection),
		Expr: r.above(), group: r.baseline.Name,
		Summary:     prefix + "the " + r.alert.rate + " is {{ $value | humanizePercentage }} (threshold {above:percent}).",
		facts:       prefix + "the " + r.alert.rate + " rose above " + formatPercent(r.rate.Above) + "." + r.currentRates(),
		Description: r.alert.meaning, Meaning: r.alert.meaning, Cause: r.alert.cause.annotation(r.scope, slices.Min(r.rate.Windows)),
	}
	// A link that cannot tell which window fired must show both a sudden and a slow rise.
	a.period = max(slices.Min(r.rate.Windows), slices.Max(r.rate.Windows)/2)
	a.shortest = slices.Min(r.rate.Windows)
	a.linkStart = r.linkStart()
	starts, records := r.starts()
	_, exceptionText := r.exception(r.recorded(r.rate.Windows...))
	if exceptionText != "" {
		for _, w := range r.rate.Windows {
			inlined, _ := r.exception(r.inlined(windowOf(w)))
			a.Expr = a.Expr.Unless(inlined)
		}
	}
	continues, end := r.continues()
	if r.rate.pagesOnlyAboveThreshold() || !r.isDefault() {
		continues = r.asScraped(continues) // the starting condition reads scraped series
	}
	a.Stateful = starts.Or(continues).Aggregate("group", r.subject()...)
	a.records = slices.Concat(records, []rule{r.forAllBots().recordUpperBound()})
	a.Threshold = fmt.Sprintf("the %s among at least {min_count} %s in the last %s is above {above:percent}%s, "+
		"and keeps firing until it %s", r.alert.rate, r.alert.wholes, strings.Join(windows, " or "), exceptionText, end)
	r.addAlert(a)
}

// above returns the rate in the first window in which it is above the threshold.
func (r thresholdRule) above() promql.Expr {
	var list []promql.Expr
	for _, w := range r.rate.Windows {
		list = append(list, r.alert.above(r.selection, r.rate.Share, w))
	}
	return promql.Union(list...)
}

// starts returns the condition that starts the alert, and the recording rules that it needs. The condition leaves
// out the incidents that a comparison with usual values has already reported with the same severity.
func (r thresholdRule) starts() (promql.Expr, []rule) {
	reported := func(w Duration) promql.Expr {
		return r.firing(r.spec.key).Is(alertBaseline, learned).EachOver("present_over_time", w.window())
	}
	switch {
	case r.rate.pagesOnlyAboveThreshold():
		return r.above(), nil
	case r.isDefault():
		longest := slices.Max(r.rate.Windows)
		starts := r.series(aboveThresholdSeries).Each().Unless(reported(longest), r.subject()...)
		if r.alert.followsLLM {
			outage := r.llmImpact(windowOf(slices.Min(r.rate.Windows)).length).Compare(">", r.share(0.5))
			starts = starts.Unless(outage, r.perInstallation(metric.Bot)...)
		}
		return starts, r.recordAbove()
	}
	var list []promql.Expr
	for _, w := range r.rate.Windows {
		list = append(list, r.alert.above(r.selection, r.rate.Share, w).Unless(r.asScraped(reported(w)), r.subject()...))
	}
	return promql.Union(list...), nil
}

// recordAbove returns the recording rules for the rates that are above the default threshold.
func (r thresholdRule) recordAbove() []rule {
	r.comparison = r.forAllBots()
	comment := fmt.Sprintf("The %s, if it is above %s in a window that has enough %s.\n"+
		"A window of several hours does not count if its last quarter, or a shorter window, shows a recovery.",
		r.alert.rate, formatPercent(r.rate.Above), r.alert.wholes)
	exception, text := r.exception(r.recorded(r.rate.Windows...))
	if text == "" {
		return []rule{r.record(aboveThresholdSeries, r.above(), comment)}
	}
	if r.skipsHighBots() {
		text += ".\nIn its first week, a bot needs a usual rate of at least half the threshold for that exception"
	}
	applies := r.series(highRateSeries).Each().Unless(exception, r.subject()...)
	return []rule{r.record(highRateSeries, r.above(), comment), r.record(aboveThresholdSeries, applies, "The same rate"+text+".")}
}

// continues returns the condition that keeps the alert firing, so that a rate near the threshold notifies only once.
// The text completes the sentence "It fires until the rate".
func (r thresholdRule) continues() (e promql.Expr, text string) {
	firing := r.firing(r.spec.key).Is(alertBaseline, fixed).Each()
	hasData := r.recorded().observations.Where(">", 0)
	recovered := r.series(upperBoundSeries).Each().Compare("<", r.share(farBelowThreshold))
	e = firing.And(hasData, r.subject()...).Unless(recovered, r.subject()...)
	text = "is certainly below " + formatPercent(farBelowThreshold*r.rate.Above)
	if r.isDefault() {
		crossed := r.series(aboveThresholdSeries).EachOver("present_over_time", week.window()+":10m")
		return e.And(crossed, r.subject()...), text + " or has stayed below the threshold for 7d"
	}

	// A user who chose the threshold expects the alert to follow it closely, especially if it pages.
	shortest := day
	if r.rate.Severity == critical {
		shortest = 3 * hour
	}
	s := r.recorded(windowsFrom(shortest)...)
	below := s.observed.Div(s.observations.Where(">=", r.rate.MinCount)).Where("<=", r.rate.Above)
	return e.Unless(r.duringAlert(below, fixed), r.subject()...), text + " or averages below the threshold for " + shortest.String()
}

// recordUpperBound returns the recording rule for the highest rate that is plausible while the fixed threshold fires.
func (c comparison) recordUpperBound() rule {
	deviations := promql.Number(chanceFactor)
	s := c.recorded()
	chance := deviations.Mul(s.observed.Add(deviations).Func("sqrt"))
	return c.record(upperBoundSeries, c.duringAlert(s.observed.Add(chance).Div(s.observations), fixed),
		"The highest plausible rate in each window since the fixed threshold began to fire.")
}

// linkStart returns a template for the start of the dashboard link's time range, which is short if the shortest window
// is above the threshold. It returns "" if the rule has only one window.
func (r thresholdRule) linkStart() string {
	shortest, longest := slices.Min(r.rate.Windows), slices.Max(r.rate.Windows)
	if shortest == longest {
		return ""
	}
	r.scope = printfScope(r.scope, r.baseline.Per...)
	ifSudden := withQuery(r.alert.above(r.selection, r.rate.Share, shortest), labelArguments(r.baseline.Per...))
	return ifSudden + linkStartFor(shortest) + "{{ else }}" + linkStartFor(longest) + "{{ end }}"
}

// currentRates returns a template with a sentence about each of the threshold's windows.
func (r thresholdRule) currentRates() string {
	scope := printfScope(r.scope, r.baseline.Per...)
	arguments := labelArguments(r.baseline.Per...)
	var text strings.Builder
	for _, w := range r.rate.Windows {
		affected := queriedValue(scope.Count(r.alert.kpi.Numerator, w.window(), ""), arguments, countFormat)
		text.WriteString(withQuery(scope.Count(r.alert.kpi.Denominator, w.window(), "").Where(">", 0), arguments))
		fmt.Fprintf(&text, " In the last %s, %s of {{ . | first | value | %s }} %s.{{ end }}", w.words(), affected, countFormat, r.alert.affected)
	}
	return text.String()
}

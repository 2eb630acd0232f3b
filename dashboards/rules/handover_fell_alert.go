package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// fallWindows leaves out the shortest windows, because the hours without handovers shift when the clocks change.
var fallWindows = windowsFrom(3 * hour)

var lowSeries = baselineSeries("window:bot_baseline:far_below_usual")

// fallAlert builds BotHandoverFell, which fires if far fewer users than expected ask for a human agent.
type fallAlert struct {
	rate     collectors.KPI
	baseline *collectors.Baseline
}

func (f fallAlert) add(sel selection, s ShareDrop) {
	if sel.asIfTuned || isTuned(s, sel.spec.defaults) {
		f.belowEarlierDays(sel, s)
		return
	}
	const minExpected = 10 // with fewer expected handovers in a week, the fall has become usual
	c := comparison{sel, f.baseline}
	all := c.forAllBots()
	total := all.recorded()
	recovered := total.observed.Compare(">", total.expected.Div(promql.Number(2)).Add(promql.Number(spareFailures)))
	low := func(c comparison) promql.Expr { return c.series(lowSeries, windowsFrom(hour)...).Each() }
	// A single hour counts only if the fall outlasts a shift of the clocks.
	lastHour := c.series(lowSeries, hour)
	starts := c.series(lowSeries, fallWindows...).Each().Or(lastHour.Each().And(lastHour.Ago("30m").Each()))

	a := Alert{
		Module: moduleOf(sel.ratio(f.rate, hour, 0)), Stateful: c.untilRecovered(starts),
		Summary:   botChannelPrefix + `only {{ $value | printf "%.0f" }} recent chats had a handover, far fewer than usual.`,
		Meaning:   "Users ask for a human agent far less often than usual. The handover feature may be broken.",
		Threshold: "the chat handover rate is clearly below {factor:percent} of its usual value, and then until it is above half of that value",
	}
	var inlined []promql.Expr
	for _, w := range fallWindows {
		inlined = append(inlined, farBelow(c.inlined(windowOf(w)), s.Factor))
	}
	a.Expr = promql.Union(inlined...)
	a.records = append(all.recordSums(),
		all.record(lowSeries, farBelow(total, s.Factor), fmt.Sprintf(
			"The windows that have less than %s of the usual handovers, minus %d for chance.\n"+
				"That share is lower for a bot whose rate varies much from day to day.",
			formatPercent(s.Factor), spareFailures)),
		all.recordFired(sel.spec.key),
		all.recordOngoing(total.expected.Where(">", minExpected), recovered,
			"1 while the alert has to continue, and 0 if hardly any handovers are expected or after a recovery.\n"+
				"A recovery is a window since the alert began that has clearly more than half of the usual handovers."))
	a.facts, a.linkStart = facts{botChannelPrefix, "chats had a handover"}.templates(c, low)
	c.addLearned(a)
}

// farBelow returns the observed totals that are below a share of their usual value, and below half of an ordinary
// low day. Such a day is lower than usual by the same factor by which an ordinary bad day is higher.
func farBelow(s sums, share float64) promql.Expr {
	lowDay := s.expected.Div(s.expected.Add(s.tolerance))
	limit := lowDay.Div(promql.Number(2)).Func("clamp_max", share).Mul(s.expected)
	return s.observed.Compare("<", limit.Sub(promql.Number(spareFailures)))
}

// belowEarlierDays adds the rule that the alert's settings configure. It expects today's number of chats times the
// handover rate at the same time yesterday and last week.
func (f fallAlert) belowEarlierDays(sel selection, s ShareDrop) {
	expected := func(ago Duration) promql.Expr {
		return sel.ratio(f.rate, s.Window, ago).Mul(sel.count(f.rate.Denominator, s.Window, 0))
	}
	factor := promql.Number(s.Factor)
	requests := sel.count(f.rate.Numerator, s.Window, 0)
	e := requests.Compare("<", factor.Mul(expected(day).Where(">=", s.MinCount)))
	e = e.Unless(requests.Compare(">=", factor.Mul(expected(week))))
	sel.addAlert(Alert{
		Expr: sel.withMinCount(e, f.rate.Numerator, s.Window, day, s.MinCount), period: s.Window,
		Summary: botChannelPrefix + "the number of chats with a handover request fell to {{ $value | printf \"%.0f\" }} " +
			"in the last {window:words}, less than {factor:percent} of the expected number.",
		Description: "Users of " + botChannelText + " may be unable to ask for a human agent. The expected number is the " +
			"number of chats in the last {window:words}, multiplied by the chat handover rate at the same time " +
			"yesterday.",
		Meaning: "Users ask for a human agent far less often than at the same time yesterday and last week. The handover " +
			"feature may be broken.",
		Threshold: "the percentage of chats with a handover request in the last {window} is unusually low. It must be " +
			"below {factor:percent} of the rate at the same time yesterday. If last week's data exists, the rate " +
			"must also be below {factor:percent} of the rate at the same time last week. At least {min_count} " +
			"chats must have had a handover request in the same period yesterday. Yesterday's rate must also " +
			"predict at least {min_count} such chats today",
	})
}

package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// When the clocks change, a help desk opens or closes an hour off its usual time. That keeps a window far below usual
// for up to 90 minutes, so a fall must last longer, unless the usual number of handovers has been steady.
const (
	lastingFall  = 100 * minute
	steadyFactor = 5 // the largest ratio between the usual numbers in two short periods that still counts as steady
)

var (
	fallWindows = windowsFrom(hour)

	lowSeries        = baselineSeries("window:bot_baseline:far_below_usual")
	suddenFallSeries = baselineSeries("kpi:bot_baseline:sudden_fall")
)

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
	c := comparison{sel, f.baseline}
	low := c.series(lowSeries, fallWindows...)
	lasting := low.Each().And(low.Ago(lastingFall.window()).Each())
	starts := c.series(suddenFallSeries).Each().Or(lasting)
	a := Alert{
		Module: moduleOf(sel.ratio(f.rate, hour, 0)),
		Expr:   c.fallWithoutState(s), Stateful: c.untilRecovered(starts), records: c.forAllBots().recordFall(s),
		Summary: botChannelPrefix + `only {{ $value | printf "%.0f" }} recent chats had a handover, far fewer than usual.`,
		Meaning: "Users ask for a human agent far less often than usual. The handover feature may be broken.",
		Threshold: "the chat handover rate is clearly below {factor:percent} of its usual value for longer than a change of the clocks " +
			"can explain, and keeps firing until it is above half of that value",
	}
	a.facts, a.linkStart = facts{botChannelPrefix, "chats had a handover"}.templates(c, comparison.lowWindows)
	c.addLearned(a)
}

// lowWindows returns the windows that are far below usual. The window of a sudden fall has no recorded sums, so the
// last hour stands in for it.
func (c comparison) lowWindows() promql.Expr {
	lastHour := c.recorded(hour).observed.AndAny(c.series(suddenFallSeries).Each())
	return c.series(lowSeries, fallWindows...).Each().Or(lastHour)
}

// recordFall returns the recording rules that say when a rate has fallen, and when it has recovered.
func (c comparison) recordFall(s ShareDrop) []rule {
	const minExpected = 10 // with fewer expected handovers in a week, the fall has become usual
	total := c.recorded()
	low := c.record(lowSeries, farBelow(total, s.Factor), fmt.Sprintf(
		"The windows that have less than %s of the usual handovers, minus %d for chance.\n"+
			"That share is lower for a bot whose rate varies much from day to day.", formatPercent(s.Factor), spareFailures))

	sudden := c.record(suddenFallSeries, c.suddenFall(s), fmt.Sprintf(
		"The same test for the last %s, if handovers are usually frequent throughout them.\n"+
			"It counts as the next longer window.", s.Window.words()))
	sudden.Labels[alertWindow.Name] = windowOf(s.Window).length.String()

	recovered := total.observed.Compare(">", total.expected.Div(promql.Number(2)).Add(promql.Number(spareFailures)))
	ongoing := c.recordOngoing(total.expected.Where(">", minExpected), recovered,
		"1 while the alert has to continue, and 0 if hardly any handovers are expected or after a recovery.\n"+
			"A recovery is a window since the alert began that has clearly more than half of the usual handovers.")
	return append(c.recordSums(), low, sudden, c.recordFired(c.spec.key), ongoing)
}

// suddenFall returns the observed total in the alert's own window, if it is far below a large and steady usual value.
func (c comparison) suddenFall(s ShareDrop) promql.Expr {
	recent := c.inlined(usualWindow{length: s.Window, variance: 1, tolerance: 1})
	usual := c.inlined(usualWindows[0]).expected
	highest := usual.Over("max_over_time", s.Window.window(), "10m")
	lowest := usual.Over("min_over_time", s.Window.window(), "10m")
	steady := highest.Compare("<", promql.Number(steadyFactor).Mul(lowest))
	return farBelow(recent, s.Factor).And(recent.expected.Where(">=", s.MinCount)).And(steady)
}

// fallWithoutState returns the observed total in the first window that shows a sudden or a lasting fall.
func (c comparison) fallWithoutState(s ShareDrop) promql.Expr {
	list := []promql.Expr{c.suddenFall(s)}
	for _, w := range fallWindows {
		low := farBelow(c.inlined(windowOf(w)), s.Factor)
		earlier := low.OverAgo("last_over_time", "10m", "10m", lastingFall.window())
		list = append(list, low.And(earlier))
	}
	return promql.Union(list...)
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

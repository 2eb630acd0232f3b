package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// fallAlert builds BotHandoverFell, which fires if far fewer users than expected ask for a human agent.
type fallAlert struct {
	rate     collectors.KPI
	baseline *collectors.Baseline
}

func (f fallAlert) add(sel selection, s ShareDrop) {
	earlier := f.belowEarlierDays(sel, s)
	earlier.Expr = sel.unlessHoliday(earlier.Expr, s.Window)
	if sel.asIfTuned || isTuned(s, sel.spec.defaults) {
		sel.addAlert(earlier)
		return
	}
	incident := incidentAlert{
		baseline: f.baseline, test: baseline.Collapse, prefix: botChannelPrefix,
		problem: "handovers have almost stopped", sample: "chats had a handover",
	}
	a := incident.rule(sel, Alert{Meaning: "Users have almost stopped asking for a human agent. The handover feature may be broken."})
	a.Expr = incident.unlessHoliday(sel, a.Expr)
	a.comment = "The gauge reaches 1 when the rate is clearly below a tenth of its usual value, and stays there until handovers return."
	if s.Chosen { // the default factor finds smaller falls than the exporter does
		a.Expr = promql.Union(a.Expr, earlier.Expr, sel.unlessHoliday(f.belowUsual(sel, s), day))
		a.Summary = botChannelPrefix + "far fewer chats than usual have a handover."
		a.Threshold = "the handover rate is below {factor:percent} of its usual value or of the rates yesterday and last week, " +
			"or if " + a.Threshold
		a.facts = ""
		a.pending = nil
	}
	sel.addAlert(a)
}

// belowUsual returns the number of handovers in the first window that is clearly below the factor. The long windows suit small bots.
func (f fallAlert) belowUsual(sel selection, s ShareDrop) promql.Expr {
	const (
		byChance = 3 // handovers
		// When the clocks change, a help desk opens an hour off its usual time, so a fall in a short window must last longer.
		lasting = 100 * minute
	)
	total := func(d *metric.Def, w, ago Duration) promql.Expr {
		return sel.count(collectors.All(d).Is(collectors.BaselineKPI.Name, f.baseline.Name), w, ago)
	}
	low := func(w, ago Duration) promql.Expr {
		limit := promql.Number(s.Factor).Mul(total(collectors.BaselineExpected, w, ago)).Sub(promql.Number(byChance))
		return total(collectors.BaselineObserved, w, ago).Compare("<", limit)
	}
	firing := sel.wasFiring(sel.firing(sel.spec.key))
	halved := total(collectors.BaselineObserved, day, 0).Compare("<", total(collectors.BaselineExpected, day, 0).Div(promql.Number(2)))
	long := promql.Union(low(day, 0), low(3*day, 0), low(week, 0), halved.And(firing, sel.perBot()...))
	var short []promql.Expr
	for _, w := range []Duration{3 * hour, 12 * hour} {
		short = append(short, low(w, 0).And(low(w, lasting)))
		recovered := total(collectors.BaselineExpected, w, 0).Div(promql.Number(2)).Add(promql.Number(byChance))
		long = long.Unless(total(collectors.BaselineObserved, w, 0).Compare(">", recovered))
	}
	return promql.Union(append(short, long)...)
}

// belowEarlierDays returns the rule that the alert's settings configure. It expects today's number of chats times the
// handover rate at the same time yesterday and last week.
func (f fallAlert) belowEarlierDays(sel selection, s ShareDrop) Alert {
	expected := func(ago Duration) promql.Expr {
		return sel.ratio(f.rate, s.Window, ago).Mul(sel.count(f.rate.Denominator, s.Window, 0))
	}
	factor := promql.Number(s.Factor)
	requests := sel.count(f.rate.Numerator, s.Window, 0)
	e := requests.Compare("<", factor.Mul(expected(day).Where(">=", s.MinCount)))
	e = e.Unless(requests.Compare(">=", factor.Mul(expected(week))))
	return Alert{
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
	}
}

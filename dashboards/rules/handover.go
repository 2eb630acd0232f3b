package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// missedRate returns the missed handover rate as alerts calculate it. It has the KPI's name, by which panels find their threshold.
func missedRate() collectors.KPI {
	k := collectors.OverdueRequests
	k.Name = collectors.UnansweredRequests.Name
	return k
}

// currentWaits returns the waits for a human agent without the long waits that ended after their chat had closed. Those requests have
// alerted as missed, unless the help desk was closed as usual. They can also be counted hours after they were accepted.
func currentWaits() collectors.KPI {
	k := collectors.WaitForOperator
	k.Denominator = k.Denominator.Without(collectors.TimedOutWaits)
	k.Denominator.Series[1].Optional = true
	return k
}

// handoverFell adds the rule for BotHandoverFell, which fires if far fewer users than usual ask for a human agent.
func (sel selection) handoverFell(Common) {
	incident := incidentAlert{
		baseline: collectors.HandoverBaseline, test: baseline.Collapse, prefix: botChannelPrefix,
		problem: "handovers have almost stopped", sample: "chats had a handover",
	}
	a := incident.rule(sel, Alert{Meaning: "Users have almost stopped asking for a human agent. The handover feature may be broken."})
	a.Expr = incident.unlessHoliday(sel, a.Expr)
	sel.addAlert(a)
}

// unlessDeskIsOnHoliday is like unlessHoliday, but keeps the alert of a help desk that had worked during the holiday before it
// stopped. A busy desk does not need this, because BotHandoverWaitLong has reported it.
func (i incidentAlert) unlessDeskIsOnHoliday(sel selection, e promql.Expr) promql.Expr {
	if len(sel.cfg.Holidays) == 0 {
		return e
	}
	const shift, few = 3 * hour, 3 // A desk works if it accepts a few requests, and most of them, within a shift.
	const lately = 8 * hour        // outlasts the detection of a small desk's outage, but not a night
	accepted := sel.count(currentWaits().Denominator, shift, 0)
	half := promql.Number(0.5).Mul(sel.count(collectors.Takeovers.Numerator, shift, 0))
	works := sel.holidays().only(accepted.Where(">=", few).Compare(">", half), shift)
	hasStopped := works.Over("last_over_time", lately.window(), (30 * minute).window()).Unless(accepted.Where(">", 0))
	isReported := sel.firing(waitLong).EachOver("last_over_time", lately.window())
	isFiring := sel.wasFiring(sel.firing(sel.spec.key).Is(alertModule, "handover"))
	// The alert ends with the holidays, so that it can report a desk that does not open after a half day.
	isKept := hasStopped.Unless(isReported, sel.perLocation()...).Or(isFiring)
	return i.unlessHoliday(sel, e).Or(sel.holidays().only(e.And(isKept, sel.perLocation()...), 0))
}

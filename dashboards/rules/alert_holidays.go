package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// longWeekend is the longest time for which a holiday can mute a rule after its end.
const longWeekend = 4 * day

// holidays returns the dates of the setting holidays.
func (b *builder) holidays() calendar { return calendar{b, b.cfg.Holidays, b.cfg.TimeZone} }

// unlessHoliday mutes the rule during the holidays, and while an incident is left over from one of them.
func (i incidentAlert) unlessHoliday(sel selection, e promql.Expr) promql.Expr {
	if len(sel.cfg.Holidays) == 0 {
		return e
	}
	return sel.holidays().mute(e, 0).Unless(i.leftFromHoliday(sel))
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
	isKept := sel.holidays().only(hasStopped.Unless(isReported, sel.perBot()...).Or(isFiring), 0)
	return i.unlessHoliday(sel, e).Or(e.And(isKept, sel.perBot()...))
}

// leftFromHoliday selects the incidents that were open on one of the holidays, of which there must be some. Such an incident can end
// only once its events are due again, which may be after a weekend. It is selected until clearly more events are missing.
func (i incidentAlert) leftFromHoliday(sel selection) promql.Expr {
	const factor, spare = 1.2, 0.5
	deviation := i.series(sel.scope, collectors.BaselineDeviation).Each().Max(sel.perBot()...)
	// The deviation is below 1 between incidents, so a later incident is not muted.
	onHoliday := sel.holidays().only(deviation, 0).Or(deviation.Where("<", 1))
	atItsEnd := onHoliday.Over("last_over_time", longWeekend.window(), (15*minute).window()).Where(">=", 1)
	limit := promql.Number(factor).Mul(atItsEnd).Add(promql.Number(spare))
	return deviation.Compare("<", limit)
}

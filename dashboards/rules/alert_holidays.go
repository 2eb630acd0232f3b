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

package rules

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// onHoliday returns an expression that has a result if the given time ago was one of the holidays, of which there must be some.
func (b *builder) onHoliday(ago Duration) promql.Expr {
	var days []promql.Expr
	for _, d := range b.cfg.Holidays {
		days = append(days, d.during(b.cfg.TimeZone, ago))
	}
	return promql.Union(days...)
}

// unlessOnHoliday mutes a rule during the holidays.
func (b *builder) unlessOnHoliday(e promql.Expr) promql.Expr {
	if len(b.cfg.Holidays) == 0 {
		return e
	}
	return e.UnlessAny(b.onHoliday(0))
}

// unlessHoliday mutes a rule during the holidays, and while its window reaches into one of them.
func (b *builder) unlessHoliday(e promql.Expr, w Duration) promql.Expr {
	if len(b.cfg.Holidays) == 0 {
		return e
	}
	return e.UnlessAny(b.onHoliday(0)).UnlessAny(b.onHoliday(w))
}

// unlessHoliday mutes the rule during the holidays, and while an incident is left over from one of them.
func (i incidentAlert) unlessHoliday(sel selection, e promql.Expr) promql.Expr {
	if len(sel.cfg.Holidays) == 0 {
		return e
	}
	return e.UnlessAny(sel.onHoliday(0)).Unless(i.leftFromHoliday(sel))
}

// leftFromHoliday selects the incidents that were open on one of the holidays, of which there must be some. Such an incident can end
// only once its events are due again, which may be after a weekend. It is selected until clearly more events are missing.
func (i incidentAlert) leftFromHoliday(sel selection) promql.Expr {
	const factor, spare, longWeekend = 1.2, 0.5, 4 * day
	deviation := i.series(sel.scope, collectors.BaselineDeviation).Each().Max(sel.perBot()...)
	// The deviation is below 1 between incidents, so a later incident is not muted.
	onHoliday := deviation.AndAny(sel.onHoliday(0)).Or(deviation.Where("<", 1))
	atItsEnd := onHoliday.Over("last_over_time", longWeekend.window(), (15*minute).window()).Where(">=", 1)
	limit := promql.Number(factor).Mul(atItsEnd).Add(promql.Number(spare))
	return deviation.Compare("<", limit)
}

// during returns an expression that has a result while it is this date in the given time zone. The
// parameter "ago" tests an earlier time instead of the evaluation time.
func (d Date) during(zone string, ago Duration) promql.Expr {
	location, err := configfile.Zone(zone, time.LoadLocation)
	if err != nil {
		return promql.Expr{} // validate reports the invalid zone
	}
	if d.Year != 0 {
		noon := time.Date(d.Year, d.Month, d.Day, 12, 0, 0, 0, location)
		start := session.EndOfDay(noon.AddDate(0, 0, -1)).Add(time.Duration(ago))
		end := session.EndOfDay(noon).Add(time.Duration(ago))
		return promql.Time().Func("vector").Compare(">=", promql.Timestamp(start)).Compare("<", promql.Timestamp(end))
	}
	// PromQL supports only UTC, so a recurring date uses the zone's offset at noon on that date in a leap year.
	_, offset := time.Date(2024, d.Month, d.Day, 12, 0, 0, 0, location).Zone()
	at := promql.Time().Add(promql.Number(float64(offset) - ago.seconds())).Func("vector")
	return at.Func("month").Where("==", float64(d.Month)).And(at.Func("day_of_month").Where("==", float64(d.Day)))
}

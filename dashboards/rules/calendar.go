package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// calendar restricts queries to a list of dates, or to the other days.
type calendar struct {
	builder *builder
	dates   []Date
	zone    string // if empty, each installation uses the zone of its exporter
}

// mute removes the series of e if it was one of the dates at any of the given times ago.
func (c calendar) mute(e promql.Expr, times ...Duration) promql.Expr {
	if len(c.dates) == 0 {
		return e
	}
	for _, ago := range times {
		if c.zone == "" {
			e = e.Unless(c.inExporterZone(ago), c.builder.perInstallation()...)
		} else {
			e = e.UnlessAny(c.inFixedZone(ago))
		}
	}
	return e
}

// only keeps the series of e if it was one of the dates, of which there must be some, at the given time ago.
func (c calendar) only(e promql.Expr, ago Duration) promql.Expr {
	if c.zone == "" {
		return e.And(c.inExporterZone(ago), c.builder.perInstallation()...)
	}
	return e.AndAny(c.inFixedZone(ago))
}

// inExporterZone selects the installations in which it was one of the dates at the given time ago. An exporter without the offset
// metric is taken to be in UTC. Without any exporter, nothing is selected, so nothing is muted.
func (c calendar) inExporterZone(ago Duration) promql.Expr {
	const memory = 7 * hour // outlasts lastKnown
	last := func(d *metric.Def) promql.Expr {
		series := c.builder.scope.Of(d)
		if ago > 0 {
			series = series.Ago(ago.window())
		}
		return series.EachOver("last_over_time", memory.window()).Max(c.builder.perInstallation()...)
	}
	exporters := last(self.Ready)
	offset := last(self.TimeZoneOffset).Or(promql.Number(0).Mul(exporters))
	local := promql.Time().Add(offset)
	if ago > 0 {
		local = local.Sub(promql.Number(ago.seconds()))
	}
	today := local.Div(promql.Number(day.seconds())).Func("floor")
	return exporters.Unless(withoutDates(today, c.dates))
}

// withoutDates removes the dates from an expression whose values are days since 1970. It uses the expression only once, so that
// long lists stay within the limits on a query's length.
func withoutDates(days promql.Expr, dates []Date) promql.Expr {
	const years, cycle = 4, 4*365 + 1 // The calendar repeats every four years until 2100.
	var recurring []float64
	for _, d := range dates {
		if d.Year != 0 {
			days = days.Where("!=", d.dayNumber())
			continue
		}
		for year := range years {
			if once := (Date{1970 + year, d.Month, d.Day}); once.midnight().Day() == d.Day { // February 29 exists only once
				recurring = append(recurring, once.dayNumber())
			}
		}
	}
	if len(recurring) > 0 {
		days = days.Mod(promql.Number(cycle))
	}
	for _, number := range recurring {
		days = days.Where("!=", number)
	}
	return days
}

func (d Date) midnight() time.Time { return time.Date(d.Year, d.Month, d.Day, 0, 0, 0, 0, time.UTC) }

func (d Date) dayNumber() float64 { return float64(d.midnight().Unix()) / day.seconds() }

// inFixedZone has a result if it was one of the dates at the given time ago.
func (c calendar) inFixedZone(ago Duration) promql.Expr {
	location, err := configfile.Zone(c.zone, time.LoadLocation)
	if err != nil {
		return promql.Expr{} // validate reports the invalid zone
	}
	// PromQL supports only UTC. The offset must be right only when a date begins or ends, so it changes at the noon before, if at all.
	var local promql.Expr
	var previous float64
	for i, midnight := range c.midnights() {
		noon := time.Date(midnight.Year(), midnight.Month(), midnight.Day()-1, 12, 0, 0, 0, location)
		offset := midnight.Sub(session.EndOfDay(noon)).Seconds()
		if i == 0 {
			local = promql.Time().Add(promql.Number(offset - ago.seconds()))
		} else if offset != previous {
			hasChanged := promql.Time().Compare("> bool", promql.Timestamp(noon.Add(time.Duration(ago))))
			local = local.Add(promql.Number(offset - previous).Mul(hasChanged))
		}
		previous = offset
	}
	today := local.Func("vector").Div(promql.Number(day.seconds())).Func("floor")
	return promql.Number(1).Func("vector").Unless(withoutDates(today, c.dates))
}

// midnights returns the sorted times at which the dates begin and end in UTC.
func (c calendar) midnights() (list []time.Time) {
	const firstYear, lastYear = 2024, 2050 // of a recurring date; each year can lengthen the query
	for _, d := range c.dates {
		for year := cmp.Or(d.Year, firstYear); year <= cmp.Or(d.Year, lastYear); year++ {
			start := Date{year, d.Month, d.Day}.midnight()
			list = append(list, start, start.AddDate(0, 0, 1))
		}
	}
	slices.SortFunc(list, time.Time.Compare)
	return list
}

package report

import (
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// chosenPeriodRow returns the first row of CSV and JSON. It explains the rolling windows, because their rows come next. It does not
// have the module Period, by which scripts find the previous period.
func (b *builder) chosenPeriodRow(hasPeriodUsers bool) Row {
	row := b.periodRow("Report", "Chosen period", b.Period.TimeRange)
	row.Item += " (" + rangeName(b.Period.TimeRange) + ")."
	row.Item += " Rows marked 'last' cover a rolling window of " + b.query.UserWindow + " instead."
	if hasPeriodUsers {
		row.Item += " Rows marked 'in period' cover the chosen period."
	}
	return row
}

// previousPeriodRows returns the row of CSV and JSON that specifies the previous period, or nil if there are no previous values.
func (b *builder) previousPeriodRows() []Row {
	if !b.isCompared() {
		return nil
	}
	previous := b.Period.Previous(b.Period.TimeRange)
	row := b.periodRow("Period", "Previous period", previous)
	row.Value = previous.Length().Seconds()
	return []Row{row}
}

// periodRow returns a row that specifies a time range. Like a warning, it has the first date of the period, and no bot or channel.
func (b *builder) periodRow(module, name string, span timetext.TimeRange) Row {
	return Row{
		Module: module, KPI: name, Item: span.From.Format(time.RFC3339) + "/" + span.To.Format(time.RFC3339),
		Group: b.groupColumns(b.Period.TimeRange, make([]string, len(b.query.By))),
		Unit:  collectors.UnitSeconds, Value: math.NaN(), Previous: math.NaN(),
	}
}

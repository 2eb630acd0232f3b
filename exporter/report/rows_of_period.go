package report

import (
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// chosenPeriodRow returns the first row of CSV and JSON, which ends with the note. It does not have the module Period, by which
// scripts find the previous period.
func (b *builder) chosenPeriodRow(note string) Row {
	row := b.periodRow("Report", "Chosen period", b.Period.TimeRange)
	row.Item += " (" + rangeName(b.Period.TimeRange) + ")." + note
	return row
}

// windowNote explains the rolling windows, whose rows follow the first row.
func (b *builder) windowNote(hasPeriodUsers bool) string {
	note := " Rows marked 'last' cover a rolling window of " + b.query.UserWindow + " instead."
	if hasPeriodUsers {
		note += " Rows marked 'in period' cover the chosen period."
	}
	return note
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

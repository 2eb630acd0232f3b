package report

import (
	"errors"
	"fmt"
)

// A report by day, week or month grows with both its period and the number of series. It often runs next to the exporter,
// so it is refused before it can use up the host's memory.
const (
	maxLiveBytes       = 512 << 20 // the process needs about twice as much, because of garbage collection
	alwaysAllowedSpans = 31        // the days of a month

	bytesPerValue    = 40  // its snapshots and results in both periods
	bytesPerShownRow = 400 // an element of Report.Rows, and its line in a text table
)

// ErrTooLarge is the error that Make wraps if a report would need too much memory.
var ErrTooLarge = errors.New("the report would need more than 1 GiB of memory")

// checkSize returns an error if the report is too large. The function groups returns the number of label combinations that
// a KPI is known to have so far.
func (q *Query) checkSize(groups func(kpi int) int) error {
	spans := len(q.tableSpans()) / 2 // without the previous period
	if spans <= alwaysAllowedSpans {
		return nil
	}
	botsAndChannels := 1
	for kpi := range q.KPIs {
		if len(q.KPIs[kpi].GroupBy) == 0 {
			botsAndChannels = max(botsAndChannels, groups(kpi))
		}
	}
	bytesPerSpan := 0
	for kpi := range q.KPIs {
		shown := groups(kpi)
		if q.KPIs[kpi].FreeForm() {
			shown = min(shown, maxListItems*botsAndChannels)
		}
		bytesPerSpan += groups(kpi)*bytesPerValue + shown*bytesPerShownRow
	}
	if bytesPerSpan <= maxLiveBytes/spans {
		return nil
	}
	return fmt.Errorf("cannot split the period into %d parts: %w; choose a shorter period, a longer step such as --by=month, "+
		"or one --bot", spans, ErrTooLarge)
}

package report

import (
	"errors"
	"fmt"
	"math"
	"runtime/debug"
)

// A report by day, week or month grows with both its period and the number of series. It often runs next to the exporter,
// so it is refused before it can use up the host's memory.
const (
	defaultMemoryLimit = 1 << 30
	alwaysAllowedSpans = 31 // the days of a month

	bytesPerValue    = 40  // its snapshots and results in both periods
	bytesPerShownRow = 400 // an element of Report.Rows, and its line in a text table
)

// ErrTooLarge is the error that Make wraps if a report would need too much memory.
var ErrTooLarge = errors.New("the report would need too much memory")

// memoryLimit returns the number of bytes that a report may use. GOMEMLIMIT can only raise it, because that limit is soft.
func memoryLimit() int64 {
	limit := debug.SetMemoryLimit(-1) // A negative value only reads the limit.
	if limit == math.MaxInt64 {
		return defaultMemoryLimit
	}
	return max(limit, defaultMemoryLimit)
}

// CheckSize returns an error if the report is too large. The function groups returns the number of label combinations that
// a KPI is known to have so far.
func (q *Query) CheckSize(groups func(kpi int) int) error {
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
	limit := memoryLimit()
	maxLiveBytes := limit / 2 // Garbage collection needs the other half.
	if int64(bytesPerSpan) <= maxLiveBytes/int64(spans) {
		return nil
	}
	return fmt.Errorf("cannot split the period into %d parts: %w (more than %d MiB); choose a shorter period, a longer step such as "+
		"--by=month or one --bot, or set GOMEMLIMIT higher", spans, ErrTooLarge, limit>>20)
}

package report

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

var nan = math.NaN()

// inDecember returns a time in December 2026, in UTC. For example, 7.5 is noon on Monday, 7 December.
func inDecember(day float64) time.Time {
	return time.Date(2026, 12, 0, 0, 0, int(math.Round(day*24*3600)), 0, time.UTC)
}

func decemberRange(from, to float64) timetext.TimeRange {
	return timetext.TimeRange{From: inDecember(from), To: inDecember(to)}
}

// decemberRanges returns a range for each pair of days.
func decemberRanges(days ...float64) (list []timetext.TimeRange) {
	for pair := range slices.Chunk(days, 2) {
		list = append(list, decemberRange(pair[0], pair[1]))
	}
	return list
}

// weekReport returns a report without rows on the week from 14 to 20 December.
func weekReport(result *Result) *Report {
	return &Report{Period: PeriodOf(inDecember(14), inDecember(20), time.UTC), result: result}
}

func exportedRows(r *Report) []Row { return slices.Concat(slices.Collect(r.exportedRows)...) }

func setExportedRows(r *Report, rows []Row) { r.exportedRows = slices.Values([][]Row{rows}) }

func warningText(r *Report) string { return strings.Join(r.Warnings, " ") }

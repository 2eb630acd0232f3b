package report

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// Sheet is a table of KPI values.
type Sheet struct {
	By       []string // grouping columns, such as day, bot and channel
	Compared bool     // the rows include values for the previous period
	Rows     []Row
}

// Row holds one value of a KPI, for example for one bot on one day.
type Row struct {
	Module      string // title of the KPI module
	KPI         string // display name
	Key         string // name in CSV and JSON output, if it differs from KPI; see [collectors.KPI.Key]
	Item        string // list item, such as a topic; empty if the KPI is not a list
	Unit        collectors.Unit
	Group       []string  // one value for each column in Sheet.By
	Value       float64   // NaN if missing
	Previous    float64   // value for the previous period if Sheet.Compared; NaN if missing
	ChartValues []float64 // the value over time, for a chart
	rank        int       // position in a list that is sorted by size, such as topics; 0 for the largest item
	primary     bool      // the KPI is important enough to be repeated under "At a glance"
	rolling     bool      // the value covers a rolling window, so the values of adjacent chart steps overlap
	description string    // explanation of the KPI
	exclusion   string    // the start of the description, if it names the channels that the value leaves out
	warnings    []string  // the value of the optional key "warnings" in JSON

	missing *collectors.Signal // a signal that the KPI needs and that the input lacks; nil if there is none
	sample  chartSample        // the denominators of ChartValues
}

// unknown reports whether the row has no value because the input cannot support the KPI.
func (r *Row) unknown() bool { return r.missing != nil && math.IsNaN(r.Value) }

func (r *Row) isRateOrScore() bool {
	return r.Unit == collectors.UnitRatio || r.Unit == collectors.UnitScore
}

// Name returns the name of the KPI, followed by the list item if there is one.
func (r *Row) Name() string { return r.withItem(r.KPI) }

func (r *Row) withItem(name string) string {
	if r.Item == "" {
		return name
	}
	return name + ": " + r.Item
}

// header returns the column names for CSV and JSON.
func (s *Sheet) header() []string {
	names := append([]string{"module", "kpi", "unit"}, s.By...)
	names = append(names, "value")
	if s.Compared {
		names = append(names, "previous")
	}
	return names
}

// textCells returns the cells of a row that precede its numbers, in the order of the header.
func (r *Row) textCells() []string {
	return append([]string{r.Module, r.withItem(cmp.Or(r.Key, r.KPI)), r.Unit.String()}, r.Group...)
}

// numberCells returns the remaining cells of a row.
func (s *Sheet) numberCells(r *Row) []float64 {
	if s.Compared {
		return []float64{r.Value, r.Previous}
	}
	return []float64{r.Value}
}

// oneBatch yields all rows at once.
func (s *Sheet) oneBatch(yield func([]Row) bool) { yield(s.Rows) }

// eachRow yields the rows of all batches.
func eachRow(batches iter.Seq[[]Row]) iter.Seq[*Row] {
	return func(yield func(*Row) bool) {
		for rows := range batches {
			for i := range rows {
				if !yield(&rows[i]) {
					return
				}
			}
		}
	}
}

// formatPlain formats v for machine-readable output, without trailing zeros. It returns "" for a
// missing value.
func formatPlain(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return ""
	}
	return strconv.FormatFloat(rounded(v), 'f', -1, 64)
}

// rounded rounds v to six decimal places, which is precise enough for small amounts of money.
func rounded(v float64) float64 {
	const scale = 1e6
	if math.Abs(v) > 1<<53/scale {
		return v
	}
	return math.Round(v*scale)/scale + 0 // adding 0 turns negative zero into zero
}

// moduleOf returns the module of a row, or nil if the catalog lacks it.
func (r *Report) moduleOf(row *Row) *collectors.Module {
	i := slices.IndexFunc(r.catalog, func(m *collectors.Module) bool { return m.Title == row.Module })
	if i < 0 {
		return nil
	}
	return r.catalog[i]
}

// kpiOf returns the declaration of a row's KPI, or nil if the catalog lacks it.
func (r *Report) kpiOf(row *Row) *collectors.KPI {
	module := r.moduleOf(row)
	if module == nil {
		return nil
	}
	i := slices.IndexFunc(module.KPIs, func(k collectors.KPI) bool { return row.isOf(k.Name) })
	if i < 0 {
		return nil
	}
	return &module.KPIs[i]
}

// isOf reports whether the row belongs to the KPI with the given name, which may lack the suffix for a rolling window.
func (r *Row) isOf(kpi string) bool { return r.KPI == kpi || strings.HasPrefix(r.KPI, kpi+" (last ") }

// label names the group and the list item of a row.
func (r *Row) label() string {
	return strings.Trim(strings.Join(r.Group, ", ")+": "+r.Item, ": ")
}

func rowsOfKPI(kpis [][]Row, name string) []Row {
	for _, rows := range kpis {
		if rows[0].isOf(name) {
			return rows
		}
	}
	return nil
}

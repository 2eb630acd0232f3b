package report

import (
	"math"
	"slices"
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// difference is the change from a previous value, rounded as it is shown.
type difference struct {
	amount float64 // NaN if it is unknown
	digits int
	suffix string
}

// difference returns the change from the row's previous value. It is in percentage points for ratios, in points for
// scores, and in percent otherwise. Points are computed from the rounded values, so that they match the numbers that the
// reader sees. Percentages are not, because a division magnifies the rounding error of a small value.
func (r *Row) difference() difference {
	previous := roundAsShown(r.Unit, r.Previous)
	d := difference{amount: roundAsShown(r.Unit, r.Value) - previous}
	switch r.Unit {
	case collectors.UnitRatio:
		d = difference{100 * d.amount, 1, "\u202fpp"}
	case collectors.UnitScore:
		d.digits = 2
	default:
		if previous == 0 {
			return difference{amount: math.NaN()}
		}
		d = difference{100 * (r.Value - r.Previous) / math.Abs(r.Previous), 0, "%"}
	}
	if !isKnown(d.amount) {
		return difference{amount: math.NaN()}
	}
	scale := math.Pow10(d.digits)
	d.amount = math.RoundToEven(d.amount*scale) / scale
	return d
}

// roundAsShown rounds v to the digits that FormatValue shows.
func roundAsShown(u collectors.Unit, v float64) float64 {
	switch u {
	case collectors.UnitRatio:
		return roundAsPrinted(100*v, 1) / 100
	case collectors.UnitScore:
		return roundAsPrinted(v, 2)
	default:
		return math.Round(v/precision(u, v)) * precision(u, v)
	}
}

// roundAsPrinted rounds like package fmt, which prints 6.25 as 6.2, whereas math.Round would yield 6.3.
func roundAsPrinted(v float64, decimals int) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(v, 'f', decimals, 64), 64)
	return rounded
}

// change formats the row's difference. It returns "" if the difference is unknown.
func (r *Row) change() string {
	d := r.difference()
	if !isKnown(d.amount) {
		return ""
	}
	return formatSigned(d.amount, d.digits) + d.suffix
}

// comparisonTable returns a table without rows for addComparison. If compared is not set, the table has no columns for the
// previous value and the change.
func comparisonTable(title string, compared bool) Table {
	t := Table{Title: title, Columns: []TableColumn{{Name: "Name", IsText: true}, {Name: "Value"}}}
	if compared {
		t.Columns = append(t.Columns, TableColumn{Name: "Previous"}, TableColumn{Name: "Change"})
	}
	return t
}

// addComparison adds a row with the given name to a comparisonTable.
func (t *Table) addComparison(name string, row *Row) {
	cells := []Cell{
		textCell(name),
		{FormatValue(row.Unit, row.Value), row.Value},
		{FormatValue(row.Unit, row.Previous), row.Previous},
		{row.change(), row.difference().amount},
	}
	t.Rows = append(t.Rows, cells[:len(t.Columns)])
}

// isCompared reports whether the report shows previous values and changes. It does so if any previous value is known.
func (r *Report) isCompared() bool {
	hasPrevious := func(rows []Row) bool {
		return slices.ContainsFunc(rows, func(row Row) bool { return isKnown(row.Previous) })
	}
	return hasPrevious(r.Rows) || slices.ContainsFunc(r.perBot, func(k kpiByBot) bool { return hasPrevious(k.rows) })
}

// changeNote explains the units of the changes. It returns "" if the report shows no changes.
func (r *Report) changeNote() string {
	if !r.isCompared() {
		return ""
	}
	return `"pp" means percentage points. Changes in percent are calculated before rounding.`
}

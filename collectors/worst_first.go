package collectors

import "slices"

// WorstFirst is the layout of a table that readers search for the row that needs attention. It is
// sorted by the columns that [Breakdown.Ranking] returns. Reports show such a table even if they are
// not detailed.
const WorstFirst = WeekHeatmap + 1

// Ranking returns the indexes of the two columns by which a [WorstFirst] table is sorted. The rate is
// the first ratio for which low values are bad, and cases is the column that counts its denominator.
// Both must come before any column that is repeated for a further label.
func (b *Breakdown) Ranking() (rate, cases int) {
	rate = slices.IndexFunc(b.Columns, func(c Column) bool { return c.KPI.Unit == UnitRatio && c.KPI.LowIsBad })
	cases = slices.IndexFunc(b.Columns, func(c Column) bool {
		return c.KPI.Unit == UnitCount && slices.EqualFunc(c.KPI.Numerator.Series, b.Columns[rate].KPI.Denominator.Series,
			func(x, y Series) bool { return x.within(y) && y.within(x) })
	})
	return rate, cases
}

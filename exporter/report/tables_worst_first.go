package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// outlierSignificance is the significance that a row must reach to be marked as worse than the rest.
// It corresponds to four standard deviations, because a table can have hundreds of rows.
const outlierSignificance = 2.56

// Outlier is a row of a Table whose rate is significantly worse than the rate of all other rows
// together.
type Outlier struct {
	Row, Column int     // the position of the rate in Table.Rows
	Others      float64 // the rate of all other rows together
}

func isWorstFirst(b collectors.Breakdown) bool { return b.Layout == collectors.WorstFirst }

// totals returns the number of cases in all rows, and the sum of the rates weighted by those cases.
func (g *grid) totals() (sum, total float64) {
	rate, cases := g.Ranking()
	for _, r := range g.rows {
		v, n := r.values[rate], r.values[cases]
		if isKnown(v * n) {
			sum += v * n
			total += n
		}
	}
	return sum, total
}

// sortWorstFirst sorts the rows by the Bayesian average of their rate, lowest first. That average adds
// a fixed number of cases at the overall rate to each row. The plain rate would put tiny rows first,
// and the number of failures would put large rows first.
func (g *grid) sortWorstFirst() {
	const prior = collectors.RankingPrior
	rate, cases := g.Ranking()
	sum, total := g.totals()
	rank := func(r gridRow) float64 {
		v, n := r.values[rate], r.values[cases]
		average := (v*n + prior*sum/total) / (n + prior)
		switch {
		case !isKnown(average):
			return math.Inf(1)
		case n < collectors.MinRankedSample:
			return 1 + average
		default:
			return average
		}
	}
	sortByColumn(g.rows, 0)
	slices.SortStableFunc(g.rows, func(a, b gridRow) int { return cmp.Compare(rank(a), rank(b)) })
}

// outliers returns the outliers among the first rows of the sorted grid. It compares them with all rows.
func (g *grid) outliers(shown int) (list []Outlier) {
	rate, cases := g.Ranking()
	sum, total := g.totals()
	for i, r := range g.rows[:shown] {
		v, n := r.values[rate], r.values[cases]
		others := (sum - v*n) / (total - n)
		if g.Columns[rate].KPI.Significance(v, others, n, total-n) <= -outlierSignificance {
			list = append(list, Outlier{Row: i, Column: len(g.Dimensions) + rate, Others: others})
		}
	}
	return list
}

// outlierNote names the first outliers of the table. It returns "" if there are none.
func (t *Table) outlierNote() string {
	const maxNames = 3
	if len(t.Outliers) == 0 {
		return ""
	}
	var names []string
	for _, o := range t.Outliers[:min(len(t.Outliers), maxNames)] {
		names = append(names, fmt.Sprintf("%s (%s vs. %s)", truncateName(t.Rows[o.Row][0].Text), t.Rows[o.Row][o.Column].Text,
			FormatValue(collectors.UnitRatio, o.Others)))
	}
	if more := len(t.Outliers) - len(names); more > 0 {
		names = append(names, fmt.Sprint(more, " more"))
	}
	return fmt.Sprintf("The %s is significantly lower than in the other %s for %s.",
		strings.ToLower(t.Columns[t.Outliers[0].Column].Name), strings.ToLower(t.Title), joinWords(names, "and"))
}

// rankingNotes returns the sentences below a WorstFirst table of which the given number of rows is shown.
func (t *Table) rankingNotes(shown int) []string {
	rows := strings.ToLower(t.Title)
	if t.unranked {
		return nonEmpty([]string{"The largest " + rows + " come first, because their rates are unknown.",
			truncationNote("largest "+rows, shown, t.allRows)})
	}
	order := fmt.Sprintf("The worst %s come first. Small %[1]s are ranked closer to the average, and tiny %[1]s come last.", rows)
	notes := []string{t.outlierNote(), order, truncationNote("worst "+rows, shown, t.allRows)}
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" })
}

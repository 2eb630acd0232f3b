package report

import (
	"math"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

const evaluatorChangesTitle = "Significantly changed evaluation scores"

// evaluatorChanges returns the section of the summary page that lists the evaluators whose scores for a
// bot rose or fell significantly. The section has its own limit, so that a change of many evaluators
// cannot displace a KPI that got worse.
func (r *Report) evaluatorChanges() block {
	scores := map[*Row]float64{}
	for i := range r.perBot {
		if k := &r.perBot[i]; k.NoDirection && isTested(&k.KPI) {
			r.testEvaluators(k, &r.perBot[i+1], scores) // see summaryKPIs
		}
	}
	b := block{Title: evaluatorChangesTitle, Columns: comparisonColumns}
	for _, row := range mostSignificant(scores) {
		b.Lines = append(b.Lines, changeLine(row))
	}
	b.Note = strings.TrimSpace("The meaning of a high score depends on the evaluator. " +
		truncationNote("most significant changes", len(b.Lines), len(scores)))
	return b
}

// testEvaluators adds a row to scores for each significant change in k, whose sample sizes are in
// sizes. The added rows have the evaluator's name in place of the KPI's name.
func (r *Report) testEvaluators(k, sizes *kpiByBot, scores map[*Row]float64) {
	type key struct{ bot, evaluator string }
	sizeOf := map[key]*Row{}
	for i := range sizes.rows {
		row := &sizes.rows[i]
		sizeOf[key{row.Group[0], row.Item}] = row
	}
	// The evaluators beyond the limit share one item, whose average also moves when their mix changes.
	others := k.ItemName([]string{metric.Other})
	for i := range k.rows {
		row := k.rows[i]
		cases := sizeOf[key{row.Group[0], row.Item}]
		if cases == nil || row.Item == others {
			continue
		}
		row.KPI = row.Item
		score := k.Significance(row.Value, row.Previous, cases.Value, cases.Previous)
		if math.Abs(score) >= 1 {
			scores[&row] = score
		} else if step, stepScore := r.worstStep(&k.KPI, &row, cases); step != nil {
			scores[step] = stepScore
		}
	}
}

// evaluatorChangeList converts the block of evaluatorChanges for the page. Its changes have no verdict,
// so they get no color.
func evaluatorChangeList(from block) changeList {
	list := changeList{Title: "Evaluation scores that changed", Note: from.Note}
	for _, line := range from.Lines {
		bot, evaluator, _ := strings.Cut(line[0], ": ")
		f := figure{Label: bot, Name: evaluator, Value: line[1], Previous: line[2], Change: newChangeView(line[3], "")}
		list.Figures = append(list.Figures, f)
	}
	return list
}

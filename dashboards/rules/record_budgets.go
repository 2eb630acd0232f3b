package rules

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// BudgetName is the label that identifies a budget in alerts and recorded series.
var BudgetName = metric.Label{Name: "budget"}

// The recorded series of each budget. Dashboards read budgets from them, so the packaged dashboards
// show a user's budgets without being regenerated. The bot label is empty if a budget uses match.
var (
	BudgetAmount   = budgetDef(collectors.LLMMonthCost.Name + ":limit")
	BudgetSpent    = budgetDef(collectors.LLMMonthCost.Name + ":sum")
	BudgetForecast = budgetDef(collectors.LLMMonthCost.Name + ":forecast") // the expected cost at the end of the month
	BudgetUnpriced = budgetDef(strings.TrimSuffix(collectors.LLMUnpricedCalls.Name, "_total") + ":ratio7d")
)

// budgetModule names the rule groups that record the budgets.
const budgetModule = "budgets"

func budgetDef(name string) *metric.Def {
	return &metric.Def{Name: "budget:" + name, Type: metric.TypeGauge, Labels: []metric.Label{BudgetName, metric.Bot, collectors.Currency}}
}

// recordBudgets records the values that the budget alerts watch. It adds no rules if no budget is
// configured.
func (r *recorder) recordBudgets() {
	if len(r.cfg.Budgets) == 0 {
		return
	}
	r.module = budgetModule
	record := func(d *metric.Def, slow bool, value func(spending) promql.Expr) {
		var each []string
		for _, budget := range r.cfg.Budgets {
			s := r.cfg.spending(budget)
			each = append(each, mustPromQL(value(s).WithLabel(BudgetName, s.name())))
		}
		r.add(Record{Name: d.Name, Expr: strings.Join(each, "\nor "), Slow: slow})
	}
	record(BudgetAmount, false, func(s spending) promql.Expr {
		return promql.Number(float64(s.Amount)).Func("vector").WithLabel(metric.Bot, string(s.Bot)).WithLabel(collectors.Currency, s.Currency)
	})
	record(BudgetSpent, false, func(s spending) promql.Expr { return s.spent(s.by...) })
	record(BudgetForecast, true, func(s spending) promql.Expr {
		return s.ifPredictable(s.spent(s.by...).Add(s.perDay().Mul(promql.DaysLeftInMonth())))
	})
	record(BudgetUnpriced, true, func(s spending) promql.Expr {
		return s.unpriced(s.callsBy...).WithLabel(collectors.Currency, s.Currency)
	})
}

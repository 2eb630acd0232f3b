package rules

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// withExampleBudget adds a budget if c has none, so that the generated documentation includes the
// budget alerts.
func (c Config) withExampleBudget() Config {
	if len(c.Budgets) == 0 {
		c.Budgets = []Budget{{Bot: "b", Amount: 100}}
	}
	return c
}

// MaxUnpricedShare is the share of LLM calls without a price above which a budget's forecast is
// unreliable.
const MaxUnpricedShare = 0.2

// budgetAlerts returns the alerts on LLM budgets. The forecast is unreliable if many calls have no
// price, or if costs are in another currency, so separate rules report those cases.
func budgetAlerts() []alertSpec {
	const atRisk = "The monthly LLM budget is at risk. Either spending is on course to exceed the budget, or the forecast " +
		"is unreliable because many LLM calls have no price or their cost is in another currency."
	return []alertSpec{
		perBudget("BotBudgetRunningOut", Common{Severity: warning, For: hour}, func(s spending, common Common) []Alert {
			days := promql.Number(float64(s.Amount)).Sub(s.spent(s.by...)).Per(s.perDay())
			return []Alert{{
				Expr: s.ifPredictable(days.Where(">", 0).Compare("<", promql.DaysLeftInMonth())),
				Summary: "LLM budget for SUBJECT: the monthly budget of AMOUNT will run out in {{ $value | printf \"%.1f\" }} " +
					"days.",
				Description: "If spending for SUBJECT continues at the rate of the last 7 days, the LLM cost will reach AMOUNT before " +
					"the end of the month.",
				Meaning: atRisk,
				Threshold: "the budget will run out before the end of the month at the current rate of spending, measured over " +
					"the last 7 days. This rule does not fire in the first 7 days of a month",
			}, {
				Window: week.String(), Settings: lowered(common),
				Expr: s.unpriced(s.callsBy...).Where(">", MaxUnpricedShare),
				Summary: "LLM budget for SUBJECT: {{ $value | humanizePercentage }} of LLM calls have no price (threshold 20%), " +
					"so the cost is underestimated.",
				Description: "In the last 7 days, {{ $value | humanizePercentage }} of the LLM calls for SUBJECT had no price. These " +
					"calls are not counted toward the monthly budget of AMOUNT, so the budget may run out without an alert.",
				Cause: queryTemplate(s.scope.Summed().Count(collectors.All(collectors.LLMUnpricedCalls), week.window(), "", collectors.Model).Top(1),
					labelSentence(collectors.Model, "The model with the most unpriced calls is %s.")),
				Meaning:   atRisk,
				Threshold: "more than 20% of the LLM calls in the last 7d have no price",
			}, {
				Window: "month", Settings: lowered(common),
				Expr: s.uncovered().Sum(s.by...).Where(">", 0),
				Summary: "LLM budget for SUBJECT: a cost of {{ $value | printf \"%.6g\" }} {{ $labels.currency }} this month " +
					"does not count toward the budget of AMOUNT.",
				Description: "LLM calls for SUBJECT have a cost in {{ $labels.currency }} that no budget covers. Currencies are not " +
					"converted, so spending may exceed the budget of AMOUNT without an alert.",
				Cause: queryTemplate(s.uncovered().Sum(collectors.Model, collectors.Currency).Where(">", 0).Top(1),
					labelSentence(collectors.Model, "The model with the highest cost outside the budget is %s.")),
				Meaning:   atRisk,
				Threshold: "calls that a budget selects have a cost in another currency this month, and no other budget covers that cost",
			}}
		}),
		perBudget("BotBudgetExceeded", Common{Severity: warning}, func(s spending, _ Common) []Alert {
			return []Alert{{
				Expr: s.spent(s.by...).Where(">", float64(s.Amount)),
				Summary: "LLM budget for SUBJECT: the cost this month is {{ $value | printf \"%.2f\" }} {{ $labels.currency }}, " +
					"above the budget of AMOUNT.",
				Description: "The LLM calls for SUBJECT have used up the budget for the whole calendar month.",
				Meaning:     "The LLM cost in the current calendar month has exceeded the budget.",
				Threshold:   "the LLM cost since the start of the calendar month is above the budget",
			}}
		}),
	}
}

// spending builds queries for the cost that a budget covers.
type spending struct {
	Budget
	cfg     Config
	scope   promql.Scope // selects the calls of the budget
	cost    collectors.Count
	by      []metric.Label // labels that costs are grouped by
	callsBy []metric.Label // the same without the currency; never nil, because it replaces the default of Alert.Dashboard
}

// monthCost returns the series of this month's cost that the budget counts.
func (s spending) monthCost() promql.Expr {
	return s.scope.Of(collectors.LLMMonthCost).Is(collectors.Currency, s.Currency).Now()
}

// spent returns the cost since the start of the month.
func (s spending) spent(by ...metric.Label) promql.Expr { return s.monthCost().Sum(by...) }

// uncovered returns the series of this month's cost that the budget selects but does not count
// because of their currency, and that no other budget counts.
func (s spending) uncovered() promql.Expr {
	cost := s.scope.Of(collectors.LLMMonthCost).Not(collectors.Currency, s.Currency).Now()
	for _, b := range s.cfg.Budgets {
		differentBots := s.Bot != "" && b.Bot != "" && s.Bot != b.Bot
		if other := s.cfg.spending(b); other.Currency != s.Currency && !differentBots {
			cost = cost.Unless(other.monthCost())
		}
	}
	return cost
}

// subject describes the calls that the budget selects.
func (b Budget) subject() string { return cmp.Or(string(b.Bot)+b.Match, "all bots") }

// name returns the value of the budget label.
func (s spending) name() string { return s.subject() + " " + s.Currency }

// perDay returns the average daily cost in the last 7 days.
func (s spending) perDay() promql.Expr {
	return s.scope.Count(s.cost, week.window(), "", s.by...).Div(promql.Number(7))
}

// ifPredictable keeps a forecast only if it is based on a full week of data within the current
// month, because the cause of high costs in the previous month may be gone.
func (s spending) ifPredictable(forecast promql.Expr) promql.Expr {
	known := s.scope.Series(s.cost.Series[0]).Ago(week.window()).EachOver("last_over_time", hour.window()).Sum(s.by...)
	return forecast.And(known).UnlessAny(promql.DayOfMonth().Where("<=", 7))
}

// unpriced returns the share of calls in the last 7 days that have no price.
func (s spending) unpriced(by ...metric.Label) promql.Expr {
	count := func(d *metric.Def) promql.Expr {
		return s.scope.Summed().Count(collectors.All(d), week.window(), "", by...)
	}
	return count(collectors.LLMUnpricedCalls).Per(count(collectors.LLMCalls))
}

// withInstallation adds labels such as namespace for routing, if all calls have the same values for them. A budget
// covers all installations together, so its alerts cannot be grouped by these labels.
func (s spending) withInstallation(e promql.Expr) promql.Expr {
	location := s.cfg.location()
	labels := location[:len(location)-1]
	if len(labels) == 0 {
		return e
	}
	all := s.scope.Of(collectors.LLMCalls).EachOver("last_over_time", hour.window()).Aggregate("group", labels...)
	only := all.AndAny(all.Aggregate("count").Where("==", 1))
	return e.MulCopying(labels, only.OrElse(promql.Number(1).Func("vector")))
}

// perBudget declares an alert whose rules are repeated for each configured budget.
func perBudget(key string, defaults Common, form func(spending, Common) []Alert) alertSpec {
	return alert(key, defaults, func(sel selection, common Common) {
		for _, b := range sel.cfg.Budgets {
			s := sel.cfg.spending(b)
			name := s.name()
			subject := "bot {{ $labels.bot }}"
			if b.Bot == "" {
				subject = "{{ $labels.budget }}"
			}
			amount := strconv.FormatFloat(float64(b.Amount), 'f', -1, 64) + " " + s.Currency
			placeholders := strings.NewReplacer("SUBJECT", subject, "AMOUNT", amount)
			list := form(s, common)
			for i := range list {
				a := &list[i]
				if b.Bot == "" {
					a.Expr = a.Expr.WithLabel(BudgetName, b.subject())
				}
				a.Expr = s.withInstallation(a.Expr)
				a.Summary = placeholders.Replace(a.Summary)
				a.Description = placeholders.Replace(a.Description)
				a.Cause = cmp.Or(a.Cause, s.details())
				a.Suffix = " " + name
				a.Labels = map[string]string{BudgetName.Name: name}
				a.Dashboard = s.callsBy
				sel.addAlert(*a)
			}
		}
	})
}

// spending returns the query builder for a budget.
func (c Config) spending(b Budget) spending {
	b.Currency = cmp.Or(b.Currency, event.DefaultCurrency)
	s := spending{
		Budget: b, cfg: c, scope: c.scope(), cost: collectors.Cost.Numerator.Is(collectors.Currency.Name, b.Currency),
		by: []metric.Label{collectors.Currency}, callsBy: []metric.Label{},
	}
	match, _ := promql.Matchers(b.Match) // validate has already checked the syntax
	if b.Bot != "" {
		match = fmt.Sprintf("%s=%q", metric.Bot.Name, b.Bot)
		s.by = []metric.Label{metric.Bot, collectors.Currency}
		s.callsBy = []metric.Label{metric.Bot}
	}
	if match != "" {
		s.scope.BotChannel = []string{match}
	}
	return s
}

// queryTemplate returns an alert annotation template that runs a query. It expands to the given
// text if the query has a result, and to nothing otherwise.
func queryTemplate(e promql.Expr, then string) string {
	return "{{ with query `" + strings.NewReplacer("`", `\x60`, "\n", " ").Replace(mustPromQL(e)) + "` }}" + then + "{{ end }}"
}

// details returns an annotation template that reports the most expensive model and warns if many
// calls have no price.
func (s spending) details() string {
	return queryTemplate(s.spent(collectors.Model).Where(">", 0).Top(1),
		labelSentence(collectors.Model, "The model with the highest cost is %s.")) +
		queryTemplate(s.unpriced().Where(">", 0.05),
			" {{ . | first | value | printf \"%.2g\" | humanizePercentage }} of the calls in the last 7 days "+
				"have no price and are not included in the cost.")
}

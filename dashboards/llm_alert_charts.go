package dashboards

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// errorRateChart charts an error rate over the shortest window of its alert, with the alert's
// threshold. Its steps are shorter than usual, so that it shows when an outage began.
func (b *board) errorRateChart(title, description, alert string, k collectors.KPI, by ...metric.Label) *panel {
	w, s := b.alertWindows(alert)[0], b.errorRateScope(alert)
	p := b.lines(title, fmt.Sprintf("%s Each point covers the preceding %s, and needs at least %v calls.", description, w, s.MinCount)).
		series(legendOf(by), s.KPI(k, windowOf(w), "", by...)).
		set(unit(unitShare)).chart(withoutFill).worstFirst()
	p.Interval = new("5m")
	for _, l := range b.limits(k) {
		l.alerts = nil // the caller knows whether the chart is grouped like the alert
		p.limitLine(l)
		*p.Description += " The dashed orange line is the alert threshold."
	}
	return p
}

// alertErrorRateChart is an errorRateChart that is grouped like its alert. A bot with few calls can
// trigger the alert only in one of its other windows, so the chart adds a line for each of them. To
// keep the chart legible, these lines omit the rates that are too low or too uncertain for the alert.
func (b *board) alertErrorRateChart(title, description, alert string, k collectors.KPI, by ...metric.Label) *panel {
	// The rules on usual values need five errors. They fire below this rate only if there are enough calls for the first line.
	const lowRate, fewErrors = 0.05, 5
	s := rules.Settings[rules.Rate](b.cfg.Rules.Alerts, alert)
	minRate, minErrors := min(lowRate, s.Above), min(fewErrors, math.Floor(s.Above*s.MinCount))
	rate := func(w promql.Window) promql.Expr {
		failed := b.scope.Count(k.Numerator, w, "", by...).Where(">=", minErrors)
		return failed.Div(b.scope.Count(k.Denominator, w, "", by...)).Where(">", minRate)
	}

	p := b.errorRateChart(title, description, alert, k, by...).watchedBy(alert)
	others := slices.DeleteFunc(b.ruleWindows(alert), func(w rules.Duration) bool { return w == b.alertWindows(alert)[0] })
	for _, w := range others {
		p.query(legendOf(by)+", "+w.String(), false, "", rate(windowOf(w)).AtEndOr(rate(sampledWindow(w))))
	}
	if len(others) > 0 {
		*p.Description += fmt.Sprintf("\n\nThe rate over another window of the alert appears only while it is above %.3g%% "+
			"and at least %v calls have failed.", 100*minRate, minErrors)
	}
	if slices.ContainsFunc(b.rulesOf(alert), comparesWithUsual) {
		*p.Description += " The alert also fires below the threshold if a rate is far above its usual value."
	}
	return p
}

// errorRateScope returns a scope that hides the noisy rates of few calls. It needs far fewer calls
// than the alert, so that a chart shows a problem before the alert fires.
func (b *board) errorRateScope(alert string) promql.Scope {
	s := b.scope
	s.MinCount = math.Ceil(rules.Settings[rules.Rate](b.cfg.Rules.Alerts, alert).MinCount / 4)
	return s
}

// alertWindows returns the windows of an alert on a share, shortest first. There is at least one.
func (b *board) alertWindows(alert string) []rules.Duration {
	windows := rules.Settings[rules.Rate](b.cfg.Rules.Alerts, alert).Windows
	if len(windows) == 0 {
		windows = rules.Settings[rules.Rate](rules.Defaults().Alerts, alert).Windows
	}
	return slices.Sorted(slices.Values(windows))
}

func windowOf(d rules.Duration) promql.Window { return promql.For(time.Duration(d)) }

// sampledWindow returns a long window as a subquery, so that a chart does not read all of its
// samples again at every step.
func sampledWindow(d rules.Duration) promql.Window {
	const samples = 48
	return windowOf(d) + ":" + promql.For(max(time.Minute, (time.Duration(d)/samples).Truncate(time.Minute)))
}

// legendOf returns a legend that lists the values of the labels.
func legendOf(labels []metric.Label) string {
	names := make([]string, len(labels))
	for i, l := range labels {
		names[i] = "{{" + l.Name + "}}"
	}
	return strings.Join(names, " ")
}

// worstFirst shows the legend next to the chart, with the latest value of each series, highest first.
func (p *panel) worstFirst() *panel {
	options[timeseries.Options](p).Legend = common.VizLegendOptions{
		ShowLegend: true, DisplayMode: common.LegendDisplayModeTable, Placement: common.LegendPlacementRight,
		Calcs: []string{"lastNotNull"}, SortBy: new("Last *"), SortDesc: new(true),
	}
	return p
}

// withoutFill leaves the area below the lines empty, because many overlapping areas hide the lines.
func withoutFill(c *timeseries.FieldConfig) { c.FillOpacity = new(0.0) }

// thresholdSeries draws a series like the line of limitLine.
func thresholdSeries() []field { return append([]field{color(negative)}, dashed()[1:]...) }

// recentCostChart charts the cost that BotModelCostHigh watches, with the alert's threshold.
func (b *board) recentCostChart() *panel {
	const alert = "BotModelCostHigh"
	s := rules.Settings[rules.Spend](b.cfg.Rules.Alerts, alert)
	by := append(slices.Clone(botChannel), collectors.Currency)
	cost := b.scope.Count(collectors.Cost.Numerator, windowOf(s.Window), "", by...)
	usual := b.scope.Count(collectors.Cost.Numerator, sampledWindow(s.Window), week, by...)
	p := b.lines("Rolling LLM cost", fmt.Sprintf("Cost of LLM calls in the %s before each point, for each bot, channel and "+
		"currency.", s.Window)).
		series(legendOf(by), cost).set(unit(unitPlain)).chart(withoutFill).watchedBy(alert).noValue(noCost)
	if s.Factor == 0 {
		*p.Description += " The dashed orange line is the alert threshold."
		return p.limitLine(upperLimit(s.Above))
	}
	*p.Description += fmt.Sprintf("\n\nA dashed orange line shows the alert threshold once a cost has reached two thirds of it. The "+
		"threshold is %v times the cost a week earlier, plus %v. The alert does not fire if more chats explain the cost.", s.Factor, s.Above)
	// Each bot and channel has its own threshold, and drawing all of them would hide the costs.
	threshold := promql.Number(s.Factor).Mul(usual).Add(promql.Number(s.Above)).Compare("<=", promql.Number(1.5).Mul(cost))
	return p.series("threshold, "+legendOf(by), threshold, thresholdSeries()...)
}

// budgetValues selects a recorded series of the budgets that apply to the selected bots.
func budgetValues(d *metric.Def) promql.Expr {
	return promql.Scope{}.Of(d).Like(metric.Bot, "$bot|").Now().Max(rules.BudgetName, collectors.Currency)
}

const budgetFilterNote = "\n\nA budget is always shown whole, so only the Bot filter applies to it."

// monthCostChart charts the cost of the calendar month against each budget. For a currency without a
// budget, it charts the total cost.
func (b *board) monthCostChart() *panel {
	currency, spent := collectors.Currency, budgetValues(rules.BudgetSpent)
	return b.lines("Month-to-date cost", "Cost of LLM calls since the start of the calendar month in the exporter's time zone. If the "+
		"Prometheus rules define budgets, the chart shows the cost of each budget instead of the total for its currency.\n\n"+
		"- **Budget** (dashed orange): the monthly amount.\n"+
		"- **Forecast** (dashed purple): the cost at the end of the month if spending continues at the rate of the last 7 days. "+
		"It appears from the 8th day of the month."+budgetFilterNote).
		series("spent, {{budget}}", spent).
		series("forecast, {{budget}}", budgetValues(rules.BudgetForecast), append([]field{color(second)}, dashed()[1:]...)...).
		series("budget, {{budget}}", budgetValues(rules.BudgetAmount), thresholdSeries()...).
		series("spent, {{currency}}", b.of(collectors.LLMMonthCost).Now().Sum(currency).Unless(spent, currency)).
		set(unit(unitPlain)).chart(withoutFill).worstFirst().watchedBy("BotBudgetRunningOut", "BotBudgetExceeded").noValue(noCost)
}

// unpricedChart charts the share of calls that the cost does not include.
func (b *board) unpricedChart() *panel {
	unpriced := share("", collectors.UnpricedCalls.Numerator, collectors.AllLLMCalls.Numerator)
	return b.lines("Unpriced calls", "Percentage of LLM calls that are missing from the cost because their price is unknown. "+
		"To include them, send costs or add their models to the price list.\n\n"+
		"Each budget has a line for the last 7 days. A budget alert fires if that line is above the dashed orange line."+budgetFilterNote).
		series("all calls", b.perStep(unpriced), color(primary)).
		series("{{budget}}, 7d", budgetValues(rules.BudgetUnpriced)).
		set(unit(unitShare)).limitLine(upperLimit(rules.MaxUnpricedShare, "BotBudgetRunningOut")).noValue(noModelCall)
}

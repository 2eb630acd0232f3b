package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// An LLM outage makes most other KPIs worse. Inhibition in Alertmanager ends with the outage, long before its
// effects have left the windows, so the warnings on these KPIs also ignore a change that the outage explains.

// llmReach is the factor between an LLM error rate and the change in another rate that it explains. It is above 1,
// because one failed call can spoil a chat that has several.
const llmReach = 2

var (
	llmImpactSeries = baselineSeries("window:bot_llm_errors:impact")
	llmEffectSeries = baselineSeries("window:bot_baseline:explained_by_llm")
)

// recordLLMImpact returns the recording rule behind [comparison.llmImpact], for the comparison of LLM errors.
func (c comparison) recordLLMImpact() rule {
	s := c.recorded()
	perBotAndWindow := c.perInstallation(metric.Bot, alertWindow)
	rise := promql.Number(llmReach).Mul(c.excess(s).Sum(perBotAndWindow...)).Per(s.observations.Sum(perBotAndWindow...))
	// A pending alert counts, because an effect can show within the same minute.
	active := c.ruleOutput(alertSeries).Is(alertName, c.spec.key).Not(alertSeverity, info).Each()
	reported := c.series(firedSeries, week).Not(alertSeverity, info).Each().Or(active)
	return c.record(llmImpactSeries, rise.And(reported, c.perInstallation(metric.Bot)...), fmt.Sprintf(
		"The rise in other rates that reported LLM errors explain, which is %d times their own rise. Other alerts read this series.", llmReach))
}

// llmImpact returns the rise in a rate that reported LLM errors explain. It has no result if their rules are not loaded.
// It looks back an hour, because chats close and get their ratings after their LLM calls.
func (c comparison) llmImpact(windows ...Duration) promql.Expr {
	c.baseline = collectors.LLMErrorBaseline
	return c.forAllBots().series(llmImpactSeries, windows...).EachOver("max_over_time", hour.window())
}

// recordLLMEffect returns the recording rule for the windows in which reported LLM errors explain the KPI's change.
func (c comparison) recordLLMEffect() rule {
	s := c.recorded()
	one := promql.Number(1)
	unexplainedShare := one.Sub(one.Div(c.series(deviationSeries).Each().Where(">", 1)))
	change := unexplainedShare.Mul(c.excess(s)).Div(s.observations)
	if c.isRating() {
		change = change.Div(promql.Number(c.baseline.Scale.Best - c.baseline.Scale.Worst))
	}
	return c.record(llmEffectSeries, change.CompareOn("<", c.llmImpact(), c.perInstallation(metric.Bot, alertWindow)...),
		"The windows in which reported LLM errors explain the part of the deviation that is above 1. This needs bot-llm.yml.")
}

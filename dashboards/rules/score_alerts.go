package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// csatFallWithoutBaseline returns the fall of the weekly CSAT rating of the bots that have no baseline. Because few
// installations need this query, it reads only one sample an hour.
func (sel selection) csatFallWithoutBaseline(s ScoreDrop) promql.Expr {
	csat := collectors.AverageFirstScore
	average := func(ago promql.Window) promql.Expr {
		ratings := sel.scope.Count(csat.Denominator, baselineWindow, ago, sel.perBot()...).Where(">=", s.MinCount)
		return sel.scope.Count(csat.Numerator, baselineWindow, ago, sel.perBot()...).Div(ratings)
	}
	baseline := comparison{sel, collectors.CSATBaseline}.inlined(windowOf(week)).observations
	return average(week.window()).Sub(average("")).Where(">", s.Points).Unless(baseline)
}

// csatDropped adds the rules for BotCSATDropped.
func (sel selection) csatDropped(s ScoreDrop) {
	const meaning = "The average rating in customer satisfaction (CSAT) surveys is lower than usual."
	sel.recordLimit(collectors.AverageCSAT, 0, 0, 0)
	csat := collectors.AverageFirstScore
	fall := sel.ratio(csat, s.Window, s.Window).Sub(sel.ratio(csat, s.Window, 0)).Where(">", s.Points)
	fall = sel.withMinCountInBoth(fall, csat, s.Window, s.Window, s.MinCount)
	if s.enabled() {
		sel.addWorseThanUsual(usualAlert{
			baseline: collectors.CSATBaseline, followsLLM: true, name: "the average CSAT rating",
			problem: `the average CSAT rating is {{ $value | printf "%.2f" }}, which is unusually low.`,
			facts:   facts{botChannelPrefix, "CSAT ratings"},
		}, s.Adaptive, Alert{Settings: s, Module: moduleOf(fall), Meaning: meaning})
	}
	condition := ""
	if s.enabled() && !isTuned(s, sel.spec.defaults) {
		fall = sel.csatFallWithoutBaseline(s)
		condition = "the exporter is too old to learn usual values, and "
	}
	sel.addAlert(Alert{
		Expr: fall, period: s.Window,
		Summary: botChannelPrefix + "the average CSAT rating fell by {{ $value | printf \"%.2f\" }} points (threshold " +
			"{points}).",
		Description: "In the last {window:words}, the average customer satisfaction (CSAT) rating of " + botChannelText +
			" was {{ $value | printf \"%.2f\" }} points lower than in the previous {window:words}. Ratings range " +
			"from 1 to 5.",
		Meaning: meaning,
		Threshold: condition + "the average CSAT rating in the last {window} is more than {points} points lower than in the {window} " +
			"before. Each period must have at least {min_count} ratings",
	})
}

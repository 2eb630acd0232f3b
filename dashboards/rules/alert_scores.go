package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// csatLow adds the rule for BotCSATLow.
func (sel selection) csatLow(s Score) {
	const bestRating, hysteresisPoints = 5, 0.1
	sel.recordLimit(collectors.AverageCSAT, s.Below, 0, s.MinCount)
	w := s.Window.window()
	ratings := sel.scope.Of(collectors.CSATScore).Count()
	// The gauge is wrong for a whole window after the exporter has lost its state, so the first scores stand in for it.
	lostState := ratings.EachOver("resets", w).Where(">", 0)
	latestPoints := sel.scope.Of(collectors.CSATPoints).Delta(w).Unless(lostState, sel.perBot()...)
	points := latestPoints.Or(sel.scope.Of(collectors.CSATScore).Sum().Increase(w)).Sum(sel.perBot()...)
	average := points.Div(sel.count(collectors.AverageFirstScore.Denominator, s.Window, 0).Where(">=", s.MinCount))

	recovered := round(s.Below + min(hysteresisPoints, (bestRating-s.Below)/5))
	rated := ratings.Each().Aggregate("group", sel.perBot()...)
	ratedLately := ratings.EachOver("last_over_time", w+":1h").Aggregate("group", sel.perBot()...) // outlasts an outage of the exporter
	whileFiring := promql.Number(recovered).Mul(ratedLately).And(sel.wasFiring(sel.firing(sel.spec.key)), sel.perLocation()...)
	otherwise := promql.Number(s.Below).Mul(rated)
	comment := "A changed rating counts with its latest score, as in reports, unless the exporter has lost its state."
	isTarget := s.Chosen || s.Below != collectors.CSATBaseline.Threshold.Value || s.Severity == critical
	if !isTarget && !s.Standalone {
		otherwise = sel.unlessExempt(otherwise, collectors.CSATBaseline)
		comment += "\nThe threshold does not apply during an incident and for a week after it, or to a new bot that may be below it by chance."
	}
	sel.addAlert(Alert{
		Expr: average.Compare("<", whileFiring.Or(otherwise)), period: s.Window, comment: comment,
		Summary: botChannelPrefix + `the average CSAT rating is {{ $value | printf "%.2f" }} out of 5 (threshold {below}).`,
		Description: "In the last {window:words}, users gave an average rating of " +
			`{{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys.`,
		Meaning: "The average rating in customer satisfaction (CSAT) surveys is low.",
		Threshold: "the average CSAT rating in the last {window} is below {below}, and keeps firing until it reaches " +
			formatNumber(recovered) + ". The period must have at least {min_count} ratings",
	})
}

// csatDropped adds the rule for BotCSATDropped.
func (sel selection) csatDropped(Unusual) {
	sel.recordLimit(collectors.AverageCSAT, 0, 0, 0)
	incident := incidentAlert{
		baseline: collectors.CSATBaseline, prefix: botChannelPrefix,
		problem: "the average CSAT rating is lower than usual", sample: "CSAT ratings",
	}
	sel.addAlert(incident.rule(sel, Alert{Meaning: "The average rating in customer satisfaction (CSAT) surveys is lower than usual."}))
}

// responseCollapsed adds the rule for BotCSATResponseCollapsed.
func (sel selection) responseCollapsed(s ResponseDrop) {
	rate := collectors.ResponseRate
	sel.recordLimit(rate, 0, 0, 0)
	answered := sel.scope.ZeroIfMissing(rate, sel.count(rate.Numerator, s.Before, s.Window), s.Before.window(), sel.perBot()...)
	limit := promql.Number(s.Factor).Mul(answered).Div(sel.count(rate.Denominator, s.Before, s.Window))
	current := sel.count(rate.Numerator, s.Window, 0).Div(sel.count(rate.Denominator, s.Window, 0))
	low := current.Compare("<", limit)
	low = sel.withMinCount(low, rate.Denominator, s.Window, 0, s.MinCount)
	low = sel.withMinCount(low, rate.Denominator, s.Before, s.Window, s.MinCount)
	if !s.Standalone {
		low = sel.unlessExempt(low, collectors.RatingsBaseline)
	}
	sel.addAlert(Alert{
		Expr: low, comment: "The threshold does not apply once missing ratings have returned.", period: s.Window,
		Summary: botChannelPrefix + "the survey response rate fell to {{ $value | humanizePercentage }}, which is less " +
			"than {factor:percent} of its earlier value.",
		Description: "In the last {window:words}, users answered far fewer of the satisfaction surveys that they were shown " +
			"than in the previous {before:words}, so the survey may be broken.",
		Meaning: "Users answer a much lower percentage of satisfaction surveys than before. The survey may be broken.",
		Threshold: "the survey response rate in the last {window} is below {factor:percent} of the rate in the {before} " +
			"before. At least {min_count} surveys must have been shown in each period",
	})
}

// gradeChanged adds the rule for BotEvaluationScoreDropped.
func (sel selection) gradeChanged(Unusual) {
	incident := incidentAlert{
		baseline: collectors.EvaluationBaseline, prefix: "Evaluator {{ $labels.evaluator }} of " + botChannelText + ": ",
		problem: "the average score is higher or lower than usual", sample: "scores",
	}
	sel.addAlert(incident.rule(sel, Alert{
		Meaning: "An evaluator (a person or program that scores the bot's responses) gives clearly different scores than before.",
		Description: " Scores range from 0 to 1, and the evaluator decides whether a high score is good. Either the responses " +
			"changed, or the evaluator now scores them differently.",
	}))
}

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
		ratings := sel.scope.Count(csat.Denominator, baselineWindow, ago, perBot...).Where(">=", s.MinCount)
		return sel.scope.Count(csat.Numerator, baselineWindow, ago, perBot...).Div(ratings)
	}
	baseline := comparison{sel, collectors.CSATBaseline}.inlined(windowOf(week)).observations
	return average(week.window()).Sub(average("")).Where(">", s.Points).Unless(baseline)
}

// csatDropped adds the rules for BotCSATDropped.
func (sel selection) csatDropped(s ScoreDrop) {
	const meaning = "The average rating in customer satisfaction (CSAT) surveys is lower than usual."
	sel.recordLimit(collectors.AverageScore, 0, 0, 0)
	csat := collectors.AverageFirstScore
	fall := sel.ratio(csat, s.Window, s.Window).Sub(sel.ratio(csat, s.Window, 0)).Where(">", s.Points)
	fall = sel.withMinCountInBoth(fall, csat, s.Window, s.Window, s.MinCount)
	if s.enabled() {
		sel.addWorseThanUsual(usualAlert{
			baseline: collectors.CSATBaseline, causes: llmOutage, name: "the average CSAT rating",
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

// gradeEvidence keeps the threshold for an evaluation score almost four standard errors from its
// earlier value, even if every score is 0 or 1.
const gradeEvidence = 3.5

// gradeChanged adds the rule for BotEvaluationScoreDropped. It fires on a change in either direction,
// because a high score is bad for some evaluators, such as one that detects hallucinations.
func (sel selection) gradeChanged(s GradeChange) {
	grade := collectors.AverageGrade
	evaluator := collectors.Evaluator
	current := sel.ratio(grade, s.Window, 0, evaluator)
	verb := "changed"
	if !s.enabled() {
		verb = "fell"
	}
	a := Alert{
		period: s.Window,
		Summary: botChannelPrefix + "the average score from evaluator {{ $labels.evaluator }} " + verb + " by more than {points}, to " +
			"{{ $value | printf \"%.2f\" }}.",
		Description: "The alert compares the last {window:words} with the previous {before:words}. Scores range from 0 to 1, and " +
			"the evaluator decides whether a high score is good. Either the responses of " + botChannelText + " changed, or " +
			"the evaluator now scores them differently.",
		Meaning: "An evaluator (a person or program that scores the bot's responses) gives clearly different scores than in the " +
			"previous period.",
	}
	if !s.enabled() {
		low := current.Compare("<", sel.ratio(grade, s.Before, s.Window, evaluator).Sub(promql.Number(s.Points)))
		a.Expr = sel.withMinCountInBoth(low, grade, s.Window, s.Before, s.MinCount, evaluator)
		a.Threshold = "the average score in the last {window} is more than {points} lower than in the {before} before. Each " +
			"period must have at least {min_count} scores"
		sel.addAlert(a)
		return
	}

	scale := s.tolerance() * s.tolerance()
	variance := round(s.Points * s.Points * scale)
	evidence := round(gradeEvidence * scale)
	scores := sel.count(grade.Denominator, s.Window, 0, evaluator).Where(">=", s.MinCount)
	earlierScores := sel.count(grade.Denominator, s.Before, s.Window, evaluator).Where(">=", s.MinCount)
	change := current.Sub(sel.count(grade.Numerator, s.Before, s.Window, evaluator).Div(earlierScores)).Func("abs")
	tolerance := promql.Number(variance).Add(promql.Number(evidence).Div(scores)).Func("sqrt")

	a.Expr = current.And(change.Compare(">", tolerance))
	a.Threshold = "the average of the n scores in the last {window} is more than √(" + formatNumber(variance) + " + " +
		formatNumber(evidence) + "/n) above or below the average in the {before} before. Each period must have at least {min_count} scores"
	sel.addAlert(a)
}

package rules

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// gradeEvidence keeps the threshold for an evaluation score almost four standard errors from its
// earlier value, even if every score is 0 or 1.
const gradeEvidence = 3.5

// lastingWindows is the number of windows over which a drop must last if one window has too few scores to prove it.
const lastingWindows = 4

// gradeChanged adds the rule for BotEvaluationScoreDropped. It fires on a change in either direction,
// because a high score is bad for some evaluators, such as one that detects hallucinations.
func (sel selection) gradeChanged(s GradeChange) {
	score := collectors.AverageEvaluationScore
	evaluator := collectors.Evaluator
	current := sel.ratio(score, s.Window, 0, evaluator)
	verb := "changed"
	if !s.enabled() {
		verb = "fell"
	}
	a := Alert{
		period: s.Window,
		Summary: botChannelPrefix + "the average score from evaluator {{ $labels.evaluator }} " + verb + " by more than {points}, to " +
			"{{ $value | printf \"%.2f\" }}.",
		Description: "The alert compares the last {window:words} with an earlier period of {before:amount}. Scores range from 0 to 1, and " +
			"the evaluator decides whether a high score is good. Either the responses of " + botChannelText + " changed, or " +
			"the evaluator now scores them differently.",
		Meaning: "An evaluator (a person or program that scores the bot's responses) gives clearly different scores than in the " +
			"previous period.",
	}
	if !s.enabled() {
		low := current.Compare("<", sel.ratio(score, s.Before, s.Window, evaluator).Sub(promql.Number(s.Points)))
		a.Expr = sel.withMinCountInBoth(low, score, s.Window, s.Before, s.MinCount, evaluator)
		a.Threshold = "the average score in the last {window} is more than {points} lower than in the {before} before. Each " +
			"period must have at least {min_count} scores"
		sel.addAlert(a)
		return
	}

	scale := s.tolerance() * s.tolerance()
	variance := round(s.Points * s.Points * scale)
	evidence := round(gradeEvidence * scale)
	scores := sel.count(score.Denominator, s.Window, 0, evaluator).Where(">=", s.MinCount)
	earlierScores := sel.count(score.Denominator, s.Before, s.Window, evaluator).Where(">=", s.MinCount)
	change := current.Sub(sel.count(score.Numerator, s.Before, s.Window, evaluator).Div(earlierScores)).Func("abs")
	tolerance := promql.Number(variance).Add(promql.Number(evidence).Div(scores)).Func("sqrt")

	long := lastingWindows * s.Window
	points := round(s.Points * s.tolerance())
	earlier := sel.hourlyMean(score, s.Before, long, s.MinCount, evaluator)
	drop := func(w Duration, minCount float64) promql.Expr {
		return earlier.Sub(sel.hourlyMean(score, w, 0, minCount, evaluator))
	}
	lasting := drop(long, s.MinCount).Where(">", points).And(drop(s.Window, s.MinCount).Where(">", points))
	changed := change.Compare(">", tolerance).Or(lasting)
	// A score near the threshold crosses it many times, so a firing alert has a lower threshold.
	stillLow := drop(s.Window, 1).Where(">", points/2).And(sel.asScraped(sel.firing(sel.spec.key).Each()), sel.perBot(evaluator)...)

	a.Expr = current.And(changed)
	a.Stateful = current.And(changed.Or(stillLow))
	a.Threshold = fmt.Sprintf("the average score has changed sharply in the last {window}, or has been lower for %s. "+
		"A change is sharp if the average of n scores is more than √(%v + %v/n) above or below the average in the {before} before. "+
		"Otherwise, the averages of the last {window} and %[1]s must both be more than %[4]v lower than in the {before} before those %[1]s. "+
		"Each period must have at least {min_count} scores", long, variance, evidence, points)
	sel.addAlert(a)
}

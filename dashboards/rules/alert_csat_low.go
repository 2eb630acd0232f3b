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
	whileFiring := promql.Number(recovered).Mul(sel.wasFiring(sel.firing(sel.spec.key)).Aggregate("group", sel.perBot()...))
	otherwise := promql.Number(s.Below).Mul(ratings.Each().Aggregate("group", sel.perBot()...))
	comment := "A changed rating counts with its latest score, as in reports, unless the exporter has lost its state."
	isTarget := s.Chosen || s.Below != collectors.CSATBaseline.Threshold.Value || s.Severity == critical
	if !isTarget && !s.Standalone {
		otherwise = sel.unlessExempt(otherwise, collectors.CSATBaseline)
		comment += "\nThe threshold does not apply during an incident and for a week after it, or to a new bot that may be below it by chance."
	}
	sel.addAlert(Alert{
		Expr: average.Compare("<", whileFiring.Or(otherwise)), period: s.Window, comment: comment,
		Summary: botChannelPrefix + `the average CSAT rating is {{ $value | printf "%.2f" }} out of 5 (threshold {below}).`,
		Description: "In the last {window:words}, users of " + botChannelText + " gave an average rating of " +
			`{{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys.`,
		Meaning: "The average rating in customer satisfaction (CSAT) surveys is low.",
		Threshold: "the average CSAT rating in the last {window} is below {below}, and keeps firing until it reaches " +
			formatNumber(recovered) + ". The period must have at least {min_count} ratings",
	})
}

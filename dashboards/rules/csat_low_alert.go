package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

const (
	bestRating = 5
	// ratingSpread is about two standard deviations of a single CSAT rating.
	ratingSpread = 3
	// weeklyRatingSwing is how much the average of any number of ratings varies from week to week.
	weeklyRatingSwing = 0.05
)

// csatLow adds the rule for BotCSATLow.
func (sel selection) csatLow(s Score) {
	csat := collectors.AverageFirstScore
	sel.recordLimit(collectors.AverageCSAT, s.Below, 0, s.MinCount)
	ratings := sel.count(csat.Denominator, s.Window, 0).Where(">=", s.MinCount)
	low := sel.count(csat.Numerator, s.Window, 0).Div(ratings).Where("<", s.Below)
	if s == sel.spec.defaults {
		// A new bot's first ratings can be below the threshold by chance.
		low = low.And(sel.existedAgo(csat.Denominator, s.Window).Or(sel.csatClearlyBelow(s.Below, s.Window)))
	}
	starts := low
	if !s.Chosen && s.Severity != critical {
		starts = low.Unless(sel.csatDropReported(s), sel.perBot()...)
	}
	sel.addAlert(Alert{
		Expr: low, Stateful: starts.Or(sel.csatStillLow(s)), period: s.Window,
		Summary: botChannelPrefix + `the average CSAT rating is {{ $value | printf "%.2f" }} out of 5 (threshold {below}).`,
		Description: "In the last {window:words}, users of " + botChannelText + " gave an average rating of " +
			`{{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys.`,
		Meaning: "The average rating in customer satisfaction (CSAT) surveys is low.",
		Threshold: "the average CSAT rating in the last {window} is below {below}, and keeps firing until it is clearly above that. " +
			"The period must have at least {min_count} ratings",
	})
}

// csatMarginOfError returns how far the average rating in a window can be off by chance.
func (sel selection) csatMarginOfError(w Duration) promql.Expr {
	ratings := sel.hourlyCount(collectors.AverageFirstScore.Denominator, w, 0)
	return promql.Number(ratingSpread).Div(ratings.Func("sqrt"))
}

// csatClearlyBelow has a result if the average rating is below the threshold by more than its margin of error.
func (sel selection) csatClearlyBelow(threshold float64, w Duration) promql.Expr {
	return sel.hourlyMean(collectors.AverageFirstScore, w, 0, 1).Add(sel.csatMarginOfError(w)).Where("<", threshold)
}

// csatDropReported has a result if the window contains an incident that BotCSATDropped has reported. It has none if
// the ratings are still low a day after that alert resolved, because low ratings have then become usual.
func (sel selection) csatDropReported(s Score) promql.Expr {
	dropped := sel.firing("BotCSATDropped").Not(alertSeverity, info)
	within := func(w Duration) promql.Expr {
		return sel.asScraped(dropped.EachOver("count_over_time", w.window()+":10m"))
	}
	recent := min(day, s.Window)
	return within(recent).Or(within(s.Window).Unless(sel.csatClearlyBelow(s.Below, recent), sel.perBot()...))
}

// csatStillLow returns the average rating of a firing alert until it is clearly above the threshold.
func (sel selection) csatStillLow(s Score) promql.Expr {
	// The upper bound keeps recovery within reach of a small bot with a high threshold.
	most := round((bestRating - s.Below) / 5)
	margin := sel.csatMarginOfError(s.Window).Func("clamp", min(weeklyRatingSwing, most), most)
	average := sel.hourlyMean(collectors.AverageFirstScore, s.Window, 0, 1)
	return average.Compare("<", promql.Number(s.Below).Add(margin)).And(sel.asScraped(sel.firing(sel.spec.key).Each()), sel.perBot()...)
}

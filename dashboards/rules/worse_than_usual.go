package rules

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// The rules in this file fire if a KPI is further from its usual value than a tolerance:
//
//	rate  > usual × (1.6 + evidence / affected events)
//	score < usual - √(variance + evidence / ratings)
//
// The first term of a tolerance allows for the variation between days, which does not shrink as the
// sample grows. The second term allows for chance, and keeps a threshold about four standard errors
// from the usual value. The numbers trade delay against false alarms, so run the benchmark in
// "make check-alerts" after you change one.
const (
	usualFactor = 1.6

	// An incident lasts until the last recoveryWindow is within these tolerances of last week's value.
	recoveryWindow, recoveredFactor, recoveredPoints = 3 * hour, 1.3, 0.2
	// An outage is over after an hour with more calls than this, and a lower error rate.
	recoveredCalls, recoveredErrorRate = 30, 0.04

	// minSample is the smallest number of affected events or of ratings for which a rule fires. Fewer
	// could all come from one user.
	minSample = 5
	// minUsualRate keeps a rise between two negligible rates, such as 0.1% and 0.3%, from firing.
	minUsualRate = 0.03
	// priorSample is the number of events with an assumed value that are added to last week's events.
	// Without them, a few events that happened to go well would set a standard that no bot can meet.
	priorSample = 20
	// priorScore is the assumed CSAT rating.
	priorScore = 3.8
	// wholeDays is a week that is sampled daily. It has no value until there is a whole day of history,
	// so a day is never compared with a first night.
	wholeDays promql.Window = "8d:1d"
)

// usualWindow holds the parameters of one rule.
type usualWindow struct {
	window Duration
	// The usual value is the worst value among the periods of the given length that ended between this
	// time last week and reach later. One of these periods has the same conditions as the window, even
	// if the rate jumps when an office opens, or daylight saving time has begun.
	period, reach Duration
	// A shorter window needs more evidence, because it has more chances a day to fire by accident.
	rateEvidence, scoreEvidence float64
	scoreVariance               float64 // lower for a day, which evens out the hours
}

var usualWindows = []usualWindow{
	{window: 30 * minute, period: 2 * hour, reach: 2 * hour, rateEvidence: 40, scoreEvidence: 36, scoreVariance: 0.11},
	{window: 3 * hour, period: 6 * hour, reach: 4 * hour, rateEvidence: 32, scoreEvidence: 28, scoreVariance: 0.11},
	{window: day, period: 2 * day, reach: day, rateEvidence: 24, scoreEvidence: 23, scoreVariance: 0.04},
}

// keepFiring bridges the gaps of an incident that is close to the threshold and crosses it many times.
func (u usualWindow) keepFiring() Duration { return min(u.window/3, 4*hour) }

// The rule for a day applies only below these sample sizes. Above them, the shorter windows notice the
// same incidents, and the alert would keep firing for a day after the incident has ended.
const (
	maxDailySample = 2000
	maxDailyCalls  = 500 // lower, because an outage raises an error rate by a far larger factor
)

// addUsualRule adds a rule that compares a KPI with its usual value.
func (sel selection) addUsualRule(a Alert, w Duration) {
	a.Window = w.String()
	a.Suffix = " usual"
	a.Labels = map[string]string{"baseline": "usual"}
	// The threshold already allows for chance, so the rule waits only if the user asked for it.
	if sel.settings.common().For == sel.spec.defaults.common().For {
		a.pending = new(minute)
	}
	sel.addAlert(a)
}

// lastWeek returns a KPI's usual value. The function worst is max_over_time or min_over_time. There
// is no result until the history covers the whole window a week ago.
func (sel selection) lastWeek(k collectors.KPI, u usualWindow, worst string, prior float64, per ...metric.Label) promql.Expr {
	const samples, steps = 24, 4
	period := u.period.window() + ":" + (u.period / samples).window()
	step := u.reach / steps
	existed := sel.exists(k.Denominator, u.period+u.window, per...)
	return sel.ratioWithPrior(k, period, "", prior, per...).And(existed).
		OverAgo(worst, (u.reach + step).window(), step.window(), (week - u.reach).window())
}

func (sel selection) ratioWithPrior(k collectors.KPI, w, ago promql.Window, prior float64, per ...metric.Label) promql.Expr {
	by := groupLabels(k.Denominator, per)
	part := sel.scope.Count(k.Numerator, w, ago, by...).Add(promql.Number(round(prior * priorSample)))
	return part.Div(sel.scope.Count(k.Denominator, w, ago, by...).Add(promql.Number(priorSample)))
}

// exists returns a query with the value 1 if a count's metric had series the given time ago.
func (sel selection) exists(c collectors.Count, ago Duration, per ...metric.Label) promql.Expr {
	all := c.Series[0]
	all.Where = nil
	series := sel.scope.Series(all)
	if ago > 0 {
		series = series.Ago(ago.window())
	}
	return series.Each().Aggregate("group", groupLabels(c, per)...)
}

// rateFactor returns the factor between a usual value and its threshold, and its formula for the documentation.
func (a Adaptive) rateFactor(factor, evidence float64, affected promql.Expr) (promql.Expr, string) {
	factor = round(1 + (factor-1)*a.tolerance())
	evidence *= a.tolerance()
	return promql.Number(factor).Add(promql.Number(evidence).Div(affected)), fmt.Sprintf("(%v + %v/k)", factor, evidence)
}

// aroundLastWeek returns a KPI's value in the six hours around this time last week.
func (sel selection) aroundLastWeek(k collectors.KPI, per ...metric.Label) promql.Expr {
	const period = 6 * hour
	return sel.ratio(k, period, week-period/2, per...)
}

// highOrUnusual adds the rules for a fixed threshold, and the rules that fire if the rate is far
// above its usual value.
func (a shareAlert) highOrUnusual(sel selection, s Rate) {
	a.high(sel, s.Share)
	if !s.enabled() {
		return
	}
	if a.counters != nil {
		a.kpi = *a.counters
	}
	prefix := cmp.Or(a.prefix, botChannelPrefix)
	for _, u := range usualWindows {
		w := u.window
		condition, text := a.unusual(sel, s, u)
		sel.addUsualRule(Alert{
			Expr: condition, period: w, KeepFiring: u.keepFiring(),
			Summary: fmt.Sprintf("%sthe %s was {{ $value | humanizePercentage }} in the last %s, which is unusually high.",
				prefix, a.rate, w.words()),
			Description: a.description(w) + ".",
			Cause:       a.cause.annotation(sel.scope, w), Meaning: a.meaning, Threshold: text,
		}, w)
	}
	recovered := promql.Number(recoveredFactor).Mul(sel.aroundLastWeek(a.kpi, a.per...).Func("clamp_min", minUsualRate))
	lasts := sel.ratio(a.kpi, recoveryWindow, 0, a.per...).Compare(">", recovered)
	if a.outages {
		lasts = lasts.Unless(a.outageEnded(sel))
	}
	sel.addIncidentRule(incident{
		by: slices.Concat(perBot, a.per), value: kpiValue(a.kpi), format: percentFormat, lasts: lasts,
		until:   fmt.Sprintf("the rate in the last %s is at most %v times the rate at this time last week", recoveryWindow, recoveredFactor),
		problem: prefix + "the " + a.rate + " is too high", meaning: a.meaning, cause: a.cause.annotation(sel.scope, 3*hour),
	})
}

// unusual returns the condition of one window's rule, and its description.
func (a shareAlert) unusual(sel selection, s Rate, u usualWindow) (promql.Expr, string) {
	k := a.kpi
	w := u.window
	affected := sel.count(k.Numerator, w, 0, a.per...)
	all := sel.count(k.Denominator, w, 0, a.per...)
	exists := sel.exists(k.Denominator, 0, a.per...)
	note := ""
	if w == day {
		limit := float64(maxDailySample)
		if a.outages {
			limit = maxDailyCalls
		}
		all = all.Where("<", limit)
		exists = sel.exists(k.Denominator, day, a.per...) // the first hours of a busy bot are not a small day
		note = fmt.Sprintf(". The rule skips a bot with at least %v %s in that time", limit, a.wholes)
	}

	// Without history, the usual rate is assumed to be so high that the rule stays above the fixed threshold.
	assumed := math.Ceil(100*s.Above/usualFactor) / 100
	usual := sel.lastWeek(k, u, "max_over_time", assumed, a.per...).Or(promql.Number(assumed).Mul(exists))
	factor, formula := s.rateFactor(usualFactor, u.rateEvidence, affected.Where(">=", minSample))
	condition := affected.Div(all).Compare(">", usual.Func("clamp_min", minUsualRate).Mul(factor))
	if w == 3*hour && a.outages {
		condition = condition.Unless(a.outageEnded(sel))
		note = fmt.Sprintf(". The rule resolves early after an hour with more than %d calls and an error rate below %v%%",
			recoveredCalls, 100*recoveredErrorRate)
	}
	return condition, fmt.Sprintf("the %s in the last %s is above its usual value × %s, where k is the number of affected %s%s",
		a.rate, w, formula, a.wholes, note)
}

// outageEnded returns a query that has a result if the last hour had enough calls to show that the
// error rate is low again.
func (a shareAlert) outageEnded(sel selection) promql.Expr {
	calls := sel.count(a.kpi.Denominator, hour, 0, a.per...).Where(">", recoveredCalls)
	return sel.count(a.kpi.Numerator, hour, 0, a.per...).Div(calls).Where("<", recoveredErrorRate)
}

// unusualCSAT adds the rules that fire if the average CSAT rating is far below its usual value.
func (sel selection) unusualCSAT(s Adaptive, meaning string) {
	k := collectors.AverageFirstScore
	scale := s.tolerance() * s.tolerance()
	// Ratings depend little on the time of day, so a new bot is compared with its whole history.
	soFar := sel.ratioWithPrior(k, wholeDays, day.window(), priorScore)
	assumed := promql.Number(priorScore).Mul(sel.exists(k.Denominator, 0))
	for _, u := range usualWindows {
		w := u.window
		variance := round(u.scoreVariance * scale)
		evidence := round(u.scoreEvidence * scale)
		ratings := sel.count(k.Denominator, w, 0)
		tolerance := promql.Number(variance).Add(promql.Number(evidence).Div(ratings.Where(">=", minSample))).Func("sqrt")
		threshold := sel.lastWeek(k, u, "min_over_time", priorScore).Or(soFar).Or(assumed).Sub(tolerance)
		text := fmt.Sprintf("the average of the n CSAT ratings in the last %s is more than √(%v + %v/n) points below its usual value",
			w, variance, evidence)
		if w == day {
			ratings = ratings.Where("<", maxDailySample)
			text += fmt.Sprintf(". The rule skips a bot with at least %v ratings in that time", maxDailySample)
		}
		sel.addUsualRule(Alert{
			Expr: sel.count(k.Numerator, w, 0).Div(ratings).Compare("<", threshold), period: w, KeepFiring: u.keepFiring(),
			Summary: botChannelPrefix + `the average CSAT rating was {{ $value | printf "%.2f" }} in the last ` + w.words() +
				", which is unusually low.",
			Description: "In the last " + w.words() + ", users of " + botChannelText + ` gave an average rating of ` +
				`{{ $value | printf "%.2f" }} out of 5 in customer satisfaction (CSAT) surveys.`,
			Meaning: meaning, Threshold: text,
		}, w)
	}
	recovered := sel.aroundLastWeek(k).Sub(promql.Number(recoveredPoints))
	sel.addIncidentRule(incident{
		by: perBot, value: kpiValue(k), format: `printf "%.2f"`, lasts: sel.ratio(k, recoveryWindow, 0).Compare("<", recovered),
		until:   fmt.Sprintf("the average in the last %s is at most %v points below last week's", recoveryWindow, recoveredPoints),
		problem: botChannelPrefix + "the average CSAT rating is unusually low", meaning: meaning,
	})
}

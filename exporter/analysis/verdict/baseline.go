package verdict

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
)

const (
	// minDailyVariation is the least variation between days that is assumed, as a share of the
	// scale's default. For containment, it is about half a percentage point.
	minDailyVariation = 0.25
	// priorFreedom is added to the degrees of freedom of the variation between days, because its floor
	// and its default keep the estimate from being much too small.
	priorFreedom = 5
	outlierLimit = 3   // standard deviations beyond which a day is an incident
	groupLimit   = 2.5 // standard errors beyond which two groups of days differ
	madToSigma   = 1.4826

	minDaysForOutliers = 3
	// Unusual days in a row become the standard. An incident can last for two days, so it takes more bad days than good days.
	minGoodRun = 2
	minBadRun  = 3
)

// baseline holds a KPI's measurements in the earlier periods, from the newest to the oldest.
type baseline struct {
	k    *kpi
	days []measurement
}

func (b baseline) z(m *measurement) float64 { return b.k.scale.to(m.value, m.n) }

func (b baseline) center(days []measurement) float64 {
	values := make([]float64, len(days))
	for i := range days {
		values[i] = b.z(&days[i])
	}
	return median(values)
}

// spread returns the standard deviation of a day around the center of its group. It is robust
// against outliers, and never less than the sampling error and the default variation together.
func (b baseline) spread(groups ...[]measurement) float64 {
	var deviations, least []float64
	for _, days := range groups {
		center := b.center(days)
		for i := range days {
			daily := b.k.scale.dailyVariation(center)
			least = append(least, math.Sqrt(b.k.scale.variance(days[i].n)+daily*daily))
			deviations = append(deviations, math.Abs(b.z(&days[i])-center))
		}
	}
	return max(madToSigma*median(deviations), median(least))
}

// prefer keeps only the days that match, if they clearly differ from the other days.
func (b baseline) prefer(match func(*measurement) bool) baseline {
	var like, rest []measurement
	for i := range b.days {
		if match(&b.days[i]) {
			like = append(like, b.days[i])
		} else {
			rest = append(rest, b.days[i])
		}
	}
	if len(like) == 0 || len(rest) == 0 {
		return b
	}
	standardError := b.spread(like, rest) * math.Sqrt(1/float64(len(like))+1/float64(len(rest)))
	if math.Abs(b.center(like)-b.center(rest)) > groupLimit*standardError {
		b.days = like
	}
	return b
}

// preferDaysLike keeps only the same kind of day as the new period, if the other days differ. Days off can differ among themselves,
// as in a shop that opens on Saturdays. One earlier week cannot tell that from an outage.
func (b baseline) preferDaysLike(now *period) baseline {
	like := b.prefer(func(m *measurement) bool { return sameKindOfDay(m.period, now) })
	if now.weekend < 1 {
		return like
	}
	if sameWeekday := like.prefer(func(m *measurement) bool { return isSameWeekday(m.period) }); len(sameWeekday.days) > 1 {
		return sameWeekday
	}
	return like
}

func sameKindOfDay(a, b *period) bool { return calendar.SameKind(a.weekend, b.weekend) }

func (p *period) hasBothKindsOfDay() bool { return p.weekend > 0 && p.weekend < 1 }

// typical returns the days that show what the new period would have been like without the release.
// It drops weekends or working days if they differ, the days before an earlier release or another
// lasting change, and incidents.
func (b baseline) typical(now *period, previousRelease time.Time) baseline {
	b = b.preferDaysLike(now)
	b = b.prefer(func(m *measurement) bool { return !m.From.Before(previousRelease) })
	if len(b.days) < minDaysForOutliers {
		return b
	}
	center := b.center(b.days)
	spread := b.spread(b.days)
	// harm returns 1 for a day that is unusually bad, -1 for a day that is unusually good, and otherwise 0.
	harm := func(m *measurement) float64 {
		deviation := b.z(m) - center
		if math.Abs(deviation) <= outlierLimit*max(spread, math.Sqrt(b.k.scale.variance(m.n))) {
			return 0
		}
		return math.Copysign(1, deviation) * b.k.badDirection()
	}
	latest := harm(&b.days[0])
	run := 1
	for run < len(b.days) && harm(&b.days[run]) == latest {
		run++
	}
	improved := latest < 0 && run >= minGoodRun
	declined := latest > 0 && run >= minBadRun
	if improved || declined {
		return baseline{b.k, b.days[:run]}
	}
	return baseline{b.k, slices.DeleteFunc(slices.Clone(b.days), func(m measurement) bool { return harm(&m) != 0 })}
}

// dailyVariance estimates the variance between days that sampling does not explain. The scale's
// default counts as much as one more day, so it decides alone if there is only one day.
func (b baseline) dailyVariance() float64 {
	k := float64(len(b.days))
	prior := b.k.scale.dailyVariation(b.center(b.days))
	var weights, sum, excess float64
	weight := func(m *measurement) float64 { return 1 / (b.k.scale.variance(m.n) + prior*prior) }
	for i := range b.days {
		m := &b.days[i]
		weights += weight(m)
		sum += weight(m) * b.z(m)
	}
	for i := range b.days {
		m := &b.days[i]
		deviation := b.z(m) - sum/weights
		excess += k * weight(m) / weights * (deviation*deviation - (k-1)/k*b.k.scale.variance(m.n))
	}
	return max((prior*prior+excess)/k, minDailyVariation*minDailyVariation*prior*prior)
}

// level is the value that a KPI is expected to have.
type level struct {
	value, z float64
	variance float64 // of z, including the variation between days
	users    float64
}

// level returns the weighted mean of the days, given the variance between them.
func (b baseline) level(dailyVariance float64) (l level) {
	var weights, n float64
	for i := range b.days {
		m := &b.days[i]
		w := 1 / (b.k.scale.variance(m.n) + dailyVariance)
		weights += w
		n += m.n
		l.value += w * m.value
		l.users += m.users
	}
	l.value /= weights
	l.z = b.k.scale.to(l.value, n)
	l.variance = 1 / weights
	return l
}

func (b baseline) bestFirst() []measurement {
	return slices.SortedStableFunc(slices.Values(b.days), func(x, y measurement) int {
		return cmp.Compare(x.value, y.value) * int(b.k.badDirection())
	})
}

// middle returns the median day. Of two middle days, it returns the better day.
func (b baseline) middle() baseline {
	sorted := b.bestFirst()
	return baseline{b.k, sorted[(len(sorted)-1)/2:][:1]}
}

func (b baseline) middleDay() *measurement { return &b.middle().days[0] }

// hasBadDay reports whether the worst day is worse than the median day by more than sampling explains.
func (b baseline) hasBadDay() bool {
	worst := &b.bestFirst()[len(b.days)-1]
	middle := b.middleDay()
	standardError := math.Sqrt(b.k.scale.variance(worst.n) + b.k.scale.variance(middle.n))
	return math.Abs(b.z(worst)-b.z(middle)) > outlierLimit*standardError
}

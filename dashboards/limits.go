package dashboards

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// minSampleSize is the fewest events from which a ratio is considered reliable.
const minSampleSize = collectors.MinSampleSize

// limit holds the thresholds at which a value changes color. If the value has an alert, the critical
// threshold is the alert's.
type limit struct {
	Limit
	lowIsBad  bool
	colorOnly bool // no alert has these thresholds
	noLine    bool // charts omit the threshold, because no alert has it and the user did not choose it
	alerts    []string
	overrides []rules.OverriddenLimit
	minCount  float64 // smallest sample for which a table shows a ratio
}

// upperLimit returns a limit that a value should stay below. It has no separate warning level, so
// the color changes only at the alert's threshold.
func upperLimit(critical float64, alerts ...string) limit {
	return limit{Limit: Limit{critical, critical}, alerts: alerts}
}

// limitOf returns the limit of a KPI, and reports whether it has a threshold. A KPI without a
// threshold can still have alerts.
func (b *board) limitOf(k collectors.KPI) (limit, bool) {
	alert := b.alertLimits[k.Name]
	if k.Name == collectors.PositiveShare.Name {
		alert = complement(b.alertLimits[collectors.NegativeShare.Name])
	}
	l := limit{Limit: Limit{alert.At, alert.At}, lowIsBad: k.LowIsBad, alerts: alert.Alerts, minCount: minSampleSize}
	if alert.MinCount > 0 {
		l.minCount = min(alert.MinCount, minSampleSize)
	}
	l.overrides = slices.DeleteFunc(slices.Clone(alert.Overrides), func(o rules.OverriddenLimit) bool { return !isFinite(o.At) })
	switch k.Name {
	case collectors.Containment.Name:
		l.Limit = b.cfg.Thresholds.Containment
		l.noLine = l.Limit == Defaults().Thresholds.Containment
		l.colorOnly = true
	case collectors.ResponseRate.Name:
		l.Limit = b.cfg.Thresholds.CSATResponseRate
		l.noLine = l.Limit == Defaults().Thresholds.CSATResponseRate
		l.colorOnly = true
	}
	return l, l.Critical != 0 && isFinite(l.Warning+l.Critical)
}

// isFinite reports whether JSON can encode a threshold.
func isFinite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

// complement subtracts each threshold from 1, for the opposite share.
func complement(l rules.Limit) rules.Limit {
	l.At = 1 - l.At
	l.Overrides = slices.Clone(l.Overrides)
	for i := range l.Overrides {
		l.Overrides[i].At = 1 - l.Overrides[i].At
	}
	return l
}

// fields returns the settings that color a value by its thresholds. Healthy values are not colored
// green, because they would stay green when the exporter is down.
func (l limit) fields() []field {
	switch {
	case l.lowIsBad && l.Warning == l.Critical:
		return thresholds(negative, thresholdStep{l.Critical, plain})
	case l.lowIsBad:
		return thresholds(negative, thresholdStep{l.Critical, warning}, thresholdStep{l.Warning, plain})
	case l.Warning < l.Critical:
		return thresholds(plain, thresholdStep{l.Warning, warning}, thresholdStep{l.Critical, negative})
	}
	return thresholds(plain, thresholdStep{l.Critical, negative})
}

package rules

import (
	"fmt"
	"slices"
	"sync"
)

// quantileBuckets maps each alert on a quantile to the buckets of the histogram that it reads.
var quantileBuckets = sync.OnceValue(func() map[string][]float64 {
	buckets := map[string][]float64{}
	for _, a := range AlertRules(Defaults()) {
		if _, ok := a.Settings.(Quantile); ok {
			buckets[a.Key] = a.Expr.Defs()[0].Buckets
		}
	}
	return buckets
})

// warnAboutDurationThresholds warns about thresholds that an alert's metric cannot measure.
func (c *Config) warnAboutDurationThresholds(w *Warnings) {
	for _, spec := range alertSpecs() {
		warn := func(path string, s, inherited settings) {
			above, advice := thresholdAdvice(spec.key, s)
			inheritedAbove, _ := thresholdAdvice(spec.key, inherited)
			if advice != "" && above != inheritedAbove {
				w.Add(path+".alerts."+spec.key+".above", above, advice)
			}
		}
		warn("rules", c.Alerts[spec.key], spec.defaults)
		for i, o := range c.Overrides {
			warn(fmt.Sprintf("rules.overrides[%d]", i), o.Alerts[spec.key], c.Alerts[spec.key])
		}
	}
}

// thresholdAdvice returns an alert's threshold, and advice if the alert cannot apply it exactly.
func thresholdAdvice(key string, s settings) (above Duration, advice string) {
	switch s := s.(type) {
	case Quantile:
		return s.Above, bucketAdvice(quantileBuckets()[key], s.Above)
	case Age:
		if key == "BotHandoverWaitingNow" && s.Above >= hour {
			return s.Above, "the alert never fires, because it ignores waits of more than 1h; use a shorter duration"
		}
	}
	return 0, ""
}

func bucketAdvice(bounds []float64, above Duration) string {
	const inexact = "it is not a bound of the histogram's buckets, so the alert can fire below it or stay silent above it"
	bound := func(i int) Duration { return Duration(bounds[i] * float64(second)) }
	switch i, found := slices.BinarySearch(bounds, above.seconds()); {
	case found:
		return ""
	case i == len(bounds):
		return fmt.Sprintf("the alert never fires, because the histogram's last bucket ends at %s; use %[1]s or less", bound(i-1))
	case i == 0:
		return fmt.Sprintf("%s; use %s", inexact, bound(i))
	default:
		return fmt.Sprintf("%s; use %s or %s", inexact, bound(i-1), bound(i))
	}
}

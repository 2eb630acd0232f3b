package rules

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Warnings lists settings that are probably mistakes. An earlier release accepted each of these values, so they must not be errors.
type Warnings []string

// Add records a warning. The advice says what the value does and how to correct it.
func (w *Warnings) Add(setting string, value any, advice string) {
	*w = append(*w, fmt.Sprintf("%s is %v; %s", setting, quoteText(value), advice))
}

// quoteText quotes a string, so that a message shows where it starts and ends. It returns other
// values unchanged.
func quoteText(value any) any {
	if text, ok := value.(string); ok {
		return fmt.Sprintf("%q", text)
	}
	return value
}

// Check validates the configuration. It returns an error for the first invalid setting. For a
// doubtful value that an earlier release accepted, it adds a warning instead. It also replaces
// values that would keep Prometheus or Kubernetes from loading the generated files.
func (c *Config) Check(w *Warnings) error {
	if err := c.checkLinks(w); err != nil {
		return err
	}
	c.checkMetadata(w)
	c.checkReplicaLabels(w)
	if _, _, err := Rules(*c); err != nil {
		return err
	}
	c.warnAboutBudgets(w)
	c.warnAboutEachAlert(w, warnAboutDurationThreshold)
	c.warnAboutIgnoredOverrides(w)
	c.warnAboutEachAlert(w, warnAboutNumbers)
	c.warnAboutSensitivities(w)
	c.warnAboutSideEffects(w)
	return nil
}

// warnAboutEachAlert calls warn with the general settings of each alert, and with its settings in each override.
// The path ends with the alert's key. To report each mistake once, warn must skip the inherited values.
func (c *Config) warnAboutEachAlert(w *Warnings, warn func(w *Warnings, path string, s, inherited settings)) {
	for _, spec := range alertSpecs() {
		warn(w, "rules.alerts."+spec.key, c.Alerts[spec.key], spec.defaults)
		for i, o := range c.Overrides {
			if s := o.Alerts[spec.key]; s != nil {
				warn(w, fmt.Sprintf("rules.overrides[%d].alerts.%s", i, spec.key), s, c.Alerts[spec.key])
			}
		}
	}
}

// warnAboutNumbers warns about an alert's numeric settings that are out of range.
func warnAboutNumbers(w *Warnings, path string, s, inherited settings) {
	if spend, ok := s.(Spend); ok && spend.fixed() {
		spend.Factor = 1 // a factor of 0 validly means "fixed limit", so avoid the range warning
		s = spend
	}
	v := reflect.ValueOf(s)
	parent := reflect.ValueOf(inherited)
	for _, f := range reflect.VisibleFields(v.Type()) {
		if f.Type.Kind() != reflect.Float64 || f.Tag.Get("deprecated") != "" {
			continue
		}
		value := v.FieldByIndex(f.Index).Float()
		name := path + "." + f.Tag.Get("yaml")
		allowed := rangeOf(f)
		inheritedValue := parent.FieldByIndex(f.Index).Float()
		switch {
		case math.Float64bits(value) == math.Float64bits(inheritedValue): // skip inherited values; compare bits because NaN != NaN
		case math.IsNaN(value):
			w.Add(name, value, "comparisons with NaN are always false; use a number, or set disabled: true to turn the alert off")
		case allowed.excludes(value):
			w.Add(name, value, "it is used as written, so the alert may always fire or never fire; use a value "+allowed.String())
		}
	}
}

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

// warnAboutDurationThreshold warns about a threshold that an alert's metric cannot measure.
func warnAboutDurationThreshold(w *Warnings, path string, s, inherited settings) {
	_, key, _ := strings.Cut(path, "alerts.")
	switch s := s.(type) {
	case Quantile:
		parent, _ := inherited.(Quantile)
		if advice := bucketAdvice(quantileBuckets()[key], s.Above); advice != "" && s.Above != parent.Above {
			w.Add(path+".above", s.Above, advice)
		}
	case Age:
		parent, _ := inherited.(Age)
		if key == "BotHandoverWaitingNow" && s.Above >= hour && s.Above != parent.Above {
			w.Add(path+".above", s.Above, "the alert never fires, because it ignores waits of more than 1h; use a shorter duration")
		}
	}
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

// Names that Kubernetes accepts.
var (
	labelName     = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$`)
	labelValue    = regexp.MustCompile(`^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$`)
	namespaceName = regexp.MustCompile(`^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)?$`)
)

// checkMetadata removes the labels and the namespace that would make Kubernetes reject the PrometheusRule. It keeps a value that
// contains a variable, because a tool such as envsubst or Helm may replace the variable before the manifest is applied.
func (c *Config) checkMetadata(w *Warnings) {
	keep := func(setting, value, remedy string) bool {
		if strings.Contains(value, "$") || strings.Contains(value, "{{") {
			w.Add(setting, value, "Kubernetes rejects the PrometheusRule unless you replace the variable before you apply it")
			return true
		}
		w.Add(setting, value, "it is left out of the PrometheusRule because Kubernetes would reject it; "+remedy)
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(c.Labels)) {
		valid := labelName.MatchString(name) && labelValue.MatchString(c.Labels[name])
		if !valid && !keep("an entry of rules.labels", name+": "+c.Labels[name],
			"use up to 63 letters, digits, -, _ and . in the name and in the value, such as team: shop-bots") {
			delete(c.Labels, name)
		}
	}
	if !namespaceName.MatchString(c.Namespace) && !keep("rules.namespace", c.Namespace, "use up to 63 lower-case letters, digits and -") {
		c.Namespace = ""
	}
}

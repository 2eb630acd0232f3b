package rules

import (
	"fmt"
	"math"
	"reflect"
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
	c.warnAboutDurationThresholds(w)
	c.warnAboutIgnoredOverrides(w)
	for _, spec := range alertSpecs() {
		warnAboutNumbers(w, "rules.alerts."+spec.key, c.Alerts[spec.key], spec.defaults)
		for i, o := range c.Overrides {
			if s := o.Alerts[spec.key]; s != nil {
				warnAboutNumbers(w, fmt.Sprintf("rules.overrides[%d].alerts.%s", i, spec.key), s, c.Alerts[spec.key])
			}
		}
	}
	c.warnAboutSensitivities(w)
	return nil
}

// warnAboutNumbers warns about an alert's numeric settings that are out of range. It skips
// inherited values, so that each mistake is reported once.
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

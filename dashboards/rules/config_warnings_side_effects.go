package rules

import (
	"fmt"
	"slices"
	"strings"
)

// sideEffect describes a setting that selects another kind of rule, or that makes other alerts fire.
type sideEffect struct {
	setting string // such as "BotCSATLow.below is 3"
	advice  string
}

// warnAboutSideEffects warns about each side effect once, where the user has written its setting.
func (c *Config) warnAboutSideEffects(w *Warnings) {
	inherited := map[string]bool{}
	for _, effect := range c.Alerts.sideEffects() {
		inherited[effect.setting] = true
		*w = append(*w, fmt.Sprintf("rules.alerts.%s; %s", effect.setting, effect.advice))
	}
	for i, o := range c.Overrides {
		for _, effect := range o.Alerts.sideEffects() {
			if !inherited[effect.setting] {
				*w = append(*w, fmt.Sprintf("rules.overrides[%d].alerts.%s; %s", i, effect.setting, effect.advice))
			}
		}
	}
}

func (a Alerts) sideEffects() (list []sideEffect) {
	specs := alertSpecs()
	for _, spec := range specs {
		s := a[spec.key]
		if s == nil {
			continue
		}
		for _, effect := range []sideEffect{spec.otherKindOfRule(s), a.substitutesFor(spec.key, specs)} {
			if effect.advice != "" {
				list = append(list, sideEffect{spec.key + effect.setting, effect.advice})
			}
		}
	}
	return list
}

// otherKindOfRule returns the setting, if any, that applies the default threshold to all bots although the user has not changed it.
func (spec alertSpec) otherKindOfRule(s settings) sideEffect {
	const effect = "that selects a rule without the exemptions of the default threshold, so the alert can fire more often; "
	setting, chosen := thresholdOf(s)
	if setting == "" || s.common().Disabled || sensitivityOf(s) == sensitivityOff {
		return sideEffect{}
	}
	defaultSetting, _ := thresholdOf(spec.defaults)
	switch {
	case chosen && setting == defaultSetting:
		return sideEffect{setting, "although it is the default, " + effect + "remove the setting unless you want that"}
	case !chosen && s.common().Severity == critical:
		return sideEffect{`.severity is "critical"`, effect + "if a healthy bot is beyond the threshold, give it another one in an override"}
	}
	return sideEffect{}
}

// thresholdOf describes a threshold whose default has exemptions, and reports whether the user wrote it.
// The text follows the alert's key, and is empty for other alerts.
func thresholdOf(s settings) (setting string, chosen bool) {
	switch s := s.(type) {
	case Rate:
		return fmt.Sprint(".above is ", s.Above), s.Chosen
	case Score:
		return fmt.Sprint(".below is ", s.Below), s.Chosen
	}
	return "", false
}

// substitutesFor returns the setting, if any, with which other alerts fire in place of the given alert.
func (a Alerts) substitutesFor(cause string, specs []alertSpec) sideEffect {
	setting := whySkipsIncidents(a[cause])
	if setting == "" {
		return sideEffect{}
	}
	var names []string
	for _, spec := range specs {
		if slices.Contains(spec.causes, cause) && spec.defersToCauses(a[spec.key]) {
			names = append(names, spec.key)
		}
	}
	if len(names) == 0 {
		return sideEffect{}
	}
	remedy := "a severity above info"
	if sensitivityOf(a[cause]) != "" {
		remedy = "sensitivity: normal and " + remedy
	}
	return sideEffect{setting, "these alerts therefore also fire on changes that it would explain: " + strings.Join(names, ", ") +
		"; to avoid that, keep it enabled with " + remedy}
}

// defersToCauses reports whether the alert's rules depend on [Common.Standalone].
func (spec alertSpec) defersToCauses(s settings) bool {
	build := func(s settings) []*Alert {
		b := newBuilder(Defaults())
		spec.addRules(selection{builder: b, spec: spec, settings: s, scope: b.scope})
		return b.alerts
	}
	sameQuery := func(a, b *Alert) bool { return a.expr == b.expr }
	return !slices.EqualFunc(build(s), build(withField(s, "Standalone", true)), sameQuery)
}

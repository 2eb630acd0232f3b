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
	for _, effect := range c.Alerts.sideEffects(false) {
		inherited[effect.setting] = true
		*w = append(*w, fmt.Sprintf("rules.alerts.%s; %s", effect.setting, effect.advice))
	}
	for i, o := range c.Overrides {
		for _, effect := range o.Alerts.sideEffects(true) {
			if !inherited[effect.setting] {
				*w = append(*w, fmt.Sprintf("rules.overrides[%d].alerts.%s; %s", i, effect.setting, effect.advice))
			}
		}
	}
}

func (a Alerts) sideEffects(inOverride bool) (list []sideEffect) {
	resolved := a.resolveSensitivity()
	specs := alertSpecs()
	for _, spec := range specs {
		s := resolved[spec.key]
		if s == nil {
			continue
		}
		for _, effect := range []sideEffect{spec.otherKindOfRule(s, inOverride), resolved.substitutesFor(spec.key, specs)} {
			if effect.advice != "" {
				list = append(list, sideEffect{spec.key + effect.setting, effect.advice})
			}
		}
	}
	return list
}

// otherKindOfRule returns the setting, if any, that gives the alert another kind of rule than it has by default.
func (spec alertSpec) otherKindOfRule(s settings, inOverride bool) sideEffect {
	if s.common().Disabled || sensitivityOf(s) == sensitivityOff { // see [Config.warnAboutSensitivities]
		return sideEffect{}
	}
	const ownThreshold = "that selects a rule without the exemptions of the default threshold, so the alert can fire more often; "
	var threshold string
	var chosen bool
	var relaxedBy float64
	switch s := s.(type) {
	case Rate:
		defaults, _ := spec.defaults.(Rate)
		threshold = fmt.Sprint(".above is ", s.Above)
		chosen = s.Chosen
		relaxedBy = s.Above - defaults.Above
	case Score:
		defaults, _ := spec.defaults.(Score)
		threshold = fmt.Sprint(".below is ", s.Below)
		chosen = s.Chosen
		relaxedBy = defaults.Below - s.Below
	default:
		return spec.otherComparison(s)
	}
	switch {
	case chosen && relaxedBy == 0:
		return sideEffect{threshold, "although it is the default, " + ownThreshold + "remove the setting unless you want that"}
	case relaxedBy > 0 && !inOverride:
		return sideEffect{threshold, ownThreshold + "if only some bots need this value, set it in an override"}
	case !chosen && s.common().Severity == critical:
		return sideEffect{`.severity is "critical"`, ownThreshold + "if a healthy bot is beyond the threshold, give it another one in an override"}
	}
	return sideEffect{}
}

// otherComparison is like [alertSpec.otherKindOfRule] for the alerts that have no fixed threshold.
func (spec alertSpec) otherComparison(s settings) sideEffect {
	const changed = " has a changed threshold, window or min_count"
	tuned := isTuned(s, spec.defaults)
	drop, isDrop := s.(ShareDrop)
	switch {
	case isDrop && tuned:
		return sideEffect{changed, "the alert therefore compares with yesterday and last week instead of the usual value; " +
			"to keep the usual value, remove those settings"}
	case drop.Chosen:
		return sideEffect{fmt.Sprint(".factor is ", drop.Factor), "without this setting, the alert needs a fall to a tenth " +
			"of the usual rate; remove the setting unless you want alerts on smaller falls"}
	case tuned && sensitivityOf(s) != "":
		return sideEffect{changed, "that adds a comparison with the previous period, and does not change the comparison " +
			"with usual values; to get fewer alerts, set only sensitivity: low"}
	}
	return sideEffect{}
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
		b := &builder{limits: map[string]Limit{}}
		spec.addRules(selection{builder: b, spec: spec, settings: s})
		return b.alerts
	}
	sameQuery := func(a, b *Alert) bool { return a.expr == b.expr }
	return !slices.EqualFunc(build(s), build(withField(s, "Standalone", true)), sameQuery)
}

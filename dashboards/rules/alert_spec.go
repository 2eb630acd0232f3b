package rules

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// alertSpec declares an alert's settings and how its rules are built.
type alertSpec struct {
	key      string // key of the alert's settings in the configuration
	defaults settings
	name     string   // name of the alert; defaults to key
	perBot   bool     // whether the settings can be overridden for a bot or channel
	causes   []string // see explainedBy
	addRules func(*builder, alertSpec)
}

// alertSpecs returns all alerts in the order in which they appear in generated files.
func alertSpecs() []alertSpec {
	list := kpiAlerts()
	for i := range list {
		list[i].perBot = true
	}
	return slices.Concat(list, budgetAlerts(), streamAlerts(), exporterAlerts(), spanAlerts(),
		[]alertSpec{removed("BotModelLatencyHigh", true), removed("BotMemoryNearLimit", false)})
}

// alert declares an alert with a settings key, default settings, and a function that builds rules
// from the settings.
func alert[S settings](key string, defaults S, form func(selection, S)) alertSpec {
	return alertSpec{key: key, defaults: defaults, addRules: func(b *builder, spec alertSpec) { addWithOverrides(b, spec, form) }}
}

// singleRule declares an alert that has one rule with the given condition and texts. No rule is
// added if the condition is empty.
func singleRule[S settings](key string, defaults S, fires func(selection, S) promql.Expr, texts Alert) alertSpec {
	return alert(key, defaults, func(sel selection, s S) {
		texts.Expr = fires(sel, s)
		if len(texts.Expr.Defs()) > 0 {
			sel.addAlert(texts)
		}
	})
}

// ruleOverPeriod is like singleRule, but its function also returns how far back the rule's value reaches.
func ruleOverPeriod[S settings](key string, defaults S, form func(selection, S) (promql.Expr, Duration), texts Alert) alertSpec {
	return alert(key, defaults, func(sel selection, s S) {
		a := texts
		a.Expr, a.period = form(sel, s)
		sel.addAlert(a)
	})
}

// removed declares an alert that only earlier releases had, so that configuration files that
// mention it still load.
func removed(key string, perBot bool) alertSpec {
	return alertSpec{key: key, defaults: Removed{}, perBot: perBot, addRules: func(*builder, alertSpec) {}}
}

// namedAs makes the alert fire under another alert's name. Disabling the other alert also disables
// this one.
func (spec alertSpec) namedAs(name string) alertSpec {
	spec.name = name
	return spec
}

// explainedBy names the alerts whose incidents keep this alert quiet. If one of them is off, this alert reports those
// incidents itself.
func (spec alertSpec) explainedBy(keys ...string) alertSpec {
	spec.causes = keys
	return spec
}

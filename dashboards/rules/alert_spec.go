package rules

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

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

// Alerts maps each alert's key to its settings, which have the same type as the alert's defaults.
type Alerts map[string]settings

// Settings returns the settings of one alert. It panics if they are missing or not of type S.
func Settings[S settings](alerts Alerts, key string) S {
	s, ok := alerts[key].(S)
	if !ok {
		panic("BUG: no settings for alert " + key)
	}
	return s
}

// asStruct returns a struct with one field per alert, in declaration order, so that the YAML
// library can check keys and types.
func (a Alerts) asStruct() reflect.Value {
	var fields []reflect.StructField
	for _, spec := range alertSpecs() {
		if s := a[spec.key]; s != nil {
			tag := spec.key
			if _, ok := s.(Removed); ok {
				tag += ",omitempty"
			}
			fields = append(fields, reflect.StructField{Name: spec.key, Type: reflect.TypeOf(s),
				Tag: reflect.StructTag(fmt.Sprintf("yaml:%q", tag))})
		}
	}
	v := reflect.New(reflect.StructOf(fields)).Elem()
	for _, f := range fields {
		v.FieldByName(f.Name).Set(reflect.ValueOf(a[f.Name]))
	}
	return v
}

// UnmarshalYAML decodes settings on top of the existing ones.
func (a *Alerts) UnmarshalYAML(decode func(any) error) error {
	v := a.asStruct()
	if err := decode(v.Addr().Interface()); err != nil {
		return err
	}
	read := Alerts{}
	for i := range v.NumField() {
		read[v.Type().Field(i).Name] = settingsIn(v.Field(i))
	}
	*a = read
	return read.markChosen(decode)
}

func settingsIn(v reflect.Value) settings {
	s, _ := v.Interface().(settings) // asStruct creates only fields that implement settings
	return s
}

// MarshalYAML returns the settings in declaration order.
func (a Alerts) MarshalYAML() (any, error) { return a.asStruct().Interface(), nil }

// propagateDisabled returns a copy in which each alert declared with namedAs is disabled if the
// alert whose name it uses is disabled.
func (a Alerts) propagateDisabled() Alerts {
	a = maps.Clone(a)
	for _, spec := range alertSpecs() {
		if spec.name != "" && a[spec.key] != nil && a[spec.name].common().Disabled {
			a.set(spec.key, "Disabled", true)
		}
	}
	return a
}

// set changes one field of an alert's settings.
func (a Alerts) set(key, field string, value any) { a[key] = withField(a[key], field, value) }

func withField(s settings, field string, value any) settings {
	changed := reflect.New(reflect.TypeOf(s)).Elem()
	changed.Set(reflect.ValueOf(s))
	changed.FieldByName(field).Set(reflect.ValueOf(value))
	return settingsIn(changed)
}

// selection is the context for building an alert's rules for a subset of bots and channels. Each
// override in the configuration gets its own selection. One more selection covers all remaining
// bots and channels, and uses the general settings.
type selection struct {
	*builder
	spec     alertSpec
	settings settings
	scope    promql.Scope
	override string // the override's bot and channel, or empty
	except   []*Override
}

// addWithOverrides builds an alert's rules once with the general settings, and once for each
// override that changes them.
func addWithOverrides[S settings](b *builder, spec alertSpec, form func(selection, S)) {
	rest := selection{builder: b, spec: spec, scope: b.scope}
	all := Settings[S](b.cfg.Alerts, spec.key)
	var own []func()
	add := func(sel selection, where string, s S) {
		if err := checkSettings(s); err != nil {
			b.errs = append(b.errs, fmt.Errorf("%salerts.%s.%w", where, spec.key, err))
			return
		}
		sel.settings = s
		form(sel, s)
	}
	for _, i := range b.overrideOrder(spec.key) {
		o := &b.cfg.Overrides[i]
		changed, ok := o.Alerts[spec.key].(S)
		if !ok || reflect.DeepEqual(changed, all) {
			continue
		}
		sel := selection{builder: b, spec: spec, scope: b.scope, override: strings.TrimSpace(o.Bot + " " + o.Channel)}
		for _, earlier := range rest.except {
			if o.overlaps(earlier) {
				sel.except = append(sel.except, earlier)
			}
		}
		for _, l := range o.labels() {
			sel.scope.BotChannel = append(sel.scope.BotChannel, fmt.Sprintf("%s=%q", l.Name, l.value))
		}
		own = append(own, func() { add(sel, fmt.Sprintf("overrides[%d].", i), changed) })
		rest.except = append(rest.except, o)
	}
	add(rest, "", all)
	for _, rules := range own {
		rules()
	}
}

// overrideOrder returns the indexes of the overrides in their order of precedence for an alert. An
// override can also change an alert's sensitivity by tuning another alert. That must not hide a
// later override that configures the alert itself.
func (b *builder) overrideOrder(key string) []int {
	var direct, indirect []int
	general := b.given.Alerts[key]
	for i, o := range b.given.Overrides {
		if sameValues(o.Alerts[key], general) {
			indirect = append(indirect, i)
		} else {
			direct = append(direct, i)
		}
	}
	return slices.Concat(direct, indirect)
}

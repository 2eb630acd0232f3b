package rules

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// row is a row of a table of alerts.
type row struct {
	key      string   // the name of its settings
	defaults settings // of them
	name     string   // of the alert; that of its settings by default
	perBot   bool     // overrides may change it
	rules    func(*builder, row)
}

// rows are all alerts, in the order of their files.
func rows() []row {
	list := onKPIs()
	for i := range list {
		list[i].perBot = true
	}
	return slices.Concat(list, onBudgets(), onStream(), onExporter(),
		[]row{removed("BotModelLatencyHigh", true), removed("BotMemoryNearLimit", false)})
}

// alert is an alert by the name of its settings, with their defaults, and the form that makes rules of them.
func alert[S settings](key string, defaults S, form func(selection, S)) row {
	return row{key: key, defaults: defaults, rules: func(b *builder, r row) { each(b, r, form) }}
}

// single is an alert of one rule: when it fires, and its words.
func single[S settings](key string, defaults S, fires func(selection, S) promql.Expr, words Alert) row {
	return alert(key, defaults, func(sel selection, s S) {
		if words.Expr = fires(sel, s); len(words.Expr.Defs()) > 0 {
			sel.alert(words)
		}
	})
}

// removed is an alert that former versions had. Files that name it are still read.
func removed(key string, perBot bool) row {
	return row{key: key, defaults: Removed{}, perBot: perBot, rules: func(*builder, row) {}}
}

// named gives an alert the name of another one, with which it is also disabled.
func (r row) named(name string) row {
	r.name = name
	return r
}

// Alerts are the settings of alerts by their names, each of the type that its row has.
type Alerts map[string]settings

// Settings returns those of one alert.
func Settings[S settings](of Alerts, key string) S {
	s, ok := of[key].(S)
	if !ok {
		panic("BUG: no such settings: " + key)
	}
	return s
}

// file returns a struct that has a field for each alert, in their order, as the YAML library needs it.
func (a Alerts) file() reflect.Value {
	var fields []reflect.StructField
	for _, r := range rows() {
		if s := a[r.key]; s != nil {
			tag := r.key
			if _, ok := s.(Removed); ok {
				tag += ",omitempty"
			}
			fields = append(fields, reflect.StructField{Name: r.key, Type: reflect.TypeOf(s), Tag: reflect.StructTag(fmt.Sprintf("yaml:%q", tag))})
		}
	}
	v := reflect.New(reflect.StructOf(fields)).Elem()
	for _, f := range fields {
		v.FieldByName(f.Name).Set(reflect.ValueOf(a[f.Name]))
	}
	return v
}

// UnmarshalYAML reads settings over those that are there.
func (a *Alerts) UnmarshalYAML(decode func(any) error) error {
	v := a.file()
	if err := decode(v.Addr().Interface()); err != nil {
		return err
	}
	read := Alerts{}
	for i := range v.NumField() {
		read[v.Type().Field(i).Name] = settingsIn(v.Field(i))
	}
	*a = read
	return nil
}

func settingsIn(v reflect.Value) settings {
	s, _ := v.Interface().(settings) // of which all fields are made
	return s
}

// MarshalYAML writes the settings in the order of the alerts.
func (a Alerts) MarshalYAML() (any, error) { return a.file().Interface(), nil }

// withNamed disables what has settings of its own with the alert whose name it has.
func (a Alerts) withNamed() Alerts {
	a = maps.Clone(a)
	for _, r := range rows() {
		if r.name != "" && a[r.key] != nil && a[r.name].common().Disabled {
			s := reflect.New(reflect.TypeOf(a[r.key])).Elem()
			s.Set(reflect.ValueOf(a[r.key]))
			s.FieldByName("Disabled").SetBool(true)
			a[r.key] = settingsIn(s)
		}
	}
	return a
}

// selection is what a rule is about: everything, the bots and channels of an override, or all but those with a rule of their own.
type selection struct {
	*builder
	row      row
	settings settings
	scope    promql.Scope
	of       string // bot and channel of the override
	except   []*Override
}

// each makes rules once with the settings of all bots, and once for each override that changes them.
func each[S settings](b *builder, r row, form func(selection, S)) {
	rest := selection{builder: b, row: r, scope: b.scope}
	all := Settings[S](b.cfg.Alerts, r.key)
	var own []func()
	add := func(sel selection, where string, s S) {
		if err := check(s); err != nil {
			b.errs = append(b.errs, fmt.Errorf("%s%s: %w", where, r.key, err))
			return
		}
		sel.settings = s
		form(sel, s)
	}
	for i := range b.cfg.Overrides {
		o := &b.cfg.Overrides[i]
		changed, ok := o.Alerts[r.key].(S)
		if !ok || reflect.DeepEqual(changed, all) {
			continue
		}
		sel := selection{builder: b, row: r, scope: b.scope, of: strings.TrimSpace(o.Bot + " " + o.Channel)}
		for _, earlier := range rest.except {
			if o.meets(earlier) {
				sel.except = append(sel.except, earlier)
			}
		}
		for _, l := range o.labels() {
			sel.scope.Pair = append(sel.scope.Pair, fmt.Sprintf("%s=%q", l.Name, l.value))
		}
		own = append(own, func() { add(sel, fmt.Sprintf("overrides[%d]: ", i), changed) })
		rest.except = append(rest.except, o)
	}
	add(rest, "", all)
	for _, rules := range own {
		rules()
	}
}

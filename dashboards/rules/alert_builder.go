package rules

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// builder collects the alerting rules.
type builder struct {
	cfg    Config // with the settings resolved that depend on other settings
	scope  promql.Scope
	alerts []*Alert
	limits map[string]Limit // keyed by KPI name
	errs   []error
}

func newBuilder(cfg Config) *builder {
	resolved := cfg.mapAlerts(Alerts.propagateDisabled)
	resolved.markStandalone()
	scope := cfg.scope()
	scope.SamplesParts = true
	return &builder{cfg: resolved, scope: scope, limits: map[string]Limit{}}
}

// AlertRules returns the rules of the enabled alerts. Unlike [Rules], it does not validate cfg.
func AlertRules(cfg Config) []*Alert { return buildAlerts(cfg).alerts }

func buildAlerts(cfg Config) *builder {
	b := newBuilder(cfg)
	b.add(alertSpecs()...)
	return b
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
	path     string // the override's place in the configuration, or empty
	except   []*Override
}

// add builds the rules of each alert once with the general settings, and once for each override that changes them.
func (b *builder) add(specs ...alertSpec) {
	for _, spec := range specs {
		selections := b.selections(spec)
		for i := range selections {
			sel := selections[i]
			if err := checkSettings(sel.settings); err != nil {
				b.errs = append(b.errs, fmt.Errorf("%salerts.%s.%w", sel.path, spec.key, err))
				continue
			}
			spec.addRules(sel)
		}
	}
}

// selections returns the selection with an alert's general settings, followed by those of its overrides.
func (b *builder) selections(spec alertSpec) []selection {
	rest := selection{builder: b, spec: spec, settings: b.cfg.Alerts[spec.key], scope: b.scope}
	var overridden []selection
	for _, i := range b.overrideOrder(spec.key) {
		o := &b.cfg.Overrides[i]
		own := o.Alerts[spec.key]
		if own == nil || reflect.DeepEqual(own, rest.settings) {
			continue
		}
		sel := selection{builder: b, spec: spec, settings: own, scope: b.scope}
		sel.override = strings.TrimSpace(o.Bot + " " + o.Channel)
		sel.path = fmt.Sprintf("overrides[%d].", i)
		for _, earlier := range rest.except {
			if o.overlaps(earlier) {
				sel.except = append(sel.except, earlier)
			}
		}
		for _, l := range o.labels() {
			sel.scope.BotChannel = append(sel.scope.BotChannel, fmt.Sprintf("%s=%q", l.Name, l.value))
		}
		overridden = append(overridden, sel)
		rest.except = append(rest.except, o)
	}
	return append([]selection{rest}, overridden...)
}

// overrideOrder returns the indexes of the overrides in their order of precedence for an alert. An
// override can also change an alert by switching off the alert on its cause. That must not hide a
// later override that configures the alert itself.
func (b *builder) overrideOrder(key string) []int {
	var direct, indirect []int
	general := b.cfg.Alerts[key]
	for i, o := range b.cfg.Overrides {
		if sameValues(o.Alerts[key], general) {
			indirect = append(indirect, i)
		} else {
			direct = append(direct, i)
		}
	}
	return slices.Concat(direct, indirect)
}

// addAlert fills in an alert's default fields and adds it to the generated rules, unless it is
// disabled.
func (sel selection) addAlert(a Alert) {
	if a.Settings == nil {
		a.Settings = sel.settings
	}
	a.Key = sel.spec.key
	a.Name = cmp.Or(sel.spec.name, sel.spec.key)
	a.Common = a.Settings.common()
	a.suggestsWhy = sel.spec.perBot && !sel.spec.noWhy
	a.allChannels = sel.spec.allChannels
	if a.Disabled {
		return
	}
	if a.pending != nil {
		a.For = *a.pending
	}
	a.Suffix = strings.Join(strings.Fields(a.Window+a.Suffix+" "+sel.override), " ")
	if read := a.Expr.Defs(); a.Module == "" && len(read) > 0 {
		a.Module = moduleOf(read[0]) // for a ratio, that is the numerator
	}
	// Dashboards use the module label to select their alerts, and to link from an alert to its
	// dashboard.
	own := a.Labels
	a.Labels = map[string]string{"module": strings.TrimPrefix(collectors.DashboardOf(a.Module), "bot-"), "window": a.Window,
		"override": sel.override}
	maps.Copy(a.Labels, own)
	maps.DeleteFunc(a.Labels, func(_, value string) bool { return value == "" })
	by := perJob
	if slices.Contains(a.Expr.Labels(), metric.Bot.Name) {
		a.KeepFiring = max(a.KeepFiring, sel.cfg.KeepFiring)
		by = perBot
	}
	if sel.cfg.KeepFiring == 0 { // some rulers do not know the field
		a.KeepFiring = 0
	}
	if a.Dashboard == nil {
		a.Dashboard = by
	}
	a.Expr = sel.withoutOverridden(a.Expr)
	for _, text := range []*string{&a.Summary, &a.Description, &a.Threshold} {
		// Round percentages to two digits, because small samples do not support more.
		*text = strings.ReplaceAll(expandSettings(*text, a.Settings), "$value | humanizePercentage", "$value | "+percentFormat)
	}
	var err error
	if a.expr, err = a.Expr.PromQL(); err != nil {
		sel.errs = append(sel.errs, fmt.Errorf("failed to build the query of alert %s: %w", a.Name, err))
	}
	sel.alerts = append(sel.alerts, &a)
}

// withoutOverridden removes the series of the bots and channels that other rules cover.
func (sel selection) withoutOverridden(e promql.Expr) promql.Expr {
	for _, o := range sel.except {
		overridden := promql.Number(1).Func("vector")
		on := []metric.Label{}
		for _, l := range o.labels() {
			overridden = overridden.WithLabel(l.Label, l.value)
			on = append(on, l.Label)
		}
		e = e.Unless(overridden, on...)
	}
	return e
}

// catalog caches the metric catalog, which takes a few milliseconds to build.
var catalog = sync.OnceValue(collectors.Catalog)

// moduleOfBaseline returns the module that declares a baseline.
func moduleOfBaseline(b *collectors.Baseline) string {
	i := slices.IndexFunc(catalog(), func(m *collectors.Module) bool { return slices.Contains(m.Baselines, b) })
	return catalog()[i].Name
}

// moduleOf returns the module that defines a metric.
func moduleOf(d *metric.Def) string {
	for _, m := range catalog() {
		if slices.Contains(m.Defs, d) {
			return m.Name
		}
	}
	return "exporter"
}

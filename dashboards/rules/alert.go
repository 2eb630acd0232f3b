package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Alert is an alerting rule in a form that is independent of Prometheus and Grafana.
type Alert struct {
	Name     string
	Key      string   // key of the alert's settings in the configuration
	Window   string   // value of the "window" label, which distinguishes rules with the same name
	Suffix   string   // distinguishes rules with the same name in their Grafana title and UID
	Module   string   // module whose dashboard shows the alert; defaults to the first metric's module
	Settings settings // defaults to the settings configured under Key
	Common            // copied from Settings

	KeepFiring Duration
	OnError    bool // also fire if Grafana cannot query Prometheus
	Slow       bool // the query is expensive, so Prometheus evaluates the rules of its module less often
	Labels     map[string]string

	Expr   promql.Expr // the alert fires for each series in the result
	period Duration    // how far back the rule's value reaches

	// The annotation texts are templates that can use $value and $labels.
	Summary     string
	Description string
	Cause       string         // template that reports the likely cause; omitted in Grafana, whose templates cannot run queries
	Dashboard   []metric.Label // labels that the dashboard link selects; defaults to job, plus bot and channel if present

	// Meaning and Threshold describe the alert in the generated documentation. Meaning consists of
	// whole sentences, and Threshold completes the sentence "The alert fires if".
	Meaning, Threshold string

	expr      string
	comment   string    // follows the condition in the comment above the rule
	facts     string    // replaces Summary in Prometheus, whose templates can run queries
	linkStart string    // template for the start of the dashboard link's time range
	shortest  Duration  // the shortest window of a rule that has several
	pending   *Duration // replaces the setting "for"
}

// Range returns the time range that a link to the alert's dashboard opens. It covers two of the
// rule's periods, so that a chart also shows the time before the problem began.
func (a *Alert) Range() Duration { return max(IncidentRange, 2*a.period) }

// The labels of the released recorded series, and of the dashboard variables that links set. Alerts have
// further labels; see [builder.perInstallation].
var (
	perJob = []metric.Label{promql.Job}
	perBot = []metric.Label{promql.Job, metric.Bot, metric.Channel}
)

// Template fragments that identify the bot and channel. Summaries start with botChannelPrefix, so that
// a truncated notification still shows which bot is affected.
const (
	botChannelText   = "bot {{ $labels.bot }} on {{ $labels.channel }}"
	botChannelPrefix = "Bot {{ $labels.bot }} on {{ $labels.channel }}: "
)

type labelWithValue struct {
	metric.Label
	value string
}

// labels returns the labels that the override matches on, with their values.
func (o *Override) labels() []labelWithValue {
	return slices.DeleteFunc([]labelWithValue{{metric.Bot, o.Bot}, {metric.Channel, o.Channel}},
		func(l labelWithValue) bool { return l.value == "" })
}

// overlaps reports whether the two overrides can apply to the same (bot, channel) pair.
func (o *Override) overlaps(other *Override) bool {
	same := func(a, b string) bool { return a == "" || b == "" || a == b }
	return same(o.Bot, other.Bot) && same(o.Channel, other.Channel)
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
	if a.Disabled {
		return
	}
	if a.pending != nil {
		a.For = *a.pending
	}
	a.Suffix = strings.Join(strings.Fields(a.Window+a.Suffix+" "+sel.override), " ")
	a.Module = cmp.Or(a.Module, moduleOf(a.Expr))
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

// Limit describes the alerts on a KPI for dashboards. At is the threshold, Quantile is set if the
// threshold applies to a quantile, and MinCount is the smallest sample that the alert requires.
type Limit struct {
	At, Quantile, MinCount float64
	Alerts                 []string
	Overrides              []OverriddenLimit
}

// OverriddenLimit is the threshold that an override sets for some bots and channels.
type OverriddenLimit struct {
	Name     string   // the override's bot and channel
	Matchers []string // select the bots and channels
	At       float64
}

// Limits returns the alert thresholds by KPI name. It includes disabled alerts.
func Limits(cfg Config) map[string]Limit { return buildAlerts(cfg).limits }

// AlertRules returns the rules of the enabled alerts. Unlike [Rules], it does not validate cfg.
func AlertRules(cfg Config) []*Alert { return buildAlerts(cfg).alerts }

func buildAlerts(cfg Config) *builder {
	b := newBuilder(cfg)
	for _, r := range alertSpecs() {
		r.addRules(b, r)
	}
	return b
}

// recordLimit stores the threshold that the current alert applies to a KPI, so that dashboards can
// draw it. An alert without a fixed threshold passes 0, which only links the alert to the KPI.
func (sel selection) recordLimit(k collectors.KPI, at, quantile, minCount float64) {
	l := sel.limits[k.Name]
	switch {
	case at <= 0:
	case sel.override == "":
		l.At = at
		l.Quantile = quantile
		l.MinCount = minCount
	case at != l.At:
		l.Overrides = append(l.Overrides, OverriddenLimit{Name: sel.override, Matchers: sel.scope.BotChannel, At: at})
	}
	if !slices.Contains(l.Alerts, sel.spec.key) {
		l.Alerts = append(l.Alerts, sel.spec.key)
	}
	sel.limits[k.Name] = l
}

// catalog caches the metric catalog, which takes a few milliseconds to build.
var catalog = sync.OnceValue(collectors.Catalog)

// moduleOf returns the module of an expression's first metric, which for a ratio is the numerator.
func moduleOf(e promql.Expr) string {
	for _, m := range catalog() {
		if len(e.Defs()) > 0 && slices.Contains(m.Defs, e.Defs()[0]) {
			return m.Name
		}
	}
	return "exporter"
}

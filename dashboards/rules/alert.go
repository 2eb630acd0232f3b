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

// Alert is an alerting rule, before it takes the form of Prometheus or Grafana.
type Alert struct {
	Name     string
	Key      string   // the name of its settings
	Window   string   // distinguishes rules of one name, and is a label
	Suffix   string   // the same, but for the label
	Module   string   // whose dashboard shows it; that of the first metric by default
	Settings settings // those of the row by default
	Common            // from the settings

	KeepFiring Duration
	OnError    bool // fires, too, when Grafana cannot ask Prometheus
	Labels     map[string]string

	Expr promql.Expr // fires for each result

	// Text. $value is the value, $labels its labels.
	Summary     string
	Description string
	Cause       string         // more of the description, which only Prometheus can fill in
	Dashboard   []metric.Label // which the link to the dashboard selects; bot and channel by default, or the job

	// For the table of alerts.
	Meaning, Threshold string

	expr string
}

// Labels of alerts and records: KPIs have bot and channel, the rest only a job.
var (
	perJob = []metric.Label{promql.Job}
	perBot = []metric.Label{promql.Job, metric.Bot, metric.Channel}
)

// onChannel is the subject of most texts.
const onChannel = "{{ $labels.bot }} on {{ $labels.channel }}"

type labelled struct {
	metric.Label
	value string
}

// labels are those that an override names.
func (o *Override) labels() []labelled {
	return slices.DeleteFunc([]labelled{{metric.Bot, o.Bot}, {metric.Channel, o.Channel}},
		func(l labelled) bool { return l.value == "" })
}

// meets reports whether a bot and channel can match both overrides.
func (o *Override) meets(other *Override) bool {
	same := func(a, b string) bool { return a == "" || b == "" || a == b }
	return same(o.Bot, other.Bot) && same(o.Channel, other.Channel)
}

// alert adds a rule.
func (sel selection) alert(a Alert) {
	if a.Settings == nil {
		a.Settings = sel.settings
	}
	if a.Key, a.Name, a.Common = sel.row.key, cmp.Or(sel.row.name, sel.row.key), a.Settings.common(); a.Disabled {
		return
	}
	a.Suffix = strings.Join(strings.Fields(a.Window+a.Suffix+" "+sel.of), " ")
	a.Module = cmp.Or(a.Module, moduleOf(a.Expr))
	// By this label, dashboards find the alerts, and an alert its dashboard.
	own := a.Labels
	a.Labels = map[string]string{"module": strings.TrimPrefix(collectors.DashboardOf(a.Module), "bot-"), "window": a.Window,
		"override": sel.of}
	maps.Copy(a.Labels, own)
	maps.DeleteFunc(a.Labels, func(_, value string) bool { return value == "" })
	by := perJob
	if slices.Contains(a.Expr.Labels(), metric.Bot.Name) {
		a.KeepFiring, by = sel.cfg.KeepFiring, perBot
	}
	if a.Dashboard == nil {
		a.Dashboard = by
	}
	for _, o := range sel.except {
		these, on := promql.Number(1).Func("vector"), []metric.Label{}
		for _, l := range o.labels() {
			these, on = these.Labelled(l.Label, l.value), append(on, l.Label)
		}
		a.Expr = a.Expr.Unless(these, on...)
	}
	for _, text := range []*string{&a.Summary, &a.Description, &a.Threshold} {
		// few cases say no more
		*text = strings.ReplaceAll(written(*text, a.Settings), "| humanizePercentage", `| printf "%.2g" | humanizePercentage`)
	}
	var err error
	if a.expr, err = a.Expr.PromQL(); err != nil {
		sel.errs = append(sel.errs, fmt.Errorf("alert %s: %w", a.Name, err))
	}
	sel.alerts = append(sel.alerts, &a)
}

// Limit is where alerts on a KPI begin to look, for some of them at a quantile, and how many things they need.
type Limit struct {
	At, Quantile, Least float64
	Alerts              []string
}

// Limits returns those of KPIs by their names, also where the alert is disabled.
func Limits(cfg Config) map[string]Limit {
	b := newBuilder(cfg)
	for _, r := range rows() {
		r.rules(b, r)
	}
	return b.limits
}

// limit notes where the alert on a KPI begins to look, for most bots; at 0 if it compares with earlier values.
func (sel selection) limit(k collectors.KPI, at, quantile, least float64) {
	l := sel.limits[k.Name]
	if sel.of == "" && at > 0 {
		l.At, l.Quantile, l.Least = at, quantile, least
	}
	if !slices.Contains(l.Alerts, sel.row.key) {
		l.Alerts = append(l.Alerts, sel.row.key)
	}
	sel.limits[k.Name] = l
}

// catalogue is made once: that takes some milliseconds.
var catalogue = sync.OnceValue(collectors.Catalogue)

// moduleOf returns the module of the first metric of an expression, that of the part in a share.
func moduleOf(e promql.Expr) string {
	for _, m := range catalogue() {
		if len(e.Defs()) > 0 && slices.Contains(m.Defs, e.Defs()[0]) {
			return m.Name
		}
	}
	return "exporter"
}

package rules

import (
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"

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
	Labels     map[string]string

	Expr   promql.Expr // the alert fires for each series in the result
	period Duration    // how far back the rule's value reaches

	// The annotation texts are templates that can use $value and $labels.
	Summary     string
	Description string
	Cause       string         // template that reports the likely cause; omitted in Grafana, whose templates cannot run queries
	CauseKPI    string         // selects the series in which the exporter reports the likely cause, if there are any
	Dashboard   []metric.Label // labels that the dashboard link selects; defaults to job, plus bot and channel if present

	// Meaning and Threshold describe the alert in the generated documentation. Meaning consists of
	// whole sentences, and Threshold completes the sentence "The alert fires if".
	Meaning, Threshold string

	expr       string
	comment    string    // follows the condition in the comment above the rule
	facts      string    // replaces Summary in Prometheus, whose templates can run queries
	summaryEnd string    // follows the summary in Prometheus
	linkStart  string    // template for the start of the dashboard link's time range
	shortest   Duration  // the shortest window of a rule that has several
	pending    *Duration // replaces the setting "for"

	suggestsWhy bool   // the description ends with a "bot-exporter why" command
	whyStart    string // template that replaces that command's default --from
	allChannels bool   // that command has no --channel
}

// PanelKey identifies the rules that one panel shows. An alert can have rules in several modules.
func (a *Alert) PanelKey() string { return a.Key + " " + a.Module }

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

// settingPlaceholder matches a reference to a setting in an alert text. For example, {window}
// expands to "1h", {window:words} to "hour", {window:amount} to "1 hour" and {above:percent} to
// "30%".
var settingPlaceholder = regexp.MustCompile(`\{([a-z_]+)(?::([a-z]+))?\}`)

// expandSettings replaces the setting placeholders in an alert text.
func expandSettings(text string, s settings) string {
	return settingPlaceholder.ReplaceAllStringFunc(text, func(match string) string {
		m := settingPlaceholder.FindStringSubmatch(match)
		v := reflect.ValueOf(s)
		for _, f := range reflect.VisibleFields(v.Type()) {
			if f.Tag.Get("yaml") != m[1] {
				continue
			}
			switch value := v.FieldByIndex(f.Index).Interface().(type) {
			case Duration:
				return map[string]string{"": value.String(), "words": value.words(), "amount": value.amount()}[m[2]]
			case float64:
				return map[string]string{"": formatNumber(value), "percent": formatPercent(value)}[m[2]]
			}
		}
		panic("BUG: no setting " + match)
	})
}

// round rounds to four decimals, which is precise enough for a threshold.
func round(v float64) float64 { return math.Round(v*1e4) / 1e4 }

// formatNumber formats a threshold for alert texts.
func formatNumber(v float64) string { return fmt.Sprint(round(v)) }

// formatPercent formats a ratio as a percentage for alert texts.
func formatPercent(v float64) string { return fmt.Sprint(round(100*v)) + "%" }

package rules

import (
	_ "embed" // for uids.txt
	"fmt"
	"hash/fnv"
	"regexp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// releasedUIDs lists the Grafana alert UIDs of all releases. Grafana keeps an alert that disappears
// from its provisioning files, so obsolete alerts must be deleted explicitly.
//
//go:embed uids.txt
var releasedUIDs string

// provisioning is a Grafana alert provisioning file. Its schema differs from Grafana's HTTP API.
type provisioning struct {
	APIVersion  int            `yaml:"apiVersion"`
	Groups      []grafanaGroup `yaml:"groups"`
	DeleteRules []deletedRule  `yaml:"deleteRules,omitempty"`
}

type deletedRule struct {
	OrgID int    `yaml:"orgId"`
	UID   string `yaml:"uid"`
}

type grafanaGroup struct {
	OrgID    int           `yaml:"orgId"`
	Name     string        `yaml:"name"`
	Folder   string        `yaml:"folder"`
	Interval string        `yaml:"interval"`
	Rules    []grafanaRule `yaml:"rules"`
}

type grafanaRule struct {
	UID           string            `yaml:"uid"`
	Title         string            `yaml:"title"`
	Condition     string            `yaml:"condition"`
	Data          []query           `yaml:"data"`
	NoDataState   string            `yaml:"noDataState"`
	ExecErrState  string            `yaml:"execErrState"`
	For           string            `yaml:"for"`
	KeepFiringFor string            `yaml:"keepFiringFor,omitempty"`         // ignored by older Grafana versions
	MissingEvals  int               `yaml:"missing_series_evals_to_resolve"` // ignored by older Grafana versions
	Annotations   annotations       `yaml:"annotations"`
	Labels        map[string]string `yaml:"labels"`
	IsPaused      bool              `yaml:"isPaused"`
}

type query struct {
	RefID         string         `yaml:"refId"`
	TimeRange     timeRange      `yaml:"relativeTimeRange"`
	DatasourceUID string         `yaml:"datasourceUid"`
	Model         map[string]any `yaml:"model"`
}

type timeRange struct {
	From int `yaml:"from"`
	To   int `yaml:"to"`
}

const expressionDatasource = "__expr__" // Grafana's built-in data source for expressions

func grafanaProvisioning(cfg Config, alerts []*Alert) provisioning {
	p := provisioning{APIVersion: 1}
	taken := map[string]bool{}
	for _, m := range modules(alerts) {
		g := grafanaGroup{OrgID: 1, Name: "bot-" + m, Folder: cfg.Folder, Interval: interval}
		for _, a := range alerts {
			if a.Module != m {
				continue
			}
			r := a.grafanaRule(cfg)
			for n := 2; taken[r.UID]; n++ { // number duplicate UIDs, which arise from bot names such as "a b" and "a-b"
				next := *a
				next.Suffix += fmt.Sprint(" ", n)
				r = next.grafanaRule(cfg)
			}
			taken[r.UID] = true
			g.Rules = append(g.Rules, r)
		}
		p.Groups = append(p.Groups, g)
	}
	known := append(strings.Fields(releasedUIDs), cfg.ProvisionedUIDs...)
	slices.Sort(known)
	for _, uid := range slices.Compact(known) {
		if !taken[uid] {
			p.DeleteRules = append(p.DeleteRules, deletedRule{1, uid})
		}
	}
	return p
}

// grafanaRule converts an alert to a Grafana rule with three steps:
//   - Step A queries Prometheus, which returns only the series that meet the condition.
//   - Step B reduces each series to its value.
//   - Step C fires for every value above -1, which includes all results because none is negative.
//
// An empty result means that nothing fires. If one series recovers while others still fire, it
// disappears from step A. Grafana then keeps it firing for MissingEvals evaluations instead of for
// KeepFiringFor.
func (a *Alert) grafanaRule(cfg Config) grafanaRule {
	r := grafanaRule{
		UID: a.uid(), Title: strings.TrimSpace(a.Name + " " + a.Suffix), Condition: "C",
		NoDataState: "OK", ExecErrState: "KeepLast", MissingEvals: max(1, int(a.KeepFiring/minute)),
		For: a.For.String(), Labels: a.labels(), Annotations: a.annotations(cfg, grafanaText),
		Data: []query{
			{"A", timeRange{600, 0}, cfg.Datasource, map[string]any{
				"refId": "A", "expr": promql.Indent(a.expr), "instant": true, "range": false,
				"datasource": map[string]any{"type": "prometheus", "uid": cfg.Datasource},
				"intervalMs": 60000, "maxDataPoints": 43200,
			}},
			{"B", timeRange{0, 0}, expressionDatasource, map[string]any{
				"refId": "B", "type": "reduce", "expression": "A", "reducer": "last",
				"datasource": map[string]any{"type": expressionDatasource, "uid": expressionDatasource},
			}},
			{"C", timeRange{0, 0}, expressionDatasource, map[string]any{
				"refId": "C", "type": "threshold", "expression": "B",
				"datasource": map[string]any{"type": expressionDatasource, "uid": expressionDatasource},
				"conditions": []any{map[string]any{
					"evaluator": map[string]any{"type": "gt", "params": []float64{-1}},
				}},
			}},
		},
	}
	r.Title = escapeDollars(r.Title)
	for name, value := range r.Labels {
		r.Labels[name] = escapeDollars(value)
	}
	if a.OnError {
		r.ExecErrState = "Error"
	}
	if a.KeepFiring > 0 {
		r.KeepFiringFor = a.KeepFiring.String()
	}
	if p, ok := cfg.Panels[a.PanelKey()]; ok { // Grafana shows the alert on this panel and links to it
		r.Annotations["__dashboardUid__"] = p.Dashboard
		r.Annotations["__panelId__"] = fmt.Sprint(p.ID)
	}
	return r
}

// grafanaText converts a Prometheus annotation template to Grafana's syntax. Provisioning would
// replace $value and $labels with environment variables, so the result uses the underlying fields
// instead. It also guards against a missing value, because Grafana expands the template even if
// there is no data.
func grafanaText(text string) string {
	text = valueCondition.ReplaceAllString(text, "{{ with .Values.B }}{{ if ge .Value$1{{ end }}")
	text = valueAction.ReplaceAllString(text, "{{ with .Values.B }}{{ .Value$1 }}{{ end }}")
	text = strings.Replace(text, installationText, grafanaInstallationText(), 1)
	text = optionalLabel.ReplaceAllString(text, `{{ with index .Labels "$1" }}`)
	return strings.ReplaceAll(text, "$labels", ".Labels")
}

// grafanaInstallationText is like [installationText], but has no variables.
func grafanaInstallationText() (text string) {
	for _, name := range namedLabels {
		title := strings.ToUpper(name[:1]) + name[1:]
		text += fmt.Sprintf(`{{ with index .Labels %q }} %s: {{ . }}.{{ end }}`, name, title)
	}
	return text
}

// escapeDollars keeps provisioning from treating a $ in a bot name as an environment variable.
// Query expressions need no escaping, because provisioning does not expand them.
func escapeDollars(text string) string { return strings.ReplaceAll(text, "$", "$$") }

var (
	valueCondition = regexp.MustCompile(`\{\{ if ge \$value(.*?\{\{ end \}\})`)
	valueAction    = regexp.MustCompile(`\{\{ \$value( \|[^}]*)? \}\}`)
	optionalLabel  = regexp.MustCompile(`\{\{ with \$labels\.(\w+) \}\}`)
	wordStart      = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])`)
	notInUID       = regexp.MustCompile(`[^a-z0-9]+`)
)

// uid returns the alert's Grafana UID, such as bot-csat-low for BotCSATLow. Grafana allows 40
// characters, so longer UIDs are truncated and end in a hash.
func (a *Alert) uid() string {
	const maxLength = 40
	const hashLength = len("-01234567")
	s := strings.ToLower(wordStart.ReplaceAllString(a.Name+" "+a.Suffix, "$1$3-$2$4"))
	s = strings.Trim(notInUID.ReplaceAllString(s, "-"), "-")
	if len(s) <= maxLength {
		return s
	}
	h := fnv.New32a()
	_, _ = h.Write([]byte(s))
	return fmt.Sprintf("%s-%08x", strings.TrimRight(s[:maxLength-hashLength], "-"), h.Sum32())
}

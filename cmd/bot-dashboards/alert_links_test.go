package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// firstScreen is the number of grid lines that Grafana shows without scrolling on a screen of
// 1366x768 pixels. About 620 pixels remain for the dashboard, and a line takes 38.
const firstScreen = 16

// kpiRules returns the alerting rules that fire for a bot, keyed like incident.rule. It omits the
// incident rules, which fire together with the others.
func kpiRules(t *testing.T, cfg rules.Config) map[string]*rules.Alert {
	t.Helper()
	_, alerts, err := rules.Rules(cfg)
	require.NoError(t, err)
	found := map[string]*rules.Alert{}
	for _, a := range alerts {
		if a.Incident {
			continue
		}
		name := strings.TrimSpace(a.Key + " " + a.Window + " " + a.Labels["baseline"])
		// Each budget has its own copy of the rules. Keep the copy for the bot of the rule's incident.
		budget := a.Labels["budget"]
		if slices.Contains(a.Expr.Labels(), metric.Bot.Name) && (found[name] == nil || strings.HasPrefix(budget, incident{rule: name}.bot()+" ")) {
			found[name] = a
		}
	}
	return found
}

// incidentConfig returns the default configuration with the budgets of the incidents.
func incidentConfig() dashboards.Config {
	cfg := dashboards.Defaults()
	for _, i := range incidents {
		if i.budget > 0 {
			cfg.Rules.Budgets = append(cfg.Rules.Budgets, rules.Budget{Bot: rules.Name(i.bot()), Amount: rules.Amount(i.budget)})
		}
	}
	return cfg
}

// tunedConfig returns the configuration of a user who has changed the thresholds of some alerts, which
// therefore do not compare with usual values.
func tunedConfig(t *testing.T) dashboards.Config {
	t.Helper()
	cfg, _, err := dashboards.Load(strings.NewReader(`
rules:
  alerts:
    BotHandoverRateHigh: {above: 0.35}
    BotCSATDropped: {min_count: 150}
    BotSegmentUnhealthy: {margin: 0.14}
    BotEvaluationScoreDropped: {min_count: 40}
`))
	require.NoError(t, err)
	return cfg
}

func TestEveryKPIAlertHasAnIncident(t *testing.T) {
	ruleNames := func(list []incident) (names []string) {
		for _, i := range list {
			names = append(names, i.rule)
		}
		return names
	}
	defaults := slices.Collect(maps.Keys(kpiRules(t, incidentConfig().Rules)))
	require.ElementsMatch(t, defaults, ruleNames(incidents), "every rule of a KPI alert needs one entry in incidents")
	tuned := slices.Collect(maps.Keys(kpiRules(t, tunedConfig(t).Rules)))
	require.Subset(t, ruleNames(slices.Concat(incidents, tunedIncidents)), tuned, "a rule that only tuned alerts have needs an entry in tunedIncidents")
}

// The test causes every KPI alert in Prometheus, and follows the links from its notification and
// from the overview. The first screen of the dashboard must have a chart whose last point has crossed
// the threshold. The link from the alert history must open a time range that includes the alert.
func TestAlertLinksOpenAChartOfTheProblem(t *testing.T) {
	// The packaged dashboards must work with a user's budgets.
	b, active := followAlertLinks(t, incidents, incidentConfig().Rules, dashboards.Defaults())

	t.Run("history", func(t *testing.T) {
		later := browser{b.api, b.boards, incidentsEnd.Add(5 * oneDay)}
		for _, name := range []model.LabelValue{"BotSilent", "BotFallbackRateHigh"} {
			alert := active[slices.IndexFunc(active, func(a v1.Alert) bool { return a.Labels["alertname"] == name })]
			link, err := url.Parse(later.alertLink(t, "Alert history (last 7 days)", alert))
			require.NoError(t, err)
			assert.Equal(t, "/d/bot-chats", link.Path)
			assert.WithinRange(t, unixMillis(t, link.Query().Get("from")), incidentsEnd.Add(-4*time.Hour), incidentsEnd.Add(-time.Hour))
			assert.WithinRange(t, unixMillis(t, link.Query().Get("to")), incidentsEnd, incidentsEnd.Add(2*time.Hour))
		}
	})
}

func TestLinksOfTunedAlertsOpenAChartOfTheProblem(t *testing.T) {
	cfg := tunedConfig(t)
	followAlertLinks(t, tunedIncidents, cfg.Rules, cfg)
}

// followAlertLinks causes the incidents, and checks the links of their alerts in a subtest for each.
// It returns a browser for the same Prometheus, and the active alerts.
func followAlertLinks(t *testing.T, list []incident, cfg rules.Config, boardConfig dashboards.Config) (browser, []v1.Alert) {
	t.Helper()
	program := proctest.Tool(t, "PROMETHEUS")
	dir, data := t.TempDir(), writeIncidents(t, list, incidentsEnd)
	behind := time.Since(incidentsEnd).Truncate(time.Second)
	writeImmediateRules(t, dir, cfg, behind)
	server := startPrometheus(t, program, dir, data, "rule_files: ['"+filepath.Join(dir, "bot-*.yml")+"']")
	api := server.api(t)
	server.Until("every rule was evaluated", func() bool { return allRulesEvaluated(t, api) })
	var active []v1.Alert
	// Prometheus starts to write the series after two evaluations, and only then can incident rules fire.
	server.Until("Prometheus wrote the series of every alert", func() bool {
		written := len(server.query(t, "query", "ALERTS_FOR_STATE", "time", time.Now().Add(-behind)))
		result, err := api.Alerts(t.Context())
		require.NoError(t, err)
		active = result.Alerts
		return written >= len(active)
	})
	boards, err := dashboards.All(boardConfig)
	require.NoError(t, err)
	b, byName := browser{api, boards, time.Now().Add(time.Second - behind).Truncate(time.Second)}, kpiRules(t, cfg)

	for _, i := range list {
		t.Run(i.rule, func(t *testing.T) {
			rule := byName[i.rule]
			alert, ok := findAlert(active, rule, i.bot())
			require.True(t, ok, "the incident does not cause the alert")
			requireHeldForPendingPeriod(t, api, rule, i.bot(), incidentsEnd)

			t.Run("notification", func(t *testing.T) {
				b.requireProblemVisible(t, string(alert.Annotations["dashboard_url"]), i, rule, alert)
			})
			if combined := incidentRule(cfg, rule.Name); combined != nil {
				t.Run("notification of the incident rule", func(t *testing.T) {
					sent, ok := findAlert(active, combined, i.bot())
					require.True(t, ok, "the incident rule does not fire")
					b.requireProblemVisible(t, string(sent.Annotations["dashboard_url"]), i, rule, alert)
				})
			}
			t.Run("overview", func(t *testing.T) {
				b.requireProblemVisible(t, b.alertLink(t, "Firing alerts", alert), i, rule, alert)
			})
		})
	}
	return b, active
}

// findAlert returns the alert of a rule for a bot.
func findAlert(active []v1.Alert, rule *rules.Alert, bot string) (v1.Alert, bool) {
	for _, a := range active {
		sameLabel := func(name string) bool { return string(a.Labels[model.LabelName(name)]) == rule.Labels[name] }
		sameRule := string(a.Labels["alertname"]) == rule.Name && sameLabel("window") && sameLabel("baseline")
		if sameRule && string(a.Labels["bot"]) == bot {
			return a, true
		}
	}
	return v1.Alert{}, false
}

// incidentRule returns the incident rule of an alert, or nil if it has none.
func incidentRule(cfg rules.Config, name string) *rules.Alert {
	for _, a := range rules.AlertRules(cfg) {
		if a.Incident && a.Name == name {
			return a
		}
	}
	return nil
}

// writeImmediateRules writes the shipped alerting rules, changed only in their timing. They fire at
// their first evaluation, and read the data of the given time ago.
func writeImmediateRules(t *testing.T, dir string, cfg rules.Config, behind time.Duration) {
	t.Helper()
	files, err := rules.Generate(cfg)
	require.NoError(t, err)
	pending, interval := regexp.MustCompile(`(?m)^ +for: .*\n`), regexp.MustCompile(`(?m)^( +)interval: .*`)
	for name, text := range files {
		if path.Dir(name) == "prometheus/rules" && path.Base(name) != "bot-recorded.yml" { // dashboards must not need this optional file
			text = interval.ReplaceAll(pending.ReplaceAll(text, nil), fmt.Appendf(nil, "${1}interval: 5s\n${1}query_offset: %s", model.Duration(behind)))
			require.NoError(t, os.WriteFile(filepath.Join(dir, path.Base(name)), text, 0o600))
		}
	}
}

// requireHeldForPendingPeriod checks that the rule would also fire with its pending period ("for").
func requireHeldForPendingPeriod(t *testing.T, api v1.API, rule *rules.Alert, bot string, end time.Time) {
	t.Helper()
	expr, err := rule.Expr.PromQL()
	require.NoError(t, err)
	pending := time.Duration(rule.For)
	result, _, _, err := api.QueryRange(t.Context(), expr, v1.Range{Start: end.Add(-pending), End: end, Step: time.Minute})
	require.NoError(t, err)
	require.True(t, slices.ContainsFunc(result.(model.Matrix), func(s *model.SampleStream) bool {
		return string(s.Metric["bot"]) == bot && len(s.Values) > int(pending/time.Minute)
	}), "the rule's condition must be true for its whole pending period; lengthen the incident")
}

func allRulesEvaluated(t *testing.T, api v1.API) bool {
	t.Helper()
	loaded, err := api.Rules(t.Context(), nil)
	require.NoError(t, err)
	for _, g := range loaded.Groups {
		for _, rule := range g.Rules {
			switch r := rule.(type) {
			case v1.AlertingRule:
				if require.Empty(t, r.LastError, r.Name); r.LastEvaluation.IsZero() {
					return false
				}
			case v1.RecordingRule:
				if require.Empty(t, r.LastError, r.Name); r.LastEvaluation.IsZero() {
					return false
				}
			}
		}
	}
	return len(loaded.Groups) > 0
}

func unixMillis(t *testing.T, text string) time.Time {
	t.Helper()
	ms, err := strconv.ParseInt(text, 10, 64)
	require.NoError(t, err)
	return time.UnixMilli(ms)
}

// browser follows links between dashboards, and sends Prometheus the queries that Grafana would send.
type browser struct {
	api    v1.API
	boards []dashboards.Dashboard
	now    time.Time
}

func (b browser) dashboard(t *testing.T, uid string) dashboards.Dashboard {
	t.Helper()
	i := slices.IndexFunc(b.boards, func(d dashboards.Dashboard) bool { return d.UID == uid })
	require.GreaterOrEqual(t, i, 0, "no dashboard has the UID %s", uid)
	return b.boards[i]
}

var cellPlaceholder = regexp.MustCompile(`\$\{__data\.fields\.(\w+)(:percentencode)?\}`)

// alertLink returns the link of an alert's row in one of the overview's tables.
func (b browser) alertLink(t *testing.T, title string, alert v1.Alert) string {
	t.Helper()
	panels := b.dashboard(t, "bot-overview").Panels
	p := &panels[slices.IndexFunc(panels, func(p dashboards.Panel) bool { return *p.Title == title })]
	var organize transformation
	for _, tr := range p.Transformations {
		if tr.Id == "organize" {
			text, err := json.Marshal(tr.Options)
			require.NoError(t, err)
			require.NoError(t, json.Unmarshal(text, &organize))
		}
	}
	for name, title := range maps.Clone(organize.RenameByName) {
		field, _, _ := strings.Cut(name, " (") // merging rows appends the reducer to a field's name
		organize.RenameByName[field] = title
	}
	row := map[string]any{} // keyed by column title
	for _, q := range p.Queries() {
		result, _, _, err := b.api.Query(t.Context(), dashboards.View{Range: oneDay, Step: time.Hour, End: b.now}.Fill(q.Expr), b.now)
		require.NoError(t, err)
		rows := 0
		for _, s := range result.(model.Vector) {
			if s.Metric["alertname"] == alert.Labels["alertname"] && s.Metric["bot"] == alert.Labels["bot"] {
				rows++
				row[organize.RenameByName["Value #"+*q.RefId]] = float64(s.Value)
				for name, value := range s.Metric {
					row[organize.RenameByName[string(name)]] = string(value)
				}
			}
		}
		require.LessOrEqual(t, rows, 1, "%s must have one row for an incident, however many rules fire", title)
	}
	require.NotEmpty(t, row, "%s does not list the alert", title)
	link := styleOf(p, "", "Alert").links[0]
	return cellPlaceholder.ReplaceAllStringFunc(link[strings.Index(link, "/d/"):], func(placeholder string) string {
		m := cellPlaceholder.FindStringSubmatch(placeholder)
		style := styleOf(p, "", m[1])
		text := style.format(row[m[1]]) // Grafana inserts the displayed text
		if m[2] != "" {
			return url.QueryEscape(text)
		}
		return text
	})
}

// line is a series in a chart, with its last value.
type line struct {
	name string
	last float64
}

// requireProblemVisible opens a link and checks the alert's charts on the first screen.
func (b browser) requireProblemVisible(t *testing.T, address string, i incident, rule *rules.Alert, alert v1.Alert) {
	t.Helper()
	link, err := url.Parse(address)
	require.NoError(t, err)
	d, parameters := b.dashboard(t, path.Base(link.Path)), link.Query()
	require.Equal(t, i.bot(), parameters.Get("var-bot"), address)
	require.Equal(t, "now", parameters.Get("to"), address)
	var length time.Duration
	if text, relative := strings.CutPrefix(parameters.Get("from"), "now-"); relative {
		parsed, err := model.ParseDuration(text)
		require.NoError(t, err, address)
		length = time.Duration(parsed)
	} else {
		length = time.Since(unixMillis(t, text)).Round(time.Hour) // Prometheus expands templates with its own clock
	}
	require.LessOrEqual(t, length, max(3*time.Hour, 10*i.length), "the incident is too small a part of the time range in %s", address)

	reported, err := strconv.ParseFloat(alert.Value, 64)
	require.NoError(t, err)
	isReported := func(l line) bool { return math.Abs(l.last-reported) <= 0.05*math.Abs(reported) }
	isValue, isThreshold := regexp.MustCompile(i.value), regexp.MustCompile(cmp.Or(i.threshold, "threshold"))
	seen := map[string][]line{}
	for at := range d.Panels {
		p := &d.Panels[at]
		if p.Type != "timeseries" || p.GridPos.Y+p.GridPos.H > firstScreen || !slices.Contains(p.Alerts, rule.Key) {
			continue
		}
		lines := b.lastPoints(t, d, p, parameters, length)
		seen[*p.Title] = lines
		for _, value := range lines {
			for _, threshold := range lines {
				crossed := value.last > threshold.last && !i.below || value.last < threshold.last && i.below
				if crossed && isThreshold.MatchString(threshold.name) && isValue.MatchString(value.name) && !isThreshold.MatchString(value.name) &&
					(i.derived || isReported(value) || isReported(threshold)) {
					return
				}
			}
		}
	}
	t.Fatalf("no chart on the first screen of %s ends with the alert's value %.4g beyond a threshold; the alert's charts there end with %v",
		address, reported, seen)
}

// lastPoints returns the lines that reach a chart's last step, including its fixed threshold.
func (b browser) lastPoints(t *testing.T, d dashboards.Dashboard, p *dashboards.Panel, parameters url.Values, length time.Duration) []line {
	t.Helper()
	var selected []string
	for _, v := range d.Classic.Templating.List {
		if value := parameters.Get("var-" + v.Name); value != "" && value != "All" {
			selected = append(selected, "$"+v.Name, value)
		}
	}
	shown, err := p.View(length, b.now)
	require.NoError(t, err)
	first, last := shown.Points()
	var lines []line
	for _, q := range p.Queries() {
		expr := shown.Fill(strings.NewReplacer(selected...).Replace(q.Expr))
		result, _, _, err := b.api.QueryRange(t.Context(), expr, v1.Range{Start: first, End: last, Step: shown.Step})
		require.NoError(t, err, expr)
		for _, s := range result.(model.Matrix) {
			if point := s.Values[len(s.Values)-1]; point.Timestamp.Time().Equal(last) {
				set := labels.NewBuilder(labels.EmptyLabels())
				for name, value := range s.Metric {
					set.Set(string(name), string(value))
				}
				lines = append(lines, line{fillLegend(*q.LegendFormat, set.Labels()), float64(point.Value)})
			}
		}
	}
	if style := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig).ThresholdsStyle; style != nil && style.Mode != common.GraphThresholdsStyleModeOff {
		lines = append(lines, line{"threshold", *p.FieldConfig.Defaults.Thresholds.Steps[1].Value})
	}
	if *p.FieldConfig.Defaults.Unit == "suffix:min" { // alerts report durations in seconds
		for i := range lines {
			lines[i].last *= 60
		}
	}
	return lines
}

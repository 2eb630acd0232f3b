package main

import (
	"fmt"
	"maps"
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
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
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
// from the overview. The first screen of the dashboard must have a chart that ends with the incident.
// The link from the alert history must open a time range that includes the alert.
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
				b.requireProblemVisible(t, string(alert.Annotations["dashboard_url"]), i, rule)
			})
			if combined := incidentRule(cfg, rule.Name); combined != nil {
				t.Run("notification of the incident rule", func(t *testing.T) {
					sent, ok := findAlert(active, combined, i.bot())
					require.True(t, ok, "the incident rule does not fire")
					// Templates ignore the query offset of this test, so this link cannot find the window that fires.
					// TestEveryAlertFires checks its time range.
					want, _, _ := strings.Cut(string(alert.Annotations["dashboard_url"]), "from=")
					got, _, _ := strings.Cut(string(sent.Annotations["dashboard_url"]), "from=")
					require.Equal(t, want, got)
				})
			}
			t.Run("overview", func(t *testing.T) {
				b.requireProblemVisible(t, b.alertLink(t, "Firing alerts", alert), i, rule)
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

// alertLink returns the link of an alert's row in one of the overview's tables.
func (b browser) alertLink(t *testing.T, title string, alert v1.Alert) string {
	t.Helper()
	board := b.dashboard(t, "bot-overview")
	p := &board.Panels[slices.IndexFunc(board.Panels, func(p dashboards.Panel) bool { return *p.Title == title })]
	s := grafanatest.Renderer{T: t, Board: board}
	table := s.TableOf(p, func(expr string) prom.Vector {
		return instantQuery(t, b.api, dashboards.View{Range: oneDay, Step: time.Hour, End: b.now}.Fill(expr), b.now)
	})
	rows := slices.DeleteFunc(table.Rows, func(row map[string]any) bool {
		return row["Alert"] != string(alert.Labels["alertname"]) || row["Bot"] != string(alert.Labels["bot"])
	})
	require.Len(t, rows, 1, "%s must have one row for an incident, however many rules fire", title)
	link := s.ResolveLink(p, grafanatest.StyleOf(p, "", "Alert").Links[0], "Alert", rows[0])
	return link[strings.Index(link, "/d/"):]
}

// instantQuery sends Prometheus an instant query.
func instantQuery(t *testing.T, api v1.API, expr string, at time.Time) (found prom.Vector) {
	t.Helper()
	result, _, _, err := api.Query(t.Context(), expr, at)
	require.NoError(t, err, expr)
	for _, sample := range result.(model.Vector) {
		found = append(found, prom.Sample{Metric: labelsOfMetric(sample.Metric), F: float64(sample.Value)})
	}
	return found
}

func labelsOfMetric(m model.Metric) labels.Labels {
	set := labels.NewBuilder(labels.EmptyLabels())
	for name, value := range m {
		set.Set(string(name), string(value))
	}
	return set.Labels()
}

// line is a series in a chart, with its first and last value.
type line struct {
	name        string
	first, last float64
}

// requireProblemVisible opens a link and checks the alert's chart on the first screen.
func (b browser) requireProblemVisible(t *testing.T, address string, i incident, rule *rules.Alert) {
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

	selected := map[string]string{}
	for _, v := range d.Classic.Templating.List {
		if value := parameters.Get("var-" + v.Name); value != "" && value != "All" {
			selected[v.Name] = value
		}
	}
	var lines []line
	for at := range d.Panels {
		p := &d.Panels[at]
		if p.Type == "timeseries" && p.GridPos.Y+p.GridPos.H <= firstScreen && slices.Contains(p.Alerts, rule.Key) {
			lines = append(lines, b.lines(t, p, selected, length)...)
		}
	}
	require.True(t, i.shownBy(lines), "the first screen of %s does not show the incident; the alert's chart has the lines %v", address, lines)
}

// shownBy reports whether the incident's line ends beyond its reference.
func (i incident) shownBy(lines []line) bool {
	margin := 1.0
	if i.reference == ownStart || strings.Contains(i.reference, lastWeekLine) {
		margin = 1.1 // two measured values always differ a little
	}
	beyond := func(value, reference float64) bool {
		if i.below {
			return margin*value < reference
		}
		return value > margin*reference
	}
	lines = append(lines, line{name: zeroLine})
	for _, value := range lines {
		if value.name != i.value {
			continue
		}
		if i.reference == ownStart {
			return beyond(value.last, value.first)
		}
		return slices.ContainsFunc(lines, func(l line) bool { return l.name == i.reference && beyond(value.last, l.last) })
	}
	return false
}

// lines returns the lines that reach a chart's last step, including its fixed threshold.
func (b browser) lines(t *testing.T, p *dashboards.Panel, selected map[string]string, length time.Duration) []line {
	t.Helper()
	shown, err := p.View(length, b.now)
	require.NoError(t, err)
	first, last := shown.Points()
	var lines []line
	for _, q := range p.Queries() {
		expr := grafanatest.SelectValues(shown, q.Expr, selected)
		result, _, _, err := b.api.QueryRange(t.Context(), expr, v1.Range{Start: first, End: last, Step: shown.Step})
		require.NoError(t, err, expr)
		for _, s := range result.(model.Matrix) {
			l := line{name: strings.ReplaceAll(grafanatest.FillLegend(*q.LegendFormat, labelsOfMetric(s.Metric)), "${compare:text}", lastWeekLine)}
			if point := s.Values[0]; point.Timestamp.Time().Equal(first) {
				l.first = float64(point.Value)
			}
			if point := s.Values[len(s.Values)-1]; point.Timestamp.Time().Equal(last) {
				l.last = float64(point.Value)
				lines = append(lines, l)
			}
		}
	}
	if style := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig).ThresholdsStyle; style != nil && style.Mode != common.GraphThresholdsStyleModeOff {
		lines = append(lines, line{name: thresholdLine, last: *p.FieldConfig.Defaults.Thresholds.Steps[1].Value})
	}
	return lines
}

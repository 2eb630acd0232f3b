package scenarios

import (
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// firstScreen is the number of grid lines that Grafana shows without scrolling on a screen of
// 1366x768 pixels. About 620 pixels remain for the dashboard, and a line takes 38.
const firstScreen = 16

// The test causes every KPI alert, and follows the links from its notification and
// from the overview. The first screen of the dashboard must have a chart that ends with the incident.
// The link from the alert history must open a time range that includes the alert.
func TestEveryAlertLinkOpensAChartOfTheProblem(t *testing.T) {
	// The packaged dashboards must work with a user's budgets.
	b, active := followAlertLinks(t, defaultRules(), dashboards.Defaults())

	t.Run("history", func(t *testing.T) {
		later := browser{b.history, b.boards, now.Add(5 * day)}
		for _, name := range []string{"BotSilent", "BotFallbackRateHigh"} {
			alert := active[slices.IndexFunc(active, func(a promtest.Alert) bool { return a.Name == name })]
			link, err := url.Parse(later.alertLink(t, "Alert history (last 7 days)", alert))
			require.NoError(t, err)
			assert.Equal(t, "/d/bot-chats", link.Path)
			assert.WithinRange(t, unixMillis(t, link.Query().Get("from")), alert.From.Add(-4*time.Hour), alert.From.Add(-time.Hour))
			assert.WithinRange(t, unixMillis(t, link.Query().Get("to")), now, now.Add(2*time.Hour))

			link, err = url.Parse(b.alertLink(t, "Alert history (last 7 days)", alert))
			require.NoError(t, err)
			assert.Equal(t, b.now, unixMillis(t, link.Query().Get("to")).UTC(), "a firing alert's range must not end in the future")
		}
	})
}

func TestOverviewLinksToTheStartOfALongIncident(t *testing.T) {
	const series = `alertname="BotHandoverRateHigh",module="handover",severity="warning",baseline="learned",bot="shop"`
	boards, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	b := browser{boards: boards, now: time.Unix(0, 0).Add(30 * time.Hour)}
	b.history.Load(t, time.Hour, `ALERTS{alertstate="firing",`+series+`} 1x30`)
	b.history.Load(t, time.Hour, `ALERTS_FOR_STATE{`+series+`} 600x30`)
	b.history.Load(t, time.Hour, `bot_incident_start_timestamp_seconds{bot="shop",kpi="handover"} 300x30`)

	alert := promtest.Alert{Name: "BotHandoverRateHigh", Labels: labels.FromStrings("bot", "shop")}
	link, err := url.Parse(b.alertLink(t, "Firing alerts", alert))
	require.NoError(t, err)
	assert.Equal(t, "now-2d", link.Query().Get("from"))
}

// The incident is ten hours old.
func TestOverviewLinksToAWindowThatFitsIntoTheRecovery(t *testing.T) {
	const series = `alertname="BotHandoverRateHigh",module="handover",severity="warning",baseline="learned",bot="shop"`
	boards, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	for recovery, window := range map[string]string{"0": "8h", "29100": "1h"} {
		b := browser{boards: boards, now: time.Unix(36000, 0)}
		b.history.Load(t, time.Hour, `ALERTS{alertstate="firing",`+series+`} 1x10`)
		b.history.Load(t, time.Hour, `ALERTS_FOR_STATE{`+series+`} 600x10`)
		b.history.Load(t, time.Hour, `bot_incident_start_timestamp_seconds{bot="shop",kpi="handover"} 1x10`)
		b.history.Load(t, time.Hour, `bot_incident_recovery_start_timestamp_seconds{bot="shop",kpi="handover"} 0x9 `+recovery)

		alert := promtest.Alert{Name: "BotHandoverRateHigh", Labels: labels.FromStrings("bot", "shop")}
		link, err := url.Parse(b.alertLink(t, "Firing alerts", alert))
		require.NoError(t, err)
		assert.Equal(t, window, link.Query().Get("var-smoothing"), "recovery at %s", recovery)
	}
}

func TestOverviewLinksToTheStartOfAThresholdAlert(t *testing.T) {
	boards, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	for _, c := range []struct {
		name, baseline string
		age            time.Duration
		from, window   string
	}{
		{"BotHandoverWaitLong", "", hour, "now-3h", "1h"},
		{"BotHandoverWaitLong", "", 5 * hour, "now-12h", "4h"},
		{"BotHandoverRateHigh", "fixed", 5 * hour, "now-1d", "1h"},
		{"BotHandoverRateHigh", "fixed", 30 * hour, "now-2d", "16h"},
		{"BotHandoverRateHigh", "fixed", 20 * day, "now-32d", "1d"},
		{"BotExporterDown", "", hour, "now-3h", ""},
		{"BotExporterDown", "", 3 * hour, "now-6h", "2h"},
	} {
		t.Run(c.name+" after "+c.age.String(), func(t *testing.T) {
			series := `alertname="` + c.name + `",module="handover",severity="warning",bot="shop"`
			if c.baseline != "" {
				series += `,baseline="` + c.baseline + `"`
			}
			b := browser{boards: boards, now: time.Unix(0, 0).Add(c.age)}
			b.history.Load(t, c.age, `ALERTS{alertstate="firing",`+series+`} 1 1`)
			b.history.Load(t, c.age, `ALERTS_FOR_STATE{`+series+`} 60 60`)
			// A new incident of another KPI must not shorten the range.
			b.history.Load(t, c.age, `bot_incident_start_timestamp_seconds{bot="shop",kpi="csat"} 0 `+strconv.FormatInt(b.now.Unix(), 10))

			link, err := url.Parse(b.alertLink(t, "Firing alerts", promtest.Alert{Name: c.name, Labels: labels.FromStrings("bot", "shop")}))
			require.NoError(t, err)
			assert.Equal(t, c.from, link.Query().Get("from"))
			assert.Equal(t, c.window, link.Query().Get("var-smoothing"))
		})
	}
}

func TestLinksOfTunedAlertsOpenAChartOfTheProblem(t *testing.T) {
	followAlertLinks(t, tunedRules(), tunedRules().cfg)
}

// followAlertLinks causes the problems of all scenarios for a set of rules at once, and checks the links of their
// alerts in a subtest for each. It returns a browser for the same data, and the firing alerts.
func followAlertLinks(t *testing.T, set *ruleSet, boardConfig dashboards.Config) (browser, []promtest.Alert) {
	t.Helper()
	list := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool { return s.ruleSet() != set || s.chart == chart{} })
	evaluation := promtest.LoadAllRules(t, set.files).Evaluate(t, history(t, list...), serverUntil(now))
	active := stillFiring(evaluation)
	boards, err := dashboards.All(boardConfig)
	require.NoError(t, err)
	b := browser{slices.Concat(evaluation.History(), evaluation.ActiveSince()), boards, now.Add(20 * time.Second)}

	for _, s := range list {
		t.Run(s.name(), func(t *testing.T) {
			rule, alert := s.alert(t), s.requireAlert(t, active)
			longest := max(3*time.Hour, 10*s.lasts)
			if rule.Labels["baseline"] == "fixed" { // no series says which of the rule's windows fired, so the link must also show a slow rise
				longest = max(longest, day)
			}
			t.Run("notification", func(t *testing.T) {
				b.requireProblemVisible(t, alert.Annotation(t, "dashboard_url", now), longest, s, rule)
			})
			t.Run("overview", func(t *testing.T) {
				b.requireProblemVisible(t, b.alertLink(t, "Firing alerts", alert), longest, s, rule)
			})
		})
	}
	return b, active
}

func unixMillis(t *testing.T, text string) time.Time {
	t.Helper()
	ms, err := strconv.ParseInt(text, 10, 64)
	require.NoError(t, err)
	return time.UnixMilli(ms)
}

// browser follows links between dashboards, and runs the queries that Grafana would send.
type browser struct {
	history promtest.History
	boards  []dashboards.Dashboard
	now     time.Time
}

func (b browser) dashboard(t *testing.T, uid string) dashboards.Dashboard {
	t.Helper()
	i := slices.IndexFunc(b.boards, func(d dashboards.Dashboard) bool { return d.UID == uid })
	require.GreaterOrEqual(t, i, 0, "no dashboard has the UID %s", uid)
	return b.boards[i]
}

// alertLink returns the link of an alert's row in one of the overview's tables.
func (b browser) alertLink(t *testing.T, title string, alert promtest.Alert) string {
	t.Helper()
	board := b.dashboard(t, "bot-overview")
	p := &board.Panels[slices.IndexFunc(board.Panels, func(p dashboards.Panel) bool { return *p.Title == title })]
	s := grafanatest.Renderer{T: t, Board: board}
	table := s.TableOf(p, func(expr string) prom.Vector {
		return b.history.At(t, dashboards.View{Range: day, Step: time.Hour, End: b.now}.Fill(expr), b.now)
	})
	rows := slices.DeleteFunc(table.Rows, func(row map[string]any) bool {
		return row["Alert"] != alert.Name || row["Bot"] != alert.Labels.Get("bot")
	})
	require.Len(t, rows, 1, "%s must have one row for an incident, however many rules fire", title)
	link := s.ResolveLink(p, grafanatest.StyleOf(p, "", "Alert").Links[0], "Alert", rows[0])
	return link[strings.Index(link, "/d/"):]
}

// line is a series in a chart, with its first and last value.
type line struct {
	name        string
	first, last float64
}

// requireProblemVisible opens a link and checks the alert's chart on the first screen.
func (b browser) requireProblemVisible(t *testing.T, address string, longest time.Duration, s scenario, rule *rules.Alert) {
	t.Helper()
	link, err := url.Parse(address)
	require.NoError(t, err)
	d, parameters := b.dashboard(t, path.Base(link.Path)), link.Query()
	require.Equal(t, s.bot(), parameters.Get("var-bot"), address)
	require.Equal(t, "now", parameters.Get("to"), address)
	var length time.Duration
	if text, relative := strings.CutPrefix(parameters.Get("from"), "now-"); relative {
		parsed, err := model.ParseDuration(text) // Grafana's time picker would show only the first of several offsets
		require.NoError(t, err, address)
		length = time.Duration(parsed)
	} else {
		length = b.now.Sub(unixMillis(t, text)).Round(time.Hour)
	}
	require.LessOrEqual(t, length, longest, "the incident is too small a part of the time range in %s", address)

	selected := map[string]string{}
	for _, v := range d.Classic.Templating.List {
		if value := parameters.Get("var-" + v.Name); value != "" && value != "All" {
			selected[v.Name] = value
		}
	}
	window := grafanatest.TrailingWindow(t, d, dashboards.View{Range: length, End: b.now}, selected, b.history)
	selected["trailing"] = model.Duration(window).String()

	var lines []line
	for at := range d.Panels {
		p := &d.Panels[at]
		if p.Type == "timeseries" && p.GridPos.Y+p.GridPos.H <= firstScreen && slices.Contains(p.Alerts, rule.Key) {
			lines = append(lines, b.lines(t, p, selected, length)...)
		}
	}
	require.True(t, s.chart.shownBy(lines, s.bot()), "the first screen of %s does not show the incident; the alert's chart has the lines %v", address, lines)
}

// shownBy reports whether the chart's line ends beyond its reference.
func (c chart) shownBy(lines []line, bot string) bool {
	c.line = strings.ReplaceAll(c.line, "BOT", bot)
	c.reference = strings.ReplaceAll(c.reference, "BOT", bot)
	margin := 1.0
	if c.reference == ownStart || strings.HasPrefix(c.reference, usualLine) || strings.Contains(c.reference, lastWeekLine) {
		margin = 1.1 // two measured values always differ a little
	}
	beyond := func(value, reference float64) bool {
		if c.below {
			return margin*value < reference
		}
		return value > margin*reference
	}
	lines = append(lines, line{name: zeroLine})
	for _, value := range lines {
		if value.name != c.line {
			continue
		}
		if c.reference == ownStart {
			return beyond(value.last, value.first)
		}
		return slices.ContainsFunc(lines, func(l line) bool { return l.name == c.reference && beyond(value.last, l.last) })
	}
	return false
}

// lines returns the lines that reach a chart's last step, including its fixed threshold.
func (b browser) lines(t *testing.T, p *dashboards.Panel, selected map[string]string, length time.Duration) []line {
	t.Helper()
	shown, err := p.View(length, b.now)
	require.NoError(t, err)
	var lines []line
	for _, q := range p.Queries() {
		first, last := shown.Points()
		if *q.Instant {
			first, last = b.now, b.now
		}
		expr := grafanatest.SelectValues(shown, q.Expr, selected)
		for _, s := range b.history.Over(t, expr, first, last, shown.Step) {
			l := line{name: strings.ReplaceAll(grafanatest.FillLegend(*q.LegendFormat, s.Metric), "${offset:text}", lastWeekLine)}
			if point := s.Floats[0]; point.T == first.UnixMilli() {
				l.first = point.F
			}
			if point := s.Floats[len(s.Floats)-1]; point.T == last.UnixMilli() {
				l.last = point.F
				lines = append(lines, l)
			}
		}
	}
	if style := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig).ThresholdsStyle; style != nil && style.Mode != common.GraphThresholdsStyleModeOff {
		lines = append(lines, line{name: thresholdLine, last: *p.FieldConfig.Defaults.Thresholds.Steps[1].Value})
	}
	return lines
}

package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
)

func TestWhyCommandEncodesNamesForTheShell(t *testing.T) {
	for bot, want := range map[string]string{"shop-2": "shop-2", "Support Bot": "Support+Bot", "a+ü/": "a%2B%C3%BC%2F", "$(id)'": "%24%28id%29%27"} {
		t.Run(bot, func(t *testing.T) {
			sample := promql.Sample{T: 300_000, Metric: labels.FromStrings("bot", bot, "channel", "web")}
			got := history{}.expandAnnotation(t, (&Alert{Name: "BotSilent", suggestsWhy: true}).whyCommand(Defaults()), sample)
			require.Equal(t, " To find the cause, run: bot-exporter why BotSilent --bot="+want+" --channel=web --to=1970-01-01T00:05:00Z", got)
		})
	}
}

func TestWhyCommandStartsWithTheAlertsOwnInstallation(t *testing.T) {
	for alert, series := range map[string]string{
		"BotAnswersSlow": `ALERTS_FOR_STATE{alertname="BotAnswersSlow",%s} %d;`,
		"BotCSATDropped": `bot_incident_start_timestamp_seconds{kpi="csat",%s} %d;`,
	} {
		for _, label := range []string{"cluster", "namespace"} {
			for _, own := range []string{"prod", "prod(eu", ""} {
				t.Run(alert+" "+label+" "+own, func(t *testing.T) {
					firing := promql.Sample{T: 7_200_000, Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "c & d", label, own)}
					command := func(series string) string {
						h := firingCase{interval: "1m", series: strings.ReplaceAll(series, ";", "x120;")}.history(t)
						return h.expandAnnotation(t, rulesNamed(t, alert, "{}")[0].whyCommand(Defaults()), firing)
					}
					ours := fmt.Sprintf(series, fmt.Sprintf(`bot="b",channel="c\x20&\x20d",%s=%q`, label, own), 3000)
					staging := fmt.Sprintf(series, `bot="b",channel="c\x20&\x20d",`+label+`="staging"`, 1200)
					staging += `bot_exporter_ready{` + label + `="staging"} 1;`
					require.Contains(t, command(ours), " --from=1970-01-01T00:")
					require.Equal(t, command(ours), command(ours+staging))
				})
			}
		}
	}
}

func TestWhyCommandFindsItsStartIfOnlyTheRulerAddsACluster(t *testing.T) {
	const series = `ALERTS_FOR_STATE{alertname="BotCSATLow",bot="b",channel="c\x20&\x20d",cluster="ruler"} -60; bot_exporter_ready 1`
	h := firingCase{interval: "1m", series: series}.history(t)
	firing := promql.Sample{Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "c & d")}
	require.Contains(t, h.expandAnnotation(t, rulesNamed(t, "BotCSATLow", "{}")[0].whyCommand(Defaults()), firing), " --from=1969-12-24T23:59:00Z")
}

func TestWhyCommandStartsWithTheAlertsPeriod(t *testing.T) {
	const (
		tool   = "BotToolErrorsHigh"
		slow   = `{alerts: {BotAnswersSlow: {window: 30m}}}`
		active = `ALERTS_FOR_STATE{alertname="BotAnswersSlow",bot="b",channel="c\x20&\x20d"} -3600`
	)
	tools := incidentGauges(`kpi="tool_errors",tool="orders"`, 120, 20, 9, 1) + incidentGauges(`kpi="tool_errors",tool="b"`, 60, 9, 9, 9)
	for name, c := range map[string]struct{ alert, config, series, from string }{
		"the start of the tool's incident":   {tool, "{}", tools, " --from=1970-01-01T00:02:00Z"},
		"an incident that has just ended":    {tool, "{}", incidentGauges(`kpi="tool_errors",tool="orders"`, 0, 0, 0, 0), ""},
		"an exporter without incidents":      {tool, "{}", "", ""},
		"the window of a new alert":          {"BotAnswersSlow", slow, "", " --from=1969-12-31T23:30:00Z"},
		"the first window of an older alert": {"BotAnswersSlow", slow, active, " --from=1969-12-31T22:30:00Z"},
		"the longest of several windows": {
			"BotFallbackRateHigh", `{alerts: {BotFallbackRateHigh: {windows: [1h, 6h]}}}`, "", " --from=1969-12-31T18:00:00Z"},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "1m", series: c.series}.history(t)
			firing := promql.Sample{Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "c & d", "tool", "orders")}
			alerts := rulesNamed(t, c.alert, c.config)
			if c.alert != tool { // the rule with a fixed threshold follows the learned rule
				alerts = alerts[len(alerts)-1:]
			}
			got := h.expandAnnotation(t, alerts[0].whyCommand(Defaults()), firing)
			_, flags, _ := strings.Cut(got, c.alert)
			filters := " --bot=b"
			if c.alert == "BotAnswersSlow" {
				filters += " --channel=c+%26+d"
			}
			require.Equal(t, filters+c.from+" --to=1970-01-01T00:00:00Z", flags)
		})
	}
}

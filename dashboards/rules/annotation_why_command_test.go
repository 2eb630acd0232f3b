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
			got := history{}.expandAnnotation(t, (&Alert{Name: "BotSilent", suggestsWhy: true}).whyCommand(), sample)
			require.Equal(t, " To find the cause, run: bot-exporter why BotSilent --bot="+want+" --channel=web", got)
		})
	}
}

func TestWhyCommandStartsWithTheAlertsOwnInstallation(t *testing.T) {
	const series = `bot_incident_start_timestamp_seconds{kpi="csat",bot="b",channel="c\x20&\x20d",%s=%q} %dx120;`
	for _, label := range []string{"cluster", "namespace"} {
		for _, own := range []string{"prod", "prod(eu", ""} {
			t.Run(label+" "+own, func(t *testing.T) {
				h := firingCase{interval: "1m", series: fmt.Sprintf(series+series, label, own, 3000, label, "staging", 1200)}.history(t)
				firing := promql.Sample{T: 7_200_000, Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "c & d", label, own)}
				command := h.expandAnnotation(t, rulesNamed(t, "BotCSATDropped", "{}")[0].whyCommand(), firing)
				require.Equal(t, " To find the cause, run: bot-exporter why BotCSATDropped --bot=b --from=1970-01-01T00:50:00Z", command)
			})
		}
	}
}

func TestWhyCommandStartsWithTheAlertsPeriod(t *testing.T) {
	const tool = "BotToolErrorsHigh"
	tools := incidentGauges(`kpi="tool_errors",tool="orders"`, 120, 20, 9, 1) + incidentGauges(`kpi="tool_errors",tool="b"`, 60, 9, 9, 9)
	for name, c := range map[string]struct{ alert, config, series, from string }{
		"the start of the tool's incident": {tool, "{}", tools, " --from=1970-01-01T00:02:00Z"},
		"an incident that has just ended":  {tool, "{}", incidentGauges(`kpi="tool_errors",tool="orders"`, 0, 0, 0, 0), ""},
		"an exporter without incidents":    {tool, "{}", "", ""},
		"a short window":                   {"BotAnswersSlow", "{}", "", " --from=3h"},
		"a long window":                    {"BotAnswersSlow", `{alerts: {BotAnswersSlow: {window: 4h}}}`, "", " --from=8h"},
		"the longest of several windows":   {"BotFallbackRateHigh", `{alerts: {BotFallbackRateHigh: {windows: [1h, 12h]}}}`, "", " --from=12h"},
		"a threshold alone":                {"BotFallbackRateHigh", `{alerts: {BotFallbackRateHigh: {windows: [1h, 6h], sensitivity: off}}}`, "", " --from=12h"},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "1m", series: c.series}.history(t)
			firing := promql.Sample{Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "c & d", "tool", "orders")}
			alerts := rulesNamed(t, c.alert, c.config)
			if c.alert != tool { // the rule with a fixed threshold follows the learned rule
				alerts = alerts[len(alerts)-1:]
			}
			got := h.expandAnnotation(t, alerts[0].whyCommand(), firing)
			_, flags, _ := strings.Cut(got, c.alert)
			filters := " --bot=b"
			if c.alert == "BotAnswersSlow" {
				filters += " --channel=c+%26+d"
			}
			require.Equal(t, filters+c.from, flags)
		})
	}
}

func TestWhyCommandOfASilenceCoversOnlyThatSilence(t *testing.T) {
	for _, a := range rulesNamed(t, "BotTrafficStopped", "{}") {
		if a.Labels[alertBaseline.Name] != learned {
			require.True(t, strings.HasSuffix(a.whyCommand(), " --from="+a.Window), a.whyCommand())
		}
	}
}

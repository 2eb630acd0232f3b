package rules

import (
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
)

// The suggested command is complete, and never includes a name that could run as shell code.
func TestWhyCommandOmitsUnsafeNames(t *testing.T) {
	for bot, flags := range map[string]string{"shop-2": " --bot=shop-2 --channel=web", "$(reboot)": " --channel=web"} {
		t.Run(bot, func(t *testing.T) {
			sample := promql.Sample{T: 300_000, Metric: labels.FromStrings("bot", bot, "channel", "web")}
			require.Equal(t, " To find the cause, run: bot-exporter why BotSilent"+flags+" --to=1970-01-01T00:05:00Z", history{}.expandAnnotation(t, (&Alert{Name: "BotSilent", suggestsWhy: true}).whyCommand(), sample))
		})
	}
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
			got := h.expandAnnotation(t, alerts[0].whyCommand(), firing)
			_, flags, _ := strings.Cut(got, c.alert)
			require.Equal(t, " --bot=b"+c.from+" --to=1970-01-01T00:00:00Z", flags)
		})
	}
}

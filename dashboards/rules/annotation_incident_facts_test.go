package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const fellAlert = "BotHandoverFell"

// incidentGauges returns the series with which one exporter describes an incident.
func incidentGauges(matchers string, start, observations, observed, expected float64) string {
	return fmt.Sprintf("bot_incident_start_timestamp_seconds{%s} %v; bot_incident_observations{%[1]s} %[3]v; "+
		"bot_incident_observed{%[1]s} %[4]v; bot_incident_expected{%[1]s} %[5]v;", matchers, start, observations, observed, expected)
}

func TestSummaryAndLinkStateTheFactsOfTheIncident(t *testing.T) {
	const (
		up, down = `kpi="handover",direction="up"`, `kpi="handover",direction="down"`
		tool     = `kpi="tool_errors",tool="50%"`
		since    = " since Jan 1 04:00 UTC, where "
		link     = "&from=3600000&var-incident=handover&to=now"
	)
	rise := incidentGauges(up, 14400, 120, 41, 15.2)
	another := incidentGauges(up+`,instance="b"`, 15000, 100, 30, 12)
	closed := incidentGauges(up+`,instance="c"`, 0, 0, 0, 0)
	partitions := strings.ReplaceAll(another+closed, "instance=", "partition=")
	fall := incidentGauges(down, 14400, 300, 0, 30)
	for name, c := range map[string]struct{ alert, config, series, summary, link string }{
		"a rate":     {handoverAlert, "{}", rise + fall, "41 of 120 chats had a handover" + since + "15 are usual.", link},
		"a fall":     {fellAlert, "{}", rise + fall, "0 of 300 chats had a handover" + since + "30 are usual.", link},
		"partitions": {handoverAlert, "{}", rise + partitions, "71 of 220 chats had a handover" + since + "27 are usual.", link},
		"replicas":   {handoverAlert, "{}", rise + another + closed, "41 of 120 chats had a handover" + since + "15 are usual.", link},
		"a tool": {"BotToolErrorsHigh", "{}", incidentGauges(tool, 14400, 20, 9, 1) + incidentGauges(`kpi="tool_errors",tool="b"`, 9, 9, 9, 9),
			"9 of 20 calls failed" + since + "1 is usual.", "&from=3600000&var-incident=tool_errors&to=now"},
		"ratings": {"BotCSATDropped", "{}", incidentGauges(`kpi="csat"`, 14400, 40, 110, 168),
			"40 CSAT ratings averaged 2.75" + since + "4.20 is usual.", "&from=3600000&var-incident=csat&to=now"},
		"no query results": {handoverAlert, "{}", "", "the chat handover rate is higher than usual.", "&from=now-1d&to=now"},
		"just ended":       {handoverAlert, "{}", closed, "the chat handover rate is higher than usual.", "&from=now-1d&to=now"},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "1m", series: c.series}.history(t)
			annotations := rulesNamed(t, c.alert, c.config)[0].prometheusRule(Defaults()).Annotations
			firing := promql.Sample{Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "c & d", "tool", "50%")}
			_, summary, _ := strings.Cut(h.expandAnnotation(t, annotations["summary"], firing), "b on c & d: ")
			assert.Equal(t, c.summary, summary)
			assert.Contains(t, h.expandAnnotation(t, annotations["dashboard_url"], firing), c.link)
		})
	}
}

func TestResolvedAlertKeepsItsFiguresAtAnyOffset(t *testing.T) {
	rules := rulesNamed(t, "BotCSATDropped", "{}")
	for scrapes := 20; scrapes < 24; scrapes++ {
		gauges := incidentGauges(`kpi="csat"`, 14400, 40, 110, 168) + `bot_baseline_deviation{kpi="csat"} 2;`
		h := firingCase{interval: "15s", series: strings.ReplaceAll(gauges, ";", fmt.Sprintf("x%d 0x80;", scrapes))}.history(t)
		for offset := 5 * time.Second; offset < time.Minute; offset += 15 * time.Second {
			alerts := h.evaluate(t, rules, offset, 20*time.Minute, time.Minute)
			require.Len(t, alerts, 1)
			assert.Contains(t, alerts[0].Annotation(t, "summary", alerts[0].Until), "40 CSAT ratings", "%d scrapes, offset %s", scrapes, offset)
		}
	}
}

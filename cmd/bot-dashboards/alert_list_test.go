package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func TestAlertListShowsTheLikelyCauseAndKeepsEveryAlert(t *testing.T) {
	var past promtest.History
	for _, alert := range []string{
		`"BotFallbackRateHigh",bot="shop",channel="web"`, `"BotFallbackRateHigh",bot="shop",channel="app"`,
		`"BotCSATDropped",bot="shop",channel="web"`, `"BotSilent",bot="shop",channel="web"`, `"BotExporterLagging"`,
	} {
		past.Load(t, time.Minute, `ALERTS{alertstate="firing",module="chats",alertname=`+alert+"} 1")
		past.Load(t, time.Minute, `ALERTS_FOR_STATE{module="chats",alertname=`+alert+"} 100")
	}
	past.Load(t, time.Minute, `ALERTS{alertstate="firing",alertname="BotnetTrafficDetected"} 1`) // another team's alert
	past.Load(t, time.Minute, `ALERTS_FOR_STATE{alertname="BotnetTrafficDetected"} 100`)
	for i, found := range []string{
		`kpi="fallback",channel="web"`, `kpi="fallback",channel="web",cause="x"`, `kpi="fallback",channel="web",cause="y"`,
		`kpi="fallback",channel="app"`, `kpi="fallback",channel="sms",cause="z"`, `kpi="csat",channel="web",cause="w"`,
	} {
		past.Load(t, time.Minute, fmt.Sprintf(`bot_incident_cause_info{job="j",instance="%d",bot="shop",%s} 1`, i, found))
	}
	for _, uid := range []string{"bot-overview", "bot-chats", "bot-llm"} {
		board, table := dashboardPanel(t, uid, "Firing alerts")
		r := newRenderer(t, board, past, time.Unix(0, 0))
		cause := grafanatest.StyleOf(table, "", "Likely cause")
		var rows []string
		for _, row := range r.TableOf(table, r.Query).Rows {
			assert.InDelta(t, 100_000, row["Since"], 0)
			rows = append(rows, fmt.Sprint(row["Alert"], " ", row["Channel"], " ", cause.Format(row["Likely cause"])))
		}
		assert.ElementsMatch(t, []string{
			"BotFallbackRateHigh web Likely cause: x", "BotFallbackRateHigh app –", "BotCSATDropped web Likely cause: w",
			"BotSilent web –", "BotExporterLagging All –",
		}, rows, uid)
	}
}

func TestAlertListShortensTheWarningAboutARelease(t *testing.T) {
	_, table := dashboardPanel(t, "bot-overview", "Firing alerts")
	cause := grafanatest.StyleOf(table, "", "Likely cause")
	assert.Equal(t, `Released around then: version "1.5"`, cause.Format(`version "1.5" (released at about that time)`))
	assert.Equal(t, `Likely cause: version "1.5"`, cause.Format(`version "1.5"`))
}

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

func TestReportFromPrometheusNamesTheBotThatNeverReportedAHandover(t *testing.T) {
	var page strings.Builder
	target := promserver.NewTarget(`job="a"`, 5, -1, 25)
	target.WriteExporter(&page)
	for bot, earlierHandovers := range map[string]int{"shop": 0, "bank": 3} {
		outcomes := fmt.Sprintf(`bot_chats_outcome_total{bot=%q,channel="web",outcome=`, bot)
		target.Write(&page, outcomes+`"contained",`, func(hours float64) float64 { return 10 + hours })
		target.Write(&page, outcomes+`"escalated",`, promserver.Constantly(earlierHandovers))
	}
	code, out, errors := runCommand(t, "", "report", prometheusWith(t, page.String()), "--from=2026-03-10", "--to=2026-03-10")
	require.Zero(t, code, errors)
	require.Contains(t, out, "The input shows no handovers for shop, so")
}

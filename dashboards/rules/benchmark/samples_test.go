package benchmark

import (
	"fmt"
	"slices"
	"testing"

	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestAlertsReadNoMoreSamplesThanBefore(t *testing.T) {
	testutil.Slow(t)
	const bots = 40
	m := monitoring{rules: loadRules(t, "Bot", ""), scrapeInterval: 1}
	history := m.scrape(t, newBot(0, 1_000, incidentStart+1).simulate(botSources))
	withSegments := m.scrape(t, newBot(0, 1_000, incidentStart+1).simulate(slices.Concat(botSources, segments)))
	withoutBot := slices.DeleteFunc(slices.Clone(history), func(s promql.Series) bool { return s.Metric.Has("bot") })

	// millions returns the samples that the alerts and their recording rules read in a minute.
	millions := func(alerts string, oneBot []promql.Series) float64 {
		m.rules = loadRules(t, alerts, "")
		lastDay := period{incidentStart - day, incidentStart + 1}
		shared := m.evaluate(t, withoutBot, lastDay).SamplesPerMinute(t)
		perBot := m.evaluate(t, oneBot, lastDay).SamplesPerMinute(t) - shared
		return (shared + bots*perBot) / 1e6
	}
	fmt.Printf("\n| Alert | Million samples a minute for %d bots |\n| --- | ---: |\n", bots)
	if fullRun {
		for _, name := range namesOfAlertsOnBots(t) {
			fmt.Printf("| %s | %.2f |\n", name, millions(name, withSegments))
		}
	}
	total := millions("Bot", history)
	totalWithSegments := millions("Bot", withSegments)
	fmt.Printf("| All alerts, without segments | %.3f |\n| All alerts | %.3f |\n\n", total, totalWithSegments)

	// The limits are what the rules of 0.6.0 read for the same bots.
	assert.LessOrEqual(t, total, 7.62, "million samples a minute without segments")
	assert.LessOrEqual(t, totalWithSegments, 10.05, "million samples a minute")
}

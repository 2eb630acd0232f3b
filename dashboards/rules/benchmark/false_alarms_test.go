package benchmark

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const threeMonths = 91 * day

// healthyBots says how many bots of each traffic level are simulated with which sources. Fewer bots have
// segments, because their alert takes three times as long to evaluate as all others together.
var healthyBots = []struct {
	count   int
	sources []source
}{{8, botSources}, {2, segments()}}

func TestHealthyBotsRaiseAtMostOneFalseAlarmInThreeMonths(t *testing.T) {
	if !fullRun {
		t.Skip("takes minutes: run by make check-alerts")
	}
	alerts := defaultRules(t)
	totals := make([]string, len(trafficLevels))
	t.Cleanup(func() { publish(t, "| False alarms per bot in three months | "+strings.Join(totals, " | ")+" |\n") })
	for i, level := range trafficLevels {
		t.Run(fmt.Sprint(level), func(t *testing.T) {
			t.Parallel()
			total := 0.0
			for _, bots := range healthyBots {
				for seed := range bots.count {
					for _, alarm := range falseAlarms(t, newBot(seed, level, threeMonths), bots.sources, alerts) {
						t.Logf("bot %d, day %d, %s: %s fired for %d minutes", seed, alarm.from/day+1,
							timeOf(alarm.from).Format("Mon 15:04"), alarm.rule, alarm.until-alarm.from)
						total += 1 / float64(bots.count)
					}
				}
			}
			totals[i] = fmt.Sprintf("%.1f", total)
			assert.LessOrEqual(t, total, 1.0, "false alarms per bot")
		})
	}
}

// falseAlarms returns the notifications of a healthy bot, whose Prometheus is down for 20 minutes at a
// random time in every week.
func falseAlarms(t *testing.T, b *bot, sources []source, alerts map[string][]rule) (alarms []episode) {
	b.officeHours = true
	for week := 0; week < b.minutes; week += 7 * day {
		start := week + b.random.IntN(7*day)
		for minute := range 20 {
			b.down[start+minute] = true
		}
	}
	p := prometheus{history: b.history(t, sources), until: b.minutes - 1, down: b.down}
	for _, name := range slices.Sorted(maps.Keys(alerts)) {
		if slices.ContainsFunc(alerts[name], rule.isPerBot) {
			alarms = append(alarms, p.notifications(t, alerts[name])...)
		}
	}
	return alarms
}

// An alert whose metrics are missing raises no false alarms and reads no samples, so it would pass
// without being measured.
func TestBotsHaveTheMetricsOfAllAlerts(t *testing.T) {
	history := newBot(0, 100, 1).history(t, slices.Concat(botSources, segments()))
	var names []string
	for _, s := range history {
		name := s.Metric.Get("__name__")
		names = append(names, name, strings.TrimSuffix(name, "_count"))
	}
	for _, alert := range defaultRules(t) {
		for _, r := range alert {
			if !r.isPerBot() || r.Incident {
				continue
			}
			for _, def := range r.Expr.Defs() {
				assert.True(t, slices.Contains(names, def.Name), "%s reads %s, so add that metric to a source", r, def.Name)
			}
		}
	}
}

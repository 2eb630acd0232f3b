package benchmark

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const threeMonths = 91 * day

type healthyBot struct {
	*bot
	sources     []source
	description string
}

// falseAlarms holds numbers of false alarms for each bot.
type falseAlarms struct {
	learned float64 // of the comparisons of KPIs with their usual values
	missing float64 // of the learned rules on missing events and missing traffic
	other   float64
}

// The fixed thresholds are targets that a random bot can miss, so only the learned rules have a goal.
func TestRandomBotsRaiseAtMostOneFalseAlarmInThreeMonths(t *testing.T) {
	const count = 40
	newHealthyBot := func(number int) healthyBot { return newRandomBot(number, count) }
	countFalseAlarms(t, count, newHealthyBot, func(n falseAlarms) {
		fmt.Printf("\n%.1f false alarms per bot in three months\n", n.learned+n.missing)
		assert.LessOrEqual(t, n.learned, 1.0, "false alarms of the learned rules on KPIs per bot")
		assert.LessOrEqual(t, n.learned+n.missing, 1.2, "false alarms of all learned rules per bot")
	})
}

// These bots meet all targets, so every rule counts.
func TestTypicalBotsRaiseAtMostOneFalseAlarmInThreeMonths(t *testing.T) {
	const count = 8
	for _, level := range trafficLevels {
		newHealthyBot := func(number int) healthyBot {
			b := newBot(number, level, threeMonths)
			b.shares = func(s source, minute int, deviation float64) []float64 {
				return s.sharesWith(dailyFactor(deviation) * rateCurve(minute))
			}
			return healthyBot{b, slices.Concat(botSources, twentySegments()), fmt.Sprint(level, " chats a day")}
		}
		t.Run(fmt.Sprint(level), func(t *testing.T) {
			countFalseAlarms(t, count, newHealthyBot, func(n falseAlarms) {
				assert.LessOrEqual(t, n.learned+n.other, 1.0, "false alarms per bot, without those on missing events")
				assert.LessOrEqual(t, n.learned+n.missing+n.other, 1.2, "false alarms per bot")
			})
		})
	}
}

// countFalseAlarms runs a subtest for each bot. If all of them have run, it passes the averages per bot to check.
func countFalseAlarms(t *testing.T, count int, newHealthyBot func(number int) healthyBot, check func(falseAlarms)) {
	if !fullRun {
		t.Skip("takes minutes: run by make check-alerts")
	}
	loaded := loadRules(t, strings.Join(namesOfAlertsOnBots(t), "|"), "")
	rows := make([]string, count)
	var mu sync.Mutex
	var allLearned, allOther alarms
	t.Cleanup(func() {
		fmt.Printf("\n| Bot | Learned rules | Other rules |\n| --- | --- | --- |\n%s", strings.Join(rows, ""))
		fmt.Printf("| All bots | %s | %s |\n\n", allLearned, allOther)
		if !slices.Contains(rows, "") {
			perBot := func(alarms int) float64 { return float64(alarms) / float64(count) }
			onKPIs := slices.DeleteFunc(slices.Clone(allLearned), func(name string) bool {
				return name == "BotEventsMissing" || name == "BotTrafficStopped"
			})
			check(falseAlarms{perBot(len(onKPIs)), perBot(len(allLearned) - len(onKPIs)), perBot(len(allOther))})
		}
	})
	for number := range count {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			t.Parallel()
			b := newHealthyBot(number)
			learned, other := b.falseAlarms(t, loaded)
			mu.Lock()
			defer mu.Unlock()
			rows[number] = fmt.Sprintf("| %02d: %s | %s | %s |\n", number, b.description, learned, other)
			allLearned = append(allLearned, learned...)
			allOther = append(allOther, other...)
		})
	}
}

// falseAlarms watches the bot from its first day. Its Prometheus is down for 20 minutes at a random time in
// every week. The learned rules get their own Alertmanager, so that no missed target inhibits them.
func (b healthyBot) falseAlarms(t *testing.T, loaded *promtest.Rules) (learned, other alarms) {
	m := monitoring{rules: loaded, scrapeInterval: 2, evaluationInterval: longRunInterval}
	for start := 0; start < b.minutes; start += week {
		m.prometheusDown = append(m.prometheusDown, lasting(start+b.random.IntN(week), 20))
	}
	history := m.scrape(t, b.simulate(b.sources))
	var learnedAlerts, otherAlerts []promtest.Alert
	for _, a := range m.evaluate(t, history, period{0, b.minutes}).Alerts() {
		if a.Labels.Get("baseline") == "learned" {
			learnedAlerts = append(learnedAlerts, a)
		} else {
			otherAlerts = append(otherAlerts, a)
		}
	}
	return b.notified(t, learnedAlerts), b.notified(t, otherAlerts)
}

func (b healthyBot) notified(t *testing.T, alerts []promtest.Alert) (list alarms) {
	for _, n := range notify(t, alerts, period{0, b.minutes}) {
		n.log(t, fmt.Sprint(b.chatsPerDay, " chats a day"))
		list = append(list, n.added.names()...)
	}
	return list
}

// alarms holds the alert name for each notification that an alert has fired.
type alarms []string

func (a alarms) String() string {
	counts := map[string]int{}
	for _, name := range a {
		counts[name]++
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprint(counts[name], " ", name))
	}
	return strings.Join(parts, ", ")
}

// alertsOnBots returns the default alerting rules that fire separately for each bot.
func alertsOnBots(t *testing.T) []*rules.Alert {
	_, alerts, err := rules.Rules(rules.Defaults())
	require.NoError(t, err)
	return slices.DeleteFunc(alerts, func(a *rules.Alert) bool { return !slices.Contains(a.Expr.Labels(), "bot") })
}

func namesOfAlertsOnBots(t *testing.T) (names []string) {
	for _, a := range alertsOnBots(t) {
		names = append(names, a.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// An alert whose metrics are missing raises no false alarms and reads no samples, so it would pass
// without being measured.
func TestBotsHaveTheMetricsOfAllAlerts(t *testing.T) {
	m := monitoring{rules: loadRules(t, "Bot", ""), scrapeInterval: 1}
	names := []string{"ALERTS"}
	for _, s := range m.scrape(t, newBot(0, 100, 1).simulate(slices.Concat(botSources, segments))) {
		name := s.Metric.Get("__name__")
		names = append(names, name, strings.TrimSuffix(name, "_count"), strings.TrimSuffix(name, "_bucket"))
	}
	for _, a := range alertsOnBots(t) {
		for _, def := range a.Expr.Defs() {
			assert.True(t, slices.Contains(names, def.Name), "%s reads %s, so add that metric to a source", a.Name, def.Name)
		}
	}
}

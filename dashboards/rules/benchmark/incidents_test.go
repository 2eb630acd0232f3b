// Package benchmark measures the default alerts on simulated bots: how soon they detect incidents,
// how many false alarms they raise, and how many samples they read. It evaluates the real queries with
// Prometheus's engine. Run make check-alerts to print the full results as Markdown tables.
package benchmark

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const (
	incidentStart  = 15*day + 9*hour // a Tuesday
	incidentLength = 4 * day
	never          = incidentLength + 1 // the delay if an incident is not detected
	seeds          = 21                 // odd, so that the median is the result of a run
)

var (
	fullRun       = os.Getenv("CHECK_ALERTS") != ""
	trafficLevels = []int{100, 1_000, 4_000, 100_000} // chats a day
	quickRun      = []string{"Handovers 11% → 40% at 1000", "CSAT 4.2 → 3.0 at 1000"}
)

// An incident changes the shares of a source's outcomes.
type incident struct {
	name   string
	alert  string
	source source
	shares []float64
}

var incidents = []incident{
	{"Handovers 11% → 40%", "BotHandoverRateHigh", handovers, rate(0.4)},
	{"Handovers 11% → 22%", "BotHandoverRateHigh", handovers, rate(0.22)},
	{"CSAT 4.2 → 3.0", "BotCSATDropped", ratings, []float64{0.09, 0.24, 0.34, 0.24, 0.09}},
	{"CSAT 4.2 → 3.7", "BotCSATDropped", ratings, []float64{0.04, 0.11, 0.24, 0.33, 0.28}},
	{"LLM errors 1% → 97%", "BotModelErrorsHigh", llmCalls, rate(0.97)},
	{"LLM errors 1% → 20%", "BotModelErrorsHigh", llmCalls, rate(0.2)},
	{"Tool errors 3% → 30%", "BotToolErrorsHigh", toolCalls, rate(0.3)},
	{"Fallbacks 6% → 20%", "BotFallbackRateHigh", botMessages, rate(0.2)},
	{"Abandonment 8% → 25%", "BotChatsAbandoned", closedChats, []float64{0.25, 0.09, 0.66}},
	{"Negative feedback 20% → 50%", "BotNegativeFeedbackHigh", feedback, rate(0.5)},
	// The rules judge each segment on its own, so the healthy segments are left out and the levels
	// are the chats of the failing segment.
	{"Segment not contained 18% → 85%", "BotSegmentUnhealthy", segment(1, 1), []float64{0.33, 0.52, 0.15}},
}

// knownMisses lists the traffic levels at which an alert misses its goal. Thresholds that meet it
// raise too many false alarms, because the rules must estimate the usual value that the limit knows.
var knownMisses = map[string][]int{
	"Handovers 11% → 22%":             {100, 4_000},
	"CSAT 4.2 → 3.0":                  {100},
	"CSAT 4.2 → 3.7":                  {100, 1_000, 4_000},
	"Abandonment 8% → 25%":            {100},
	"Negative feedback 20% → 50%":     {100, 4_000},
	"Segment not contained 18% → 85%": {100, 1_000},
}

// A measurement summarizes the runs of an incident at one traffic level.
type measurement struct {
	level        int
	delay, limit int // medians
	interrupted  int // runs in which the alert resolved during the incident's first day
}

func (m *measurement) goal() int { return 3*m.limit + 15 }

func TestIncidentsAreDetectedNearTheStatisticalLimit(t *testing.T) {
	testutil.Slow(t)
	alerts := defaultRules(t)
	table := map[string][]*measurement{}
	t.Cleanup(func() { publish(t, formatDelays(table)) })
	for _, in := range incidents {
		for _, level := range trafficLevels {
			name := fmt.Sprintf("%s at %d", in.name, level)
			if !fullRun && !slices.Contains(quickRun, name) {
				continue
			}
			m := &measurement{level: level}
			table[in.name] = append(table[in.name], m)
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				require.NotEmpty(t, alerts[in.alert], "rules of %s", in.alert)
				m.measure(t, in, alerts[in.alert])
				t.Logf("the alert resolved too early in %d of %d runs", m.interrupted, seeds)
				assert.Less(t, m.interrupted, seeds/2, "runs in which the alert resolved too early")
				if slices.Contains(knownMisses[in.name], level) {
					assert.Greater(t, m.delay, m.goal(), "the alert meets its goal, so remove it from knownMisses")
					return
				}
				assert.LessOrEqual(t, m.delay, m.goal(), "median delay in minutes, with a limit of %d", m.limit)
			})
		}
	}
}

func (m *measurement) measure(t *testing.T, in incident, alert []rule) {
	test := newCUSUM(in.source.shares, in.shares, 365*float64(m.level)*in.source.perChat)
	var delays, limits []int
	for seed := range seeds {
		b := newBot(seed, m.level, incidentStart+incidentLength+1)
		b.incident = in.shares
		counts := b.events(in.source)
		limits = append(limits, test.delay(b.random, counts))

		// Evaluate the first day, and the following days only until the alert has fired.
		p := prometheus{history: b.scrape(t, in.source, counts), from: incidentStart, until: incidentStart}
		var notified []episode
		for len(notified) == 0 && p.until < incidentStart+incidentLength {
			p.until += day
			notified = p.notifications(t, alert)
		}
		if len(notified) == 0 {
			delays = append(delays, never)
			continue
		}
		delays = append(delays, notified[0].from-incidentStart)
		if notified[0].until <= incidentStart+day {
			m.interrupted++
		}
	}
	m.delay = median(delays)
	m.limit = median(limits)
}

func median(values []int) int { return slices.Sorted(slices.Values(values))[len(values)/2] }

// formatDelays returns a table with the delay and, in parentheses, the limit. A missed goal is bold.
func formatDelays(table map[string][]*measurement) string {
	var text strings.Builder
	text.WriteString("| Incident | 100 chats a day | 1,000 | 4,000 | 100,000 |\n| --- | ---: | ---: | ---: | ---: |\n")
	for _, in := range incidents {
		text.WriteString("| " + in.name)
		for _, m := range table[in.name] {
			delay := formatDelay(m.delay)
			if m.delay > m.goal() {
				delay = "**" + delay + "**"
			}
			fmt.Fprintf(&text, " | %s (%s)", delay, formatDelay(m.limit))
		}
		text.WriteString(" |\n")
	}
	return text.String()
}

// publish prints the results of a full run, and checks that the alerting guide has the same figures.
func publish(t *testing.T, results string) {
	if !fullRun {
		return
	}
	fmt.Println("\n" + results)
	reference, err := os.ReadFile("../testdata/alerts.tmpl")
	require.NoError(t, err)
	assert.True(t, strings.Contains(string(reference), results), "copy the printed results into dashboards/rules/testdata/alerts.tmpl")
}

func formatDelay(minutes int) string {
	switch {
	case minutes >= never:
		return fmt.Sprintf("over %d days", incidentLength/day)
	case minutes >= 2*hour:
		return fmt.Sprintf("%.1f h", float64(minutes)/hour)
	default:
		return fmt.Sprintf("%d min", minutes)
	}
}

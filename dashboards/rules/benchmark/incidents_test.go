package benchmark

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const (
	incidentStart  = 15*day + 9*hour // a Tuesday
	incidentLength = 4 * day
	seeds          = 21 // odd, so that the median is the result of a run
)

var (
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
	{"Segment not contained 18% → 85%", "BotSegmentUnhealthy", segment("1", 1), []float64{0.33, 0.52, 0.15}},
}

// knownMisses lists the traffic levels at which an alert misses its goal. Thresholds that meet it
// raise too many false alarms, because the rules must estimate the usual value that the limit knows.
var knownMisses = map[string][]int{
	"Handovers 11% → 22%":             {100},
	"CSAT 4.2 → 3.0":                  {100},
	"CSAT 4.2 → 3.7":                  {100},
	"Segment not contained 18% → 85%": {100, 1_000},
}

// earlierDelays holds the delays that 0.6.0 published for each traffic level.
var earlierDelays = map[string][]int{
	"Handovers 11% → 40%":             {492, 51, 27, 9},
	"Handovers 11% → 22%":             {never, 252, 156, 20},
	"CSAT 4.2 → 3.0":                  {1416, 120, 32, 11},
	"CSAT 4.2 → 3.7":                  {never, 642, 294, 27},
	"LLM errors 1% → 97%":             {50, 8, 5, 3},
	"LLM errors 1% → 20%":             {222, 43, 15, 8},
	"Tool errors 3% → 30%":            {528, 74, 22, 5},
	"Fallbacks 6% → 20%":              {372, 71, 20, 10},
	"Abandonment 8% → 25%":            {1224, 150, 46, 11},
	"Negative feedback 20% → 50%":     {4500, 366, 144, 18},
	"Segment not contained 18% → 85%": {462, 82, 24, 10},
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
	table := map[string][]*measurement{}
	t.Cleanup(func() { checkDelays(t, table) })
	for _, in := range incidents {
		for i, level := range trafficLevels {
			name := fmt.Sprintf("%s at %d", in.name, level)
			if !fullRun && !slices.Contains(quickRun, name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				m := &measurement{level: level}
				table[in.name] = append(table[in.name], m)
				t.Parallel()
				m.measure(t, in)
				earlier := earlierDelays[in.name][i]
				result := fmt.Sprintf("the delay is %s, with a limit of %s and a goal of %s", formatDelay(m.delay), formatDelay(m.limit), formatDelay(m.goal()))
				t.Logf("%s, and the alert resolved too early in %d of %d runs", result, m.interrupted, seeds)
				assert.Less(t, m.interrupted, seeds/2, "runs in which the alert resolved too early")
				checkGoal(t, m.delay <= m.goal(), slices.Contains(knownMisses[in.name], level), result)
				if seedShift == 0 {
					assert.LessOrEqual(t, m.delay, earlier*3/2, "median delay in minutes, which was %d in 0.6.0", earlier)
				}
			})
		}
	}
}

// checkDelays checks the whole table, if all of it was measured.
func checkDelays(t *testing.T, table map[string][]*measurement) {
	var measured, met int
	for _, row := range table {
		for _, m := range row {
			measured++
			if m.delay <= m.goal() {
				met++
			}
		}
	}
	if measured < len(incidents)*len(trafficLevels) {
		return
	}
	publish(t, formatDelays(table))
	fmt.Printf("%d of %d delays meet their goals.\n\n", met, measured)
	assert.GreaterOrEqual(t, met, 38, "delays that meet their goals")
}

func (m *measurement) measure(t *testing.T, in incident) {
	server := monitoring{rules: loadRules(t, in.alert, ""), scrapeInterval: 1}
	test := newCUSUM(in.source.shares, in.shares, 365*float64(m.level)*in.source.perChat)
	var delays, limits []int
	for seed := range seeds {
		b := newBot(seed, m.level, incidentStart+incidentLength+1)
		b.incident = in.shares
		counts := b.events(in.source)
		limits = append(limits, test.delay(b.random, counts))

		a := newActivity(b.minutes)
		in.source.count(a, counts)
		history := server.scrape(t, a)

		// To save time, evaluate the later days only if the alert does not fire on the first day.
		alerts := server.evaluate(t, history, lasting(incidentStart, day+1)).Alerts()
		if len(alerts) == 0 {
			alerts = server.evaluate(t, history, lasting(incidentStart, incidentLength+1)).Alerts()
		}
		if len(alerts) == 0 {
			delays = append(delays, never)
			continue
		}
		firing := firstFiring(alerts)
		delays = append(delays, firing.from-incidentStart)
		if firing.until <= incidentStart+day {
			m.interrupted++
		}
	}
	m.delay = median(delays)
	m.limit = median(limits)
}

// firstFiring returns the first period in which at least one of the alerts fires.
func firstFiring(alerts []promtest.Alert) period {
	firing := lasting(minuteOf(alerts[0].From), 0)
	for _, a := range alerts {
		if minuteOf(a.From) <= firing.until {
			firing.until = max(firing.until, minuteOf(a.Until))
		}
	}
	return firing
}

func formatDelays(table map[string][]*measurement) string {
	var text strings.Builder
	text.WriteString("| Incident | 100 chats a day | 1,000 | 4,000 | 100,000 |\n| --- | ---: | ---: | ---: | ---: |\n")
	for _, in := range incidents {
		text.WriteString("| " + in.name)
		for _, m := range table[in.name] {
			text.WriteString(" | " + formatDelay(m.delay))
		}
		text.WriteString(" |\n")
	}
	return text.String()
}

func formatDelay(minutes int) string {
	if minutes >= never {
		return fmt.Sprintf("over %d days", incidentLength/day)
	}
	return formatMinutes(minutes)
}

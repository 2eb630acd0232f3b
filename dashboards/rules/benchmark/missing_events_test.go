package benchmark

import (
	"fmt"
	"hash/crc32"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
)

// acceptsBetween opens the help desk at some hours of some days, which start with 0 for Monday.
func acceptsBetween(hours period, weekdays ...int) change {
	return func(w *world) {
		w.accepted *= oneIf(slices.Contains(weekdays, w.minute/day%7) && hours.contains(w.minute%day))
	}
}

var officeDesk = acceptsBetween(period{8 * hour, 18 * hour}, 0, 1, 2, 3, 4)

// In these healthy bots, some events are missing at some times.
var irregularBots = map[string][]change{
	"office":              with(officeDesk),
	"overnight queue":     with(officeDesk, queue(day, 3), onWhatsApp),
	"office in America":   with(inTimeZone(-8*hour, officeDesk)),
	"Sunday to Thursday":  with(acceptsBetween(period{8*hour + 30, 16*hour + 30}, 6, 0, 1, 2, 3)),
	"clocks change":       with(during(days(0, 20), officeDesk), during(from(20*day), inTimeZone(-hour, officeDesk))),
	"short Friday":        with(officeDesk, everyWeek(4*day+13*hour, 6*hour, acceptedShare(0))),
	"lunch break":         with(officeDesk, func(w *world) { w.accepted *= oneIf(w.minute%day/hour != 12) }),
	"survey after agents": with(officeDesk, responseRate(0.6), func(w *world) { w.agentSurvey = true }),
	"hourly ratings":      with(func(w *world) { w.ratingsArrive = (w.minute/hour + 1) * hour }),
	"nightly ratings":     with(nightlyRatings),
	"bursts of LLM calls": with(func(w *world) { w.llmShare, w.llmCalls = 0.15, 12 }),
	"few LLM chats":       with(func(w *world) { w.llmShare = 0.3 }),
	"crawler wave":        with(during(days(20, 22), func(w *world) { w.emptyChats = 5 })),
}

// broadcast adds twenty times the usual chats, none of which reaches the survey, an LLM or a human agent.
func broadcast(w *world) {
	const factor = 21
	w.traffic *= factor
	w.rated /= factor
	w.llmShare /= factor
	w.handovers /= factor
}

func TestBroadcastDoesNotReportMissingEvents(t *testing.T) {
	m := monitoring{rules: loadRules(t, "EventsMissing", ""), scrapeInterval: 5, evaluationInterval: 5}
	watched := days(15, 16)
	campaign := during(lasting(15*day+10*hour, 4*hour), broadcast)
	notifications := func(changes ...change) []notification {
		history := m.scrapeFullBot(newRandom(9, 0), 600, days(14, 16), changes)
		return firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
	}
	assert.Empty(t, describeAlerts(notifications(campaign)))
	assert.Len(t, notifications(campaign, during(from(15*day+10*hour), responseRate(0))), 1, "the survey fails during the broadcast")
}

// The bots start on different days of the week, and are watched for their first four weeks.
func TestUsualGapsInEventsRaiseFewFalseAlarms(t *testing.T) {
	if !fullRun {
		t.Skip("takes minutes: run by make check-alerts")
	}
	m := monitoring{rules: loadRules(t, deskAlerts, ""), scrapeInterval: 5, evaluationInterval: 5}
	var bots, alarms atomic.Int64
	t.Cleanup(func() {
		fmt.Printf("%d bots with usual gaps in their events raise %d false alarms.\n\n", bots.Load(), alarms.Load())
		assert.LessOrEqual(t, float64(alarms.Load()), 0.1*float64(bots.Load()))
	})
	for kind, changes := range irregularBots {
		for _, size := range []float64{150, 1000, 5000} {
			for _, born := range []int{9 * hour, 2*day + 20*hour, 4*day + 14*hour} {
				name := fmt.Sprintf("%s, %v chats a day, from %s", kind, size, timeOf(born).Format("Mon 15:04"))
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					watched := lasting(born, 4*week)
					random := newRandom(3, uint64(crc32.ChecksumIEEE([]byte(name))))
					history := m.scrapeFullBot(random, size, watched, append(with(pilot(born, 0)), changes...))
					sent := notify(t, m.evaluate(t, history, watched).Alerts(), watched)
					bots.Add(1)
					// The fixed rules cannot tell a closure from an outage until they have seen it once.
					first := slices.DeleteFunc(firstNotifications(sent), func(n notification) bool {
						return n.alert.Name != "BotEventsMissing" && n.minute < born+week+day
					})
					if len(first) > 0 {
						alarms.Add(int64(len(first)))
						fmt.Printf("%s: %s\n", name, describeAlerts(first))
					}
				})
			}
		}
	}
}

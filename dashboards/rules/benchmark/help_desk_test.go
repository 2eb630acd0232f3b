package benchmark

import (
	"fmt"
	"hash/crc32"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const waitAlert, deskAlerts = "HandoverWait", "EventsMissing|HandoverWait|Unanswered"

func queue(patience int, capacity float64) change {
	return func(w *world) {
		w.patience = patience
		w.capacity = capacity
	}
}

func onWhatsApp(w *world) { w.channel = "whatsapp" }

// Each of these help desks gets about 35 requests in a working hour.
var helpDesks = map[string][]change{
	"Always open":              with(queue(hour, 2)),
	"Requests expire":          with(queue(30, 2), officeDesk),
	"Overnight queue":          with(queue(day, 2), officeDesk, onWhatsApp),
	"Half past":                with(queue(30, 2), inTimeZone(30, officeDesk)),
	"Short queue at half past": with(queue(20, 2), inTimeZone(30, officeDesk)),
	"Lunch break":              with(queue(2*hour, 2), officeDesk, func(w *world) { w.accepted *= oneIf(w.minute%day/hour != 13) }),
	"Clocks change":            with(queue(day, 2), onWhatsApp, during(days(0, 13), officeDesk), during(from(13*day), inTimeZone(-hour, officeDesk))),
	"After a holiday":          with(queue(day, 2), officeDesk, onWhatsApp, during(days(8, 9), acceptedShare(0))),
	"No night request":         with(queue(hour, 2), officeDesk, func(w *world) { w.handovers *= oneIf(w.accepted > 0) }),
}

func understaffed(w *world) { w.capacity = 0.4 }

// The problems begin on a Tuesday.
var deskProblems = []struct {
	name string
	period
	fault change
}{
	{"Understaffed", lasting(15*day+8*hour, 8*hour), understaffed},
	{"Misses most requests", lasting(15*day+8*hour, 54*hour), acceptedShare(0.3)},
	{"Opens late", lasting(15*day+7*hour, 5*hour+30), acceptedShare(0)},
	{"Fails at noon", lasting(15*day+12*hour, 4*hour), acceptedShare(0)},
	{"Fails briefly", lasting(15*day+14*hour+30, 70), acceptedShare(0)},
	{"Healthy", period{}, unchanged},
}

var quickDeskCases = []string{"Overnight queue/Understaffed", "Requests expire/Fails at noon"}

// The rule with window="now" needs acceptances at the same time last week, so only the long waits show this short outage.
const lateDeskCase = "After a holiday/Fails briefly"

// The team must hear of a problem while it lasts, and of nothing else from the Saturday before it until the Saturday after it.
func TestHelpDeskAlertsOnlyWhileItHasAProblem(t *testing.T) {
	m := monitoring{rules: loadRules(t, deskAlerts, ""), scrapeInterval: 4, evaluationInterval: 4}
	for desk, changes := range helpDesks {
		for _, problem := range deskProblems {
			name := desk + "/" + problem.name
			if !fullRun && !slices.Contains(testutil.Sample(1, quickDeskCases), name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				watched := days(12, 20)
				random := newRandom(5, uint64(crc32.ChecksumIEEE([]byte(name))))
				busyDesk := slices.Concat(with(handoverRate(0.4)), changes, with(during(problem.period, problem.fault)))
				history := m.scrapeFullBot(random, 1200, days(4, 20), busyDesk)
				first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))

				met := len(first) == 0
				if problem.until > 0 {
					met = len(first) > 0 && problem.contains(first[0].minute) && len(afterFix(first, problem.until)) == 0
				}
				if fullRun {
					fmt.Printf("%s: %s\n", name, describeAlerts(first))
				}
				checkGoal(t, met, name == lateDeskCase, describeAlerts(first))
			})
		}
	}
}

// The desk gets about 120 requests a day, and on three days it can accept only about half of them.
func TestUnderstaffedDeskWithFewAcceptancesAlertsOnEachBadDay(t *testing.T) {
	m := monitoring{rules: loadRules(t, waitAlert, ""), scrapeInterval: 4, evaluationInterval: 4}
	desks := map[string][]change{
		"requests expire":  with(queue(30, 1), officeDesk),
		"no night request": with(queue(30, 1), officeDesk, func(w *world) { w.handovers *= 1.6 * oneIf(w.accepted > 0) }),
		"always open":      with(queue(30, 1)),
	}
	for name, desk := range testutil.SampleMap(1, desks) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			watched, bad := days(12, 20), days(15, 18)
			changes := slices.Concat(with(handoverRate(0.4)), desk, with(during(bad, func(w *world) { w.capacity = 0.08 })))
			history := m.scrapeFullBot(newRandom(8, uint64(crc32.ChecksumIEEE([]byte(name)))), 300, days(4, 20), changes)
			var firesOn []int
			for _, a := range m.evaluate(t, history, watched).Alerts() {
				for d := watched.from / day; d < watched.until/day; d++ {
					if minuteOf(a.From) < d*day+18*hour && minuteOf(a.Until) > d*day+8*hour {
						firesOn = append(firesOn, d)
					}
				}
			}
			slices.Sort(firesOn)
			assert.Equal(t, []int{15, 16, 17}, slices.Compact(firesOn))
		})
	}
}

func deskNotifications(t *testing.T, simulated, watched period, changes ...change) []notification {
	m := monitoring{rules: loadRules(t, deskAlerts, ""), scrapeInterval: 4, evaluationInterval: 4}
	history := m.scrapeFullBot(newRandom(6, 0), 500, simulated, append(with(handoverRate(0.4), officeDesk), changes...))
	return firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
}

// On WhatsApp, a request counts as missed only a day later, when the desk works again.
func TestMissedRequestsAlertAfterAFixIfNothingElseHas(t *testing.T) {
	t.Parallel()
	fewAtNight := func(w *world) { w.handovers *= max(w.accepted, 0.2) }
	rush := during(lasting(15*day+8*hour, 6*hour), trafficTimes(5), acceptedShare(0.3))
	first := deskNotifications(t, days(4, 18), days(14, 18), onWhatsApp, fewAtNight, rush)
	require.Len(t, first, 1, describeAlerts(first))
	assert.Equal(t, "BotHandoverUnanswered", first[0].alert.Name)
}

// These desks begin each Monday with the weekend's requests, whose chats have timed out.
func TestMondaysBacklogIsQuietAndHidesNoFailure(t *testing.T) {
	const monday = 21 * day
	problems := map[string]period{
		"healthy":        {},
		"does not open":  lasting(monday, day),
		"fails at 13:00": lasting(monday+13*hour, 5*hour),
		"fails Tuesday":  lasting(monday+day+13*hour, 5*hour),
	}
	for _, channel := range testutil.Sample(1, []string{"web", "whatsapp", "email"}) {
		for name, problem := range problems {
			t.Run(channel+"/"+name, func(t *testing.T) {
				t.Parallel()
				onChannel := func(w *world) { w.channel = channel }
				first := deskNotifications(t, days(11, 24), days(19, 24), onChannel, queue(3*day, 2), during(problem, acceptedShare(0)))
				t.Log(describeAlerts(first))
				if problem.until == 0 {
					assert.Empty(t, describeAlerts(first))
					return
				}
				require.NotEmpty(t, first)
				due := max(problem.from, monday+8*hour)
				assert.True(t, lasting(due, 4*hour).contains(first[0].minute), describeAlerts(first))
			})
		}
	}
}

func TestDeskThatDoesNotOpenAlertsAfterTwoHolidaysOnThatWeekday(t *testing.T) {
	t.Parallel()
	closedOn := func(d int) change { return during(days(d, d+1), acceptedShare(0)) }
	first := deskNotifications(t, days(0, 30), days(28, 30), closedOn(15), closedOn(22), closedOn(29))
	require.Len(t, first, 1, describeAlerts(first))
	assert.True(t, lasting(29*day+8*hour, 6*hour).contains(first[0].minute), describeAlerts(first))
}

package benchmark

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// listHolidays returns the setting that lists the days of some periods as holidays.
func listHolidays(periods ...period) string {
	var dates []string
	for _, p := range periods {
		for minute := p.from; minute < p.until; minute += day {
			dates = append(dates, timeOf(minute).Format(time.DateOnly))
		}
	}
	return "holidays: [" + strings.Join(dates, ", ") + "]"
}

// officeOnly must follow officeDesk.
func officeOnly(w *world) { w.traffic *= oneIf(w.accepted > 0) }

// The holiday is a Friday, so the help desk is closed until Monday.
func TestListedHolidayIsQuietButHidesNoLaterFailure(t *testing.T) {
	friday, monday := days(18, 19), days(21, 22)
	closed, noOffers := acceptedShare(0), handoverRate(0)
	agentSurvey := func(w *world) { w.agentSurvey = true }
	for name, c := range testutil.SampleMap(1, map[string]struct {
		changes []change
		alert   string // empty if no alert may fire
		within  period
	}{
		"the desk is closed":       {changes: with(officeDesk, during(friday, closed))},
		"a 24-hour desk is closed": {changes: with(during(friday, closed))},
		"one agent is on call":     {changes: with(officeDesk, handoverRate(0.4), during(friday, acceptedShare(0.05)))},
		"no handover is offered":   {changes: with(during(friday, noOffers))},
		"the traffic is a trickle": {changes: with(during(friday, trafficTimes(0.05)))},
		"only agents send surveys": {changes: with(officeDesk, agentSurvey, responseRate(0.6), during(friday, closed))},
		"an office bot is unused":  {changes: with(officeDesk, officeOnly, during(friday, trafficTimes(0)))},
		"an office bot never returns": {
			with(officeDesk, officeOnly, during(from(friday.from), trafficTimes(0))), "BotTrafficStopped", lasting(monday.from+11*hour, hour),
		},
		"the desk stays closed": {
			with(officeDesk, during(from(friday.from), closed)), "BotEventsMissing", lasting(monday.from+8*hour, 6*hour),
		},
		"the desk fails on Tuesday": {
			with(officeDesk, during(friday, closed), during(from(monday.until), closed)), "BotEventsMissing", lasting(monday.until+8*hour, 4*hour),
		},
		"the traffic never returns": {
			with(during(from(friday.from), trafficTimes(0))), "BotTrafficStopped", lasting(friday.until+12*hour, hour),
		},
		"an office bot is unused on Thursday": {changes: with(officeDesk, officeOnly, during(days(17, 18), trafficTimes(0)))},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			holiday := friday
			if strings.Contains(name, "Thursday") {
				holiday = days(17, 18)
			}
			m := monitoring{rules: loadConfiguredRules(t, "EventsMissing|Fell|Traffic", listHolidays(holiday)), scrapeInterval: 5, evaluationInterval: 10}
			watched := days(17, 23)
			history := m.scrapeFullBot(newRandom(7, 0), 1000, days(9, 23), c.changes)
			first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
			if c.alert == "" {
				assert.Empty(t, describeAlerts(first))
				return
			}
			require.NotEmpty(t, first)
			assert.Equal(t, c.alert, first[0].alert.Name)
			assert.True(t, c.within.contains(first[0].minute), describeAlerts(first))
		})
	}
}

// Thursday and Friday are listed, but the help desk works its usual hours on Thursday.
func TestDeskThatWorksOnTheFirstOfTwoHolidaysIsQuiet(t *testing.T) {
	t.Parallel()
	m := monitoring{rules: loadConfiguredRules(t, "EventsMissing", listHolidays(days(17, 19))), scrapeInterval: 5, evaluationInterval: 10}
	watched := days(17, 22)
	history := m.scrapeFullBot(newRandom(7, 0), 1000, days(9, 22), with(officeDesk, during(days(18, 19), acceptedShare(0))))
	assert.Empty(t, describeAlerts(firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))))
}

func TestThinTrafficOnListedHolidaysIsQuiet(t *testing.T) {
	listed := days(17, 20)
	m := monitoring{rules: loadConfiguredRules(t, "EventsMissing|Traffic", listHolidays(listed)), scrapeInterval: 4, evaluationInterval: 4}
	for _, c := range testutil.Sample(1, []struct{ chatsPerDay, share float64 }{{300, 0.05}, {300, 0.4}, {1000, 0.05}}) {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			t.Parallel()
			history := m.scrapeFullBot(newRandom(8, 0), c.chatsPerDay, days(9, 21), with(during(listed, trafficTimes(c.share))))
			assert.Empty(t, describeAlerts(firstNotifications(notify(t, m.evaluate(t, history, days(17, 21)).Alerts(), days(17, 21)))))
		})
	}
}

// Thursday to Saturday are listed, and something breaks for good on Thursday, after a normal morning.
func TestFailureOnAListedHolidayAlertsInTime(t *testing.T) {
	listed := days(17, 20)
	start := listed.from + 11*hour
	busyDesk := handoverRate(0.4) // about 20 requests in a working hour
	for name, c := range testutil.SampleMap(1, map[string]struct {
		chatsPerDay     float64
		changes         []change
		fault           change
		alert, severity string
		within          int
	}{
		"traffic stops":          {1000, nil, trafficTimes(0), "BotTrafficStopped", "critical", hour},
		"traffic of a small bot": {200, nil, trafficTimes(0), "BotTrafficStopped", "warning", 4 * hour},
		"LLM calls stop":         {1000, nil, func(w *world) { w.llmCalls = 0 }, "BotEventsMissing", "warning", 2 * hour},
		"ratings stop":           {1000, nil, responseRate(0), "BotEventsMissing", "warning", 4 * hour},
		"a 24-hour desk stops":   {800, with(busyDesk), acceptedShare(0), "BotHandoverWaitLong", "warning", hour},
		"an office desk stops":   {800, with(busyDesk, officeDesk), acceptedShare(0), "BotHandoverWaitLong", "warning", hour},
		"a small desk stops":     {100, with(busyDesk), acceptedShare(0), "BotEventsMissing", "warning", 8 * hour},
		"a small office stops":   {100, with(busyDesk, officeDesk), acceptedShare(0), "BotEventsMissing", "warning", 8 * hour},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := monitoring{rules: loadConfiguredRules(t, c.alert+"|EventsMissing|Unanswered", listHolidays(listed)), scrapeInterval: 4, evaluationInterval: 4}
			watched := days(17, 19)
			history := m.scrapeFullBot(newRandom(9, 0), c.chatsPerDay, days(9, 19), append(c.changes, during(from(start), c.fault)))
			alerts := m.evaluate(t, history, watched).Alerts()
			first := firstNotifications(notify(t, alerts, watched))
			t.Log(describeAlerts(first))
			require.NotEmpty(t, first)
			assert.Equal(t, c.alert, first[0].alert.Name)
			assert.Equal(t, c.severity, first[0].alert.Labels.Get("severity"))
			assert.True(t, lasting(start, c.within).contains(first[0].minute), describeAlerts(first))
			firesNextDay := func(a promtest.Alert) bool {
				return a.Labels.Get("severity") == c.severity && period{minuteOf(a.From), minuteOf(a.Until)}.contains(start+day)
			}
			assert.True(t, slices.ContainsFunc(alerts, firesNextDay), "expected an alert on the second holiday, got %v", alerts)
		})
	}
}

// The office closes at noon on a listed Friday, which looks like an outage. The alert must not return at the weekend.
func TestOfficeBotPagesOnceForAListedHalfDay(t *testing.T) {
	t.Parallel()
	friday, watched := days(18, 19), days(18, 22)
	m := monitoring{rules: loadConfiguredRules(t, "Traffic", listHolidays(friday)), scrapeInterval: 5, evaluationInterval: 10}
	changes := with(officeDesk, during(period{friday.from + 12*hour, friday.until}, acceptedShare(0)), officeOnly)
	history := m.scrapeFullBot(newRandom(7, 0), 1000, days(9, 22), changes)
	first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
	require.Len(t, first, 1, describeAlerts(first))
	assert.True(t, lasting(friday.from+12*hour, 2*hour).contains(first[0].minute), describeAlerts(first))
}

// The desk closes at 13:00 on a Thursday, and opens again on Monday. The bot still offers an agent, so the warnings are true.
func TestListedHalfDayWarnsAndHidesNoLaterFailure(t *testing.T) {
	listed := days(17, 20)
	closed := period{listed.from + 13*hour, listed.until}
	const monday = 21 * day
	tuesdayAfternoon := lasting(22*day+12*hour, 6*hour)
	for name, c := range testutil.SampleMap(1, map[string]struct {
		changes []change
		alert   string // empty if no alert may start from Monday on
		within  period
	}{
		"requests wait":           {},
		"requests expire":         {changes: with(queue(30, 2))},
		"requests wait for a day": {changes: with(queue(day, 2), onWhatsApp)},
		"the desk stays closed":   {with(during(from(listed.until), acceptedShare(0))), "BotEventsMissing", lasting(monday+8*hour, 6*hour)},
		"the desk fails later":    {with(during(tuesdayAfternoon, acceptedShare(0))), "BotHandoverWaitLong", tuesdayAfternoon},
		"it then misses most":     {with(during(from(listed.until), acceptedShare(0.3))), "BotHandoverUnanswered", days(21, 22)},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := monitoring{rules: loadConfiguredRules(t, deskAlerts, listHolidays(listed)), scrapeInterval: 4, evaluationInterval: 4}
			watched := days(17, 23)
			changes := append(with(handoverRate(0.4), officeDesk, during(closed, acceptedShare(0))), c.changes...)
			history := m.scrapeFullBot(newRandom(9, 0), 400, days(4, 23), changes)
			sent := notify(t, m.evaluate(t, history, watched).Alerts(), watched)
			first := firstNotifications(sent)
			require.NotEmpty(t, first)
			assert.True(t, lasting(closed.from, 3*hour).contains(first[0].minute), describeAlerts(first))

			later := afterFix(first, monday)
			assert.LessOrEqual(t, len(first)-len(later), 2, "warnings for the half day: %s", describeAlerts(first))
			if c.alert == "" {
				assert.Empty(t, describeAlerts(later))
				return
			}
			reportsIt := func(n notification) bool { return n.firing.hasName(c.alert) && c.within.contains(n.minute) }
			assert.True(t, slices.ContainsFunc(sent, reportsIt), timeline(sent))
		})
	}
}

// A desk that never closes fails for good at 13:00 on a listed Thursday. The day's missed requests reach half at about midnight.
func TestMissedRequestsOfAListedHolidayAlert(t *testing.T) {
	listed := days(17, 18)
	failure := from(listed.from + 13*hour)
	for name, settings := range testutil.SampleMap(1, map[string]string{
		"default":       "{}",
		"critical":      "{BotHandoverUnanswered: {severity: critical}}",
		"the only rule": "{BotEventsMissing: {disabled: true}}",
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := listHolidays(listed) + "\nalerts: " + settings
			m := monitoring{rules: loadConfiguredRules(t, "Unanswered", config), scrapeInterval: 4, evaluationInterval: 4}
			watched := days(17, 19)
			history := m.scrapeFullBot(newRandom(9, 0), 400, days(4, 19), with(handoverRate(0.4), during(failure, acceptedShare(0))))
			first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
			t.Log(describeAlerts(first))
			require.NotEmpty(t, first)
			assert.True(t, lasting(failure.from, 12*hour).contains(first[0].minute), describeAlerts(first))
		})
	}
}

// The desk is closed from noon on Thursday until Monday, its requests expire, and nobody has listed those days.
func TestUnlistedClosureOfAHelpDeskAlertsOnce(t *testing.T) {
	t.Parallel()
	closed := during(period{17*day + 12*hour, 19 * day}, acceptedShare(0))
	first := deskNotifications(t, days(9, 22), days(17, 22), queue(20, 1), handoverRate(0.15), closed)
	require.Len(t, first, 1, describeAlerts(first))
	assert.Equal(t, "BotEventsMissing", first[0].alert.Name)
}

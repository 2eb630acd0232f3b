package benchmark

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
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

// The holiday is a Friday, so the help desk is closed until Monday.
func TestListedHolidayIsQuietButHidesNoLaterFailure(t *testing.T) {
	friday, monday := days(18, 19), days(21, 22)
	closed, noOffers := acceptedShare(0), handoverRate(0)
	officeOnly := func(w *world) { w.traffic *= oneIf(w.accepted > 0) }
	for name, c := range testutil.SampleMap(1, map[string]struct {
		changes []change
		alert   string // empty if no alert may fire
		within  period
	}{
		"the desk is closed":       {changes: with(officeDesk, during(friday, closed))},
		"no handover is offered":   {changes: with(during(friday, noOffers))},
		"the traffic is a trickle": {changes: with(during(friday, trafficTimes(0.05)))},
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

// The desk closes at 13:00 on a Thursday, and opens again on Monday.
func TestListedHalfDayIsQuietButHidesNoLaterFailure(t *testing.T) {
	listed := days(17, 20)
	closesEarly := during(period{listed.from + 13*hour, listed.until}, acceptedShare(0))
	tuesdayAfternoon := lasting(22*day+12*hour, 6*hour)
	for name, c := range testutil.SampleMap(1, map[string]struct {
		changes []change
		alert   string // empty if no alert may fire
		within  period
	}{
		"requests wait":           {},
		"requests expire":         {changes: with(queue(30, 2))},
		"requests wait for a day": {changes: with(queue(day, 2), onWhatsApp)},
		"the desk stays closed":   {with(during(from(listed.until), acceptedShare(0))), "BotEventsMissing", lasting(21*day+8*hour, 6*hour)},
		"the desk fails later":    {with(during(tuesdayAfternoon, acceptedShare(0))), "BotHandoverWaitLong", tuesdayAfternoon},
		"it then misses most":     {with(during(from(listed.until), acceptedShare(0.3))), "BotHandoverUnanswered", days(21, 22)},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := monitoring{rules: loadConfiguredRules(t, deskAlerts, listHolidays(listed)), scrapeInterval: 4, evaluationInterval: 4}
			watched := days(17, 23)
			changes := append(with(handoverRate(0.4), officeDesk, closesEarly), c.changes...)
			history := m.scrapeFullBot(newRandom(9, 0), 400, days(4, 23), changes)
			first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
			if c.alert == "" {
				assert.Empty(t, describeAlerts(first))
				return
			}
			require.NotEmpty(t, first)
			assert.True(t, c.within.contains(first[0].minute), describeAlerts(first))
			isWanted := func(n notification) bool { return n.alert.Name == c.alert && n.minute == first[0].minute }
			assert.True(t, slices.ContainsFunc(first, isWanted), describeAlerts(first))
		})
	}
}

// A desk that never closes fails for good at 13:00 on a listed Thursday, which looks like a half day until midnight.
func TestFailureOnAListedHolidayAlertsTheNextDay(t *testing.T) {
	listed := days(17, 18)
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
			changes := with(handoverRate(0.4), during(from(listed.from+13*hour), acceptedShare(0)))
			history := m.scrapeFullBot(newRandom(9, 0), 400, days(4, 19), changes)
			first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
			require.NotEmpty(t, first)
			assert.True(t, lasting(listed.until, 12*hour).contains(first[0].minute), describeAlerts(first))
		})
	}
}

package report

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// botWithLateEscalations returns the events of a bot from 2 to 10 March. It has 100 chats an hour from 08:00 to 22:00, and 4
// at other times. Every fourth chat is escalated, and so is every chat in an outage of two hours. No chat has an end event.
func botWithLateEscalations(t *testing.T, outageStarts ...time.Time) *Events {
	return botWithOutagesOf(t, takeoverRequest, outageStarts...)
}

var takeoverRequest = event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}

// botWithOutagesOf is like botWithLateEscalations, but the other chats of an outage end with the given event.
func botWithOutagesOf(t *testing.T, failure event.Event, outageStarts ...time.Time) (source *Events) {
	var l chatLog
	chat := 0
	for at := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC); at.Day() <= 10; chat++ {
		var more []event.Event
		isInOutage := func(start time.Time) bool { return !at.Before(start) && at.Sub(start) < 2*time.Hour }
		switch {
		case chat%4 == 0:
			more = append(more, takeoverRequest)
		case slices.ContainsFunc(outageStarts, isInOutage):
			more = append(more, failure)
		case chat%25 == 1:
			more = append(more, event.Event{Kind: event.MessageUser})
		}
		l.exchange(at, "shop", strconv.Itoa(chat), more...)
		if at.Hour() >= 8 && at.Hour() < 22 {
			at = at.Add(time.Hour / 100)
		} else {
			at = at.Add(time.Hour / 4)
		}
	}
	l.report(t, func(e *Events, _ *Options) { source = e })
	source.ChatLog = nil
	source.FromFile = true
	return source
}

// periodsOfADay differ in the time that they are compared with. Each contains the daytime of its date in March.
var periodsOfADay = []struct {
	name     string
	date     int
	from, to string
}{
	{"no previous period", 2, "2026-03-02", "2026-03-02"},
	{"the day before", 4, "2026-03-04", "2026-03-04"},
	{"the week before", 10, "2026-03-10", "2026-03-10"},
	{"the 24 hours before", 10, "2026-03-09T20:00:00Z", "2026-03-10T20:00:00Z"},
}

func TestLateEscalationsMakeNoNightLookBad(t *testing.T) {
	source := botWithLateEscalations(t)
	for _, p := range testutil.Sample(1, periodsOfADay) {
		t.Run(p.name, func(t *testing.T) {
			r := mustMake(t, source, Options{Period: parsePeriod(t, p.from, p.to)}.Charted())
			assert.Empty(t, findingLines(r))
			var titles []string
			for _, c := range newPageBuilder(r, nil).overview().Charts {
				titles = append(titles, c.Title)
			}
			assert.Contains(t, titles, collectors.AbandonedChats.Name)
			assert.NotContains(t, titles, collectors.Containment.Name)
		})
	}
}

func TestLateEscalationsBelongToTheIncidentThatCausedThem(t *testing.T) {
	for _, p := range testutil.Sample(1, periodsOfADay) {
		t.Run(p.name, func(t *testing.T) {
			start := time.Date(2026, 3, p.date, 10, 0, 0, 0, time.UTC)
			r := mustMake(t, botWithLateEscalations(t, start), Options{Period: parsePeriod(t, p.from, p.to)}.Charted())
			incidents := newPageBuilder(r, nil).overview().Changes[0].Incidents
			require.Len(t, incidents, 1)
			assert.Equal(t, "from 10:00 to 12:00 on "+start.Format("2 January"), incidents[0].When)
			var names []string
			for _, entry := range incidents[0].Entries {
				names = append(names, entry.Name)
			}
			assert.ElementsMatch(t, []string{"Chat handover rate", collectors.Containment.Name}, names)
		})
	}
}

func TestLongOperatorTimeoutLowersContainmentOnlyAfterAnOutage(t *testing.T) {
	testutil.Slow(t)
	source := botWithLateEscalations(t, time.Date(2026, 3, 10, 8, 0, 0, 0, time.UTC))
	findings := func(timeout time.Duration, from, to string) string {
		source.Config.Session.OperatorTimeout = timeout
		r := mustMake(t, source, Options{Period: parsePeriod(t, from, to), Timeouts: source.Config.Session.TimeoutsByChannel()})
		return strings.Join(findingLines(r), "\n")
	}
	for _, timeout := range []time.Duration{8 * time.Hour, 12 * time.Hour, 24 * time.Hour} {
		for _, day := range []string{"2026-03-02", "2026-03-03", "2026-03-04", "2026-03-09"} {
			assert.Empty(t, findings(timeout, day, day), "%s with a timeout of %s", day, timeout)
		}
		assert.Empty(t, findings(timeout, "2026-03-02", "2026-03-08"), "the first week with a timeout of %s", timeout)
	}
	assert.Contains(t, findings(12*time.Hour, "2026-03-10", "2026-03-10"), "Containment rate from 08:00 to 10:00 on 10 March 0.0% 72.0%")
}

func TestLongOperatorTimeoutDoesNotExcuseAbandonedChats(t *testing.T) {
	const timeout = 12 * time.Hour
	unanswered := event.Event{Kind: event.MessageUser}
	source := botWithOutagesOf(t, unanswered, time.Date(2026, 3, 10, 10, 0, 0, 0, time.UTC))
	source.Config.Session.OperatorTimeout = timeout
	o := Options{Period: parsePeriod(t, "2026-03-10", "2026-03-10"), Timeouts: source.Config.Session.TimeoutsByChannel()}
	r := mustMake(t, source, o)
	assert.Contains(t, strings.Join(findingLines(r), "\n"), "Containment rate from 10:00 to 13:00 on 10 March 31.6% 72.0%")
}

func TestOutageAtTheSameHoursAsLastWeekLowersContainment(t *testing.T) {
	start := time.Date(2026, 3, 10, 10, 0, 0, 0, time.UTC)
	lastWeek := start.AddDate(0, 0, -7)
	source := botWithLateEscalations(t, lastWeek, lastWeek.Add(2*time.Hour), lastWeek.Add(4*time.Hour), lastWeek.Add(6*time.Hour), start)
	r := mustMake(t, source, Options{Period: parsePeriod(t, "2026-03-10", "2026-03-10")}.Charted())
	assert.Contains(t, strings.Join(findingLines(r), "\n"), "Containment rate from 14:00 to 16:00 on 10 March 41.1% 72.0%")
}

func TestContainmentOfAWholeDayJoinsOnlyAnIncidentThatAccountsForIt(t *testing.T) {
	day := newTimeline(parsePeriod(t, "2026-03-10", "2026-03-10"), hour)
	series := &kpiSeries{kpi: &collectors.Containment, scale: scaleOf(&collectors.Containment), spans: make([]observation, day.steps)}
	containment := &change{
		Row:    Row{KPI: collectors.Containment.Name, Unit: collectors.UnitRatio, Group: []string{"shop"}},
		series: series, now: observation{sum: 650, cases: 1000}, before: observation{sum: 750, cases: 1000},
	}
	for name, c := range map[string]struct {
		unit   collectors.Unit
		excess float64
		want   bool
	}{
		"90 more failures explain 100 more lost chats": {collectors.UnitRatio, 90, true},
		"20 more failures do not":                      {collectors.UnitRatio, 20, false},
		"90 more seconds do not":                       {collectors.UnitSeconds, 90, false},
	} {
		incident := &change{
			Row: Row{Unit: c.unit, Group: []string{"shop"}}, when: "at 10:00", steps: stepRange{10, 11},
			now: observation{sum: 10 + c.excess, cases: 100}, before: observation{sum: 100, cases: 1000},
		}
		assert.Equal(t, c.want, day.follows(containment, incident), name)
	}
}

func TestChatsThatAreOpenAtTheEndOfAFileMakeNoIncident(t *testing.T) {
	// Without the same hours of the week before, nothing else would excuse the last hour.
	period := parsePeriod(t, "2026-03-10T00:00:01Z", "2026-03-10T23:59:00Z")
	r := mustMake(t, botWithLateEscalations(t), Options{Period: period}.Charted())
	assert.Empty(t, findingLines(r))
}

func TestLateEscalationsDoNotChangeAPartOfADay(t *testing.T) {
	source := botWithLateEscalations(t)
	for name, period := range testutil.SampleMap(1, map[string]Period{
		"a night after a day":         parsePeriod(t, "2026-03-09T20:00:00Z", "2026-03-10T08:00:00Z"),
		"a morning after a night":     parsePeriod(t, "2026-03-10T04:00:00Z", "2026-03-10T12:00:00Z"),
		"the end of a file, at night": parsePeriod(t, "2026-03-10T21:00:00Z", "2026-03-10T23:59:00Z"),
	}) {
		r := mustMake(t, source, Options{Period: period}.Charted())
		assert.NotContains(t, strings.Join(findingLines(r), "\n"), collectors.Containment.Name, name)
	}
}

// The bot sends end events, and escalates every fourth chat. From 12:00 to 16:00, it escalates all of them.
func TestOutageLowersContainmentInAPartOfADay(t *testing.T) {
	var l chatLog
	midnight := time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC)
	for chat := range 24 * 100 {
		at := midnight.Add(time.Duration(chat) * time.Hour / 100)
		var more []event.Event
		if chat%4 == 0 || at.Hour() >= 12 && at.Hour() < 16 {
			more = append(more, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		}
		l.exchange(at, "shop", strconv.Itoa(chat), append(more, event.Event{Kind: event.ChatEnded})...)
	}
	for _, to := range []string{"2026-03-10T14:00:00Z", "2026-03-10T16:00:00Z", "2026-03-10T20:00:00Z"} {
		options := Options{Period: parsePeriod(t, "2026-03-10T12:00:00Z", to)}.Charted()
		r := l.report(t, func(_ *Events, o *Options) { *o = options })
		assert.Contains(t, strings.Join(findingLines(r), "\n"), collectors.Containment.Name, to)
	}
}

// The bot contains 75% of its chats, but the previous 24 hours had an outage. The usual value lacks both the outage and the night.
func TestDayAfterAnOutageIsNotComparedWithTheBestHoursAlone(t *testing.T) {
	day := newTimeline(parsePeriod(t, "2026-03-09T06:00:00Z", "2026-03-10T06:00:00Z"), hour)
	for contained, want := range map[float64]string{0.75: "", 0.4: "worse", 0.95: "better"} {
		s := &kpiSeries{kpi: &collectors.Containment, scale: scaleOf(&collectors.Containment), swing: minSwing}
		s.now = observation{sum: contained * 3000, cases: 3000, days: 1}
		s.before = observation{sum: 0.6 * 3000, cases: 3000, days: 1}
		s.usual = observation{sum: 0.85 * 2000, cases: 2000, days: 0.7}
		assert.Equal(t, want, day.verdict(s, 10), "containment of %v", contained)
	}
}

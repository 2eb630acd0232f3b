package report

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// lateEscalations returns the events of a bot from 2 to 10 March. It has 100 chats an hour from 08:00 to 22:00, and 4 at other
// times. Every fourth chat is escalated, and so is every chat in the outage. No chat has an end event.
func lateEscalations(t *testing.T, outageFrom, outageTo time.Time) (source *Events) {
	var l chatLog
	chat := 0
	for at := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC); at.Day() <= 10; chat++ {
		var more []event.Event
		if chat%4 == 0 || !at.Before(outageFrom) && at.Before(outageTo) {
			more = append(more, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		} else if chat%25 == 1 {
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
	return source
}

func TestLateEscalationsMakeNoNightLookBad(t *testing.T) {
	source := lateEscalations(t, time.Time{}, time.Time{})
	for _, day := range []string{"2026-03-04", "2026-03-10"} { // without and with a previous period
		r := mustMake(t, source, Options{Period: parsePeriod(t, day, day)}.Charted())
		assert.Empty(t, findingLines(r), day)
		var titles []string
		for _, c := range newPageBuilder(r, nil).overview().Charts {
			titles = append(titles, c.Title)
		}
		assert.Contains(t, titles, collectors.AbandonedChats.Name)
		assert.NotContains(t, titles, collectors.Containment.Name)
	}
}

func TestLateEscalationsBelongToTheIncidentThatCausedThem(t *testing.T) {
	start := time.Date(2026, 3, 10, 10, 0, 0, 0, time.UTC)
	r := mustMake(t, lateEscalations(t, start, start.Add(2*time.Hour)), Options{Period: parsePeriod(t, "2026-03-10", "2026-03-10")}.Charted())
	incidents := newPageBuilder(r, nil).overview().Changes[0].Incidents
	require.Len(t, incidents, 1)
	assert.Equal(t, "from 10:00 to 12:00 on 10 March", incidents[0].When)
	var names []string
	for _, entry := range incidents[0].Entries {
		names = append(names, entry.Name)
	}
	assert.ElementsMatch(t, []string{"Chat handover rate", collectors.Containment.Name}, names)
}

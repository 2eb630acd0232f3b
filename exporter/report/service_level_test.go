package report

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

const neverAccepted time.Duration = -1

// handovers adds a chat with a takeover request for each wait.
func (l *chatLog) handovers(at time.Time, bot string, waits ...time.Duration) {
	request := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}
	for _, wait := range waits {
		if wait == neverAccepted {
			l.exchange(at, bot, "u", request, event.Event{Kind: event.ChatEnded})
			continue
		}
		l.exchange(at, bot, "u", request, event.Event{Kind: event.HandoverAccepted})
		(*l)[len(*l)-1].Time += int64(wait)
	}
}

// helpDesks returns three days of chats from logStart on. The bots "slow" and "stopped" are fast only on the first day, and "late" has
// no requests on that day.
func helpDesks(t *testing.T) *Events {
	var l chatLog
	l.handovers(logStart, "shop", time.Minute, time.Hour)
	l.handovers(logStart, "slow", time.Minute)
	l.handovers(logStart, "stopped", time.Minute)
	l.exchange(logStart, "late", "u")
	for day := 1; day <= 2; day++ {
		at := logStart.AddDate(0, 0, day)
		l.handovers(at, "shop", time.Second, time.Minute, 5*time.Minute, 5*time.Minute+time.Millisecond, neverAccepted)
		l.handovers(at, "slow", 6*time.Minute, 2*time.Hour)
		l.handovers(at, "stopped", neverAccepted)
		l.handovers(at, "late", time.Minute, time.Minute)
		l.handovers(at, "no-agents", neverAccepted)
		l.exchange(at, "tickets", "u", event.Event{Kind: event.HandoverRequested, Via: event.ViaTicket})
	}
	l = append(l, event.Event{Time: logStart.AddDate(0, 0, 3).UnixNano()})
	slices.SortStableFunc(l, func(a, b event.Event) int { return cmp.Compare(a.Time, b.Time) })
	var stream Events
	l.report(t, func(e *Events, _ *Options) { stream = Events{Config: e.Config, Run: e.Run} })
	return &stream
}

func daysOfLog(first, last int) Period {
	return PeriodOf(logStart.AddDate(0, 0, first), logStart.AddDate(0, 0, last), time.UTC)
}

func TestServiceLevelIsTheSameInEverySource(t *testing.T) {
	stream := helpDesks(t)
	file := *stream
	file.FromFile = true
	table := file
	table.ChatLog = &ChatLog{}
	for name, source := range map[string]Source{"stream": stream, "file": &file, "chat log": &table, "history": historyOf(t, stream)} {
		t.Run(name, func(t *testing.T) {
			requireValues(t, mustMake(t, source, Options{Period: daysOfLog(1, 1)}), map[string]string{"Service level": "0.5"})
			requireValues(t, mustMake(t, source, Options{Period: daysOfLog(1, 1), By: []string{"bot"}}), map[string]string{
				"Service level|shop": "0.6", "Service level|slow": "0", "Service level|stopped": "0", "Service level|late": "1",
				"Service level|no-agents": "", "Service level|tickets": "",
			})
			withoutRequests := mustMake(t, source, Options{Period: daysOfLog(0, 0), Bot: "late"})
			requireValues(t, withoutRequests, map[string]string{"Service level": ""})
		})
	}
}

// The chat of the last request times out on the next day.
func TestServiceLevelCountsAWaitingUserOnTheDayOfTheRequest(t *testing.T) {
	var l chatLog
	l.handovers(logStart, "shop", time.Minute)
	l.exchange(logStart.Add(14*time.Hour), "shop", "late", takeoverRequest)
	evening := slices.Clone(l)
	l.handovers(logStart.AddDate(0, 0, 1), "shop", time.Minute)
	for name, stream := range map[string]*Events{
		"at midnight": evening.on("web", logStart.Add(15*time.Hour)), "a day later": l.on("web", logStart.AddDate(0, 0, 2)),
	} {
		t.Run(name, func(t *testing.T) {
			for _, source := range []Source{stream, historyOf(t, stream)} {
				requireValues(t, mustMake(t, source, Options{Period: daysOfLog(0, 0)}), map[string]string{"Service level": "0.5"})
			}
		})
	}
	history := historyOf(t, l.on("web", logStart.AddDate(0, 0, 2)))
	requireValues(t, mustMake(t, history, Options{Period: daysOfLog(1, 1)}), map[string]string{"Service level": "1"})
}

func TestServiceLevelIsUnknownInAChatLogWithoutTimes(t *testing.T) {
	var l chatLog
	l.handovers(logStart, "shop", 0, 0, 0, neverAccepted)
	for i := range l {
		l[i].Untimed = l[i].Kind == event.HandoverAccepted
	}
	r := l.report(t, nil)
	requireValues(t, r, map[string]string{"Service level": "", "Average handover wait time": "", "Missed handover rate": "0.25"})
	require.Contains(t, render(t, r.HTML), "Unknown, because no separate times for handover requests and their replies were recognized.")
}

// Release 0.11.0 wrote the file in testdata for the first day of helpDesks. It must never be regenerated.
func TestServiceLevelIsUnknownIfAnEarlierReleaseRecordedAnyWait(t *testing.T) {
	h := historyOf(t, helpDesks(t))
	data, err := os.ReadFile(filepath.Join("testdata", h.Files[0].Name()))
	require.NoError(t, err)
	h.Files[0] = history.InMemory(h.Files[0].Label, data)

	t.Run("total of old and new days", func(t *testing.T) {
		r := mustMake(t, h, Options{Period: daysOfLog(0, 2)}.Charted())
		requireValues(t, r, map[string]string{"Service level": "", "Missed handover rate": "0.166667"})
		require.Contains(t, render(t, r.HTML), "Service level: Unknown, because "+unrecordedReason)
		require.False(t, r.omitsExpired())
	})
	t.Run("by bot", func(t *testing.T) {
		r := mustMake(t, h, Options{Period: daysOfLog(0, 2), By: []string{"bot"}})
		requireValues(t, r, map[string]string{"Service level|shop": "", "Service level|slow": "", "Service level|late": "1"})
	})
	t.Run("by day", func(t *testing.T) {
		r := mustMake(t, h, Options{Period: daysOfLog(0, 2), By: []string{"day"}})
		requireValues(t, r, map[string]string{"Service level|2026-03-02": "", "Service level|2026-03-03": "0.5"})
	})
	t.Run("previous period", func(t *testing.T) {
		r := mustMake(t, h, Options{Period: periodOf(t, "2026-03-03T08:45:00Z", "2026-03-04T08:45:00Z", logStart.AddDate(0, 0, 3))})
		require.Equal(t, "0.5,", valueOf(t, r, "Service level"))
		require.Equal(t, "0.2,0.0", valueOf(t, r, "Unanswered"))
		require.Contains(t, strings.Join(r.notes(), " "), unrecordedReason)
	})
	t.Run("only new days", func(t *testing.T) {
		r := mustMake(t, h, Options{Period: daysOfLog(2, 2)}.Charted())
		require.NotContains(t, render(t, r.HTML), unrecordedReason)
	})
}

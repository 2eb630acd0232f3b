package report

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// weekendBacklog returns the requests of a help desk that answers three of Friday's five requests only on Monday, and one not at all.
// On Monday, it misses one of two new requests.
func weekendBacklog(t *testing.T) *Events {
	const friday, monday = 4, 7 // days after logStart
	const weekend = 3 * 24 * time.Hour
	var l chatLog
	l.handovers(logStart.AddDate(0, 0, friday), "shop", time.Minute, weekend, weekend, weekend+time.Hour, neverAccepted)
	l.handovers(logStart.AddDate(0, 0, monday).Add(3*time.Hour), "shop", time.Minute, neverAccepted)
	l.handovers(logStart.AddDate(0, 0, friday), "bank", time.Minute, neverAccepted)
	l = append(l, event.Event{Time: logStart.AddDate(0, 0, monday+1).UnixNano()})
	slices.SortStableFunc(l, func(a, b event.Event) int { return cmp.Compare(a.Time, b.Time) })
	var stream Events
	l.report(t, func(e *Events, _ *Options) { stream = Events{Config: e.Config, Run: e.Run} })
	return &stream
}

func TestRequestThatIsAnsweredOnMondayIsNotMissedOnFriday(t *testing.T) {
	const friday, monday = 4, 7
	stream := weekendBacklog(t)
	file := *stream
	file.FromFile = true
	table := file
	table.ChatLog = &ChatLog{}
	for name, source := range map[string]Source{"stream": stream, "file": &file, "chat log": &table, "history": historyOf(t, stream)} {
		t.Run(name, func(t *testing.T) {
			for day, want := range map[int]string{friday: "0.2", monday: "0.5"} {
				r := mustMake(t, source, Options{Period: daysOfLog(day, day), Bot: "shop"})
				requireValues(t, r, map[string]string{missedRateName: want})
			}
			charted := mustMake(t, source, Options{Period: daysOfLog(friday, monday), Bot: "shop"}.Charted())
			assert.Equal(t, "[0.2 NaN NaN 0.5]", fmt.Sprint(findRow(t, charted.Rows, missedRateName).ChartValues))
			requireValues(t, mustMake(t, source, Options{Period: daysOfLog(friday, monday), By: []string{"bot", "day"}}), map[string]string{
				"Missed handover rate|shop|2026-03-06": "0.2", "Missed handover rate|shop|2026-03-07": "",
				"Missed handover rate|shop|2026-03-09": "0.5", "Missed handover rate|bank|2026-03-06": "0.5",
				"Service level|shop|2026-03-06": "0.2", "Service level|shop|2026-03-09": "0.5",
			})
		})
	}
}

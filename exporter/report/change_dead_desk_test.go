package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// weekdayDesk returns three weeks of a help desk that gets 40 requests a day. It answers after a minute, but is closed at weekends and on
// the given days. It answers those requests on its next working day.
func weekdayDesk(channel string, closedDays ...int) *Events {
	var l chatLog
	for day := range 21 {
		delay := 0
		for (day+delay)%7 >= 5 || slices.Contains(closedDays, day+delay) {
			delay++
		}
		for i := range 40 {
			at := logStart.AddDate(0, 0, day).Add(time.Duration(i) * 10 * time.Minute)
			l.exchange(at, "shop", strconv.Itoa(len(l)), takeoverRequest, event.Event{Kind: event.MessageOperator})
			l[len(l)-1].Time = at.AddDate(0, 0, delay).Add(time.Minute).UnixNano()
		}
	}
	slices.SortStableFunc(l, func(a, b event.Event) int { return cmp.Compare(a.Time, b.Time) })
	return l.on(channel, logStart.AddDate(0, 0, 23))
}

func TestMondaysBacklogIsNoFindingButHidesNoDeadDesk(t *testing.T) {
	const monday, tuesday = 14, 15
	for _, channel := range testutil.Sample(1, []string{"web", "whatsapp", "email"}) {
		t.Run(channel, func(t *testing.T) {
			healthy := historyOf(t, weekdayDesk(channel))
			assert.Empty(t, findingLines(mustMake(t, healthy, Options{Period: daysOfLog(monday, monday)})))
			assert.Empty(t, findingLines(mustMake(t, healthy, Options{Period: daysOfLog(monday, monday+6)})))
			for _, deadDay := range []int{monday, tuesday} {
				h := historyOf(t, weekdayDesk(channel, deadDay))
				for _, p := range []Period{daysOfLog(deadDay+1, deadDay+1), daysOfLog(monday, monday+6)} {
					lines := strings.Join(findingLines(mustMake(t, h, Options{Period: p})), "\n")
					assert.Regexp(t, "(?m)^shop: Average handover wait time", lines, "dead on day %d, report %s", deadDay, p.TimeRange)
				}
			}
		})
	}
}

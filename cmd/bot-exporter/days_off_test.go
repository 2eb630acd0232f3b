package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// simulateDaysOff returns a file with three weeks of a bot from a date in November. Five working days with 600 chats and 8%
// abandonment are followed by two days off with 30% abandonment. The faults set other rates for some days, counted from 0.
func simulateDaysOff(t *testing.T, firstDate, chatsOnDayOff int, faults map[int]float64) string {
	t.Helper()
	random := rand.New(rand.NewPCG(uint64(firstDate), 0))
	var text []byte
	for day := range 22 {
		chats, abandonment := 600, 0.08
		if day%7 >= 5 {
			chats, abandonment = chatsOnDayOff, 0.3
		}
		for n := range chats {
			at := inNovember(float64(firstDate+day) + float64(n)/float64(chats))
			kinds := []event.Kind{event.MessageUser, event.MessageBot, event.MessageUser, event.MessageBot}
			if random.Float64() < cmp.Or(faults[day], abandonment) {
				kinds = kinds[:3]
			}
			chat := fmt.Sprint(day, "-", n)
			for _, kind := range kinds {
				e := event.Event{Kind: kind, ID: strconv.Itoa(len(text)), Source: "/shop", Bot: "shop", Channel: "web", Chat: chat, User: chat}
				e.Time = at.UnixNano()
				e.HasTime = true
				text = append(simulate.AppendLine(text, at, &e, ""), '\n')
				at = at.Add(time.Second)
			}
		}
	}
	return testutil.TempFile(t, "events.ndjson", string(text))
}

func TestReportWhyAndVerdictAgreeOnDaysOff(t *testing.T) {
	testutil.Slow(t)
	const kpi = "Abandonment rate"
	const workingDay, dayOff = 16, 19
	for name, c := range map[string]struct{ firstDate, chatsOnDayOff int }{
		"Saturday and Sunday":        {2, 180},
		"Friday and Saturday":        {1, 180},
		"a busy Friday and Saturday": {1, 600},
		"Thursday and Friday":        {7, 180},
		"Monday and Tuesday":         {4, 180},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			days := func(first, last int) []string {
				return []string{fmt.Sprintf("--from=2026-11-%02d", c.firstDate+first), fmt.Sprintf("--to=2026-11-%02d", c.firstDate+last)}
			}
			healthy := simulateDaysOff(t, c.firstDate, c.chatsOnDayOff, nil)
			for _, period := range [][]string{days(dayOff, dayOff), days(14, 20)} {
				assert.Equal(t, saysNothing, reportSays(t, healthy, "", period), "report %s", period)
				assert.Equal(t, saysNothing, whySays(t, healthy, kpi, period), "why %s", period)
				code, out, _ := runCommand(t, "", slices.Concat([]string{"verdict", healthy}, period)...)
				assert.Contains(t, []int{0, 4}, code, out)
			}
			assert.Equal(t, saysNothing, reportSays(t, healthy, "", days(0, 20)), "report without a previous period")
			assert.Equal(t, saysNothing, whySays(t, healthy, "BotTrafficStopped", days(dayOff, dayOff)), "why about the traffic")

			for day, faults := range map[int]map[int]float64{dayOff: {dayOff: 0.75}, workingDay: {workingDay - 7: 0.35, workingDay: 0.35}} {
				file := simulateDaysOff(t, c.firstDate, c.chatsOnDayOff, faults)
				assert.Equal(t, saysWorse, reportSays(t, file, kpi, days(14, 20)), "weekly report with %v", faults)
				assert.Equal(t, saysWorse, reportSays(t, file, kpi, days(day, day)), "report with %v", faults)
				assert.Equal(t, saysWorse, whySays(t, file, kpi, days(day, day)), "why with %v", faults)
				assert.Equal(t, saysWorse, verdictSays(t, file, "Containment rate", days(day, day)), "verdict with %v", faults)
			}
		})
	}
}

func TestOutageDoesNotIncludeTheUsualDaysOffNextToIt(t *testing.T) {
	testutil.Slow(t)
	for day, want := range map[int]string{18: "on Friday, 20 November", 19: "on Saturday, 21 November", 20: "on Sunday, 22 November"} {
		file := simulateDaysOff(t, 2, 180, map[int]float64{day: 0.75})
		_, out, _ := runCommand(t, "", "report", file, "--from=2026-11-16", "--to=2026-11-22")
		assert.Contains(t, out, "shop: Abandonment rate "+want)
	}
}

// The days 5, 12 and 19 are Saturdays.
func TestVerdictTellsSundaysFromSaturdays(t *testing.T) {
	testutil.Slow(t)
	const inDoubt, worse, ordinary = "the release is in doubt", "significantly worse", "there are too few chats"
	for name, c := range map[string]struct {
		faults     map[int]float64
		date, want string
	}{
		"a usual Sunday":               {map[int]float64{5: 0.08, 12: 0.08, 19: 0.08}, "2026-11-22", ordinary},
		"a Saturday like a Sunday":     {map[int]float64{5: 0.08, 12: 0.08}, "2026-11-21", worse},
		"an outage like last Sunday's": {map[int]float64{13: 0.55, 20: 0.55}, "2026-11-22", worse},
		"a total failure every Sunday": {map[int]float64{6: 1, 13: 1, 20: 1}, "2026-11-22", inDoubt},
	} {
		t.Run(name, func(t *testing.T) {
			_, out, _ := runCommand(t, "", "verdict", simulateDaysOff(t, 2, 600, c.faults), "--from="+c.date, "--to="+c.date)
			assert.Regexp(t, "Verdict: .*"+c.want, out)
		})
	}
}

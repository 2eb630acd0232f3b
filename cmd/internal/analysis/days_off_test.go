package analysis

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
	return simulateDays(t, firstDate, 22, func(day int) (int, float64) {
		if day%7 >= 5 {
			return chatsOnDayOff, cmp.Or(faults[day], 0.3)
		}
		return 600, cmp.Or(faults[day], 0.08)
	})
}

// simulateDays returns a file with some days of a bot from a date in November. The function describes each day, counted from 0.
func simulateDays(t *testing.T, firstDate, days int, describe func(day int) (chats int, abandonment float64)) string {
	t.Helper()
	random := rand.New(rand.NewPCG(uint64(firstDate), 0))
	var text []byte
	for day := range days {
		chats, abandonment := describe(day)
		for n := range chats {
			at := inNovember(float64(firstDate+day) + float64(n)/float64(chats))
			kinds := []event.Kind{event.MessageUser, event.MessageBot, event.MessageUser, event.MessageBot}
			if random.Float64() < abandonment {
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
			if name != "Friday and Saturday" {
				testutil.Nightly(t)
			}
			t.Parallel()
			days := func(first, last int) []string {
				return []string{fmt.Sprintf("--from=2026-11-%02d", c.firstDate+first), fmt.Sprintf("--to=2026-11-%02d", c.firstDate+last)}
			}
			healthy := simulateDaysOff(t, c.firstDate, c.chatsOnDayOff, nil)
			for _, period := range [][]string{days(dayOff, dayOff), days(14, 20)} {
				assert.Equal(t, saysNothing, reportSays(t, healthy, "", period), "report %s", period)
				assert.Equal(t, saysNothing, whySays(t, healthy, kpi, period), "why %s", period)
				code, out, _ := runCommand(t, slices.Concat([]string{"verdict", healthy}, period)...)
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
		_, out, _ := runCommand(t, "report", file, "--from=2026-11-16", "--to=2026-11-22")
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
			_, out, _ := runCommand(t, "verdict", simulateDaysOff(t, 2, 600, c.faults), "--from="+c.date, "--to="+c.date)
			assert.Regexp(t, "Verdict: .*"+c.want, out)
		})
	}
}

// The data has only one earlier week, so it has each day off only once.
func TestSecondWeekendIsNoIncident(t *testing.T) {
	testutil.Slow(t)
	const kpi = "Abandonment rate"
	const inDoubt, worse = 4, 3
	type day struct {
		chats       int
		abandonment float64
	}
	dayOff := day{180, 0.3}
	for name, c := range map[string]struct {
		weekday       int // 0 is Monday
		earlier, now  day
		why           string
		verdictStatus int
	}{
		"Wednesday off":                      {2, dayOff, dayOff, saysNothing, inDoubt},
		"Saturday off":                       {5, dayOff, dayOff, saysNothing, inDoubt},
		"Sunday off":                         {6, dayOff, dayOff, saysNothing, inDoubt},
		"an outage on the day off":           {2, dayOff, day{180, 0.6}, saysWorse, worse},
		"a total failure on both days off":   {2, day{180, 1}, day{180, 1}, saysWorse, worse},
		"a day off that is a little better":  {2, day{180, 0.42}, day{180, 0.25}, saysNothing, inDoubt},
		"a milder outage than last week's":   {2, day{180, 0.9}, dayOff, saysWorse, worse},
		"an outage on two busy Sundays":      {6, day{600, 0.3}, day{600, 0.3}, saysWorse, worse},
		"an outage on two busy Wednesdays":   {2, day{600, 0.3}, day{600, 0.3}, saysWorse, worse},
		"an outage after a quiet Wednesday":  {2, dayOff, day{600, 0.3}, saysWorse, worse},
		"lost traffic after a bad Wednesday": {2, day{600, 0.3}, dayOff, saysWorse, worse},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := simulateDays(t, 2, 15, func(n int) (int, float64) {
				d := cmp.Or(map[int]day{c.weekday: c.earlier, c.weekday + 7: c.now}[n], day{600, 0.08})
				return d.chats, d.abandonment
			})
			date := fmt.Sprintf("2026-11-%02d", 9+c.weekday)
			period := []string{"--from=" + date, "--to=" + date}
			assert.Equal(t, c.why, whySays(t, file, kpi, period))
			code, out, _ := runCommand(t, slices.Concat([]string{"verdict", file}, period)...)
			assert.Equal(t, c.verdictStatus, code, out)
		})
	}
}

func TestOneBadFridayAndSaturdayApproveNoRelease(t *testing.T) {
	testutil.Slow(t)
	file := simulateDays(t, 6, 9, func(day int) (int, float64) {
		return 1500, cmp.Or(map[int]float64{0: 0.35, 1: 0.35, 7: 0.35}[day], 0.08)
	})
	code, out, _ := runCommand(t, "verdict", file, "--from=2026-11-13", "--to=2026-11-13")
	assert.Equal(t, 4, code)
	assert.Contains(t, out, "or the earlier days off had an outage and the release is worse.")
}

func TestDayOffCanBeTheLastDayOfAFile(t *testing.T) {
	testutil.Slow(t)
	file := simulateDays(t, 2, 10, func(day int) (int, float64) {
		if day%7 == 2 {
			return 40, 0.4 // The last chat starts at 23:24.
		}
		return 600, 0.08
	})
	assert.Equal(t, saysNothing, reportSays(t, file, "", []string{"--from=2026-11-11", "--to=2026-11-11"}))
}

func TestWhyKnowsABusyWeekendAfterOneWeek(t *testing.T) {
	testutil.Slow(t)
	saturday := []string{"--from=2026-11-14", "--to=2026-11-14"}
	assert.Equal(t, saysNothing, whySays(t, simulateDaysOff(t, 2, 600, nil), "Abandonment rate", saturday))
}

func TestWhyGivesNoRateForADayWithoutChats(t *testing.T) {
	testutil.Slow(t)
	file := simulateDaysOff(t, 2, 0, nil)
	for question, want := range map[string]string{
		"BotChatsAbandoned": "Since 2026-11-22 00:00 UTC, there have been no chats.",
		"BotTrafficStopped": "Since 2026-11-22 00:00 UTC, no chats were expected, because the same hours of earlier weeks had none.",
	} {
		code, out, _ := runCommand(t, "why", question, file, "--from=2026-11-22", "--to=2026-11-22")
		assert.Zero(t, code)
		assert.Equal(t, want+"\n\nNo likely cause was found.\nFor other things to check, see the runbook for the "+question+" alert.\n", out)
	}
}

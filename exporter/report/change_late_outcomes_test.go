package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestQuietWeekendsMakeNoFindingOnMessengersAndEmail(t *testing.T) {
	periods := [][2]int{{8, 8}, {15, 15}, {4, 6}, {0, 6}, {7, 13}, {14, 20}}
	for first := range testutil.SampleSize(0, shortOr(0, 15)) {
		periods = append(periods, [2]int{first, first}, [2]int{first, first + 2})
	}
	for _, channel := range []string{"whatsapp", "email"} {
		h := historyOf(t, slowBot{channel: channel, days: 21}.events())
		for _, days := range periods {
			assert.Empty(t, findingLines(mustMake(t, h, Options{Period: daysOfLog(days[0], days[1])})), "%s on days %v", channel, days)
		}
	}
}

func TestTotalFailureIsListedOnMessengersAndEmail(t *testing.T) {
	const monday, saturday = 14, 19
	for _, c := range testutil.Sample(2, []struct {
		channel, outage string
		day, reported   int
		want            []string
	}{
		{"email", "silence", monday, monday + 1, []string{"Abandonment rate 72.7%", "Containment rate 12.7%"}},
		{"whatsapp", "silence", saturday, saturday + 1, []string{"Abandonment rate 87.7%", "Containment rate 0.0%"}},
		{"whatsapp", "silence", monday, monday + 1, []string{"Abandonment rate 83.3%", "Containment rate 0.0%"}},
		{"email", "silence", saturday, saturday + 1, []string{"Abandonment rate 25.5%", "Containment rate 70.9%"}},
		{"whatsapp", "handover", monday, monday, []string{"Chat handover rate 100.0%", "Containment rate 12.9%"}},
		{"email", "handover", monday, monday, []string{"Chat handover rate 100.0%", "Containment rate 42.1%"}},
	}) {
		t.Run(fmt.Sprint(c.channel, " ", c.outage, " ", c.day), func(t *testing.T) {
			events := slowBot{c.channel, c.reported + 1, c.outage, c.day}.events()
			lines := findingLines(mustMake(t, events, Options{Period: daysOfLog(c.reported, c.reported)}))
			for _, want := range c.want {
				assert.Contains(t, "\n"+strings.Join(lines, "\n"), "\nshop: "+want)
			}
		})
	}
}

// Unanswered chats and requests close on the next day, except on the web.
func TestDayOfTotalFailureIsListedInDailyAndWeeklyReports(t *testing.T) {
	const firstThursday, wednesday, saturday, sunday = 3, 16, 19, 20
	type failure struct {
		channel, outage string
		day, delay      int
		kpi             string
	}
	failures := []failure{
		{"email", "silence", sunday, 1, "Abandonment rate"},
		{"email", "silence", firstThursday, 1, "Abandonment rate"},
	}
	for _, channel := range []string{"web", "whatsapp", "email"} {
		delay := map[string]int{"whatsapp": 1, "email": 1}[channel]
		for _, day := range []int{wednesday, saturday} {
			failures = append(failures, failure{channel, "silence", day, delay, "Abandonment rate"})
			failures = append(failures, failure{channel, "handover", day, 0, "Chat handover rate"})
		}
	}
	for _, c := range testutil.Sample(2, failures) {
		t.Run(fmt.Sprint(c.channel, " ", c.outage, " ", c.day), func(t *testing.T) {
			day := c.day + c.delay
			monday := day - day%7
			h := historyOf(t, slowBot{c.channel, monday + 7, c.outage, c.day}.events())
			daily := findingLines(mustMake(t, h, Options{Period: daysOfLog(day, day)}))
			assert.Regexp(t, "(?m)^shop: "+c.kpi, strings.Join(daily, "\n"))
			weekly := findingLines(mustMake(t, h, Options{Period: daysOfLog(monday, monday+6)}))
			assert.Regexp(t, "(?m)^shop: "+c.kpi+" .*"+logStart.AddDate(0, 0, day).Format(" 2 January"), strings.Join(weekly, "\n"))
		})
	}
}

func TestShortReportSaysThatOutcomesBelongToEarlierDays(t *testing.T) {
	const note = "Chats on email and sms get their outcomes up to 3 days after their last message, so the outcomes of a day belong " +
		"partly to earlier days. For reliable containment and abandonment rates, use whole weeks."
	for name, c := range map[string]struct {
		options Options
		want    string
	}{
		"six days":      {Options{Period: daysOfLog(0, 5)}, note},
		"a week":        {Options{Period: daysOfLog(0, 6)}, ""},
		"a week by day": {Options{Period: daysOfLog(0, 6), By: []string{"day"}}, note},
		"only the web":  {Options{Period: daysOfLog(0, 5), Channel: "web"}, ""},
	} {
		r := newPlan(c.options).main.Report
		r.Period, r.filter = c.options.Period, Pair{Channel: c.options.Channel}
		r.result = &Result{Pairs: []Pair{{"shop", "web"}, {"shop", "sms"}, {"shop", "email"}}}
		assert.Equal(t, c.want, r.lateOutcomesNote(), name)
	}
	r := mustMake(t, slowBot{channel: "sms", days: 2}.events(), Options{Period: daysOfLog(1, 1)}.Charted())
	assert.Contains(t, render(t, r.Table), "Chats on sms get their outcomes up to 1 day after")
	assert.Contains(t, render(t, r.HTML), "Chats on sms get their outcomes up to 1 day after")
}

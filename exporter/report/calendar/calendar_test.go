package calendar

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

var monday = time.Date(2026, 11, 2, 0, 0, 0, 0, time.UTC)

// weekendOf returns the days off of a bot whose days are given as one letter each, starting on a Monday.
func weekendOf(fromMonday string) Weekend { return FindWeekend(daysOf(fromMonday)) }

func daysOf(fromMonday string) []Day {
	kinds := map[rune]Day{
		'W': {Traffic: 1000, FailureRate: 0.08}, // a working day
		'S': {Traffic: 760, FailureRate: 0.08},  // almost a quarter less traffic
		's': {Traffic: 740, FailureRate: 0.08},  // more than a quarter less
		'q': {Traffic: 300, FailureRate: 0.08},  // quiet
		'b': {Traffic: 1000, FailureRate: 0.15}, // almost twice the failures
		'B': {Traffic: 1000, FailureRate: 0.17}, // more than twice
		'Q': {Traffic: 300, FailureRate: 0.3},   // quiet, with many failures
		'9': {Traffic: 9},
		'0': {},
	}
	var days []Day
	for n, kind := range fromMonday {
		day := kinds[kind]
		day.Weekday = monday.AddDate(0, 0, n).Weekday()
		days = append(days, day)
	}
	return days
}

// namesOf lists the weekdays that match.
func namesOf(matches func(time.Time) bool) string {
	var names []string
	for n := range 7 {
		if at := monday.AddDate(0, 0, n); matches(at) {
			names = append(names, at.Format("Mon"))
		}
	}
	return strings.Join(names, " ")
}

func TestDaysOffAreFoundInTheTraffic(t *testing.T) {
	for name, c := range map[string]struct{ fromMonday, want string }{
		"no data":                          {"", "Sat Sun"},
		"one day":                          {"W", "Sat Sun"},
		"Friday and Saturday":              {"WWWWqqW", "Fri Sat"},
		"Sunday and Monday":                {"qWWWWWq", "Mon Sun"},
		"less than a week":                 {"qqWWWW", "Sat Sun"},
		"a bad weekend and a bad Tuesday":  {"WBWWBBW", "Fri Sat"},
		"a bad Friday to Sunday":           {"WWWWBBB", "Sat Sun"},
		"three days":                       {"WWWWqqq", "Fri Sat Sun"},
		"closed each Wednesday":            {"WW0WWWWWW0", "Wed"},
		"slightly quiet days":              {"SSWWWWW", "Sat Sun"},
		"clearly quiet days":               {"ssWWWWW", "Mon Tue"},
		"too few chats":                    {"0099999", "Sat Sun"},
		"a slow Friday":                    {"WWWWsqqWWWWsqq", "Sat Sun"},
		"a holiday":                        {"WWqWWqq", "Sat Sun"},
		"two holidays":                     {"WqqWWWWWWW", "Sat Sun"},
		"different outages on one weekday": {"WW0WWWWWWq", "Sat Sun"},
		"a bad Friday and Saturday":        {"WWWWBBW", "Fri Sat"},
		"a mild Friday and Saturday":       {"WWWWbbW", "Sat Sun"},
		"a single bad Friday and Saturday": {"WWWWBBWWWWWWWW", "Sat Sun"},
		"an outage each Friday":            {"WWWWBWWWWWWBWW", "Sat Sun"},
		"outages on other days":            {"WWBBWWWWWBBWWW", "Sat Sun"},
		"a bad weekend and quiet weekdays": {"qqWWWBB", "Sat Sun"},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, c.want, namesOf(weekendOf(c.fromMonday).Contains))
		})
	}
}

func TestDaysOffCanBeQuietOrBad(t *testing.T) {
	for name, c := range map[string]struct{ fromMonday, quiet, bad string }{
		"no data":                   {"", "", ""},
		"a quiet weekend":           {"WWWWWqq", "Sat Sun", ""},
		"a quiet and bad Sunday":    {"WWWWWWQ", "Sun", "Sun"},
		"a busy and bad Sunday":     {"WWWWWWB", "", ""},
		"a busy and bad weekend":    {"WWWWWBB", "", "Sat Sun"},
		"one of two Sundays is bad": {"WWWWWWQWWWWWWq", "Sun", ""},
		"quiet working days":        {"qqWWWBB", "", "Sat Sun"},
	} {
		t.Run(name, func(t *testing.T) {
			weekend := weekendOf(c.fromMonday)
			assert.Equal(t, c.quiet, namesOf(weekend.IsQuiet))
			assert.Equal(t, c.bad, namesOf(weekend.IsUsuallyBad))
		})
	}
}

func TestOnlyFailuresMarkABusyFriday(t *testing.T) {
	for fromMonday, want := range map[string]string{"WWWWBBW": "Fri", "WWWWQQW": "", "WWWWWBB": ""} {
		assert.Equal(t, want, namesOf(weekendOf(fromMonday).IsOnlyBad), fromMonday)
	}
}

func TestShareIsThePartOfARangeOnDaysOff(t *testing.T) {
	wednesdayToSaturday := timetext.TimeRange{From: monday.AddDate(0, 0, 2), To: monday.AddDate(0, 0, 6)}
	assert.Equal(t, 0.25, Weekend{}.Share(wednesdayToSaturday))
	assert.Equal(t, 0.5, Weekend{days: fridayAndSaturday}.Share(wednesdayToSaturday))
}

func TestOrdinaryTrafficShowsThatAQuietWeekdayWasAHoliday(t *testing.T) {
	for name, c := range map[string]struct{ untilToday, daysOff, holiday string }{
		"a Monday":                     {"qWWWWqqW", "Sat Sun", "Mon"},
		"a Friday":                     {"WWWWqqqWWWWW", "Sat Sun", "Fri"},
		"a Wednesday":                  {"WWqWWqqWWW", "Sat Sun", "Wed"},
		"two Thursdays":                {"WWWqWqqWWWqWqqWWWs", "Sat Sun", "Thu"},
		"before a Friday and Saturday": {"WWWqqqWWWWW", "Fri Sat", "Thu"},
		"mostly quiet days":            {"WWqqWqqWWqqqqqWWWW", "Sat Sun", "Thu"},
		"quiet again":                  {"qWWWWqqq", "Mon Sat Sun", ""},
		"quiet only today":             {"WWWWWqqq", "Sat Sun", ""},
		"three quiet Mondays":          {"qWWWWWqqWWWWWqqWWWWWqW", "Mon Sun", ""},
		"a busy Saturday":              {"WWWWWqqWWWWWW", "Sat Sun", ""},
		"a busy Friday off":            {"WWWWqqWWWWWW", "Fri Sat", ""},
	} {
		t.Run(name, func(t *testing.T) {
			days := daysOf(c.untilToday)
			earlier := days[:len(days)-1]
			weekend := FindWeekend(earlier).WithoutHoliday(earlier, days[len(earlier)])
			assert.Equal(t, c.daysOff, namesOf(weekend.Contains))
			assert.Equal(t, c.holiday, namesOf(weekend.HadHoliday))
		})
	}
}

package report

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// onDays applies a fault to some chats on the given days of March. The 2nd and the 9th are Mondays.
func onDays(isAffected func(chat int) bool, fault func([]event.Event) []event.Event, days ...int) chatEditor {
	return func(day, chat int, events []event.Event) []event.Event {
		if len(events) > 0 && slices.Contains(days, day) && isAffected(chat) {
			return fault(events)
		}
		return events
	}
}

func combined(edits ...chatEditor) chatEditor {
	return func(day, chat int, events []event.Event) []event.Event {
		for _, edit := range edits {
			events = edit(day, chat, events)
		}
		return events
	}
}

// findingLines returns the listed changes, with "better:" before an improvement.
func findingLines(r *Report) (list []string) {
	sections := linesByTitle(r)
	for _, line := range sections["Significantly worse"] {
		list = append(list, strings.Join(strings.Fields(line), " "))
	}
	for _, line := range sections["Significantly better"] {
		list = append(list, "better: "+strings.Join(strings.Fields(line), " "))
	}
	return list
}

func TestEarlierIncidentsAreNotUsual(t *testing.T) {
	secondWeek := []int{9, 10, 11, 12, 13, 14, 15}
	ordersFail := onDays(usesOrders, failTool, secondWeek...)
	ordersLines := []string{"shop: Tool error rate 25.0% 0.0% +25.0 pp", "mostly in tool <orders> 100.0% 0.0% +100.0 pp"}
	outage := func(days ...int) chatEditor { return onDays(anyChat, failTool, days...) }
	slowerBy := func(delay time.Duration, days ...int) chatEditor {
		return onDays(anyChat, func(events []event.Event) []event.Event {
			events[1].Time += int64(delay)
			return events
		}, days...)
	}
	for name, c := range testutil.SampleMap(3, map[string]struct {
		edit     chatEditor
		from, to string
		want     []string
	}{
		"a calm week after an outage": {edit: outage(4)},
		"a fault after an outage":     {edit: combined(outage(4), ordersFail), want: ordersLines},
		"a fault after three outages": {edit: combined(outage(2, 4, 6), ordersFail), want: ordersLines},
		"a fault after four bad days": {edit: combined(outage(3, 4, 5, 6), ordersFail), want: ordersLines},
		"a fault after six bad days":  {edit: combined(outage(3, 4, 5, 6, 7, 8), ordersFail), want: ordersLines},
		"better working days, although weekends are better still": {
			edit: combined(outage(2, 3, 4, 5, 6), onDays(usesOrders, failTool, 9, 10, 11, 12, 13)),
			want: []string{"better: shop: Tool error rate 17.9% 71.4% -53.5 pp"}},
		"fewer chats after an outage that included a Saturday": {
			edit: combined(onDays(anyChat, dropChat, 4, 6, 7), onDays(usesWeb, dropChat, secondWeek...)),
			want: []string{"shop: Chats 70 280 -75%", "mostly in channel web 0 210 -100%"}},
		"a quiet Sunday after a Sunday without chats": {
			edit: combined(onDays(anyChat, dropChat, 8), onDays(usesWeb, dropChat, 7, 14, 15)), from: "2026-03-15", to: "2026-03-15"},
		"a day with few chats after days without any": {
			edit: combined(onDays(anyChat, dropChat, 4, 5, 6), onDays(usesWeb, dropChat, 11)), from: "2026-03-11", to: "2026-03-11",
			want: []string{"shop: Chats 10 40 -75%"}},
		"a fault after a bad weekend":   {edit: combined(outage(7, 8), ordersFail), want: ordersLines},
		"a calm day after an outage":    {edit: outage(4), from: "2026-03-11", to: "2026-03-11"},
		"a day's fault after an outage": {edit: combined(outage(4), ordersFail), from: "2026-03-11", to: "2026-03-11", want: ordersLines},
		"the same outage on each Sunday": {edit: outage(8, 15), from: "2026-03-15", to: "2026-03-15",
			want: []string{"shop: Tool error rate 100.0% 0.0% +100.0 pp"}},
		"slower replies after a very slow day": {edit: combined(slowerBy(time.Minute, 4), slowerBy(4*time.Second, secondWeek...)),
			want: []string{"shop: Average bot response time 6s 2s +200%"}},
		"slow replies on each Sunday": {edit: slowerBy(14*time.Second, 8, 15), from: "2026-03-15", to: "2026-03-15"},
		"fewer chats after days without any": {edit: combined(onDays(anyChat, dropChat, 3, 4, 5), onDays(usesWeb, dropChat, secondWeek...)),
			want: []string{"shop: Chats 70 280 -75%", "mostly in channel web 0 210 -100%"}},
		"closed on each Tuesday": {edit: onDays(anyChat, dropChat, 3, 10), from: "2026-03-10", to: "2026-03-10"},
		"a real fix":             {edit: outage(2, 3, 4, 5, 6, 7, 8), want: []string{"better: shop: Tool error rate 0.0% 100.0% -100.0 pp"}},
	}) {
		t.Run(name, func(t *testing.T) {
			period := parsePeriod(t, "2026-03-09", "2026-03-15")
			if c.from != "" {
				period = parsePeriod(t, c.from, c.to)
			}
			events := editedWeeks(t, c.edit)
			for _, source := range []Source{events, historyOf(t, events)} {
				assert.Equal(t, c.want, findingLines(mustMake(t, source, Options{Period: period})), "%T", source)
			}
		})
	}
}

func TestPreviousValueStillIncludesAnEarlierOutage(t *testing.T) {
	edit := combined(onDays(anyChat, failTool, 3, 4), onDays(usesOrders, failTool, 9, 10, 11, 12, 13, 14, 15))
	r := chartedReport(t, editedWeeks(t, edit), "2026-03-09", "2026-03-15")
	row := findRow(t, r.Rows, "Tool error rate")
	assert.InDelta(t, 2.0/7, row.Previous, 1e-9)
	assert.Empty(t, r.markOf(&row).verdict, "the fall from the previous period is marked neither better nor worse")
	assert.Equal(t, "The usual values leave out incidents and holidays in the previous period.", r.findings.worse.note)
}

func TestEarlierTimeIsReadInStepsThatSuitItsLength(t *testing.T) {
	for _, c := range []struct {
		from, to string
		step     Step
		spans    int
	}{
		{"2026-11-10 09:00", "2026-11-10 15:00", hour, 6},
		{"2026-11-10", "2026-11-10", Day, 7},
		{"2026-11", "2026-11", Day, 31},
		{"2026-07", "2026-09", Week, 14},
	} {
		line := newTimeline(periodOf(t, c.from, c.to, pageNow), Day)
		assert.Equal(t, c.step, line.earlierStep, c.from)
		assert.Len(t, line.earlier, c.spans, c.from)
	}
}

func TestOrdinaryPartsOfATimeRange(t *testing.T) {
	s := kpiSeries{outliers: decemberRanges(1, 2, 4, 5, 5, 6, 8, 9)}
	for end, want := range map[float64][]timetext.TimeRange{
		2:  nil,
		7:  decemberRanges(2, 4, 6, 7),
		9:  decemberRanges(2, 4, 6, 8),
		10: decemberRanges(2, 4, 6, 8, 9, 10),
	} {
		require.Equal(t, want, s.withoutOutliers(decemberRange(1, end)), "until %v December", end)
	}
}

func TestHolidayIsNotTheUsualValueOfAWorkingDay(t *testing.T) {
	for name, c := range map[string]struct{ holiday, weekend, chatsToday, want float64 }{
		"better days off":             {0.2, 0.2, 1000, 1},
		"worse days off":              {2, 2, 1000, 1},
		"each Monday is quiet":        {0.2, 0.2, 600, 0.2},
		"a failure since the holiday": {0.2, 1, 1000, 0.2},
	} {
		t.Run(name, func(t *testing.T) {
			monday := newTimeline(parsePeriod(t, "2026-03-09", "2026-03-09"), hour)
			s := calmSeries(&collectors.FallbackRate, len(monday.spans))
			chats := calmSeries(&collectors.Chats, len(monday.spans))
			odds := map[int]float64{2: c.holiday, 7: c.weekend, 8: c.weekend, 9: 2}
			traffic := map[int]float64{2: 600, 7: 600, 8: 600, 9: c.chatsToday}
			for i, span := range monday.spans {
				days := daysIn(span)
				s.spans[i] = dayWithOdds(cmp.Or(odds[span.From.Day()], 1))
				chats.spans[i] = observation{days * cmp.Or(traffic[span.From.Day()], 1000), days, days}
			}
			s.before = dayWithOdds(c.holiday)
			s.now = dayWithOdds(2)
			monday.findWeekend(s, chats)
			monday.findUsual(s)
			assert.InDelta(t, dayWithOdds(c.want).value(), s.usual.value(), 1e-6)
		})
	}
}

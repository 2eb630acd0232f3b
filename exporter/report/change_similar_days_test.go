package report

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// smallBot returns the events of a bot from Monday, 2 March to 16 March. For each hour, calls returns the number of chats, which call
// a tool once, and the number of those calls that fail.
func smallBot(t *testing.T, calls func(day, hour int) (all, failed int)) (source *Events) {
	var l chatLog
	l.exchange(time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC), "bank", "first") // The data starts at midnight.
	for at := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC); at.Day() <= 16; at = at.Add(time.Hour) {
		all, failed := calls(at.Day(), at.Hour())
		for i := range all {
			call := event.Event{Kind: event.ToolCalled, Tool: "accounts"}
			if i < failed {
				call.Error = "timeout"
			}
			l.exchange(at.Add(time.Duration(i+1)*5*time.Second), "bank", fmt.Sprint(at.Unix(), i), call)
		}
	}
	l.report(t, func(e *Events, _ *Options) { source = e })
	source.ChatLog = nil
	return source
}

func TestSingleDayIsComparedWithSimilarDays(t *testing.T) {
	type calls struct{ all, failed int }
	weekends := func(c calls) map[int]calls { return map[int]calls{7: c, 8: c} }
	for name, c := range map[string]struct {
		usual, now calls         // at 09:00; now is on the day of the report
		other      map[int]calls // replaces usual on some days
		evening    calls         // at 20:00
		day        int           // of the report, which is made at noon
		want       string        // the value and the usual value of the tool error rate, if it is listed
	}{
		"too few cases a week ago": {usual: calls{23, 1}, now: calls{46, 33}, day: 9, want: "71.7% 4.3%"},
		"no cases a week ago":      {usual: calls{23, 1}, other: map[int]calls{2: {}}, now: calls{46, 33}, day: 9, want: "71.7% 4.3%"},
		"a noisy day a week ago":   {usual: calls{60, 6}, other: map[int]calls{2: {40, 8}}, now: calls{150, 54}, day: 9, want: "36.0% 11.4%"},
		"a healthy day":            {usual: calls{23, 1}, now: calls{46, 3}, day: 9},
		"an outage in between":     {usual: calls{23, 1}, other: map[int]calls{4: {23, 23}}, now: calls{46, 33}, day: 9, want: "71.7% 4.3%"},
		"a working day after a bad weekend": {
			usual: calls{20, 2}, other: weekends(calls{20, 5}), now: calls{100, 60}, day: 9, want: "60.0% 10.0%"},
		"a weekend that is always bad": {usual: calls{40, 2}, other: weekends(calls{20, 6}), now: calls{80, 24}, day: 14},
		"a fault on such a weekend": {
			usual: calls{40, 2}, other: weekends(calls{20, 6}), now: calls{80, 72}, day: 14, want: "90.0% 30.0%"},
		"a Monday that is always worse": {usual: calls{200, 30}, other: map[int]calls{2: {200, 62}}, now: calls{200, 66}, day: 9},
		"a fault since last Tuesday": {
			usual: calls{200, 70}, other: map[int]calls{2: {200, 32}}, now: calls{200, 76}, day: 9, want: "38.0% 16.0%"},
		"evenings are always worse":      {usual: calls{20, 2}, evening: calls{40, 10}, now: calls{100, 60}, day: 9, want: "60.0% 10.0%"},
		"a fault in an unusual rush":     {usual: calls{2, 0}, evening: calls{48, 2}, now: calls{46, 33}, day: 9, want: "71.7% 4.0%"},
		"a rush at hours with few cases": {usual: calls{7, 1}, evening: calls{93, 9}, now: calls{200, 70}, day: 9, want: "35.0% 10.0%"},
		"a rush at hours that differ":    {usual: calls{2, 1}, evening: calls{98, 29}, now: calls{400, 212}, day: 9},
		"a history of less than a week":  {usual: calls{10, 0}, evening: calls{40, 2}, now: calls{46, 33}, day: 5, want: "71.7% 4.0%"},
	} {
		t.Run(name, func(t *testing.T) {
			events := smallBot(t, func(day, hour int) (all, failed int) {
				usual, isSpecial := c.other[day]
				switch {
				case hour == 20:
					return c.evening.all, c.evening.failed
				case hour != 9:
					return 0, 0
				case day == c.day:
					return c.now.all, c.now.failed
				case isSpecial:
					return usual.all, usual.failed
				default:
					return c.usual.all, c.usual.failed
				}
			})
			noon := time.Date(2026, 3, c.day, 12, 0, 0, 0, time.UTC)
			for _, source := range []Source{events, historyOf(t, events)} {
				r := mustMake(t, source, Options{Period: periodOf(t, "today", "today", noon)}.Charted())
				listed := ""
				for _, found := range r.findings.worse.changes {
					if found.KPI == "Tool error rate" {
						listed = FormatValue(found.Unit, found.Value) + " " + FormatValue(found.Unit, found.Previous)
					}
				}
				assert.Equal(t, c.want, listed, "%T", source)
			}
		})
	}
}

func TestSingleDayIsMarkedAndKeepsItsPreviousValue(t *testing.T) {
	events := smallBot(t, func(day, hour int) (all, failed int) {
		switch {
		case hour != 0:
			return 0, 0
		case day == 2:
			return 20, 2
		case day == 9:
			return 46, 33
		default:
			return 20, 1
		}
	})
	r := chartedReport(t, events, "2026-03-09", "2026-03-09")
	row := findRow(t, r.Rows, "Tool error rate")
	assert.Equal(t, "worse", r.markOf(&row).verdict)
	assert.Equal(t, "The usual values include similar days of the week before.", r.findings.worse.note)
	assert.InDelta(t, 0.1, row.Previous, 1e-9)
	assert.InDelta(t, 0.1, findRow(t, exportedRows(r), "Tool error rate").Previous, 1e-9)
}

func TestMarkHasNoAmountIfThePreviousDayHasTooFewCases(t *testing.T) {
	for previous, calls := range map[string]int{"–": 0, "100.0%": 1} {
		events := smallBot(t, func(day, hour int) (all, failed int) {
			switch {
			case hour != 9:
				return 0, 0
			case day == 2:
				return calls, calls
			case day == 9:
				return 46, 33
			default:
				return 20, 1
			}
		})
		page := render(t, chartedReport(t, events, "2026-03-09", "2026-03-09").HTML)
		assert.Regexp(t, `id="kpi-tool-error-rate".*<td class="muted">`+previous+`</td><td><span class="change worse"> <em>worse</em>`, page)
	}
}

// worseWhen returns a fault that multiplies the odds of several KPIs at some times.
func worseWhen(factor float64, applies func(time.Time) bool) func(int, string, time.Time) float64 {
	kpis := []string{"Abandonment rate", "Containment rate", "Satisfaction rate", "Chat handover rate", "Fallback rate"}
	return func(_ int, kpi string, at time.Time) float64 {
		if applies(at) && slices.Contains(kpis, kpi) {
			return factor
		}
		return 1
	}
}

func onWeekdays(days ...time.Weekday) func(time.Time) bool {
	return func(at time.Time) bool { return slices.Contains(days, at.Weekday()) }
}

// Each bot is judged on all days from Monday, 9 November, in the morning, in the afternoon and at the end of the day. Many of the
// faults have too few cases to be listed.
func TestSingleDaysOfSwingingBots(t *testing.T) {
	testutil.Slow(t)
	runs, random := simulationSettings(t)
	even := byTimeOfWeek(1, 1, 1)
	atNight := func(at time.Time) bool { return at.Hour() < 8 }
	var reports, allFlagged, allListed int
	for _, c := range []struct {
		name string
		bot  swingingBots
	}{
		{"random rhythms", swingingBots{}},
		{"office hours", swingingBots{traffic: byTimeOfWeek(4, 0.1, 0.1)}},
		{"bad nights", swingingBots{traffic: even, fault: worseWhen(2.5, atNight)}},
		{"bad Mondays", swingingBots{traffic: even, fault: worseWhen(1.7, onWeekdays(time.Monday))}},
		{"bad weekends", swingingBots{traffic: byTimeOfWeek(1, 1, 0.5), fault: worseWhen(4, onWeekdays(time.Saturday, time.Sunday))}},
		{"bad Fridays and Saturdays", swingingBots{traffic: even, fault: worseWhen(4, onWeekdays(time.Friday, time.Saturday))}},
		{"an earlier outage", swingingBots{fault: outageOn(previousTuesday.AddDate(0, 0, 3))}},
	} {
		for _, chats := range []float64{50, 200, 2000} {
			healthy := c.bot
			healthy.random = random
			healthy.bots = 1
			healthy.swings = [2]float64{0.08, 0.08}
			healthy.chatsPerDay = chats
			var flagged, listed int
			for run := range 3 * runs {
				day := time.Date(2026, 11, 9+run%7, 0, 0, 0, 0, time.UTC)
				hours := []time.Duration{10, 15, 24}[run%3]
				period := periodOf(t, day.Format(time.DateOnly), day.Format(time.DateOnly), day.Add(hours*time.Hour))
				flagged += min(1, len(findingLines(mustMake(t, healthy, Options{Period: period}.Charted()))))
				broken := healthy
				broken.fault = func(bot int, kpi string, at time.Time) float64 {
					switch {
					case kpi == "Tool error rate" && !at.Before(day):
						return 6
					case healthy.fault == nil:
						return 1
					default:
						return healthy.fault(bot, kpi, at)
					}
				}
				worse := mustMake(t, broken, Options{Period: period}.Charted()).findings.worse.changes
				if slices.ContainsFunc(worse, func(c change) bool { return c.KPI == "Tool error rate" }) {
					listed++
				}
			}
			name := fmt.Sprintf("%s, %v chats a day", c.name, chats)
			t.Logf("%s: %d of %d healthy days with a finding, %d faults listed", name, flagged, 3*runs, listed)
			reports += 3 * runs
			allFlagged += flagged
			allListed += listed
		}
	}
	assert.LessOrEqual(t, 100*allFlagged, 2*reports)
	assert.GreaterOrEqual(t, 100*allListed, 54*reports)
}

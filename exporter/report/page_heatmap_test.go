package report

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const monday, tuesday, saturday, sunday = 0, 1, 5, 6

// heatmapOf returns the heatmap of a period in Rome that has the given messages, and data only in the covered ranges.
func heatmapOf(t *testing.T, from, to string, messages *[7][24]float64, covered ...timetext.TimeRange) *htmlpage.Heatmap {
	t.Helper()
	p, err := ParsePeriod(from, to, pageNow, loadZone(t, "Europe/Rome"))
	require.NoError(t, err)
	r := &Report{Period: p, Heatmap: messages, result: &Result{Coverage: covered}}
	return newHeatmap(r.weeklyTraffic())
}

func TestHeatmapNamesTheBusiestTimes(t *testing.T) {
	var messages [7][24]float64
	messages[monday][9], messages[tuesday][9], messages[tuesday][10], messages[sunday][23] = 40, 40, 30, 60
	h := heatmapOf(t, "2026-12-07", "2026-12-13", &messages)
	assert.Equal(t, "09:00 to 10:00 (11 messages on average)", h.BusiestHour)
	assert.Equal(t, "Tuesday (70 messages)", h.BusiestDay)
	assert.Equal(t, "Sunday, 23:00 to 24:00 (60 messages)", h.Peak)
	assert.Equal(t, []int{0, 3, heatmapShades}, []int{h.Days[0].Cells[0].Shade, h.Days[1].Cells[10].Shade, h.Days[6].Cells[23].Shade})
}

func TestWeekdayIsNotBusiestBecauseItOccursTwice(t *testing.T) {
	var messages [7][24]float64
	messages[monday][9], messages[saturday][9] = 60, 80
	h := heatmapOf(t, "2026-12-05", "2026-12-13", &messages)
	assert.Equal(t, "Monday (60 messages)", h.BusiestDay)
	assert.Equal(t, "Saturday, 09:00 to 10:00 (40 messages on average)", h.Days[saturday].Cells[9].Tooltip)
	assert.Equal(t, "40", h.Days[saturday].WholeDay)
}

func TestHeatmapCountsOnlyHoursWithData(t *testing.T) {
	inRome := func(day, hour, minute int) time.Time { return time.Date(2026, 11, day, hour-1, minute, 0, 0, time.UTC) }
	var messages [7][24]float64
	for hour := 9; hour <= 12; hour++ {
		messages[monday][hour] = 30
	}
	h := heatmapOf(t, "2026-11", "2026-11", &messages,
		timetext.TimeRange{From: inRome(2, 9, 0), To: inRome(2, 12, 5)}, timetext.TimeRange{From: inRome(16, 10, 0), To: inRome(16, 11, 30)})
	var texts []string
	for _, c := range h.Days[monday].Cells[8:14] {
		texts = append(texts, c.Text)
	}
	assert.Equal(t, []string{"", "30", "15", "20", "30", ""}, texts, "five minutes must not be extrapolated to an hour")
	assert.Equal(t, "Tuesday, 09:00 to 10:00 (no data)", h.Days[tuesday].Cells[9].Tooltip)
	assert.Empty(t, h.Days[tuesday].WholeDay)
}

func TestHeatmapFollowsDaylightSavingTime(t *testing.T) {
	var messages [7][24]float64
	messages[sunday][2], messages[sunday][3] = 30, 30
	for day, want := range map[string]string{"2026-03-29": "", "2026-10-18": "30", "2026-10-25": "15"} {
		cells := heatmapOf(t, day, day, &messages).Days[sunday].Cells
		assert.Equal(t, []string{want, "30"}, []string{cells[2].Text, cells[3].Text}, day)
	}
}

func TestHighlightsNameTheBusiestHourOnAverage(t *testing.T) {
	var l chatLog
	for _, hours := range []int{0, 0, 1, 1, 1, 24, 24} { // The log has two hours from 09:00, but only one from 10:00.
		l.exchange(logStart.Add(time.Duration(hours)*time.Hour), "shop", "a")
	}
	l.exchange(logStart.Add(25*time.Hour-time.Minute), "shop", "a")
	h := newPageBuilder(l.report(t, charted), nil).busiestHour()
	require.Equal(t, []string{"10:00", "6 messages"}, []string{h.Item, h.Value})
}

func TestReportOfOneDayDoesNotCompareWeekdays(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a")
	page := render(t, l.report(t, charted).HTML)
	assert.Contains(t, page, "The busiest hour of the day is <b>09:00 to 10:00 (2 messages)</b>.")
	assert.Contains(t, page, `abbr="Monday"`)
	assert.NotRegexp(t, `busiest weekday|The peak|abbr="Tuesday"|<tfoot>`, page)
}

func TestBusiestHourSaysThatItIsTied(t *testing.T) {
	for other, want := range map[int]string{9: "09:00", 10: "09:00 (tied)", 23: "09:00 (tied)"} {
		r := weekReport(&Result{})
		r.Rows = []Row{{KPI: collectors.MessagesByHour.Name}}
		r.Heatmap = &[7][24]float64{monday: {9: 14}}
		r.Heatmap[sunday][other] = 14
		assert.Equal(t, want, newPageBuilder(r, nil).busiestHour().Item)
	}
}

func TestTrafficStartsWithTheTimeOfTheFirstEvent(t *testing.T) {
	for first, want := range map[float64]float64{13: 14, 15: 15, 16.5: 16} {
		r := weekReport(&Result{Coverage: decemberRanges(16, 17, 18, 30), First: inDecember(first)})
		assert.Equal(t, fmt.Sprint(decemberRanges(want, 17, 18, 21)), fmt.Sprint(r.spansWithData()))
	}
}

func TestAveragesOfHoursAndDaysWithUnequalOccurrences(t *testing.T) {
	w := weeklyTraffic{messages: &[7][24]float64{{30, 7}, {6}, {100}}, occurrences: [7][24]float64{{3, 1}, {1}}}
	assert.Equal(t, average{9, true}, w.ofHour(0))
	assert.Equal(t, average{17, true}, w.ofDay(monday))
}

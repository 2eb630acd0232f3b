package report

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// hourOfChats is a number of chats, of which some have only failed tool calls.
type hourOfChats struct{ chats, failed int }

// toolErrorRows returns the report on a day that starts with the given hours, and its two rows of the tool error rate: the
// total and the bot's own row.
func toolErrorRows(t *testing.T, callsPerChat int, hours ...hourOfChats) (*Report, []Row) {
	t.Helper()
	var l chatLog
	for hour, h := range hours {
		for i := range h.chats {
			call := event.Event{Kind: event.ToolCalled, Tool: "t"}
			if i < h.failed {
				call.Error = "timeout"
			}
			l.exchange(time.Date(2026, 3, 2, hour, i+1, 0, 0, time.UTC), "shop", strconv.Itoa(i), slices.Repeat([]event.Event{call}, callsPerChat)...)
		}
	}
	r := l.report(t, charted)
	all := r.allSeries()
	own := all[slices.IndexFunc(all, func(s *kpiSeries) bool { return s.row.KPI == "Tool error rate" })]
	return r, []Row{findRow(t, r.Rows, "Tool error rate"), own.row}
}

func TestEachStepIsDrawnAtItsOwnValueAndMarkedIfItHasFewChats(t *testing.T) {
	for name, c := range map[string]struct {
		callsPerChat int
		hours        []hourOfChats
		want         []float64
		small        []bool
	}{
		"a single chat":           {1, []hourOfChats{{10, 1}, {1, 1}, {9, 0}}, []float64{0.1, 1, 0}, []bool{false, true, false}},
		"a chat with many calls":  {6, []hourOfChats{{10, 1}, {1, 1}, {9, 0}}, []float64{0.1, 1, 0}, []bool{false, true, false}},
		"an outage":               {1, []hourOfChats{{10, 1}, {5, 5}, {10, 0}}, []float64{0.1, 1, 0}, []bool{false, false, false}},
		"an outage of many calls": {30, []hourOfChats{{10, 1}, {2, 2}, {10, 0}}, []float64{0.1, 1, 0}, []bool{false, false, false}},
		"the hour before":         {1, []hourOfChats{{3, 0}, {4, 4}, {3, 0}}, []float64{0, 1, 0}, []bool{true, true, true}},
		"an hour without chats":   {1, []hourOfChats{{1, 1}, {}, {4, 0}}, []float64{1, nan, 0}, []bool{true, false, true}},
	} {
		t.Run(name, func(t *testing.T) {
			r, rows := toolErrorRows(t, c.callsPerChat, c.hours...)
			for i := range rows {
				drawn, _, _ := r.chartValues(&rows[i])
				require.NotNil(t, drawn)
				assert.InDeltaSlice(t, c.want, drawn[:len(c.want)], 1e-6)
				for step, want := range c.small {
					assert.Equal(t, want, rows[i].sample.isSmall(step), "step %d", step)
				}
			}
		})
	}
}

func TestChartAnnouncesTheOwnValuesOfStepsWithFewChats(t *testing.T) {
	r, rows := toolErrorRows(t, 1, hourOfChats{10, 1}, hourOfChats{1, 1}, hourOfChats{9, 0}, hourOfChats{9, 0}, hourOfChats{9, 0})
	c := r.chart(&rows[0])
	assert.Equal(t, "Tool error rate by hour. The lowest value is 0.0% (Mon 2 Mar 2026, 02:00), "+
		"and the highest is 100.0% (Mon 2 Mar 2026, 01:00).", c.Description)
	assert.Equal(t, "Mon 2 Mar 2026, 01:00: 100.0% (few cases)", c.Steps[1].Tooltip)
	assert.True(t, c.Steps[1].Incomplete)
	assert.False(t, c.Steps[2].Incomplete)
}

func TestAxisOfARateCoversSeveralChats(t *testing.T) {
	for name, c := range map[string]struct {
		hours       []hourOfChats
		bottom, top string
	}{
		"a single error":   {[]hourOfChats{{50, 0}, {50, 1}, {50, 0}}, "0%", "20%"},
		"a single success": {[]hourOfChats{{50, 50}, {50, 49}, {50, 50}}, "80%", "100%"},
		"an outage":        {[]hourOfChats{{50, 0}, {50, 30}, {50, 0}}, "0%", "60%"},
		"a first trial":    {[]hourOfChats{{1, 1}, {3, 0}}, "0%", "100%"},
	} {
		r, rows := toolErrorRows(t, 1, c.hours...)
		ticks := r.chart(&rows[0]).Values
		assert.Equal(t, []string{c.bottom, c.top}, []string{ticks[0].Text, ticks[len(ticks)-1].Text}, name)
	}
}

func TestSingleErrorHardlyMovesASparkline(t *testing.T) {
	r, rows := toolErrorRows(t, 1, hourOfChats{50, 0}, hourOfChats{50, 1}, hourOfChats{50, 0})
	assert.Regexp(t, `^M0 10.8h0L\d+ 9.2L\d+ 10.8$`, r.sparkline(&rows[0]).Path)
}

func TestEachQuotientOfThePageKnowsItsCases(t *testing.T) {
	r := simulatedPage(t)
	quotients := 0
	for i := range r.Rows {
		row := &r.Rows[i]
		if k := r.kpiOf(row); k == nil || !hasSampleSize(k) {
			continue
		}
		for step, v := range row.ChartValues {
			if isKnown(v) {
				quotients++
				assert.Positive(t, row.sample.cases[step], row.KPI)
			}
		}
	}
	require.Positive(t, quotients)
}

package main

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The bot has about 400 chats a day. After three healthy weeks, its handover rate rises from 10% to 50%.
func TestSmallBotLeavesTheRangeOfABadDayOnlyInAnIncident(t *testing.T) {
	testutil.Slow(t)
	boards, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	board := boards[slices.IndexFunc(boards, func(d dashboards.Dashboard) bool { return d.UID == "bot-handover" })]
	chart := &board.Panels[slices.IndexFunc(board.Panels, func(p dashboards.Panel) bool { return *p.Title == "Chat handover rate over time" })]

	failure, end := on(21, 8), on(21, 20)
	phases := []phase{
		{outsideHours(8, 22), func(c *chats) { c.perHour = 5 }},
		{since(failure), func(c *chats) { c.handover = 0.5 }},
	}
	steps := backfill.Range{From: on(14, 0).time(), Until: end.time(), Step: 5 * time.Minute}
	data := recordBlocks(t, "bots", steps, func(set *collectors.Set) {
		for _, e := range scriptedEvents(chats{perHour: 25, handover: 0.1, accepted: 1}, phases, end) {
			set.Apply(e.Time, e, nil)
		}
	}, chart.Metrics...)
	history := readBlocks(t, data, func(labels.Labels) bool { return true })

	shareOutside := func(from, until moment, window time.Duration) float64 {
		lines := linkedPage{history: history, from: from.time(), now: until.time(), smoothing: window}.lines(t, chart)
		require.NotEmpty(t, lines["rate"])
		limits := map[int64]float64{}
		for _, p := range lines["ordinary bad day"] {
			limits[p.T] = p.F
		}
		outside := 0.0
		for _, p := range lines["rate"] {
			if p.F > limits[p.T] {
				outside++
			}
		}
		return outside / float64(len(lines["rate"]))
	}
	for _, window := range []time.Duration{time.Hour, 3 * time.Hour} {
		assert.Less(t, shareOutside(on(14, 8), failure, window), 0.015, "healthy, over %s", window)
		assert.Greater(t, shareOutside(failure+moment(window), end, window), 0.9, "incident, over %s", window)
	}
}

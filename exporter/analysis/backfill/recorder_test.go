package backfill

import (
	"bufio"
	"context"
	"fmt"
	"math"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

// A gap of a month or more is skipped if it is longer than the period before it. The events before
// the gap are dropped too if there are only a few. Nothing is skipped if From is set.
func TestLongGapsAreSkipped(t *testing.T) {
	for name, c := range map[string]struct {
		// These three fields set up the traffic. For example, {100, 1, 31} means 100 events spread
		// evenly over one day, and a final event 31 days later.
		events, days, quiet int
		when                Range
		steps               []int // expected steps, in days since the start
		skipped             bool
	}{
		"few events before the gap":               {100, 1, 31, Range{}, []int{31, 32}, true},
		"many events before the gap":              {101, 1, 31, Range{}, []int{0, 1, 31, 32}, true},
		"gap shorter than a month":                {3, 1, 30, Range{}, days(0, 31), false},
		"gap no longer than the period before it": {40, 40, 40, Range{}, days(0, 80), false},
		"From is set":                             {3, 1, 40, Range{From: scenario.Start.AddDate(0, 0, -1)}, days(0, 41), false},
		"Until is early in the gap":               {3, 1, 40, Range{Until: scenario.Start.AddDate(0, 0, 5)}, days(0, 5), false},
		"Until is at the end of the gap":          {3, 1, 40, Range{Until: scenario.Start.AddDate(0, 0, 40)}, []int{40}, true},
	} {
		t.Run(name, func(t *testing.T) {
			set, gap := collectors.New(collectors.Defaults()), ""
			c.when.Step, c.when.Filter = 24*time.Hour, func(d *metric.Def) bool { return d == collectors.Events }
			c.when.OnGap = func(first, until time.Time) {
				gap = fmt.Sprint(first.Sub(scenario.Start), until.Sub(scenario.Start))
			}
			recorder, _ := Record(t.Context(), set, c.when, 0, t.TempDir())
			defer recorder.Close()
			apply := func(at time.Duration) {
				e := event.Event{Kind: event.Custom, ID: fmt.Sprint(at), Source: "/b", Bot: "b", Channel: "c", Key: "k", HasTime: true}
				e.Time = scenario.Start.Add(at).UnixNano()
				set.Apply(e.Time, &e, nil)
			}
			const day = 24 * time.Hour
			for i := range c.events {
				apply(time.Second + time.Duration(c.days)*day*time.Duration(i)/time.Duration(c.events))
			}
			last := time.Duration(c.days-1+c.quiet)*day + time.Minute
			apply(last)
			h, err := recorder.Finish(time.Time{})
			require.NoError(t, err)
			var steps []int
			for _, at := range h.stepTimes() {
				steps = append(steps, int(time.UnixMilli(at).Sub(scenario.Start)/day))
			}
			require.Equal(t, c.steps, steps)
			require.Equal(t, c.skipped, gap == fmt.Sprint(time.Second, last), "reported gap: %q", gap)
		})
	}
}

func days(first, last int) (list []int) {
	for ; first <= last; first++ {
		list = append(list, first)
	}
	return list
}

// Recording with From and Until must give the same values as recording everything. The last step is
// not compared, because it lacks the leading zeros of the series that start after it.
func TestRangeLimitsStepsWithoutChangingValues(t *testing.T) {
	testutil.Slow(t)
	record := func(r Range) map[string]map[string]float64 {
		return parseSamples(t, openMetricsText(t, simulatedHistory(t, 5000, r, 0), []Label{{Name: "job", Value: "bots"}}), "")
	}
	all := record(Range{Step: time.Minute})
	from, until := start.Add(10*time.Minute), start.Add(20*time.Minute)
	some := record(Range{Step: time.Minute, From: from.Add(-time.Second), Until: until.Add(time.Second)})
	require.Len(t, some, 11)
	for at := from; at.Before(until); at = at.Add(time.Minute) {
		when := fmt.Sprint(at.Unix())
		require.NotEmpty(t, all[when])
		requireSameSamples(t, all[when], some[when])
	}
}

func TestFullDiskStopsRecording(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	set := collectors.New(collectors.Defaults())
	recorder, ctx := Record(t.Context(), set, Range{Step: time.Second}, time.Minute, t.TempDir())
	defer recorder.Close()
	recorder.recording.writer = bufio.NewWriter(full)
	applySimulated(set, 3000, time.Minute, nil)
	require.ErrorIs(t, context.Cause(ctx), syscall.ENOSPC)
	_, err = recorder.Finish(time.Time{})
	require.ErrorIs(t, err, syscall.ENOSPC)
}

func TestRetiredLabelValuesKeepTheirHistory(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.MaxCustom = 1
	set := collectors.New(cfg)
	when := Range{From: scenario.Start, Step: metric.RetireAfter, Filter: func(d *metric.Def) bool { return d == collectors.CustomEvents }}
	recorder, _ := Record(t.Context(), set, when, 0, t.TempDir())
	defer recorder.Close()
	for i, key := range []string{"a", "b", "a"} {
		e := event.Event{Kind: event.Custom, ID: fmt.Sprint(i), Bot: "b", Channel: "c", Key: key, HasTime: true}
		e.Time = scenario.Start.Add(time.Duration(i+1) * metric.RetireAfter).UnixNano()
		set.Apply(e.Time, &e, nil)
	}
	h, err := recorder.Finish(time.Time{})
	require.NoError(t, err)
	values, reader := map[string][]float64{}, h.newFamilyReader(0)
	for i, labels := range reader.labels {
		require.NoError(t, reader.eachRun(i, func(_, _ int, words []uint64) error {
			values[labels[2]] = append(values[labels[2]], math.Float64frombits(words[0]))
			return nil
		}))
	}
	require.Equal(t, map[string][]float64{"a": {0, 1, 2}, "b": {0, 1}}, values)
}

func TestRangeIncludesBothOfItsEnds(t *testing.T) {
	minute := func(n time.Duration) time.Time { return scenario.Start.Add(n * time.Minute) }
	for name, c := range map[string]struct {
		Range
		end         time.Time
		first, last time.Duration
	}{
		"unbounded":      {first: 1, last: 7},
		"given end":      {end: minute(9), first: 1, last: 9},
		"on steps":       {Range: Range{From: minute(3), Until: minute(5)}, first: 3, last: 5},
		"between steps":  {Range: Range{From: minute(2).Add(1), Until: minute(5).Add(-1)}, first: 3, last: 4},
		"past the limit": {Range: Range{Until: minute(5), RecordPastUntil: true}, first: 1, last: 7},
	} {
		t.Run(name, func(t *testing.T) {
			c.Step = time.Minute
			c.Filter = func(d *metric.Def) bool { return d == collectors.CustomEvents }
			set := collectors.New(collectors.Defaults())
			recorder, _ := Record(t.Context(), set, c.Range, 0, t.TempDir()+"/missing") // the history falls back to memory
			defer recorder.Close()
			scenario.Apply(t, set, "00:02:00 shop web - custom \"event\":\"order\"\n00:06:30")
			h, err := recorder.Finish(c.end)
			require.NoError(t, err)
			times := h.stepTimes()
			require.Equal(t, []int64{minute(c.first).UnixMilli(), minute(c.last).UnixMilli()}, []int64{times[0], times[len(times)-1]})
			require.Len(t, parseSamples(t, openMetricsText(t, h, nil), ""), len(times))
		})
	}
}

func TestHistoryWithoutMessagesHasNoSteps(t *testing.T) {
	require.Zero(t, scenarioHistory(t, "", time.Minute, 0).Steps)
}

func TestTotalsCountASeriesOnceAcrossWindows(t *testing.T) {
	h := scenarioHistory(t, "00:01:00 shop web - custom \"event\":\"order\"\n00:09:00", time.Minute, 4*time.Minute, collectors.CustomEvents.Name)
	require.Equal(t, []int{3, 10, 1, 10}, []int{len(h.windows), h.Steps, h.Series, h.Samples})
}

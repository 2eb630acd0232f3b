package lookback

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

var end = time.Date(2026, 3, 13, 15, 0, 0, 0, time.UTC)

func ago(hours int) time.Time { return end.Add(-time.Duration(hours) * time.Hour) }

// traffic is an Index that has the number of messages in each minute before end, oldest first.
type traffic []uint64

func newTraffic(days int, perMinute func(hoursAgo int) uint64) traffic {
	minutes := make(traffic, days*24*60)
	for i := range minutes {
		minutes[i] = perMinute((len(minutes) - 1 - i) / 60)
	}
	return minutes
}

func (m traffic) SeqBefore(_ context.Context, t time.Time) (seq uint64, _ error) {
	for _, n := range m[:min(max(len(m)-int(end.Sub(t).Minutes()), 0), len(m))] {
		seq += n
	}
	return seq, nil
}

func (m traffic) choose(t *testing.T, r Request) Sample {
	t.Helper()
	last, _ := m.SeqBefore(t.Context(), end)
	r.Budget, r.Zone, r.IdleTimeout = 1e6, time.UTC, 10*time.Minute
	s, err := Choose(t.Context(), m, stream.Extent{From: ago(len(m) / 60), To: end, First: 1, Last: last, Messages: last}, r)
	require.NoError(t, err)
	return s
}

func contains(s Sample, t time.Time) bool {
	return slices.ContainsFunc(s.Periods, func(r timetext.TimeRange) bool { return !t.Before(r.From) && (r.To.IsZero() || !t.After(r.To)) })
}

func even(int) uint64 { return 1000 }

func TestSampleFillsTheBudgetWhateverTheTraffic(t *testing.T) {
	for name, perMinute := range map[string]func(int) uint64{
		"even":           even,
		"recent burst":   func(h int) uint64 { return 500 + 10_000*uint64(max(0, 1-h)) },
		"recent silence": func(h int) uint64 { return 1000 * uint64(min(1, h/60)) },
		"quiet nights":   func(h int) uint64 { return 20 + 2000*uint64(h%24/12) },
	} {
		s := newTraffic(10, perMinute).choose(t, Request{})
		require.InDelta(t, 0.9e6, s.Messages, 0.1e6, name)
		for _, days := range []int{0, 1, 2, 7} {
			require.True(t, contains(s, ago(24*days).Add(-time.Minute)), "%s: %d days ago", name, days)
		}
	}
}

func TestSmallStreamIsReadWhole(t *testing.T) {
	s := newTraffic(10, func(int) uint64 { return 60 }).choose(t, Request{From: ago(3), To: ago(1)})
	require.Empty(t, s.Ranges)
	require.Empty(t, s.Periods)
}

func TestShortestPeriodsAreReadEvenIfTheyExceedTheBudget(t *testing.T) {
	s := newTraffic(10, func(int) uint64 { return 50_000 }).choose(t, Request{})
	require.Len(t, s.Periods, 4)
	require.Equal(t, minWidth, s.Periods[0].Length())
}

func TestSampleCoversThePeriodThatWasAskedAbout(t *testing.T) {
	m := newTraffic(10, even)
	s := m.choose(t, Request{From: ago(56), To: ago(50)})
	last := s.Periods[len(s.Periods)-1]
	require.True(t, last.From.Before(ago(56)))
	require.Equal(t, ago(50), last.To)
	require.Equal(t, ago(50).Add(11*time.Minute), s.Ranges[len(s.Ranges)-1].To, "the last chats must be able to time out")
	require.LessOrEqual(t, s.Messages, uint64(1e6))

	s = m.choose(t, Request{From: ago(60)})
	require.LessOrEqual(t, s.Messages, uint64(1e6))
	for _, hours := range []int{0, 60, 72, 84} {
		require.True(t, contains(s, ago(hours)), "%d hours ago", hours)
	}
	require.False(t, contains(s, ago(30)))
}

func TestSearchStopsOnceItHasFoundEnough(t *testing.T) {
	for name, c := range map[string]struct {
		matches        []int // hours ago, oldest first
		quiet          time.Duration
		want, scansAgo int
	}{
		"latest match":   {matches: []int{100, 5}, want: 5, scansAgo: 7},
		"start of a run": {matches: []int{100, 40, 20, 5}, quiet: day, want: 40, scansAgo: 64},
		"no match":       {scansAgo: 255},
	} {
		scanned := end
		scan := func(_ context.Context, r timetext.TimeRange) (time.Time, error) {
			require.Equal(t, scanned, r.To, "each time must be scanned once")
			scanned = r.From
			if i := slices.IndexFunc(c.matches, func(h int) bool { return !ago(h).Before(r.From) && ago(h).Before(r.To) }); i >= 0 {
				return ago(c.matches[i]), nil
			}
			return time.Time{}, nil
		}
		found, err := Search(t.Context(), timetext.TimeRange{From: ago(240), To: end}, c.quiet, scan)
		require.NoError(t, err)
		require.Equal(t, ago(c.scansAgo), scanned, name)
		if require.Equal(t, c.matches == nil, found.IsZero(), name); c.matches != nil {
			require.Equal(t, ago(c.want), found, name)
		}
	}
}

func TestEarlierDaysHaveTheSameHoursAcrossADaylightSavingChange(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	at := func(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, berlin) }
	monday := timetext.TimeRange{From: at(30, 8), To: at(30, 10)}
	require.Equal(t, timetext.TimeRange{From: at(27, 8), To: at(27, 10)}, DaysEarlier(monday, 3))
	require.Equal(t, 1, BaselineDays(monday)[0])
	shortDay := timetext.TimeRange{From: at(28, 12), To: at(29, 12).Add(30 * time.Minute)} // 23.5 hours
	require.Equal(t, 2, BaselineDays(shortDay)[0], "the periods must not overlap")
}

func hoursAgo(from, to int) timetext.TimeRange {
	return timetext.TimeRange{From: ago(from), To: ago(to)}
}

func TestBaselineHasUpTo14PeriodsIn28Days(t *testing.T) {
	require.Equal(t, []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14}, BaselineDays(hoursAgo(23, 0)))
	require.Equal(t, []int{7, 14, 21, 28}, BaselineDays(hoursAgo(6*24, 0)))
	require.Equal(t, []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14}, BaselineDays(hoursAgo(24, 0)))
	require.Equal(t, []int{7, 14, 21, 28}, BaselineDays(hoursAgo(7*24, 0)))
	require.Equal(t, []int{15}, BaselineDays(hoursAgo(14*24+1, 0)))
	require.Equal(t, []int{14, 28}, BaselineDays(hoursAgo(14*24, 0)))
}

func TestPeriodInTheRepeatedHourKeepsItsLength(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	from := time.Date(2026, 10, 25, 0, 50, 0, 0, time.UTC).In(berlin)
	r := timetext.TimeRange{From: from, To: from.Add(20 * time.Minute)}
	require.Equal(t, r, DaysEarlier(r, 0))
	require.Equal(t, 20*time.Minute, DaysEarlier(r, 1).Length())
}

func TestRangesAreMergedAndPadded(t *testing.T) {
	type ranges = []timetext.TimeRange
	require.Equal(t, ranges{hoursAgo(20, 8), hoursAgo(3, 2)}, Merge(ranges{hoursAgo(3, 2), hoursAgo(5, 5), hoursAgo(10, 8), hoursAgo(20, 10), hoursAgo(15, 12)}))
	require.Equal(t, ranges{hoursAgo(22, 9), {From: ago(5)}}, Pad(ranges{hoursAgo(3, 1), hoursAgo(20, 10)}, 2*time.Hour, time.Hour, end))
	require.Equal(t, ranges{{From: ago(2)}}, Pad(ranges{hoursAgo(-5, -6)}, 2*time.Hour, time.Hour, end))
	require.Equal(t, ranges{hoursAgo(10, 8), hoursAgo(7, 3)}, Sample{Periods: ranges{hoursAgo(20, 10), hoursAgo(8, 7), hoursAgo(3, 0)}}.Gaps())
}

func TestChosenPeriods(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	newYork, err := time.LoadLocation("America/New_York") // changed its clocks on 8 March
	require.NoError(t, err)
	var out strings.Builder
	for _, c := range []struct {
		name    string
		traffic traffic
		request Request
	}{
		{"ten days", newTraffic(10, even), Request{}},
		{"five days, with a long idle timeout", newTraffic(5, even), Request{IdleTimeout: time.Hour, To: ago(-5)}},
		{"three days", newTraffic(3, even), Request{}},
		{"change of clocks", newTraffic(10, even), Request{Zone: newYork}},
		{"recent start", newTraffic(10, even), Request{From: ago(1), Zone: newYork}},
		{"start within half of the budget", newTraffic(10, even), Request{From: ago(7)}},
		{"start beyond half of the budget", newTraffic(10, even), Request{From: ago(8)}},
		{"start over a week ago", newTraffic(20, even), Request{From: ago(200)}},
		{"start after the end", newTraffic(10, even), Request{From: ago(-5)}},
		{"early end", newTraffic(10, even), Request{To: ago(230)}},
		{"end before the stream", newTraffic(10, even), Request{To: ago(300)}},
		{"recent silence", newTraffic(10, func(h int) uint64 { return 5000 * uint64(min(1, h/200)) }), Request{}},
		{"burst", newTraffic(10, func(h int) uint64 { return 10 + map[int]uint64{3: 1e6}[h] }), Request{}},
	} {
		last, _ := c.traffic.SeqBefore(t.Context(), end)
		c.request.Budget = 500_000
		c.request.Zone = cmp.Or(c.request.Zone, berlin)
		extent := stream.Extent{From: ago(len(c.traffic) / 60), To: end, First: 1, Last: last, Messages: last / 2} // half match the subjects
		s, err := Choose(t.Context(), c.traffic, extent, c.request)
		require.NoError(t, err)
		fmt.Fprintf(&out, "%s: %d messages\n  analyze%s\n  read   %s\n", c.name, s.Messages, describeAges(s.Periods), describeAges(s.Ranges))
	}
	golden.File(t, "testdata/samples.txt", out.String())
}

// describeAges says how long ago each range starts and ends.
func describeAges(ranges []timetext.TimeRange) (text string) {
	for _, r := range ranges {
		text += " " + end.Sub(r.From).String() + ".."
		if !r.To.IsZero() {
			text += end.Sub(r.To).String()
		}
	}
	return strings.ReplaceAll(text, "m0s", "m")
}

// failingIndex fails one query, after the given number of successful queries.
type failingIndex struct {
	traffic
	successes int
}

func (f *failingIndex) SeqBefore(ctx context.Context, t time.Time) (uint64, error) {
	f.successes--
	if f.successes == -1 {
		return 0, io.ErrClosedPipe
	}
	return f.traffic.SeqBefore(ctx, t)
}

func TestFailedQueryIsReported(t *testing.T) {
	extent := stream.Extent{From: ago(240), To: end, First: 1, Last: 14_400_000, Messages: 14_400_000}
	for successes := range 5 {
		_, err := Choose(t.Context(), &failingIndex{newTraffic(10, even), successes}, extent, Request{From: ago(5), Budget: 1e6, Zone: time.UTC})
		require.ErrorIs(t, err, io.ErrClosedPipe, successes)
	}
	_, err := Search(t.Context(), hoursAgo(5, 0), 0, func(context.Context, timetext.TimeRange) (time.Time, error) { return end, io.ErrClosedPipe })
	require.ErrorIs(t, err, io.ErrClosedPipe)
}

func TestComparableDaysHaveTheSameHours(t *testing.T) {
	ranges := func(hours ...int) (list []timetext.TimeRange) {
		at := func(hour int) time.Time { return time.Date(2026, 3, 1, hour, 0, 0, 0, time.UTC) }
		for i := 0; i < len(hours); i += 2 {
			list = append(list, timetext.TimeRange{From: at(hours[i]), To: at(hours[i+1])})
		}
		return list
	}
	require.Equal(t, ranges(24, 48, 48, 72), ComparableDays(ranges(10, 80)), "whole days")
	require.Equal(t, ranges(24, 30), ComparableDays(ranges(22, 30)), "a night")
	require.Equal(t, ranges(8, 12, 80, 84), ComparableDays(ranges(8, 12, 33, 36, 75, 90)), "gaps")
	require.Len(t, ComparableDays(ranges(0, 100*24)), 28)
}

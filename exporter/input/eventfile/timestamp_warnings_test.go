package eventfile

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// warningsFor returns the warnings for events with the given times in seconds. A zero stands for an
// event without a time.
func warningsFor(seconds []float64) []string {
	var c Clock
	for _, s := range seconds {
		c.Stored(Message{}, &event.Event{Kind: event.ChatEnded, HasTime: s != 0, Time: int64(s * float64(time.Second))}, nil)
	}
	return c.Warnings()
}

func TestUnsortedFilesCauseWarning(t *testing.T) {
	const unsorted = "the events are not sorted by time, so they are counted in file order; sort the file by time"
	t.Log("seed: 1, 2")
	random := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{5, 1000} { // numbers of events in five minutes: a small trial and a busy bot
		sorted := make([]float64, n)
		for i := range sorted {
			sorted[i] = 1e9 + 300*float64(i)/float64(n)
		}
		require.Empty(t, warningsFor(sorted))

		newestFirst := slices.Clone(sorted)
		slices.Reverse(newestFirst)
		require.Equal(t, []string{unsorted}, warningsFor(newestFirst))

		shuffled := slices.Clone(sorted)
		random.Shuffle(n, func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
		require.Equal(t, []string{unsorted}, warningsFor(shuffled))

		delayed := slices.Clone(sorted) // roughly sorted, with up to 10 seconds of network and batching delay
		for i := range delayed {
			delayed[i] -= 10 * random.Float64()
		}
		require.Empty(t, warningsFor(delayed))
	}
	require.Equal(t, []string{"events that are more than an hour older than a preceding event (1 in this file) are counted at the time of that event; sort the file by time"},
		warningsFor([]float64{9000, 9001, 9002, 5000, 9003}))
	require.Contains(t, warningsFor([]float64{1000, 9000, 5000, 5401, 9001})[0], "than a preceding event (1 in this file)")
}

func TestEventsWithoutTimeCauseWarning(t *testing.T) {
	require.Equal(t, []string{"no event has a time, so the events cannot be assigned to any period; set the time attribute on every event"}, warningsFor([]float64{0, 0}))
	require.Equal(t, []string{"events without a time (2 of 4) are counted at the time of the preceding event; set the time attribute on every event"}, warningsFor([]float64{5, 0, 0, 6}))
	require.Equal(t, []string{"events without a time (3 of 4) are counted at the time of the preceding event, except at the start of the file, where they belong to no period (2); set the time attribute on every event"},
		warningsFor([]float64{0, 0, 6, 0}))
}

func TestOrderWarningStartsAtItsThresholds(t *testing.T) {
	for name, c := range map[string]struct{ quiet, warned []float64 }{
		"span of a second":       {[]float64{11, 10}, []float64{11.5, 10}},
		"average lag of a tenth": {[]float64{100, 200, 170}, []float64{100, 200, 169}},
		"single lag of an hour":  {[]float64{1, 93600, 90000}, []float64{1, 93601, 90000}},
	} {
		require.Empty(t, warningsFor(c.quiet), name)
		require.Len(t, warningsFor(c.warned), 1, name)
	}
}

func TestTicksAndRejectedMessagesNeedNoTime(t *testing.T) {
	var c Clock
	timed := &event.Event{Kind: event.Custom, HasTime: true, Time: 3}
	require.EqualValues(t, 5, c.Stored(Message{Stored: 5}, timed, nil))
	require.EqualValues(t, 5, c.Stored(Message{}, timed, &event.Reject{}))
	require.EqualValues(t, 5, c.Stored(Message{}, &event.Event{}, nil))
	require.Empty(t, c.Warnings())
	require.EqualValues(t, 3, c.Stored(Message{}, timed, nil))
}

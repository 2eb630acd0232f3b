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
	const unsorted = "the events are not in the order of their times, and count in the order of the file; sort it by time"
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
	require.Equal(t, []string{"1 events are more than an hour older than one before them, and count as if they had come then; sort the file by time"},
		warningsFor([]float64{9000, 9001, 9002, 5000, 9003}))
	require.Contains(t, warningsFor([]float64{1000, 9000, 5000, 5401, 9001})[0], "1 events are more than an hour older")
}

func TestEventsWithoutTimeCauseWarning(t *testing.T) {
	require.Equal(t, []string{"no event has a time, so no period has any of them; give each event its time"}, warningsFor([]float64{0, 0}))
	require.Equal(t, []string{"events without a time: 2 of 4; they count as of the one before them; give each event its time"}, warningsFor([]float64{5, 0, 0, 6}))
	require.Equal(t, []string{"events without a time: 3 of 4; they count as of the one before them, and those before the first time (2) in no period; give each event its time"},
		warningsFor([]float64{0, 0, 6, 0}))
}

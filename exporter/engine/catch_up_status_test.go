package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestReadyGivesTheReasonForEachStatus(t *testing.T) {
	for want, status := range map[string]Status{
		"":                                       {Phase: PhaseLive},
		"interrupted":                            {Phase: PhaseInterrupted},
		"mismatch: replaced":                     {Phase: PhaseMismatch, Reason: "replaced", Remaining: 5},
		"catching_up: 1 message left to process": {Phase: PhaseCatchingUp, Remaining: 1},

		"catching_up: 100 messages left to process, which will take about 33s": {Phase: PhaseCatchingUp, Remaining: 100, Rate: 3},
		"catching_up: 1 message left to process, which will take about 1s":     {Phase: PhaseCatchingUp, Remaining: 1, Rate: 0.1},

		"connecting: waiting for NATS; if this takes long, check that NATS is running and that --nats.url is correct": {Phase: PhaseConnecting},
	} {
		ready, reason := status.Ready()
		require.Equal(t, want, reason)
		require.Equal(t, want == "", ready, want)
	}
}

func TestOnlyAnOngoingStallOfOverAMinuteIsReported(t *testing.T) {
	clock := time.Unix(1_800_000_000, 0)
	for name, c := range map[string]struct {
		lastMessage, now time.Time
		want             bool
	}{
		"stalled":    {clock.Add(-time.Minute - 1), clock.Add(-1), true},
		"too short":  {clock.Add(-time.Minute), clock.Add(-1), false},
		"over":       {clock.Add(-time.Hour), clock, false},
		"no message": {time.Unix(0, 0), clock.Add(-1), false},
	} {
		status := Status{Clock: clock}
		status.Position.Time = c.lastMessage.UnixNano()
		until, stalled := status.StalledUntil(c.now)
		require.Equal(t, c.want, stalled, name)
		require.Equal(t, clock, until, name)
	}
}

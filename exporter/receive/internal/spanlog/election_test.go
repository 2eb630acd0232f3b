package spanlog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// run runs the receiver until the returned function is called or the test ends.
func (r *receiver) run() (stop func()) {
	ctx, cancel := context.WithCancel(r.T.Context())
	var running sync.WaitGroup
	running.Go(func() { r.store.Run(ctx) })
	stop = func() {
		cancel()
		running.Wait()
	}
	r.T.Cleanup(stop)
	return stop
}

// join returns an election that the test drives by calling step.
func (r *receiver) join() *election {
	r.T.Helper()
	e := &election{Store: r.store}
	e.awaitStream(r.T.Context())
	r.T.Cleanup(func() { e.resign(context.Background()) })
	return e
}

func (r *receiver) awaitTurns(n int) {
	r.T.Helper()
	proctest.Until(r.T, fmt.Sprint(n, " turns are stored"), func() bool { return len(r.Stored()) >= n*receivetest.EventsPerTurn }, nil)
	require.Len(r.T, r.Stored(), n*receivetest.EventsPerTurn)
}

func TestOneReceiverReadsAndAnotherTakesOverWhenItStops(t *testing.T) {
	testutil.Slow(t)
	first := receiverWithTurn(t)
	all, published := []*receiver{first, first.another(), first.another()}, first.watchPublishes()
	var stops []func()
	for _, r := range all {
		stops = append(stops, r.run())
	}
	isActive := func(r *receiver) bool { return r.store.Status().Active }

	first.awaitTurns(1)

	require.Equal(t, receivetest.EventsPerTurn, published(), "each event is published once")
	require.Len(t, slices.DeleteFunc(slices.Clone(all), isActive), 2, "standbys")

	first.sendTurn("other-shop")
	stops[slices.IndexFunc(all, isActive)]()

	first.awaitTurns(2)
	require.Equal(t, receivetest.EventsPerTurn, published(), "the first turn is not published again")
}

func TestStandbyTakesOverFromACrashedReader(t *testing.T) {
	testutil.Slow(t)
	r := receiverWithTurn(t)
	crashed := r.another().join()
	require.NoError(t, crashed.lease.Claim(t.Context()))

	r.run()

	r.awaitTurns(1)
}

func TestReaderStopsWhenAnotherReceiverHoldsTheLease(t *testing.T) {
	r := receiverWithTurn(t)
	paused, other := r.join(), r.another().join()
	paused.step(t.Context())
	other.step(t.Context())
	require.Equal(t, []bool{true, false}, []bool{paused.Status().Active, other.Status().Active})

	require.NoError(t, r.JetStream().DeleteConsumer(t.Context(), spanStream, leaseName)) // as if it had expired
	other.step(t.Context())
	paused.step(t.Context())

	require.Equal(t, []bool{false, true}, []bool{paused.Status().Active, other.Status().Active})
}

func TestFailingReaderLetsAnotherReceiverTry(t *testing.T) {
	r := receiverWithTurn(t)
	failing, other := r.join(), r.another().join()
	require.NoError(t, failing.lease.Claim(t.Context()))
	failing.held, failing.reader, failing.stopReader = true, newSpanReader(r.store), func() {}
	failing.reader.failingSince.Store(new(time.Now().Add(-2 * leaseTTL)))

	failing.step(t.Context())
	other.step(t.Context())

	require.True(t, other.Status().Active)
	require.NotNil(t, failing.reader, "the failing reader keeps trying")
}

func TestReceiverReadsIfItCannotCreateTheLease(t *testing.T) {
	r := receiverWithTurn(t)
	r.editSpanStream(func(c *api.StreamConfig) { c.ConsumerLimits.InactiveThreshold = leaseTTL / 2 })
	log := r.captureLog()
	e := r.join()

	e.step(t.Context())
	e.step(t.Context())

	require.True(t, e.Status().Active)
	require.Equal(t, 1, strings.Count(log.String(), "failed to elect one reader"), log.String())
}

func TestElectionFailureIsLoggedAgainAfterARecovery(t *testing.T) {
	for name, standby := range map[string]bool{"as the active reader": false, "as a standby": true} {
		t.Run(name, func(t *testing.T) {
			r := receiverWithTurn(t)
			log := r.captureLog()
			e := r.join()
			limitConsumers := func(threshold time.Duration) {
				r.editSpanStream(func(c *api.StreamConfig) { c.ConsumerLimits.InactiveThreshold = threshold })
			}
			// This reader never runs, because its consumer would keep the test from lowering the stream's limit.
			e.reader, e.stopReader = newSpanReader(r.store), func() {}
			limitConsumers(leaseTTL / 2)
			e.step(t.Context())

			limitConsumers(0)
			if standby {
				require.NoError(t, r.another().join().lease.Claim(t.Context()))
			}
			e.step(t.Context())
			require.Equal(t, !standby, e.held)

			require.NoError(t, r.JetStream().DeleteConsumer(t.Context(), spanStream, leaseName))
			limitConsumers(leaseTTL / 2)
			e.step(t.Context())
			e.step(t.Context())

			require.Equal(t, 2, strings.Count(log.String(), "this receiver reads it and retries the election"), log.String())
		})
	}
}

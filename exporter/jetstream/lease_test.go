package jetstream

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func newLease(t *testing.T, nc *nats.Conn, stream, name string, ttl time.Duration) *Lease {
	t.Helper()
	lease, err := NewLease(nc, LeaseOptions{Stream: stream, Name: name, Subject: "bot.events.lease", TTL: ttl})
	require.NoError(t, err)
	return lease
}

func TestLeaseHasOneHolderUntilItIsReleased(t *testing.T) {
	nc := client(t, natstest.Start(t))
	stream := create(t, nc).CachedInfo().Config.Name
	first, second := newLease(t, nc, stream, "lease", time.Hour), newLease(t, nc, stream, "lease", time.Hour)

	require.NoError(t, first.Claim(t.Context()))
	require.NoError(t, first.Claim(t.Context()))
	require.NoError(t, second.Release(t.Context()), "releasing another holder's lease has no effect")
	require.ErrorIs(t, second.Claim(t.Context()), ErrLeaseHeld)

	require.NoError(t, first.Release(t.Context()))
	require.NoError(t, second.Claim(t.Context()))
	require.ErrorIs(t, first.Claim(t.Context()), ErrLeaseHeld)
}

// The abandoned lease has the longer TTL, so the renewed lease would expire first if claiming did
// not renew it.
func TestLeaseExpiresUnlessItsHolderClaimsIt(t *testing.T) {
	testutil.Slow(t)
	nc := client(t, natstest.Start(t))
	stream := create(t, nc)
	name := stream.CachedInfo().Config.Name
	// On a busy machine, a claim can come too late, so the test repeats the experiment until the claims were on time.
	attempt := 0
	proctest.Until(t, "a renewed lease outlives an abandoned lease", func() bool {
		attempt++
		renewedName, abandonedName := fmt.Sprint("renewed", attempt), fmt.Sprint("abandoned", attempt)
		renewed, rival := newLease(t, nc, name, renewedName, 3*time.Second), newLease(t, nc, name, abandonedName, time.Hour)
		abandoned := newLease(t, nc, name, abandonedName, 5*time.Second)
		if renewed.Claim(t.Context()) != nil || abandoned.Claim(t.Context()) != nil {
			return false
		}
		abandonedAt := time.Now()
		proctest.Until(t, "the abandoned lease expires", func() bool {
			return renewed.Claim(t.Context()) != nil || !errors.Is(rival.Claim(t.Context()), ErrLeaseHeld)
		}, nil)
		consumer, err := stream.Consumer(t.Context(), renewedName)
		expired := rival.Claim(t.Context()) == nil
		return err == nil && expired && consumer.CachedInfo().Created.Before(abandonedAt)
	}, nil)
}

func TestLeaseIsUnsupportedWithoutPermission(t *testing.T) {
	t.Parallel()
	for _, request := range []string{"CREATE.EV.lease.bot.events.lease", "MSG.NEXT.EV.lease"} {
		t.Run(request, func(t *testing.T) {
			nc := client(t, serveDenying(t, "$JS.API.CONSUMER."+request))
			create(t, nc)
			lease := newLease(t, nc, streamName, "lease", time.Hour)
			lease.timing.request = shortTimeout

			err := lease.Claim(t.Context())

			require.ErrorIs(t, err, ErrLeaseUnsupported)
			require.ErrorIs(t, err, nats.ErrPermissionViolation)
			require.Equal(t, ErrNoLeader, lease.explain(t.Context(), ErrNoLeader), "only a timeout is blamed on the permission")
			permitted := newLease(t, nc, streamName, "other", time.Hour)
			require.Equal(t, context.DeadlineExceeded, permitted.explain(t.Context(), context.DeadlineExceeded))
		})
	}
}

func TestLeaseIsUnsupportedIfTheServerDropsMetadata(t *testing.T) {
	t.Parallel()
	nc := fakeAPI(t, map[string][]string{"CONSUMER.CREATE.>": {`{"name":"lease","config":{}}`}})
	require.EqualError(t, newLease(t, nc, streamName, "lease", time.Hour).Claim(t.Context()), "cannot use a lease: it requires NATS server 2.10 or later")
}

func TestLeaseIsAnIdleConsumerThatExpires(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	handle := create(t, nc)
	require.NoError(t, newLease(t, nc, streamName, "lease", 7*time.Hour).Claim(t.Context()))
	consumer, err := handle.Consumer(t.Context(), "lease")
	require.NoError(t, err)
	host, err := os.Hostname()
	require.NoError(t, err)
	c := consumer.CachedInfo().Config
	require.Equal(t, "lease", c.Durable)
	require.Equal(t, "bot.events.lease", c.FilterSubject)
	require.Equal(t, jetstream.DeliverNewPolicy, c.DeliverPolicy)
	require.Equal(t, 7*time.Hour, c.InactiveThreshold)
	require.Equal(t, host, c.Metadata["host"])
	require.True(t, c.MemoryStorage)
}

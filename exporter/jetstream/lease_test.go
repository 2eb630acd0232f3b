package jetstream

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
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
	testutil.Slow(t)
	nc := client(t, serveDenying(t, "$JS.API.CONSUMER.CREATE.*.lease.>"))
	lease := newLease(t, nc, create(t, nc).CachedInfo().Config.Name, "lease", time.Hour)
	lease.timing.request = shortTimeout

	err := lease.Claim(t.Context())

	require.ErrorIs(t, err, ErrLeaseUnsupported)
	require.ErrorIs(t, err, nats.ErrPermissionViolation)
}

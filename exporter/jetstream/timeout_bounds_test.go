package jetstream

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Every timeout must exceed the time of the operation that it waits for, but must not be excessive.
func TestTimeoutsAreWithinBounds(t *testing.T) {
	t.Parallel()
	const second, minute = time.Second, time.Minute
	d := productionTiming
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{second, d.heartbeat, "heartbeats should be infrequent"},
		{2 * d.heartbeat, d.expiry, "the server rejects a request that is too short for two heartbeats"},
		{2 * d.heartbeat, d.silence(), "one heartbeat may be lost"},
		{d.silence(), d.request, "silence is detected before a request times out"},
		{d.request, 6 * second, "Open documents this limit"},
		{d.request + d.expiry, d.inactive, "a consumer outlives its requests"},
		{d.inactive, minute, "the consumer of a killed process counts against limits"},
		{second, d.settle, "a leader change takes this long"},
		{d.settle, d.outage, "a new leader can settle before the client switches servers"},
		{d.outage, 10 * second, "metrics stop updating during an outage"},
		{20 * second, d.clusterStartup, "servers can take this long to start"},
		{d.clusterStartup, minute, "the first metrics wait for the stream"},
		{4 * d.poll(), d.settle, "there is time for several attempts"},
		{second, connectTimeout, "a distant server can take this long to respond"},
		{connectTimeout, 10 * second, "the next address has to wait"},
		{100 * time.Millisecond, reconnectWait, "a starting server must not be flooded"},
		{reconnectWait, second, "messages should not wait long for a reconnect"},
		{10 * second, pingInterval, "an idle connection should be cheap"},
		{3 * pingInterval, 2 * minute, "a dead connection is noticed after three pings"},
		{second, d.cleanup, "deleting a consumer can take this long"},
		{d.cleanup, 4 * second, "shutdown waits for Close"},
		{3 * second, quorumSilence, "replicas are active every second and may miss one"},
		{quorumSilence, 10 * second, "a partitioned server is trusted for this long"},
		{10 * second, originSilence, "origins send heartbeats every few seconds"},
		{originSilence, minute, "a lagging mirror causes stale metrics"},
		{d.margin + 2*d.round, 10 * second, "a list delays a message by at most 10 s"},
		{d.origin, 2 * second, "many origins may be queried in turn"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

func TestDefaultTiming(t *testing.T) {
	t.Parallel()
	const s = time.Second
	require.Equal(t, timing{
		request: 5 * s, cleanup: 2 * s, origin: s, expiry: 10 * s, heartbeat: 2 * s, inactive: 30 * s, settle: 4 * s, outage: 5 * s, clusterStartup: 30 * s,
		margin: 5 * s, round: s, survey: 10 * s,
	}, productionTiming)
	require.Equal(t, 4500*time.Millisecond, productionTiming.silence())
	require.Equal(t, 250*time.Millisecond, productionTiming.poll())
	require.Equal(t, 22*24*time.Hour, DefaultMaxAge)
}

package jetstream

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Who waits for something waits longer than that takes, and nobody waits for long.
func TestTimesFit(t *testing.T) {
	t.Parallel()
	const second, minute = time.Second, time.Minute
	d := defaultTiming
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{second, d.heartbeat, "heartbeats are few"},
		{2 * d.heartbeat, d.expiry, "the server refuses a request that has no time for two heartbeats"},
		{2 * d.heartbeat, d.silence(), "one heartbeat may be lost"},
		{d.silence(), d.request, "who has no answer is not the first to give up"},
		{d.request, 6 * second, "Open promises it"},
		{d.request + d.expiry, inactiveThreshold, "a consumer outlives its requests"},
		{inactiveThreshold, minute, "what a killed process leaves counts against limits"},
		{second, d.settle, "a change of the leader takes as long"},
		{d.settle, d.outage, "a new leader has its chance before we leave"},
		{d.outage, 10 * second, "numbers stand still meanwhile"},
		{20 * second, d.clusterStartup, "servers start as slowly as that"},
		{d.clusterStartup, minute, "somebody waits for the first numbers"},
		{4 * d.poll(), d.settle, "there are several attempts"},
		{second, connectTimeout, "a far server answers as late"},
		{connectTimeout, 10 * second, "another address follows"},
		{100 * time.Millisecond, reconnectWait, "a server that starts is not flooded"},
		{reconnectWait, second, "no message waits for long"},
		{10 * second, pingInterval, "a quiet connection costs nothing"},
		{3 * pingInterval, 2 * minute, "a dead connection is noticed after three"},
		{second, closeTimeout, "the server deletes a consumer as fast"},
		{closeTimeout, 4 * second, "who stops the process waits"},
		{3 * second, quorumSilence, "replicas speak each second, and may miss one"},
		{quorumSilence, 10 * second, "a server that is cut off would vouch for what it has"},
		{10 * second, originSilence, "origins send heartbeats every few seconds"},
		{originSilence, minute, "a mirror that lags behind shows old numbers"},
		{originTimeout, 2 * second, "there may be many origins, and each is waited for"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

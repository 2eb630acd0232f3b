package daemon

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestTimeoutsAreWithinReasonableBounds(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{2 * second, lingerTime, "the cluster needs time to reroute clients"},
		{lingerTime, maxLinger, "late requests must be able to extend the wait"},
		{10 * second, drainTimeout, "clients must time out before the receiver does"},
		{second, abortTimeout, "the final responses need time to arrive"},
		{maxLinger + drainTimeout + abortTimeout, 30 * second, "the grace period of Kubernetes is 30 s"},
		{2 * second, cli.ShutdownTimeout, "a running scrape needs time to finish"},
		{cli.ShutdownTimeout, 10 * second, "the grace period of Docker is 10 s"},
		{22 * time.Hour, demoHistory, "the demo must cover every hour of the day"},
		{demoHistory, collectors.Defaults().Session.MaxPast, "older event times are clamped"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

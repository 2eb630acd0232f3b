package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
)

func TestTimeoutsMatchDocumentedBounds(t *testing.T) {
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{10 * time.Second, config.Defaults().WatchInterval, "each check queries the server"},
		{config.Defaults().WatchInterval + recheckDelay, 15 * time.Second, "deleted messages are counted as lost within 15 s"},
		{100 * time.Millisecond, recheckDelay, "a batch in flight must be applied before the second check"},
		{10 * time.Millisecond, endCheckInterval, "each check queries the server"},
		{endCheckInterval, time.Second, "users are waiting for the first KPIs"},
		{10 * time.Second, leaderGracePeriod, "a cluster needs time to elect a leader and bring it up to date"},
		{leaderGracePeriod, 2 * time.Minute, "nothing is counted during the grace period"},
		{30 * time.Second, rejectLogInterval, "a bot may send only invalid events"},
		{rejectLogInterval, 5 * time.Minute, "a developer who fixes the events needs prompt feedback"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

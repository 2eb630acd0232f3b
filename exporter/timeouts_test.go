package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// What the pages promise of time is so.
func TestTimeoutsMatchDocumentedBounds(t *testing.T) {
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{10 * time.Second, config.Defaults().WatchInterval, "each check asks the server"},
		{config.Defaults().WatchInterval + recheckDelay, 15 * time.Second, "deleted messages are counted as lost within 15 s"},
		{100 * time.Millisecond, recheckDelay, "a batch is folded meanwhile"},
		{10 * time.Millisecond, endCheckInterval, "each check asks the server"},
		{endCheckInterval, time.Second, "people wait for the first numbers"},
		{10 * time.Second, leaderGracePeriod, "a cluster elects a leader, and it learns what others have"},
		{leaderGracePeriod, 2 * time.Minute, "nothing counts meanwhile"},
		{30 * time.Second, rejectLogInterval, "a bot may send nothing else"},
		{rejectLogInterval, 5 * time.Minute, "who mends it wants to see that"},
		{30 * time.Minute, doubleCountWarningTTL, "people look at the page now and then"},
		{doubleCountWarningTTL, 3 * time.Hour, "what is mended goes"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

package spanlog

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTimeoutsAreWithinBounds(t *testing.T) {
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{48 * time.Hour, spanRetention, "a weekend without a receiver costs nothing"},
		{spanRetention, 7 * 24 * time.Hour, "spans hold more of people than events do"},
		{time.Hour - 1, lookBack, "a span waits for half an hour, and that of a turn as long again"},
		{lookBack, 3 * time.Hour, "each start reads as much"},
		{100 * time.Millisecond, min(tickSilence, retryDelay), "marks and attempts are few"},
		{retryDelay, 5 * time.Second, "events wait meanwhile"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

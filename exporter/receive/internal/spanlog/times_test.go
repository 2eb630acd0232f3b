package spanlog

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Senders and those who follow wait longer than the receiver.
func TestTimesFit(t *testing.T) {
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{48 * time.Hour, spansAge, "a weekend without a receiver costs nothing"},
		{spansAge, 7 * 24 * time.Hour, "spans hold more of people than events do"},
		{time.Hour - 1, lookBack, "a span waits for half an hour, and that of a turn as long again"},
		{lookBack, 3 * time.Hour, "each start reads as much"},
		{100 * time.Millisecond, min(tickSilence, retry), "marks and attempts are few"},
		{retry, 5 * time.Second, "events wait meanwhile"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

package daemon

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// For the demo's past traffic, the hook must only turn off chats that end without chat.ended. For
// live traffic, it must only raise the rate of new chats.
func TestBusierFromRaisesOnlyLiveTraffic(t *testing.T) {
	now := time.Now()
	adjust, usual := busierFrom(now, 7), simulate.Behavior{Load: 1, SilentShare: 0.2, Latency: 1}
	past, live := usual, usual
	adjust(now.Add(-time.Second), "", "", &past)
	adjust(now.Add(time.Second), "", "", &live)
	require.Equal(t, simulate.Behavior{Load: 1, Latency: 1}, past)
	require.Equal(t, simulate.Behavior{Load: 7, SilentShare: 0.2, Latency: 1}, live)
}

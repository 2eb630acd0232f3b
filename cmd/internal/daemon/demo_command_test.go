package daemon

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// busierFrom adjusts the demo's simulated traffic. For past traffic, it must only set SilentShare
// (the share of chats without a chat.ended event) to 0. For live traffic, it must only raise Load
// (the rate of new chats).
func TestBusierFromRaisesOnlyLiveTraffic(t *testing.T) {
	now := time.Now()
	adjust, usual := busierFrom(now, 7), simulate.Behavior{Load: 1, SilentShare: 0.2, Latency: 1}
	past, live := usual, usual
	adjust(now.Add(-time.Second), "", "", &past)
	adjust(now.Add(time.Second), "", "", &live)
	require.Equal(t, simulate.Behavior{Load: 1, Latency: 1}, past)
	require.Equal(t, simulate.Behavior{Load: 7, SilentShare: 0.2, Latency: 1}, live)
}

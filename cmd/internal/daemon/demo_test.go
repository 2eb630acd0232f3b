package daemon

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// The day before the demo leaves no chat open, and from its start on there is more traffic, of chats that take as long as ever.
func TestBusierFrom(t *testing.T) {
	now := time.Now()
	adjust, usual := busierFrom(now, 7), simulate.Behavior{Load: 1, SilentShare: 0.2, Latency: 1}
	past, live := usual, usual
	adjust(now.Add(-time.Second), "", "", &past)
	adjust(now.Add(time.Second), "", "", &live)
	require.Equal(t, simulate.Behavior{Load: 1, Latency: 1}, past)
	require.Equal(t, simulate.Behavior{Load: 7, SilentShare: 0.2, Latency: 1}, live)
}

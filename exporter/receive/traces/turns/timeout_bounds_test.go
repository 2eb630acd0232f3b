package turns

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The timeouts must be long enough for late spans, but short enough to keep the metrics fresh.
func TestTimeoutsAreWithinBounds(t *testing.T) {
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{5*time.Second - 1, GracePeriod, "SDKs export finished spans every 5 s"},
		{GracePeriod, 15 * time.Second, "the grace period delays every turn"},
		{5 * time.Minute, ParentTimeout, "agents can run for minutes"},
		{ParentTimeout, LateSpanWindow, "a trace must be kept while one of its spans may still be waiting"},
		{LateSpanWindow, MaxParentWait, "a trace that never ends is cut only once"},
		{MaxParentWait, 30*time.Minute + 1, "a receiver replays only one hour on startup"},
		{12 * time.Hour, VoteWindow, "users give feedback later on the same day"},
		{VoteWindow, 48 * time.Hour, "retained turns use memory"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

package cli

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTimeoutsAreWithinReasonableBounds(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{10 * second, storeTimeout, "a disk may be slow"},
		{storeTimeout, 5 * time.Minute, "a user is waiting for the result"},
		{30 * second, logPeriod, "repeated messages must not flood the log"},
		{logPeriod, 5 * time.Minute, "a lasting problem must be logged again"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

package cli

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Who stops the program, or waits for it, does not wait for long, and loses nothing by that.
func TestTimesFit(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{10 * second, storeTimeout, "a disk may be slow"},
		{storeTimeout, 5 * time.Minute, "somebody waits for the result"},
		{30 * second, logPeriod, "a log is for people"},
		{logPeriod, 5 * time.Minute, "what lasts is said again"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

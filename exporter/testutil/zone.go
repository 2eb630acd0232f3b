package testutil

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// ZoneAtNoon returns a time zone in which it is now about noon, so that no day, week or month begins during a test.
func ZoneAtNoon(t testing.TB) *time.Location {
	t.Helper()
	hoursWestOfUTC := time.Now().UTC().Hour() - 12
	zone, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", hoursWestOfUTC))
	require.NoError(t, err)
	return zone
}

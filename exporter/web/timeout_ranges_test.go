package web

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The timeouts must be long enough for real clients, and short enough that idle clients cannot hold
// connections for long.
func TestTimeoutsAreInSensibleRanges(t *testing.T) {
	const second, minute = time.Second, time.Minute
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{2 * second, readHeaderTimeout, "a lost packet needs time to be retransmitted"},
		{readHeaderTimeout, readTimeout, "the body follows the header"},
		{readTimeout, 30 * second, "requests are small"},
		{10 * second, WriteTimeout, "the default scrape timeout of Prometheus is 10s, and other scrapers wait longer"},
		{WriteTimeout, 2 * minute, "no client needs longer to read a response"},
		{minute, idleTimeout, "a scraper with a one-minute interval must keep its connection"},
		{idleTimeout, 5 * minute, "idle connections must be freed for other clients"},
		{second, maxAge, "scrapes that arrive close together should share a snapshot"},
		{maxAge, 15 * second, "responses must be current"},
		{minute, restartGracePeriod, "a scraper with a one-minute interval must have time to return"},
		{restartGracePeriod, 5 * minute, "initial zeros are useless to a scraper that arrives later"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
	require.Greater(t, maxHeaderBytes, 8<<10, "proxies add cookies")
	require.Less(t, maxHeaderBytes*maxConnections, 64<<20, "the headers of all connections must fit in memory")
}

package web

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Who scrapes or reads has enough time, and who only holds connections does not have it for long.
func TestTimesFit(t *testing.T) {
	const second, minute = time.Second, time.Minute
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{2 * second, readHeaderTimeout, "a lost packet is sent again"},
		{readHeaderTimeout, readTimeout, "a body follows"},
		{readTimeout, 30 * second, "requests are small"},
		{10 * second, writeTimeout, "Prometheus waits so long by default, and others longer"},
		{writeTimeout, 2 * minute, "nobody reads a page for longer"},
		{minute, idleTimeout, "who scrapes each minute keeps a connection"},
		{idleTimeout, 5 * minute, "others want one"},
		{second, maxAge, "scrapes come together"},
		{maxAge, 15 * second, "a page is that of now"},
		{minute, restartGracePeriod, "who scrapes each minute comes again"},
		{restartGracePeriod, 5 * minute, "who comes later has no use for zeros"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
	require.Greater(t, maxHeaderBytes, 8<<10, "proxies add cookies")
	require.Less(t, maxHeaderBytes*maxConnections, 64<<20, "all lie in memory")
}

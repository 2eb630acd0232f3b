package daemon

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
)

// Who stops the program, or waits for it, does not wait for long, and loses nothing by that.
func TestTimesFit(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{2 * second, lingerTime, "a cluster tells all who send"},
		{lingerTime, maxLinger, "somebody may still send"},
		{10 * second, drainTimeout, "senders give up first"},
		{second, abortTimeout, "the last answers arrive"},
		{maxLinger + drainTimeout + abortTimeout, 30 * second, "Kubernetes gives 30 s"},
		{2 * second, cli.ShutdownTimeout, "a scrape ends"},
		{cli.ShutdownTimeout, 10 * second, "Docker gives 10 s"},
		{22 * time.Hour, demoHistory, "a whole day has each hour"},
		{demoHistory, collectors.Defaults().Session.MaxPast, "older times do not count"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
		{second, answerTimeout, "the last answers arrive"},
		{maxLinger + drainTimeout + answerTimeout, 30 * second, "Kubernetes gives 30 s"},
		{2 * second, ShutdownTimeout, "a scrape ends"},
		{ShutdownTimeout, 10 * second, "Docker gives 10 s"},
		{10 * second, storeTimeout, "a disk may be slow"},
		{storeTimeout, 5 * time.Minute, "somebody waits for the result"},
		{22 * time.Hour, demoHistory, "a whole day has each hour"},
		{demoHistory, collectors.Defaults().Session.MaxPast, "older times do not count"},
		{30 * second, logPeriod, "a log is for people"},
		{logPeriod, 5 * time.Minute, "what lasts is said again"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

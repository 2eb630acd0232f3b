package why

import (
	"hash/crc32"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestCanaryVersionIsNamedAsTheCause(t *testing.T) {
	testutil.Slow(t)
	events := simulatedEvents(1)
	for i := range events {
		e := &events[i].Event
		e.Version = "1.4.0"
		if i > len(events)*3/4 && crc32.ChecksumIEEE([]byte(e.Chat))%4 == 0 {
			e.Version, e.Fallback = "1.5.0", e.Kind == event.MessageBot
		}
	}
	a, _ := answer(t, "BotFallbackRateHigh", events)
	require.NotEmpty(t, a.Causes)
	require.Contains(t, a.Causes[0].Values.Names(), "version 1.5.0")
}

func TestCanarySourceIsNamedAsTheCause(t *testing.T) {
	testutil.Slow(t)
	events := simulatedEvents(1)
	for i := range events {
		if e := &events[i].Event; i > len(events)*3/4 && crc32.ChecksumIEEE([]byte(e.Chat))%4 == 0 && e.Kind == event.MessageBot {
			e.Source, e.Fallback = "/backend/v2", true
		}
	}
	a, _ := answer(t, "BotFallbackRateHigh", events)
	require.NotEmpty(t, a.Causes)
	require.Equal(t, []string{"source /backend/v2"}, a.Causes[0].Values.Names())
}

package chats

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestSlowHourOfTheServiceDeskFollowsADaylightSavingChange(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	cfg := collectors.Defaults()
	cfg.Session.Location = zone
	reader, _ := New(cfg, Options{})
	at := func(day, hour int) int64 { return time.Date(2026, 3, day, hour, 0, 0, 0, zone).UnixNano() }
	const friday, monday = 27, 30

	reader.addWait(at(friday, 15), int64(3*time.Hour))
	for range 100 {
		reader.addWait(at(monday, 10), int64(time.Minute))
	}

	require.True(t, reader.isUndecided(&Record{Last: at(monday, 12)}, at(monday, 14)), "requests at noon usually wait for hours")
	require.False(t, reader.isUndecided(&Record{Last: at(monday, 13)}, at(monday, 14)), "other requests usually wait for a minute")
}

func TestReaderKeepsOnlyTheLatestWaits(t *testing.T) {
	reader, _ := New(collectors.Defaults(), Options{})
	for _, wait := range []time.Duration{time.Hour, time.Minute} {
		for range 100 {
			reader.addWait(trafficStart.Add(wait).UnixNano(), int64(wait))
		}
	}
	require.Equal(t, 2*time.Minute, reader.Patience())
	require.Len(t, reader.waits, 100)
	require.Len(t, reader.waitsByHour[trafficStart.Hour()], 100)
}

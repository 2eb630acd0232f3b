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

func TestPatienceIsTwiceTheWaitOfNearlyAllRequests(t *testing.T) {
	r, _ := readStory(t, Options{Quiet: time.Minute}, "")
	require.Equal(t, time.Minute, r.Patience())
	for minutes := int64(100); minutes > 0; minutes-- {
		r.addWait(0, minutes*int64(time.Minute))
	}
	require.Equal(t, 2*96*time.Minute, r.Patience())
}

func afterEight(d time.Duration) int64 { return trafficStart.Add(8*time.Hour + d).UnixNano() }

func TestAsOfLeavesOutLaterActivityAndLaterRatings(t *testing.T) {
	r, records := readStory(t, Options{Quiet: 2 * time.Minute, Tallies: []*collectors.Tally{eventsByKind}}, `
		07:55:00 shop web a tool.called "tool":"crm"
		07:59:00 shop web a message.user "user":"ada"
		08:00:00 shop web a message.bot
		08:02:00 shop web a message.user "user":"ada","segment":"gold"
		08:03:00 shop web a chat.ended
		08:10:00 shop web a csat.submitted "score":4
		08:11:00 shop web a csat.submitted "score":5
		08:20:00 shop web a csat.submitted "score":3`)
	require.Nil(t, r.AsOf(records[0], afterEight(-1), r.Clock()))
	for _, c := range []struct {
		quietBy, now    time.Duration
		messages, votes float64
	}{
		{0, time.Hour, 1, 0},
		{3*time.Minute - 1, time.Hour, 1, 0},
		{3 * time.Minute, 0, 2, 0},
		{3 * time.Minute, 11*time.Minute - 1, 2, 0},
		{3 * time.Minute, 11 * time.Minute, 2, 2},
		{3 * time.Minute, 20 * time.Minute, 2, 3},
	} {
		state := r.AsOf(records[0], afterEight(c.quietBy), afterEight(c.now))
		count := func(kind string) float64 { return r.Counter(eventsByKind, kind).In(state) }
		require.Equal(t, []float64{c.messages, c.votes}, []float64{count("message.user"), count("csat.submitted")}, c)
		require.Equal(t, "segment gold, segment gold", describeValues(r, state.Segment, state.SegmentOfEvents))
	}
}

func TestRequestIsMissedOnlyIfItsChatHasEndedOrWaitedLongEnough(t *testing.T) {
	r, records := readStory(t, Options{Quiet: time.Minute}, `08:00:00 shop web ended handover.requested "user":"ada"
		08:00:00 shop web accepted handover.requested "user":"bob"
		08:00:00 shop web waiting handover.requested "user":"cy"
		08:00:30 shop web ended chat.ended
		08:05:00 shop web accepted handover.accepted
		08:20:00 shop web recent handover.requested "user":"dan"`)
	missedAt := func(now time.Duration) (ids []string) {
		for _, c := range records[:3] {
			if r.AsOf(c, afterEight(time.Minute), afterEight(now)).End.Unanswered {
				ids = append(ids, c.ID)
			}
		}
		return ids
	}
	require.Empty(t, missedAt(30*time.Second-1))
	require.Equal(t, []string{"ended"}, missedAt(30*time.Second))
	require.Equal(t, []string{"ended"}, missedAt(10*time.Minute-1))
	require.Equal(t, []string{"ended", "waiting"}, missedAt(10*time.Minute))
	require.False(t, records[3].End.Unanswered, "the latest request can still be accepted")
}

func TestACallOutsideTheDialogDoesNotInterruptAPause(t *testing.T) {
	r, records := readStory(t, Options{Quiet: 2 * time.Minute}, `08:00:00 shop web a message.user "user":"ada"
		08:01:30 shop web a llm.called "provider":"p","model":"m"
		08:02:00 shop web a message.user "user":"ada"`)
	state := r.AsOf(records[0], afterEight(0), r.Clock())
	require.NotNil(t, state)
	require.Equal(t, "08:00:00", timeOfDay(state.Last))
}

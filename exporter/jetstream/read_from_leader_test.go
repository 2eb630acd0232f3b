package jetstream

import (
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// Peek returns the next message that matches the filter and has not been deleted.
func TestPeekReturnsNextMatchingMessage(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := create(t, nc, func(c *jetstream.StreamConfig) { c.Subjects = []string{"bot.events.>", "bot.other"} })
	js := api(t, nc)
	for i, subject := range []string{"bot.events.a", "bot.other", "bot.events.b", "bot.other", "bot.events.c", "bot.other", "bot.other"} {
		_, err := js.Publish(t.Context(), subject, fmt.Append(nil, i+1))
		require.NoError(t, err)
	}
	require.NoError(t, s.DeleteMsg(t.Context(), 7))
	created := s.CachedInfo().Created
	for _, c := range []struct {
		filter []string
		want   []uint64 // for each starting sequence number, the message that Peek must return; 0 for none
	}{
		{nil, []uint64{1, 2, 3, 4, 5, 6, 0, 0}},
		{[]string{"bot.events.>"}, []uint64{1, 3, 3, 5, 5, 0, 0, 0}},
		{[]string{"bot.events.c", "bot.events.a"}, []uint64{1, 5, 5, 5, 5, 0, 0, 0}},
		{[]string{"bot.none"}, []uint64{0, 0, 0, 0, 0, 0, 0, 0}},
	} {
		source := newSource(t, nc, c.filter...)
		for at, want := range c.want {
			m, info, err := source.Peek(t.Context(), stream.Position{Created: created, Applied: stream.Applied{Seq: uint64(at)}})
			require.NoError(t, err)
			require.EqualValues(t, 7, info.Last)
			require.EqualValues(t, 1, info.First)
			if want == 0 {
				require.Nil(t, m, "%v at %d", c.filter, at)
				continue
			}
			stored, err := s.GetMsg(t.Context(), want)
			require.NoError(t, err)
			require.Equal(t, &stream.Message{Seq: want, Time: stored.Time.UnixNano(), Data: stored.Data}, m, "%v at %d", c.filter, at)
		}
	}
	_, _, err := newSource(t, nc).Peek(t.Context(), stream.Position{Created: created.Add(time.Second)})
	var m *stream.Mismatch
	require.ErrorAs(t, err, &m)
	require.Equal(t, "created", m.Field)
}

// Peek trusts a response only if the same server is the leader, and has a quorum, both before and
// after the request.
func TestPeekTrustsOnlyStableLeader(t *testing.T) {
	t.Parallel()
	const notFound = `{"error":{"code":404,"err_code":10037,"description":"no message found"}}`
	for name, c := range map[string]struct {
		infos   []string
		leader  []string
		wantErr string
		slow    bool // waits for a real timeout
	}{
		"none":                    {infos: []string{fakeInfo(20)}, leader: []string{notFound}},
		"one":                     {infos: []string{fakeInfo(20)}, leader: []string{fakeMessage("ten")}},
		"leader changes":          {infos: []string{fakeInfo(20), fakeInfo(20, `"leader":"a"`, `"leader":"b"`)}, leader: []string{notFound}, wantErr: "changed from a to b"},
		"leader is alone":         {infos: []string{fakeInfo(20), fakeInfo(20, "100000000", "7000000000")}, leader: []string{notFound}, wantErr: "no leader"},
		"recreated":               {infos: []string{fakeInfo(20), fakeInfo(20, "2026-11-01", "2026-11-02")}, leader: []string{notFound}, wantErr: "created"},
		"not permitted":           {slow: true, infos: []string{fakeInfo(20)}, wantErr: "is allowed to publish to $JS.API.STREAM.MSG.GET.EV"},
		"leader returns an error": {infos: []string{fakeInfo(20)}, leader: []string{`{"error":{"code":503,"err_code":10008,"description":"unavailable"}}`}, wantErr: "unavailable"},
		"no stream information":   {slow: true, infos: []string{""}, wantErr: "failed to get information about stream EV"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.slow {
				testutil.Slow(t)
			}
			t.Parallel()
			nc := client(t, natstest.Start(t, func(o *server.Options) { o.JetStream = false }))
			var infos, leader []*nats.Msg
			for _, s := range c.infos {
				infos = append(infos, &nats.Msg{Data: []byte(s)})
			}
			for _, s := range c.leader {
				leader = append(leader, &nats.Msg{Data: []byte(s)})
			}
			respondWith(t, nc, "$JS.API.STREAM.INFO.EV", infos)
			respondWith(t, nc, "$JS.API.STREAM.MSG.GET.EV", leader)
			source, at := newSource(t, nc), stream.Position{Created: fakeCreated, Applied: stream.Applied{Seq: 9}}
			if c.slow {
				source.timing.request = shortTimeout
				requireErrorEventually(t, c.wantErr, func() error {
					_, _, err := source.Peek(t.Context(), at)
					return err
				})
				return
			}
			m, info, err := source.Peek(t.Context(), at)
			if c.wantErr != "" {
				require.ErrorContains(t, err, c.wantErr)
				return
			}
			require.NoError(t, err)
			require.EqualValues(t, 20, info.Last)
			require.EqualValues(t, 3, info.Replicas)
			if name == "none" {
				require.Nil(t, m)
			} else {
				require.Equal(t, &stream.Message{Seq: 10, Time: fakeStored.UnixNano(), Data: []byte("ten")}, m)
			}
		})
	}
}

func TestFailedRequestToTheLeaderIsNotAMissingMessage(t *testing.T) {
	t.Parallel()
	s := newSource(t, client(t, natstest.Start(t)))
	_, err := s.LastOn(t.Context(), subject)
	require.ErrorIs(t, err, jetstream.ErrStreamNotFound)

	s.nc.Close()

	_, err = s.LastOn(t.Context(), subject)
	require.ErrorIs(t, err, nats.ErrConnectionClosed)
}

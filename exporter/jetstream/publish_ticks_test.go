package jetstream

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// A tick is an empty message that advances stream time. If two exporters publish the same tick, the
// stream must store it once. Publishing needs only the documented permissions, and fails without
// them.
func TestTicksAreDeduplicated(t *testing.T) {
	t.Parallel()
	const inbox = "_INBOX_exporter"
	publish, subscribe := Permissions(API{}, streamName, inbox)
	n := natstest.StartWithConfig(t, fmt.Sprintf(`authorization { users: [ { user: admin, password: secret }
		{ user: ticking, password: secret, permissions { publish: { allow: [%s] }, subscribe: { allow: [%[2]s] } } }
		{ user: reading, password: secret, permissions { publish: { allow: [%[3]s] }, subscribe: { allow: [%[2]s] } } } ] }`,
		quoted(append(publish, TickSubject([]string{"bot.events.>"}))), quoted(subscribe), quoted(publish)))
	secret := writeFile(t, "secret", "secret")
	connect := func(user string) *nats.Conn {
		return dial(t, Config{URLs: []string{n.URL()}, User: user, PasswordFile: secret, InboxPrefix: inbox})
	}
	create(t, connect("admin"))
	one, two, mute := newSource(t, connect("ticking"), "bot.events.>"), newSource(t, connect("ticking"), "bot.events.>"), newSource(t, connect("reading"), "bot.events.>")
	_, err := one.Open(t.Context(), stream.Position{})
	require.NoError(t, err)

	at := time.Now().Truncate(time.Minute)
	for _, when := range []time.Time{at, at.Add(time.Minute)} {
		for _, s := range []*Source{one, two} {
			require.NoError(t, s.tick(t.Context(), when))
		}
	}
	foreign, err := NewSource(connect("admin"), Options{Stream: "OTHER", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	require.ErrorContains(t, foreign.tick(t.Context(), at), "publish to bot.events.tick", "the subject belongs to another stream")
	mute.timing.request = shortTimeout
	require.Error(t, mute.tick(t.Context(), at.Add(2*time.Minute)))

	info, err := one.Check(t.Context(), stream.Position{Created: one.latest.Load().Created, Subjects: one.filter})
	require.NoError(t, err)
	require.EqualValues(t, 2, info.Last)
	b, err := one.Next(t.Context())
	require.NoError(t, err)
	var e event.Event
	require.NoError(t, event.NewDecoder(event.Config{}).Decode(b.Messages[0].Header, b.Messages[0].Data, &e))
	require.True(t, e.IsTick())
	require.False(t, b.Messages[0].Skip)
	require.Equal(t, "bot.events.tick", b.Messages[0].Subject)
}

func TestTickSubjectMatchesFilter(t *testing.T) {
	t.Parallel()
	for subjects, want := range map[string]string{"bot.p.3.>": "bot.p.3.tick", "a.*.b": "a.tick.b", "x": "x", ">": "tick"} {
		t.Run(subjects, func(t *testing.T) {
			require.Equal(t, want, TickSubject([]string{subjects}))
			require.True(t, subset(want, subjects))
		})
	}
	require.Equal(t, "tick", TickSubject(nil))
}

func TestQuietStreamGetsATickAfterEveryInterval(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ events, want []int }{ // in seconds since the start
		"no message yet":         {},
		"one event":              {[]int{10}, []int{70, 130, 190}},
		"late first event":       {[]int{61}, []int{121, 181}},
		"steady traffic":         {[]int{0, 50, 100, 150}, nil},
		"quiet before the start": {[]int{-3600}, []int{60, 120, 180}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				now := func() int { return int(time.Since(start) / time.Second) }
				lastStored := func() (last time.Time, ok bool) {
					for _, at := range c.events {
						if at <= now() {
							last, ok = start.Add(time.Duration(at)*time.Second), true
						}
					}
					return last, ok
				}
				ctx, cancel := context.WithTimeout(t.Context(), 200*time.Second)
				defer cancel()
				var ticks []int
				whenQuiet(ctx, time.Minute, lastStored, func() { ticks = append(ticks, now()) })
				require.Equal(t, c.want, ticks)
			})
		})
	}
}

func TestTickLoopsPublishUntilCanceled(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(context.Context, *Source){
		"Tick": func(ctx context.Context, s *Source) { s.Tick(ctx, pollInterval) },
		"TickWhenQuiet": func(ctx context.Context, s *Source) {
			s.TickWhenQuiet(ctx, pollInterval, func() (time.Time, bool) { return time.Time{}, true })
		},
	} {
		t.Run(name, func(t *testing.T) {
			nc := client(t, natstest.Start(t))
			create(t, nc)
			s := newSource(t, nc, "bot.events.>")
			log := captureLog(s)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			require.NoError(t, errorOf(nc.Subscribe("bot.events.tick", func(*nats.Msg) { cancel() })))
			run(ctx, s)
			require.Error(t, ctx.Err(), "a tick has arrived")
			s.tickOrWarn(ctx, fakeStored)
			require.Empty(t, log.String(), "cancellation is not a failure")
		})
	}
}

func TestTickForAnotherStreamIsRefusedAndLogged(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) { c.Name = "OTHER" })
	s := newSource(t, nc, "bot.events.>")
	log := captureLog(s)
	sub, err := nc.SubscribeSync("bot.events.tick")
	require.NoError(t, err)
	s.tickOrWarn(t.Context(), fakeStored.In(time.FixedZone("", 3600)))
	require.Regexp(t, `^level=WARN msg="failed to publish tick message.* err="publish to bot.events.tick: .*10060`, log.String())
	m, err := sub.NextMsg(testTimeout)
	require.NoError(t, err)
	require.Equal(t, nats.Header{
		event.TickHeader: {"2026-11-02T12:00:00Z"}, nats.MsgIdHdr: {"tick EV 2026-11-02T12:00:00Z"}, nats.ExpectedStreamHdr: {"EV"},
	}, m.Header)
}

func TestFailedTickIsLoggedOnceUntilATickSucceeds(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := newSource(t, nc, "bot.events.>")
	log := captureLog(s)
	var warnings []int
	for _, name := range []string{"OTHER", "OTHER", streamName, "OTHER"} {
		create(t, nc, func(c *jetstream.StreamConfig) { c.Name = name })
		s.tickOrWarn(t.Context(), fakeStored)
		warnings = append(warnings, strings.Count(log.String(), "failed to publish tick message"))
		require.NoError(t, api(t, nc).DeleteStream(t.Context(), name))
	}
	require.Equal(t, []int{1, 1, 1, 2}, warnings)
}

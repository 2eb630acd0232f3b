package daemon

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestOnlyTheEmbeddedServerGetsTicksByDefault(t *testing.T) {
	for _, c := range []struct {
		args, variable  string
		tick, quietTick time.Duration
	}{
		{"", "", 0, 0},
		{"--nats.tick=5s", "", 5 * time.Second, 0},
		{"--nats.embedded", "", 0, time.Minute},
		{"--nats.embedded --nats.tick=0s", "", 0, 0},
		{"--nats.embedded", "0", 0, 0},
		{"--nats.embedded", "5s", 5 * time.Second, 0},
		{"--nats.embedded --nats.tick=0s", "5s", 0, 0},
	} {
		t.Run(c.args+" "+c.variable, func(t *testing.T) {
			t.Setenv("BOT_EXPORTER_NATS_TICK", c.variable)
			d := parseDaemon(t, strings.Fields(c.args)...)
			require.Equal(t, c.tick, d.tick)
			require.Equal(t, c.quietTick, d.quietTick)
		})
	}
}

func TestDefaultTicksNeedAnEventAndAFollowedStream(t *testing.T) {
	_, ok := lastStored(engine.Status{Phase: engine.PhaseLive})
	require.False(t, ok, "no event has arrived yet")
	_, ok = lastStored(engine.Status{Phase: engine.PhaseMismatch, FirstMessageTime: 1})
	require.False(t, ok, "the stream does not match the state")
}

func TestLastChatOfAQuietBotGetsItsOutcome(t *testing.T) {
	testutil.Slow(t)
	settings := testutil.TempFile(t, "settings.yml", "chats: {idle_timeouts: {web: 1s}}")
	d := parseDaemon(t, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+t.TempDir(), "--config.file="+settings)
	d.quietTick /= 100
	var err error
	d.listener, err = net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	d.onBroker = func(broker *embedded.Server) error {
		e := event.New(event.MessageUser, "/shop", "1", time.Now())
		e.Bot, e.Channel, e.Chat, e.User = "shop", "web", "c-1", "u-1"
		settings := jetstream.StreamSettings{Name: d.source.Stream, Subjects: d.source.Subjects}
		return broker.Restore(t.Context(), settings.Config(), func(yield func(embedded.Message) bool) {
			yield(embedded.Message{Subject: "bot.events.shop.web", Stored: time.Now(), Data: e.AppendJSON(nil, "")})
		})
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- d.run(ctx) }()
	defer func() {
		stop()
		require.NoError(t, <-ended)
	}()

	server, page := &proctest.Server{Address: d.listener.Addr().String()}, ""
	proctest.Until(t, "the chat has an outcome", func() bool {
		_, page = server.Get("/metrics")
		return proctest.Value(page, "bot_chats_outcome_total") == 1
	}, func() string { return page })
	require.EqualValues(t, 1, proctest.Value(page, "bot_events_total"), "ticks are not events")
}

func TestQuietTimeStartsAtTheNewestMessage(t *testing.T) {
	at, ok := lastStored(engine.Status{Phase: engine.PhaseLive, FirstMessageTime: 1, LastEvent: 5, Position: stream.Position{Applied: stream.Applied{Time: 7}}})
	require.True(t, ok)
	require.Equal(t, time.Unix(0, 7), at)
}

func TestBothKindsOfTicksReachTheStream(t *testing.T) {
	for name, intervals := range map[string]struct{ tick, quietTick time.Duration }{
		"regular": {tick: 20 * time.Millisecond}, "when quiet": {quietTick: 20 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			s := startStream(t, 1)
			d := parseDaemon(t, s.flags("--storage.path="+t.TempDir())...)
			d.tick, d.quietTick = intervals.tick, intervals.quietTick
			d.start(t)
			proctest.Until(t, "the stream has a tick", func() bool { return streamInfo(t, s.js, "EVENTS").State.Msgs > 1 }, d.logged.String)
		})
	}
}

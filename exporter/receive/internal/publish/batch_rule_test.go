package publish

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	natsserver "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMinimumBatchSize(t *testing.T) {
	for name, c := range map[string]struct {
		server   embedded.Config
		metadata map[string]string
		want     int
	}{
		"embedded server that syncs":       {embedded.Config{}, nil, 16},
		"stream that declares syncing":     {embedded.Config{NoSync: true}, map[string]string{"sync_interval": "always"}, 16},
		"server that is not known to sync": {embedded.Config{NoSync: true}, nil, 250},
	} {
		t.Run(name, func(t *testing.T) {
			r := receivetest.StartWith(t, c.server)
			r.EditStream(func(s *api.StreamConfig) { s.Metadata = c.metadata })
			p := newPublisher(t, r.Conn)
			for _, n := range []int{1, c.want - 1, c.want, c.want - 1} {
				require.NoError(t, publishAll(t.Context(), p, messages("m", n)))
			}
			require.Equal(t, c.want, countBatched(r.Stored()))
		})
	}
}

func TestReplicatedStreamGetsSmallBatches(t *testing.T) {
	p := newPublisher(t, receivetest.Start(t).Conn)
	require.NoError(t, p.events.rule.apply(&api.StreamConfig{Replicas: 3, AllowAtomicPublish: true}, smallBatch))
}

func TestRepublishedCopyGetsEveryEvent(t *testing.T) {
	r, p := startBatching(t)
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("before", 100))))
	require.True(t, slices.ContainsFunc(r.Stored(), receivetest.InBatch), "batches are in use before the stream is edited")

	js, err := api.New(r.Conn)
	require.NoError(t, err)
	_, err = js.CreateStream(t.Context(), api.StreamConfig{Name: "COPY", Subjects: []string{"copy.>"}})
	require.NoError(t, err)
	r.EditStream(func(c *api.StreamConfig) { c.RePublish = &api.RePublish{Source: "bot.events.>", Destination: "copy.>"} })
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("after", 100))))

	require.False(t, slices.ContainsFunc(r.Stored()[100:], receivetest.InBatch))
	proctest.Until(t, "the copy has every event", func() bool { return len(r.Messages("COPY")) == 100 }, nil)
}

func TestBatchesNeedPermissionToReadStreamConfiguration(t *testing.T) {
	publisher := func(name string, subjects ...string) *natsserver.User {
		return &natsserver.User{Username: name, Permissions: &natsserver.Permissions{Publish: &natsserver.SubjectPermission{Allow: subjects}}}
	}
	broker := natstest.Start(t, func(o *natsserver.Options) {
		o.NoAuthUser = "admin"
		o.Users = []*natsserver.User{
			{Username: "admin"}, publisher("denied", "bot.events.>"), publisher("permitted", "bot.events.>", "$JS.API.STREAM.INFO.BOT_EVENTS"),
		}
	})
	r := receivetest.Connect(t, broker.URL())

	for user, want := range map[string]struct {
		batches  bool
		logLines int
	}{"denied": {false, 1}, "permitted": {true, 0}} {
		t.Run(user, func(t *testing.T) {
			nc, err := nats.Connect(broker.URL(), nats.UserInfo(user, ""), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
			require.NoError(t, err)
			defer nc.Close()
			p := newPublisher(t, nc)
			var log proctest.Output
			p.events.rule.log = slog.New(slog.NewTextHandler(&log, nil))
			before := len(r.Stored())
			require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs(user+" first", 2))))

			for _, round := range []string{"a", "b"} {
				p.events.rule.expire()
				require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs(user+round, largeBatch))))
			}

			stored := r.Stored()[before:]
			require.Len(t, stored, 2+2*largeBatch)
			require.Equal(t, want.batches, slices.ContainsFunc(stored, receivetest.InBatch))
			require.Equal(t, want.logLines, strings.Count(log.String(), "$JS.API.STREAM.INFO.BOT_EVENTS"), log.String())
		})
	}
}

func TestAcknowledgedSpansDoNotVouchForEventStream(t *testing.T) {
	r := receivetest.Start(t)
	addSpanStream(r)
	p := newPublisher(t, r.Conn)
	require.NoError(t, publishAll(t.Context(), p, slices.Values([]*nats.Msg{nats.NewMsg("bot.events_spans.spans")})))

	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("event", largeBatch))))

	require.False(t, slices.ContainsFunc(r.Stored(), receivetest.InBatch))
}

package spanlog

import (
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const day = 24 * time.Hour

func (r *receiver) keepEventsFor(maxAge time.Duration) {
	r.T.Helper()
	r.EditStream(func(c *api.StreamConfig) { c.MaxAge, c.Duplicates = maxAge, time.Second })
}

func (r *receiver) spanMaxAge() time.Duration {
	r.T.Helper()
	config, err := r.store.streamConfig(r.T.Context(), spanStream)
	require.NoError(r.T, err)
	return config.MaxAge
}

// onEmbeddedServer returns a receiver on a server that identifies itself as the embedded server.
func onEmbeddedServer(t *testing.T) *receiver {
	t.Helper()
	return newReceiver(receivetest.StartWith(t, embedded.Config{}))
}

// idleReader returns a reader that has found nothing to do.
func (r *receiver) idleReader() *spanReader {
	r.T.Helper()
	reader := r.openReader()
	reader.drained = true
	return reader
}

func (r *spanReader) checkRetentionNow(t *testing.T) {
	r.retentionCheckedAt = time.Time{}
	r.checkRetention(t.Context())
}

func TestNewSpanStreamKeepsSpansNoLongerThanEvents(t *testing.T) {
	for events, spans := range map[time.Duration]time.Duration{0: 3 * day, 22 * day: 3 * day, day: day, time.Hour: time.Hour, time.Minute: time.Hour} {
		t.Run(events.String(), func(t *testing.T) {
			r := newReceiver(receivetest.Start(t))
			r.keepEventsFor(events)

			r.sendTurn("shop")

			require.Equal(t, spans, r.spanMaxAge())
		})
	}
}

func TestNewSpanStreamKeepsSpansNoLongerThanPartitions(t *testing.T) {
	r := newReceiver(receivetest.Start(t))
	_, err := jetstream.EnsureStream(t.Context(), r.Conn, jetstream.StreamSettings{Name: "BOT_EVENTS_0", Subjects: []string{"bot.p.0.>"}, MaxAge: day})
	require.NoError(t, err)
	require.NoError(t, r.JetStream().DeleteStream(t.Context(), "BOT_EVENTS"))

	r.sendTurn("shop")

	require.Equal(t, day, r.spanMaxAge())
}

func TestEmbeddedSpanStreamFollowsTheEventStream(t *testing.T) {
	r := onEmbeddedServer(t)
	r.sendTurn("shop")
	reader := r.idleReader()
	for _, step := range []struct{ events, chosen, spans time.Duration }{
		{events: day, spans: day},
		{events: 2 * day, spans: 2 * day},
		{events: 22 * day, spans: 3 * day},
		{events: 22 * day, chosen: 7 * day, spans: 7 * day},
		{events: 5 * day, spans: 5 * day},
		{events: 22 * day, chosen: day, spans: day},
	} {
		r.keepEventsFor(step.events)
		if step.chosen > 0 {
			r.editSpanStream(func(c *api.StreamConfig) { c.MaxAge = step.chosen })
		}

		reader.checkRetentionNow(t)

		require.Equal(t, step.spans, r.spanMaxAge(), "%+v", step)
	}
}

func TestRetentionIsNotShortenedBeforeOldSpansAreCounted(t *testing.T) {
	r := onEmbeddedServer(t)
	r.sendTurn("shop")
	r.keepEventsFor(day)
	reader := r.openReader()

	reader.checkRetentionNow(t)
	require.Equal(t, 3*day, r.spanMaxAge(), "the spans are unread")

	messages := r.spansThenTicks(0)
	messages[0].Time -= int64(2 * day)
	require.NoError(t, reader.process(t.Context(), messages[:1]))
	reader.drained = true
	reader.checkRetentionNow(t)
	require.Equal(t, 3*day, r.spanMaxAge(), "the turn exists only in memory")

	messages[1].Time = time.Now().UnixNano()
	require.NoError(t, reader.process(t.Context(), messages[1:]))
	reader.checkRetentionNow(t)
	require.Equal(t, day, r.spanMaxAge())
	require.Len(t, r.Stored(), receivetest.EventsPerTurn)
}

func TestRunningReceiverShortensTheRetention(t *testing.T) {
	r := onEmbeddedServer(t)
	r.sendTurn("shop")
	r.keepEventsFor(day)

	r.run()

	proctest.Until(t, "the retention is shortened", func() bool { return r.spanMaxAge() == day }, nil)
}

func TestSpanStreamOnASeparateServerGetsOnlyAWarning(t *testing.T) {
	r := receiverWithTurn(t)
	log, reader := r.captureLog(), r.idleReader()
	r.keepEventsFor(day)

	reader.checkRetentionNow(t)
	reader.checkRetentionNow(t)

	require.Equal(t, 3*day, r.spanMaxAge())
	require.Equal(t, 1, strings.Count(log.String(), "run nats stream edit BOT_EVENTS_SPANS --max-age=1d"), log.String())
}

func TestSpansAreStoredWithoutPermissionToInspectTheEventStream(t *testing.T) {
	user := &server.User{Username: "bot"}
	broker := natstest.Start(t, func(o *server.Options) {
		o.Users = []*server.User{user}
		o.NoAuthUser = "bot"
	})
	r := newReceiver(receivetest.Connect(t, broker.URL()))
	user.Permissions = &server.Permissions{Publish: &server.SubjectPermission{Deny: []string{"$JS.API.STREAM.INFO.BOT_EVENTS"}}}
	require.NoError(t, broker.NATS().ReloadOptions(broker.Options))
	log := r.captureLog()

	r.sendTurn("shop")
	r.idleReader().checkRetentionNow(t)

	require.Equal(t, 3*day, r.spanMaxAge())
	require.Equal(t, 1, strings.Count(log.String(), "cannot read the event stream's retention"), log.String())
}

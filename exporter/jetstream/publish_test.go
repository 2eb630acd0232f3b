package jetstream

import (
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// Each ID is stored once. If a message is not stored, a later Publish or Flush returns the reason.
func TestPublisherDeduplicatesAndExplainsFailures(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := create(t, nc)
	for _, c := range []struct{ stream, subject, wantText string }{
		{"", "bot.events.a", ""}, {streamName, "bot.events.a", ""},
		{"", "elsewhere", "no stream is configured for the event's NATS subject; create a stream for bot.events.>, or correct --nats.subjects"},
		{"OTHER", "bot.events.a", "belongs to a stream other than OTHER; correct --nats.stream or --nats.subjects"},
	} {
		p, err := NewPublisher(nc)
		require.NoError(t, err)
		p.Stream = c.stream
		for _, id := range []string{"1", "2", "1"} {
			if err = p.Publish(c.subject, c.subject+c.stream+id, []byte(id)); err != nil {
				break // the error belongs to an earlier message
			}
		}
		if err == nil {
			err = p.Flush(t.Context())
		}
		if c.wantText == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.wantText)
		}
	}
	info, err := s.Info(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 4, info.State.Msgs)
}

func TestPublisherReportsOversizedMessages(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) { c.MaxMsgSize = 100 })
	p, err := NewPublisher(nc)
	require.NoError(t, err)
	require.EqualError(t, p.Publish(subject, "1", make([]byte, 2<<20)), "send to NATS: nats: maximum payload exceeded")
	require.NoError(t, p.Publish(subject, "2", make([]byte, 101)))
	requireErrorEventually(t, "NATS did not acknowledge the event: ", func() error { return p.Publish(subject, "3", nil) })
}

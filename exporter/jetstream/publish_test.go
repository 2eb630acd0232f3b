package jetstream

import (
	"context"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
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
			if err = p.Publish(t.Context(), c.subject, c.subject+c.stream+id, []byte(id)); err != nil {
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

func TestPublisherWaitsIfTheFirstConnectionAttemptFails(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	n := natstest.Start(t)
	create(t, client(t, n))
	require.NoError(t, n.Close())
	nc, err := Connect(t.Context(), Config{URLs: []string{n.URL()}})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	p, err := NewPublisher(nc)
	require.NoError(t, err)

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, p.Publish(canceled, subject, "1", nil), context.Canceled, "an interrupt must end the wait")

	published := make(chan error)
	go func() { published <- p.Publish(t.Context(), subject, "1", nil) }()
	n.Restart()
	require.NoError(t, <-published)
	require.NoError(t, p.Flush(t.Context()))
}

func TestPublisherReportsOversizedMessages(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) { c.MaxMsgSize = 100 })
	p, err := NewPublisher(nc)
	require.NoError(t, err)
	require.EqualError(t, p.Publish(t.Context(), subject, "1", make([]byte, 2<<20)), "send to NATS: nats: maximum payload exceeded")
	require.NoError(t, p.Publish(t.Context(), subject, "2", make([]byte, 101)))
	requireErrorEventually(t, "NATS did not acknowledge the event: ", func() error { return p.Publish(t.Context(), subject, "3", nil) })
}

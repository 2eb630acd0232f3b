package publish

import (
	"context"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// What is refused while nothing can be stored is told later, and once.
func TestRefusedIsToldLater(t *testing.T) {
	r := receivetest.Start(t)
	s := newPublisher(t, r.Conn)
	s.subject = "other.events"
	s.letters.add(event.Reject{Reason: event.Malformed}, 3)
	s.FlushDeadLetters(t.Context())
	require.Equal(t, map[event.Reject]uint64{{Reason: event.Malformed}: 3}, s.letters.unacked)
	s.subject = "bot.events"
	for range 2 {
		s.FlushDeadLetters(t.Context())
	}
	require.Empty(t, s.letters.unacked)
	require.Equal(t, map[string]uint64{" malformed": 3}, r.Rejections())
}

func TestRejectionsAfterLostAcknowledgementAreCounted(t *testing.T) {
	r := receivetest.Start(t)
	acks := &line{}
	s := over(r, acks)
	malformed := event.Reject{Reason: event.Malformed}

	acks.Lock()
	s.letters.add(malformed, 3)
	ctx, cancel := context.WithCancel(t.Context())
	var sending sync.WaitGroup
	sending.Go(func() { s.FlushDeadLetters(ctx) })
	proctest.Until(t, "the dead letter is stored", func() bool { return len(r.Stored()) == 1 }, nil)
	cancel()
	sending.Wait()
	acks.Unlock()

	s.letters.add(malformed, 2)
	s.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{" malformed": 5}, r.Rejections())
}

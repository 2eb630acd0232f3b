package publish

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// startBatching starts a NATS server that syncs every write, and returns it with a Publisher that
// already knows the event stream.
func startBatching(t *testing.T) (receivetest.Broker, *Publisher) {
	r := receivetest.StartWith(t, embedded.Config{})
	p := newPublisher(t, r.Conn)
	p.events.rule.addStream("BOT_EVENTS")
	return r, p
}

// messagesWithIDs returns messages that have IDs, so that JetStream deduplicates them.
func messagesWithIDs(name string, n int) []*nats.Msg {
	list := slices.Collect(messages(name, n))
	for i, m := range list {
		m.Header.Set(nats.MsgIdHdr, fmt.Sprint(name, i))
	}
	return list
}

// usesBatches reports whether the Publisher would currently send enough events as a batch.
func (p *Publisher) usesBatches() bool { return p.events.rule.minMessages() != never }

// expire makes the rule forget its minimum, as it does after ruleLifetime.
func (r *batchRule) expire() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expires = time.Time{}
}

// spanMessages returns n messages for the stream that addSpanStream creates.
func spanMessages(name string, n int) []*nats.Msg {
	list := messagesWithIDs(name, n)
	for _, m := range list {
		m.Subject = "bot.events_spans.spans"
	}
	return list
}

func addSpanStream(r receivetest.Broker) {
	r.T.Helper()
	c := api.StreamConfig{Name: "BOT_EVENTS_SPANS", Subjects: []string{"bot.events_spans.>"}, AllowAtomicPublish: true}
	_, err := r.JetStream().CreateStream(r.T.Context(), c)
	require.NoError(r.T, err)
}

func TestSpansDoNotDisableBatchesOfEvents(t *testing.T) {
	r, p := startBatching(t)
	addSpanStream(r)
	var sending sync.WaitGroup
	for sender := range 4 {
		sending.Go(func() {
			for i := range 5 {
				list := messagesWithIDs(fmt.Sprint(sender, " ", i, " "), smallBatch)
				if sender == 0 {
					list = spanMessages(fmt.Sprint(i), 1)
				}
				assert.NoError(t, publishAll(t.Context(), p, slices.Values(list)))
			}
		})
	}
	sending.Wait()
	require.Len(t, r.Messages("BOT_EVENTS_SPANS"), 5)
	require.Equal(t, 3*5*smallBatch, countBatched(r.Stored()))
}

func countBatched(stored []stream.Message) (n int) {
	for _, m := range stored {
		if receivetest.InBatch(m) {
			n++
		}
	}
	return n
}

// Order is preserved within each request, even if some of its messages are duplicates.
func TestBatchesStoreEachMessageOnceAndInOrder(t *testing.T) {
	r, p := startBatching(t)
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("0 ", 50))))
	requests := 10
	if testing.Short() {
		requests = 3
	}
	var sending sync.WaitGroup
	for i := range requests {
		for range 2 { // send each request twice
			sending.Go(func() {
				assert.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs(fmt.Sprint(i, " "), 700))))
			})
		}
	}
	sending.Wait()
	stored := r.Stored()
	require.Len(t, stored, requests*700)
	require.True(t, slices.ContainsFunc(stored, receivetest.InBatch))
	next := map[string]int{}
	for _, m := range stored {
		require.True(t, event.IsStructured(m.Header))
		name, _, _ := strings.Cut(string(m.Data), " ")
		require.Equal(t, fmt.Sprintf("%s  %d", name, next[name]), string(m.Data))
		next[name]++
	}
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("none", 0))))
	require.True(t, p.usesBatches(), "duplicates must not disable batches")
}

// The first batches contain an oversized message, and the last batch goes to a stream that does not
// allow batches.
func TestRejectedBatchFallsBackToSingleMessages(t *testing.T) {
	r, p := startBatching(t)
	r.EditStream(func(c *api.StreamConfig) { c.MaxMsgSize = 1000 })
	list := messagesWithIDs("large", 2*maxBatchMessages+100)
	large := []*nats.Msg{list[50], list[maxBatchMessages+50], list[2*maxBatchMessages+50]}
	for _, m := range large {
		m.Data = make([]byte, 1000)
	}
	oversized, err := p.Publish(t.Context(), slices.Values(list))
	require.NoError(t, err)
	require.Equal(t, large, oversized)
	require.Len(t, r.Stored(), len(list)-len(large))
	require.False(t, p.usesBatches())

	r.EditStream(func(c *api.StreamConfig) { c.AllowAtomicPublish = false })
	p.events.rule.expire()
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("alone", 100))))
	stored := r.Stored()
	require.Len(t, stored, len(list)-len(large)+100)
	require.False(t, slices.ContainsFunc(stored, receivetest.InBatch))
	require.False(t, p.usesBatches())
}

// Each partition is a separate stream, but a batch must go to a single stream.
func TestBatchAcrossPartitionsFallsBackToSingleMessages(t *testing.T) {
	r, p := startBatching(t)
	js, err := api.New(r.Conn)
	require.NoError(t, err)
	r.EditStream(func(c *api.StreamConfig) { c.Subjects = []string{"bot.events.shop.>"} })
	other, err := js.CreateStream(t.Context(), api.StreamConfig{Name: "OTHER", Subjects: []string{"bot.events.other.>"}, AllowAtomicPublish: true})
	require.NoError(t, err)
	list := messagesWithIDs("m", 100)
	for i := range list {
		if i%3 == 0 {
			list[i].Subject = "bot.events.other.web"
		}
	}
	require.NoError(t, publishAll(t.Context(), p, slices.Values(list)))
	require.Len(t, r.Stored(), 66)
	info, err := other.Info(t.Context())
	require.NoError(t, err)
	require.Equal(t, uint64(34), info.State.Msgs)
	require.False(t, p.usesBatches())

	// Once both streams are known, the Publisher no longer starts batches that would be abandoned.
	require.ErrorIs(t, p.events.rule.check(t.Context(), maxBatchMessages), errPartitioned)

	addSpanStream(r)
	require.NoError(t, publishAll(t.Context(), p, slices.Values(spanMessages("first", 1))))
	require.NoError(t, publishAll(t.Context(), p, slices.Values(spanMessages("later", smallBatch))))
	require.Equal(t, smallBatch, countBatched(r.Messages("BOT_EVENTS_SPANS")), "partitions must not disable batches of spans")

	require.NoError(t, js.DeleteStream(t.Context(), "OTHER"))
	require.ErrorIs(t, p.events.rule.check(t.Context(), maxBatchMessages), api.ErrStreamNotFound)
	require.NoError(t, p.events.rule.check(t.Context(), maxBatchMessages), "a deleted stream must be forgotten")
}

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
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// startBatching starts a NATS server that syncs every write, and returns it with a Publisher that
// uses batches.
func startBatching(t *testing.T) (receivetest.Broker, *Publisher) {
	r := receivetest.StartWith(t, embedded.Config{})
	p := newPublisher(t, r.Conn)
	p.targets.add("BOT_EVENTS", eventMessages)
	p.useBatches, p.nextComparison = true, time.Now().Add(time.Hour)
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

// usesBatches reports whether the Publisher currently uses batches. The value is updated shortly
// after Publish returns.
func (p *Publisher) usesBatches() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.useBatches
}

// Order is preserved within each request, even if some of its messages are duplicates.
func TestBatchesStoreEachMessageOnceAndInOrder(t *testing.T) {
	r, p := startBatching(t)
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("0 ", 50))))
	var sending sync.WaitGroup
	for i := range 10 {
		for range 2 { // send each request twice
			sending.Go(func() {
				assert.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs(fmt.Sprint(i, " "), 700))))
			})
		}
	}
	sending.Wait()
	stored := r.Stored()
	require.Len(t, stored, 7000)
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
	proctest.Until(t, "batches are disabled", func() bool { return !p.usesBatches() }, nil)

	r.EditStream(func(c *api.StreamConfig) { c.AllowAtomicPublish = false })
	p.mu.Lock()
	p.useBatches = true
	p.mu.Unlock()
	require.NoError(t, publishAll(t.Context(), p, slices.Values(messagesWithIDs("alone", 100))))
	stored := r.Stored()
	require.Len(t, stored, len(list)-len(large)+100)
	require.False(t, slices.ContainsFunc(stored, receivetest.InBatch))
	proctest.Until(t, "batches are disabled", func() bool { return !p.usesBatches() }, nil)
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
	proctest.Until(t, "batches are disabled", func() bool { return !p.usesBatches() }, nil)
}

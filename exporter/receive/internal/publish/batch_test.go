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

// synced returns a receiver whose server syncs always, and a store that knows it.
func synced(t *testing.T) (receivetest.Broker, *Publisher) {
	r := receivetest.StartWith(t, embedded.Config{})
	s := newPublisher(t, r.Conn)
	s.targets.add("BOT_EVENTS", eventMessages)
	s.better, s.compare = true, time.Now().Add(time.Hour)
	return r, s
}

// identified returns messages that the server knows again.
func identified(name string, n int) []*nats.Msg {
	list := slices.Collect(messages(name, n))
	for i, m := range list {
		m.Header.Set(nats.MsgIdHdr, fmt.Sprint(name, i))
	}
	return list
}

// batches reports whether messages go together. It is known a moment after they are stored.
func (s *Publisher) batches() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.better
}

// What many requests bring is stored once, in the order of each, also where some of it was there before.
func TestTogether(t *testing.T) {
	r, s := synced(t)
	require.NoError(t, putAll(t.Context(), s, slices.Values(identified("0 ", 50))))
	var sending sync.WaitGroup
	for i := range 10 {
		for range 2 { // each request comes twice
			sending.Go(func() { assert.NoError(t, putAll(t.Context(), s, slices.Values(identified(fmt.Sprint(i, " "), 700)))) })
		}
	}
	sending.Wait()
	stored := r.Stored()
	require.Len(t, stored, 7000)
	require.True(t, slices.ContainsFunc(stored, receivetest.InBatch))
	next := map[string]int{}
	for _, m := range stored {
		require.True(t, event.Structured(m.Header))
		name, _, _ := strings.Cut(string(m.Data), " ")
		require.Equal(t, fmt.Sprintf("%s  %d", name, next[name]), string(m.Data))
		next[name]++
	}
	require.NoError(t, putAll(t.Context(), s, slices.Values(identified("none", 0))))
	require.True(t, s.batches(), "what is there already does not tell against batches")
}

// A message that is never stored costs no other, nor does a stream that takes no batches.
func TestTogetherRefused(t *testing.T) {
	r, s := synced(t)
	r.EditStream(func(c *api.StreamConfig) { c.MaxMsgSize = 1000 })
	list := identified("large", 2*maxTogether+100)
	large := []*nats.Msg{list[50], list[maxTogether+50], list[2*maxTogether+50]}
	for _, m := range large {
		m.Data = make([]byte, 1000)
	}
	never, err := s.Publish(t.Context(), slices.Values(list))
	require.NoError(t, err)
	require.Equal(t, large, never)
	require.Len(t, r.Stored(), len(list)-len(large))
	proctest.Until(t, "batches are given up", func() bool { return !s.batches() }, nil)

	r.EditStream(func(c *api.StreamConfig) { c.AllowAtomicPublish = false })
	s.mu.Lock()
	s.better = true
	s.mu.Unlock()
	require.NoError(t, putAll(t.Context(), s, slices.Values(identified("alone", 100))))
	stored := r.Stored()
	require.Len(t, stored, len(list)-len(large)+100)
	require.False(t, slices.ContainsFunc(stored, receivetest.InBatch))
	proctest.Until(t, "batches are given up", func() bool { return !s.batches() }, nil)
}

// Partitions are several streams, and a batch goes to one.
func TestTogetherPartitions(t *testing.T) {
	r, s := synced(t)
	js, err := api.New(r.Conn)
	require.NoError(t, err)
	r.EditStream(func(c *api.StreamConfig) { c.Subjects = []string{"bot.events.shop.>"} })
	other, err := js.CreateStream(t.Context(), api.StreamConfig{Name: "OTHER", Subjects: []string{"bot.events.other.>"}, AllowAtomicPublish: true})
	require.NoError(t, err)
	list := identified("m", 100)
	for i := range list {
		if i%3 == 0 {
			list[i].Subject = "bot.events.other.web"
		}
	}
	require.NoError(t, putAll(t.Context(), s, slices.Values(list)))
	require.Len(t, r.Stored(), 66)
	info, err := other.Info(t.Context())
	require.NoError(t, err)
	require.Equal(t, uint64(34), info.State.Msgs)
	proctest.Until(t, "batches are given up", func() bool { return !s.batches() }, nil)
}

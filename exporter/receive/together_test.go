package receive

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// inBatch reports whether a message came with others.
func inBatch(m stream.Message) bool { return m.Header["Nats-Batch-Id"] != nil }

// synced returns a receiver whose server syncs always, and a store that knows it.
func synced(t *testing.T) (*receiver, *store) {
	r := newReceiverWith(t, Config{}, embedded.Config{})
	s, err := newStore(r.nc, "")
	require.NoError(t, err)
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
func (s *store) batches() bool {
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
	stored := r.stored()
	require.Len(t, stored, 7000)
	require.True(t, slices.ContainsFunc(stored, inBatch))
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
	r.edit(func(c *api.StreamConfig) { c.MaxMsgSize = 1000 })
	list := identified("large", 2*maxTogether+100)
	large := []*nats.Msg{list[50], list[maxTogether+50], list[2*maxTogether+50]}
	for _, m := range large {
		m.Data = make([]byte, 1000)
	}
	never, err := s.put(t.Context(), slices.Values(list))
	require.NoError(t, err)
	require.Equal(t, large, never)
	require.Len(t, r.stored(), len(list)-len(large))
	proctest.Until(t, "batches are given up", func() bool { return !s.batches() }, nil)

	r.edit(func(c *api.StreamConfig) { c.AllowAtomicPublish = false })
	s.mu.Lock()
	s.better = true
	s.mu.Unlock()
	require.NoError(t, putAll(t.Context(), s, slices.Values(identified("alone", 100))))
	stored := r.stored()
	require.Len(t, stored, len(list)-len(large)+100)
	require.False(t, slices.ContainsFunc(stored, inBatch))
	proctest.Until(t, "batches are given up", func() bool { return !s.batches() }, nil)
}

// Partitions are several streams, and a batch goes to one.
func TestTogetherPartitions(t *testing.T) {
	r, s := synced(t)
	js, err := api.New(r.nc)
	require.NoError(t, err)
	r.edit(func(c *api.StreamConfig) { c.Subjects = []string{"bot.events.shop.>"} })
	other, err := js.CreateStream(t.Context(), api.StreamConfig{Name: "OTHER", Subjects: []string{"bot.events.other.>"}, AllowAtomicPublish: true})
	require.NoError(t, err)
	list := identified("m", 100)
	for i := range list {
		if i%3 == 0 {
			list[i].Subject = "bot.events.other.web"
		}
	}
	require.NoError(t, putAll(t.Context(), s, slices.Values(list)))
	require.Len(t, r.stored(), 66)
	info, err := other.Info(t.Context())
	require.NoError(t, err)
	require.Equal(t, uint64(34), info.State.Msgs)
	proctest.Until(t, "batches are given up", func() bool { return !s.batches() }, nil)
}

// storingEnv makes the test binary a NATS server that syncs always, in the directory that it names.
const storingEnv = "RECEIVE_STORING"

func storing(dir, address string) error {
	_, err := embedded.Start(context.Background(), embedded.Config{Address: address, StoreDir: dir})
	if err == nil {
		select {}
	}
	return err
}

// The server is killed again and again while clients send a hundred events at a time, and send again what was not acknowledged: all
// are there, once.
func TestServerKilled(t *testing.T) {
	dir, address := t.TempDir(), proctest.Loopback()+":23000"
	start := func() *proctest.Process { return proctest.Start(t, proctest.Self(storingEnv+"="+dir, address)) }
	server := start()
	r := &receiver{t: t}
	r.connect("nats://"+address, Config{})
	var acknowledged atomic.Int64
	var sending sync.WaitGroup
	ctx, end := context.WithCancel(t.Context())
	defer end()
	for client := range 4 {
		sending.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				var body []byte
				for j := range 100 {
					e := event.New(event.MessageUser, "/bots/shop", fmt.Sprint(client, " ", i, " ", j), time.Now())
					e.Bot, e.Channel, e.Chat, e.User = "shop", "web", "c", "u"
					body = append(e.AppendJSON(body, ""), '\n')
				}
				for r.send("/", string(body)).Code != http.StatusAccepted {
					time.Sleep(10 * time.Millisecond) // as clients do
				}
				acknowledged.Add(100)
			}
		})
	}
	for range 6 {
		before := acknowledged.Load()
		proctest.Until(t, "events are stored", func() bool { return acknowledged.Load() >= before+2000 }, server.String)
		require.Equal(t, -1, server.End(syscall.SIGKILL))
		server = start()
	}
	end()
	sending.Wait()
	stored := r.stored()
	ids := map[string]bool{}
	for _, m := range stored {
		ids[m.Header[nats.MsgIdHdr][0]] = true
	}
	require.Len(t, ids, int(acknowledged.Load()))
	require.Len(t, stored, len(ids), "each once")
	require.True(t, slices.ContainsFunc(stored, inBatch))
}

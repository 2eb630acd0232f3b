package receive

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The NATS server is killed repeatedly while clients send 100 events per request and retry failed
// requests. Every acknowledged event must be stored exactly once.
func TestAcknowledgedEventsSurviveServerKills(t *testing.T) {
	testutil.Slow(t)
	dir, address := t.TempDir(), proctest.Loopback()+":23000"
	start := func() *proctest.Process {
		return proctest.Start(t, natstest.EmbeddedCommand(t, embedded.Config{Address: address, StoreDir: dir}))
	}
	server := start()
	r := newReceiverOn(receivetest.Connect(t, "nats://"+address), Config{})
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
				for r.post("/", string(body)).Code != http.StatusAccepted {
					time.Sleep(10 * time.Millisecond) // back off like a real client
				}
				acknowledged.Add(100)
			}
		})
	}
	for range 6 {
		before := acknowledged.Load()
		proctest.Until(t, "events are stored", func() bool { return acknowledged.Load() >= before+2000 }, server.String)
		require.Equal(t, -1, server.Stop(syscall.SIGKILL))
		server = start()
	}
	end()
	sending.Wait()
	stored := r.Stored()
	ids := map[string]bool{}
	for _, m := range stored {
		ids[m.Header[nats.MsgIdHdr][0]] = true
	}
	require.Len(t, ids, int(acknowledged.Load()))
	require.Len(t, stored, len(ids), "no event is stored twice")
	require.True(t, slices.ContainsFunc(stored, receivetest.InBatch))
}

package receive

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
)

// BenchmarkReceive measures throughput in events per second. The "published" case publishes
// directly to NATS. The "hundreds" case sends 100 events per HTTP request, and "single" sends one.
// The "synced" cases use a NATS server that syncs every write, and "synced/alone" also disables
// atomic batches. The "nothing" case uses an empty handler to measure the cost of HTTP itself, with
// the clients on the same cores.
func BenchmarkReceive(b *testing.B) {
	r := newReceiver(b, Config{})
	b.Run("published", func(b *testing.B) {
		p, err := jetstream.NewPublisher(r.Conn)
		require.NoError(b, err)
		for i := range b.N {
			e := benchEvent(b, i)
			require.NoError(b, p.Publish(b.Context(), e.Subject("x"), e.MessageID(), e.AppendJSON(nil, "")))
		}
		require.NoError(b, p.Flush(b.Context()))
		b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "events/s")
	})
	b.Run("hundreds", func(b *testing.B) { benchSend(b, r, 4, 100) })
	b.Run("single", func(b *testing.B) { benchSend(b, r, 64, 1) })
	b.Run("synced", func(b *testing.B) {
		r := newReceiverOn(receivetest.StartWith(b, embedded.Config{}), Config{})
		b.Run("hundreds", func(b *testing.B) { benchSend(b, r, 4, 100) })
		b.Run("single", func(b *testing.B) { benchSend(b, r, 64, 1) })
		r.EditStream(func(c *api.StreamConfig) { c.AllowAtomicPublish = false })
		b.Run("alone", func(b *testing.B) { benchSend(b, r, 4, 100) })
	})
	b.Run("nothing", func(b *testing.B) {
		benchSend(b, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			w.WriteHeader(http.StatusAccepted)
		}), 64, 1)
	})
}

func benchEvent(b *testing.B, i int) event.Event {
	e := event.New(event.MessageUser, "/bots/shop", fmt.Sprint(b.N, "-", i, "-", time.Now().UnixNano()), time.Now())
	e.Bot, e.Channel, e.Chat, e.User = "shop", "web", fmt.Sprint("c-", i/10), fmt.Sprint("u-", i/20)
	return e
}

// benchSend runs clients that each send a request as soon as they have the previous response. The
// clients write raw HTTP, to leave as much CPU time as possible to the handler.
func benchSend(b *testing.B, h http.Handler, clients, events int) {
	server := httptest.NewServer(h)
	defer server.Close()
	var sent atomic.Int64
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			conn, err := net.Dial("tcp", server.Listener.Addr().String())
			if err != nil {
				b.Error(err)
				return
			}
			defer conn.Close()
			responses := bufio.NewReader(conn)
			var body []byte
			for end := int(sent.Add(int64(events))); end-events < b.N; end = int(sent.Add(int64(events))) {
				body = body[:0]
				for i := end - events; i < min(end, b.N); i++ {
					e := benchEvent(b, i)
					body = append(e.AppendJSON(body, ""), '\n')
				}
				fmt.Fprintf(conn, "POST / HTTP/1.1\r\nHost: receiver\r\nContent-Type: application/cloudevents+json\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
				resp, err := http.ReadResponse(responses, nil)
				if err != nil || resp.StatusCode != http.StatusAccepted {
					b.Error(err, resp)
					return
				}
				resp.Body.Close()
			}
		})
	}
	all.Wait()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "events/s")
}

// BenchmarkRequest measures the allocations for receiving and storing 100 events, including the
// allocations of the NATS server.
func BenchmarkRequest(b *testing.B) {
	r := newReceiver(b, Config{})
	for name, each := range map[string]int{"together": 100, "alone": 1} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for n := range b.N {
				for i := range 100 / each {
					b.StopTimer()
					req := httptest.NewRequestWithContext(b.Context(), http.MethodPost, "/", bytes.NewReader(benchEvents(b, n*100+i, each)))
					req.Header.Set("Content-Type", "application/cloudevents+json")
					w := httptest.NewRecorder()
					b.StartTimer()
					r.ServeHTTP(w, req)
					require.Equal(b, http.StatusAccepted, w.Code, w.Body)
				}
			}
		})
	}
}

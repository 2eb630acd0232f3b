package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
)

// Each snapshot reflects the state at the end of a batch, and is never older than the previous
// snapshot.
func TestSnapshotsAreConsistentAndMonotonic(t *testing.T) {
	messages := 10_001
	if testing.Short() {
		messages = 2501
	}
	all := simulatedMessages(messages)
	for i := range all { // add some duplicate and malformed messages
		switch i % 50 {
		case 3:
			all[i].Data = all[i-1].Data
		case 7:
			all[i].Data = []byte("{")
		}
	}
	b := enginetest.NewSource(all[:1001:1001]...)
	b.BatchSize = 7
	r := run(t, b, enginetest.Store{})
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			snapshots, last := extraGatherer(r), 0.0
			for last < float64(messages) {
				k := snapshots.acquire(time.Now(), 0)
				families := k.Families()
				read := total(families, collectors.Events) + total(families, collectors.EventsRejected) + total(families, collectors.EventsDuplicate) + total(families, collectors.EventsIgnored)
				sent, kinds := total(families, collectors.Messages), 0.0
				for _, kind := range []string{"message.user", "message.bot", "message.operator"} {
					kinds += total(families, collectors.Events, kind)
				}
				k.release()
				if !assert.Equal(t, kinds, sent, "message counters disagree after %v messages", read) ||
					!assert.GreaterOrEqual(t, read, last, "the snapshot is older than the previous snapshot") ||
					read < float64(messages) && !assert.Zero(t, int(read)%7, "%v messages is not the end of a batch", read) {
					return
				}
				last = read
			}
		})
	}
	for i := 1001; i < len(all); i += 7 {
		b.Publish(all[i:min(i+7, len(all))]...)
	}
	r.waitUntilLive(uint64(messages))
	wg.Wait()
	require.EqualValues(t, messages, r.value(self.AppliedSequence))
}

// The process metrics in a scrape response must describe the same moment as its KPIs, even if
// events are applied during the scrape.
func TestProcessMetricsMatchKPISnapshot(t *testing.T) {
	all := simulatedMessages(200)
	b := enginetest.NewSource(all[:100]...)
	r := run(t, b, enginetest.Store{})
	r.aroundRead = func() {
		b.Publish(all[len(b.Messages)])
		r.waitUntilLive(uint64(len(b.Messages)))
	}
	page := r.metrics()
	total := 0.0
	for _, d := range []*metric.Def{collectors.Events, collectors.EventsRejected, collectors.EventsDuplicate, collectors.EventsIgnored} {
		total += sum(page, d)
	}
	require.Greater(t, total, 100.0)
	require.Equal(t, total, sum(page, self.AppliedSequence))
}

func TestCollectorPanicReturns500WithoutDetails(t *testing.T) {
	for name, broken := range map[string]func(r *testServer) (repair func()){
		"KPI": func(r *testServer) func() { r.broken.Store(true); return func() { r.broken.Store(false) } },
		"process": func(r *testServer) func() {
			c := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "broken", Help: "x"}, func() float64 { panic("secret of the gauge") })
			r.Registry().MustRegister(c)
			return func() { r.Registry().Unregister(c) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := run(t, enginetest.NewSource(simulatedMessages(2000)...), enginetest.Store{})
			repair := broken(r)
			requests := 3 * maxScrapes // more requests than slots, to detect leaked slots
			if testing.Short() {
				requests = maxScrapes + 1
			}
			for range requests {
				for _, path := range []string{"/metrics", "/"} {
					status, _, text := r.get(path)
					if path == "/metrics" {
						require.Equal(t, http.StatusInternalServerError, status, text)
					}
					for _, word := range []string{"goroutine", ".go:", "secret", "nil pointer"} {
						require.NotContains(t, text, word)
					}
				}
			}
			require.Contains(t, r.log.String(), "secret")
			repair()
			require.NotNil(t, r.metrics()[collectors.Messages.Name])
			status, _, _ := r.get("/-/healthy")
			require.Equal(t, http.StatusOK, status)
		})
	}
}

// Prometheus must first see a new counter at 0, so that rate() includes the counter's first
// increase. Other clients, such as curl, see the real value immediately.
func TestScraperSeesZeroFirst(t *testing.T) {
	r := run(t, enginetest.NewSource(), enginetest.Store{})
	header := []string{"X-Prometheus-Scrape-Timeout-Seconds", "10"}
	r.get("/metrics", header...)
	r.stream.Publish(simulatedMessages(1)...)
	r.waitUntilLive(1)
	_, _, text := r.get("/metrics")
	require.Regexp(t, `(?m)^bot_chats_started_total.* 1$`, text)
	_, _, text = r.get("/kpis.csv")
	require.Contains(t, text, "\r\nChats,Chats,count,bank,whatsapp,1\r\n")
	_, h, text := r.get("/metrics", header...)
	require.Contains(t, strings.Join(h.Values("Vary"), ", "), header[0], "caches must distinguish scrapers from other clients")
	require.Contains(t, parseMetrics(t, text), collectors.ChatsStarted.Name)
	require.NotRegexp(t, `(?m)^bot_chats_started_total.* 1$`, text)
	_, _, text = r.get("/metrics", header...)
	require.Regexp(t, `(?m)^bot_chats_started_total.* 1$`, text)
}

func TestConcurrentScrapesShareSnapshot(t *testing.T) {
	c := extraGatherer(run(t, enginetest.NewSource(simulatedMessages(100)...), enginetest.Store{}))
	asked := time.Now()
	first := c.acquire(asked, 0)
	require.NotZero(t, total(first.Families(), collectors.Events))
	require.Same(t, first, c.acquire(asked, 0))
	first.release()
	second := c.acquire(time.Now(), 0)
	require.NotSame(t, first.Snapshot, second.Snapshot, "the first snapshot still has a reader")
	first.release()
	require.Same(t, first.Snapshot, c.acquire(time.Now(), 0).Snapshot, "the memory of a released snapshot is reused")
}

// If the maximum number of snapshots is in use, a new request shares the newest snapshot as long as
// it is at most maxAge old. Once it is older, the oldest snapshot is revoked to make room for a new
// snapshot.
func TestSnapshotsInUseAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newGatherer(idleEngine(t), slog.New(slog.DiscardHandler))
		ask := func() *lease { time.Sleep(time.Millisecond); return c.acquire(time.Now(), maxAge) }
		held := []*lease{ask(), ask(), ask(), ask()}
		require.Len(t, held, maxSnapshots)
		for range 3 {
			time.Sleep(4 * time.Second)
			require.Same(t, held[maxSnapshots-1], ask())
			require.NoError(t, held[0].Err())
			time.Sleep(time.Second)
			fresh := ask()
			require.NotContains(t, held, fresh)
			require.Len(t, c.leases, maxSnapshots)
			require.Error(t, held[0].Err())
			held = append(held[1:], fresh)
			for _, l := range held {
				require.NoError(t, l.Err())
			}
		}
	})
}

// A client that reads too slowly is disconnected when its KPI snapshot has to make room for a newer
// one. The response is aborted so that it cannot be mistaken for a complete response.
func TestSlowReaderIsDisconnected(t *testing.T) {
	c := extraGatherer(run(t, enginetest.NewSource(messagesForSeries(100_000)...), enginetest.Store{}, manyBots))
	server := httptest.NewServer(newScrapeHandler(c))
	defer server.Close()
	slow, err := net.Dial("tcp", server.Listener.Addr().String())
	require.NoError(t, err)
	defer slow.Close()
	require.NoError(t, slow.(*net.TCPConn).SetReadBuffer(2048))
	_, err = io.WriteString(slow, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	require.NoError(t, err)
	_, err = slow.Read(make([]byte, 1))
	require.NoError(t, err)
	slowLease := c.leases[0]
	for range maxSnapshots {
		c.acquire(time.Now(), 0)
	}
	require.Eventually(t, func() bool { return slowLease.readers.Load() == 0 }, timeout, pollInterval)
	require.PanicsWithValue(t, http.ErrAbortHandler, func() {
		newScrapeHandler(c).ServeHTTP(disconnectedWriter{}, httptest.NewRequest(http.MethodGet, "/", http.NoBody))
	})
}

// disconnectedWriter is a ResponseWriter whose client has disconnected.
type disconnectedWriter struct{ discard }

func (disconnectedWriter) Write([]byte) (int, error) { return 0, net.ErrClosed }

// Scrapes may use memory in proportion to the number of samples, plus a buffer and a compressor for
// each client. They must not keep a copy of the whole response for each client.
func TestScrapeMemoryIsBounded(t *testing.T) {
	testutil.Slow(t)
	e := run(t, enginetest.NewSource(messagesForSeries(100_000)...), enginetest.Store{}, manyBots)
	samples := e.Status().Samples
	before := heap()
	h := e.handler
	for range 5 {
		scrapeAtOnce(h)
	}
	after := heap()
	added := float64(after-min(before, after)) / float64(samples)
	t.Logf("%d samples, %.0f B kept for each", samples, added)
	require.Less(t, added, 100.0)

	var one countingWriter
	r := httptest.NewRequest(http.MethodGet, "/metrics", nil)
	h.ServeHTTP(&one, r)
	peak := watchHeap(after)
	scrapeAtOnce(h)
	most := peak()
	t.Logf("page of %d KiB; eight at once took %d KiB more", one.n>>10, most>>10)
	require.Less(t, most, one.n*maxScrapes, "responses must not be buffered")
	runtime.KeepAlive(e)
}

type countingWriter struct {
	discard
	n uint64
}

func (c *countingWriter) Write(p []byte) (int, error) { c.n += uint64(len(p)); return len(p), nil }

// scraper simulates a Prometheus server and remembers the last call count that it saw for each
// tool.
type scraper struct {
	host       string
	port       int
	via        *rand.Rand // picks a random proxy connection for each scrape; nil if the scraper connects directly
	lastValues map[string]float64
}

// scrape requests /metrics and returns the call count of each tool. If the last argument is true,
// it simulates a response that never arrives, and the next scrape uses a new connection.
func (s *scraper) scrape(t *testing.T, pages http.Handler, lost bool) map[string]float64 {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if lost {
		cancel()
		defer func() { s.port++ }()
	}
	r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/metrics?name[]="+collectors.ToolCalls.Name, http.NoBody)
	r.RemoteAddr = fmt.Sprintf("%s:%d", s.host, s.port)
	r.Header.Set(scrapeTimeoutHeader, "10")
	if s.via != nil {
		r.RemoteAddr = fmt.Sprintf("10.0.1.%d:%d", s.via.IntN(2), s.via.IntN(2))
		r.Header.Set("X-Forwarded-For", s.host)
	}
	w := httptest.NewRecorder()
	pages.ServeHTTP(w, r)
	require.Equal(t, http.StatusOK, w.Code)
	return toolCalls(t, w.Body.String())
}

func toolCalls(t *testing.T, page string) map[string]float64 {
	t.Helper()
	seen := map[string]float64{}
	for _, m := range parseMetrics(t, page)[collectors.ToolCalls.Name].GetMetric() {
		for _, l := range m.Label {
			if l.GetName() == "tool" {
				seen[l.GetValue()] = m.Counter.GetValue()
			}
		}
	}
	return seen
}

// noCheckpointStore never saves a checkpoint, which simulates a process that is killed before its
// next checkpoint.
type noCheckpointStore struct{ *storage.Store }

func (noCheckpointStore) Save(*engine.Checkpoint) error { return errors.New("killed") }

// A scraper must see each new counter at 0 first, and at its real value in the next scrape. No
// scraper may ever see a counter decrease. The test uses four scrapers, of which two share an IP
// address and one goes through proxies. Scrapes fail and the exporter is killed at random.
func TestScrapersSeeZeroOnceAndNoDecrease(t *testing.T) {
	const seed = 1
	t.Logf("random seed: %d", seed)
	random := rand.New(rand.NewPCG(seed, seed))
	dir, s := t.TempDir(), enginetest.NewSource()
	scrapers := []*scraper{{host: "10.0.0.1"}, {host: "10.0.0.1", port: 1000}, {host: "10.0.0.3", via: random}, {host: "10.0.0.2"}}
	starts := 12
	if testing.Short() {
		starts = 4
	}
	for start := range starts {
		t.Run("start", func(t *testing.T) { // the subtest's cleanup stops the exporter
			store, err := storage.Open(storage.Config{Dir: dir})
			require.NoError(t, err)
			t.Cleanup(func() { _ = store.Close() })
			s = enginetest.NewSource(s.Messages...)
			var e *testServer
			if random.IntN(2) == 0 {
				e = run(t, s, store)
			} else {
				e = run(t, s, noCheckpointStore{store})
			}
			call := func(tool int) {
				n := len(s.Messages) + 1
				called := event.Event{Kind: event.ToolCalled, Source: "s", ID: fmt.Sprint(n), Bot: "shop", Channel: "web", Tool: fmt.Sprint("tool ", tool)}
				s.Publish(stream.Message{Seq: uint64(n), Time: int64(n) + 1e18, Data: called.AppendJSON(nil, "")})
				e.waitUntilLive(uint64(n))
			}
			for i := range random.IntN(40) {
				call(random.IntN(1 + len(s.Messages)/4))
				by := scrapers[random.IntN(len(scrapers))]
				lost := random.IntN(5) == 0
				page := by.scrape(t, e.handler, lost)
				if lost {
					continue
				}
				for tool, v := range page {
					was, known := by.lastValues[tool]
					require.GreaterOrEqual(t, v, was, "%s after %d steps", tool, i)
					// Expect the initial 0 only for the scraper that has an IP address to itself.
					// Scrapers that share an address or use a proxy can miss it after a failed
					// scrape.
					if !known && by.lastValues != nil && by.host == "10.0.0.2" {
						require.Zero(t, v, "%s after %d steps", tool, i)
					}
				}
				by.lastValues = page
			}
			for i, by := range scrapers {
				call(1000*start + i)
				by.scrape(t, e.handler, false)
				by.lastValues = by.scrape(t, e.handler, false)
				_, _, now := e.get("/metrics")
				require.Equal(t, toolCalls(t, now), by.lastValues)
			}
		})
	}
}

// A scraper that first connects long after startup gets real values at once. If counters started at
// 0 for it, it would record days of accumulated counts as one sudden increase.
func TestLateScraperSeesCurrentValuesImmediately(t *testing.T) {
	s := newScraperTracker()
	require.EqualValues(t, 1, s.since("10.0.0.1:1"), "the scraper may have been active before the restart")
	s.started = s.started.Add(-restartGracePeriod)
	require.Zero(t, s.since("10.0.0.1:1"))
	s.record("10.0.0.3:1", 5)
	s.record("10.0.0.3:1", 3)
	require.EqualValues(t, 6, s.since("10.0.0.3:1"), "the newer of two concurrent scrapes wins")
	for i := range uint64(2 * maxScrapers) {
		s.record(fmt.Sprintf("10.0.0.1:%d", i), i)
	}
	require.Len(t, s.last, maxScrapers)
	require.EqualValues(t, 2*maxScrapers, s.since("10.0.0.1:9999"), "new connection from a known address")
	require.Zero(t, s.since("10.0.0.2:1"))
	s.last["10.0.0.1:999"] = lastScrape{snapshot: 1, at: time.Now().Add(-idleTimeout)}
	require.EqualValues(t, 2*maxScrapers, s.since("10.0.0.1:999"), "new connection that reuses an old port")
}

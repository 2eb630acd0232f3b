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
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// A scrape shows the state after one message, and never an earlier one than the scrape before.
func TestScrapeIsOneMoment(t *testing.T) {
	all := stored(10_001)
	for i := range all { // some of each fate
		switch i % 50 {
		case 3:
			all[i].Data = all[i-1].Data
		case 7:
			all[i].Data = []byte("{")
		}
	}
	b := newStream(all[:1001:1001]...)
	b.batch = 7
	r := run(t, b, nowhere{})
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			cuts, last := bare(r), 0.0
			for last < 10_001 {
				k := cuts.acquire(time.Now(), 0)
				of := k.Families()
				read := total(of, collectors.Events) + total(of, collectors.EventsRejected) + total(of, collectors.EventsDuplicate) + total(of, collectors.EventsIgnored)
				sent, kinds := total(of, collectors.Messages), 0.0
				for _, kind := range []string{"message.user", "message.bot", "message.operator"} {
					kinds += total(of, collectors.Events, kind)
				}
				k.release()
				if sent != kinds || read < last || read < 10_001 && int(read)%7 != 0 {
					t.Errorf("after %v messages, which is no end of a batch, or less than %v, %v are sent and %v applied", read, last, sent, kinds)
					return
				}
				last = read
			}
		})
	}
	for i := 1001; i < len(all); i += 7 {
		b.publish(all[i:min(i+7, len(all))]...)
	}
	r.live(10_001)
	wg.Wait()
	require.EqualValues(t, 10_001, r.value(self.AppliedSequence))
}

// What the exporter says of itself on a page is of the moment of the KPIs, though events are applied while the page is made.
func TestPageIsOneMoment(t *testing.T) {
	all := stored(200)
	b := newStream(all[:100]...)
	r := run(t, b, nowhere{})
	r.beside = func() {
		b.publish(all[len(b.messages)])
		r.live(uint64(len(b.messages)))
	}
	page := r.metrics()
	total := 0.0
	for _, d := range []*metric.Def{collectors.Events, collectors.EventsRejected, collectors.EventsDuplicate, collectors.EventsIgnored} {
		total += sum(page, d)
	}
	require.Greater(t, total, 100.0)
	require.Equal(t, total, sum(page, self.AppliedSequence))
}

// A panic while metrics are collected ends in status 500 without a word about the cause. The process lives.
func TestPanicInCollector(t *testing.T) {
	for name, broken := range map[string]func(r *running) (mend func()){
		"KPI": func(r *running) func() { r.broken.Store(true); return func() { r.broken.Store(false) } },
		"process": func(r *running) func() {
			c := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "broken", Help: "x"}, func() float64 { panic("secret of the gauge") })
			r.Registry().MustRegister(c)
			return func() { r.Registry().Unregister(c) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := run(t, newStream(stored(2000)...), nowhere{})
			mend := broken(r)
			for range 3 * maxScrapes { // no place is lost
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
			mend()
			require.NotNil(t, r.metrics()[collectors.Messages.Name])
			status, _, _ := r.get("/-/healthy")
			require.Equal(t, http.StatusOK, status)
		})
	}
}

// A scraper sees a new counter at 0 first; everybody else sees at once what was counted.
func TestScraperSeesZeroFirst(t *testing.T) {
	r := run(t, newStream(), nowhere{})
	header := []string{"X-Prometheus-Scrape-Timeout-Seconds", "10"}
	r.get("/metrics", header...)
	r.stream.publish(stored(1)...)
	r.live(1)
	_, _, text := r.get("/metrics")
	require.Regexp(t, `(?m)^bot_chats_started_total.* 1$`, text)
	_, _, text = r.get("/kpis.csv")
	require.Contains(t, text, "\r\nChats,Chats,count,bank,whatsapp,1\r\n")
	_, h, text := r.get("/metrics", header...)
	require.Contains(t, strings.Join(h.Values("Vary"), ", "), header[0], "caches keep the two apart")
	require.Contains(t, parsed(t, text), collectors.ChatsStarted.Name)
	require.NotRegexp(t, `(?m)^bot_chats_started_total.* 1$`, text)
	_, _, text = r.get("/metrics", header...)
	require.Regexp(t, `(?m)^bot_chats_started_total.* 1$`, text)
}

// Those who ask before a copy is made share it.
func TestScrapesShareACopy(t *testing.T) {
	c := bare(run(t, newStream(stored(100)...), nowhere{}))
	asked := time.Now()
	first := c.acquire(asked, 0)
	require.NotZero(t, total(first.Families(), collectors.Events))
	require.Same(t, first, c.acquire(asked, 0))
	first.release()
	second := c.acquire(time.Now(), 0)
	require.NotSame(t, first.Snapshot, second.Snapshot, "somebody still reads the first")
	first.release()
	require.Same(t, first.Snapshot, c.acquire(time.Now(), 0).Snapshot, "its memory is used again")
}

// However many copies are held, there are never more than so many: another reader gets the newest one while it is fresh, and then
// the slowest lose theirs.
func TestCopiesHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newGatherer(idle(t), slog.New(slog.DiscardHandler))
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

// Whoever reads slowly is cut off when others need the memory, and never takes a part of a page for the whole.
func TestSlowReaderLosesItsCopy(t *testing.T) {
	c := bare(run(t, newStream(wide(100_000)...), nowhere{}, manyBots))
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
	its := c.leases[0]
	for range maxSnapshots {
		c.acquire(time.Now(), 0)
	}
	require.Eventually(t, func() bool { return its.readers.Load() == 0 }, patience, tick)
	require.PanicsWithValue(t, http.ErrAbortHandler, func() {
		newScrapeHandler(c).ServeHTTP(gone{}, httptest.NewRequest(http.MethodGet, "/", http.NoBody))
	})
}

// gone is a client that has left.
type gone struct{ discard }

func (gone) Write([]byte) (int, error) { return 0, net.ErrClosed }

// What scrapes add to the memory of the fold is bounded by the samples: for each, the layout and the copies; for each
// client, a piece of the page and a compressor. Nothing grows with the size of a page times the clients.
func TestMemoryOfScrapes(t *testing.T) {
	e := run(t, newStream(wide(100_000)...), nowhere{}, manyBots)
	samples := e.Status().Samples
	before := heap()
	h := e.pages
	for range 5 {
		scrapeAtOnce(h)
	}
	after := heap()
	added := float64(after-min(before, after)) / float64(samples)
	t.Logf("%d samples, %.0f B kept for each", samples, added)
	require.Less(t, added, 100.0)

	var one counting
	r := httptest.NewRequest(http.MethodGet, "/metrics", nil)
	h.ServeHTTP(&one, r)
	peak := watchHeap(after)
	scrapeAtOnce(h)
	most := peak()
	t.Logf("page of %d KiB; eight at once took %d KiB more", one.n>>10, most>>10)
	require.Less(t, most, one.n*maxScrapes, "pages are not kept")
	runtime.KeepAlive(e)
}

type counting struct {
	discard
	n uint64
}

func (c *counting) Write(p []byte) (int, error) { c.n += uint64(len(p)); return len(p), nil }

// scraper is a Prometheus server, by its address, and what it last saw of each tool.
type scraper struct {
	host string
	port int
	via  *rand.Rand // picks one of the proxies' connections; nil without them
	saw  map[string]float64
}

// scrape reads the calls of tools. Of a page that is lost on its way the scraper has seen nothing, and it connects anew.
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
	return calls(t, w.Body.String())
}

func calls(t *testing.T, page string) map[string]float64 {
	t.Helper()
	seen := map[string]float64{}
	for _, m := range parsed(t, page)[collectors.ToolCalls.Name].GetMetric() {
		for _, l := range m.Label {
			if l.GetName() == "tool" {
				seen[l.GetValue()] = m.Counter.GetValue()
			}
		}
	}
	return seen
}

// unsaved is a storage that keeps no checkpoint, as when the process is killed before the next one is due.
type unsaved struct{ *storage.Store }

func (unsaved) Save(*exporter.Checkpoint) error { return errors.New("killed") }

// Whoever scrapes all the time sees each counter at 0 first, and at its number in the next scrape. Nobody sees one fall. Two
// scrapers share an address, one comes through proxies, scrapes fail, and the exporter is killed now and then.
func TestScrapersSeeZeroOnceAndNoFall(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	dir, s := t.TempDir(), newStream()
	scrapers := []*scraper{{host: "10.0.0.1"}, {host: "10.0.0.1", port: 1000}, {host: "10.0.0.3", via: random}, {host: "10.0.0.2"}}
	for start := range 12 {
		t.Run("start", func(t *testing.T) { // which ends the exporter
			store, err := storage.Open(storage.Config{Dir: dir})
			require.NoError(t, err)
			t.Cleanup(func() { _ = store.Close() })
			s.from = 0
			var e *running
			if random.IntN(2) == 0 {
				e = run(t, s, store)
			} else {
				e = run(t, s, unsaved{store})
			}
			call := func(tool int) {
				n := len(s.messages) + 1
				called := event.Event{Kind: event.ToolCalled, Source: "s", ID: fmt.Sprint(n), Bot: "shop", Channel: "web", Tool: fmt.Sprint("tool ", tool)}
				s.publish(stream.Message{Seq: uint64(n), Time: int64(n) + 1e18, Data: called.AppendJSON(nil, "")})
				e.live(uint64(n))
			}
			for i := range random.IntN(40) {
				call(random.IntN(1 + len(s.messages)/4))
				by := scrapers[random.IntN(len(scrapers))]
				lost := random.IntN(5) == 0
				page := by.scrape(t, e.pages, lost)
				if lost {
					continue
				}
				for tool, v := range page {
					was, known := by.saw[tool]
					require.GreaterOrEqual(t, v, was, "%s after %d steps", tool, i)
					if !known && by.saw != nil && by.host == "10.0.0.2" { // behind a shared address, some first counts are lost after a failure
						require.Zero(t, v, "%s after %d steps", tool, i)
					}
				}
				by.saw = page
			}
			for i, by := range scrapers {
				call(1000*start + i)
				by.scrape(t, e.pages, false)
				by.saw = by.scrape(t, e.pages, false)
				_, _, now := e.get("/metrics")
				require.Equal(t, calls(t, now), by.saw)
			}
		})
	}
}

// Who comes late sees all numbers at once, and not those of days as the work of a moment.
func TestLateScraper(t *testing.T) {
	s := newScraperTracker()
	require.EqualValues(t, 1, s.since("10.0.0.1:1"), "it may have been there before a restart")
	s.started = s.started.Add(-restartGracePeriod)
	require.Zero(t, s.since("10.0.0.1:1"))
	s.record("10.0.0.3:1", 5)
	s.record("10.0.0.3:1", 3)
	require.EqualValues(t, 6, s.since("10.0.0.3:1"), "of two pages at once, the newer")
	for i := range uint64(2 * maxScrapers) {
		s.record(fmt.Sprintf("10.0.0.1:%d", i), i)
	}
	require.Len(t, s.last, maxScrapers)
	require.EqualValues(t, 2*maxScrapers, s.since("10.0.0.1:9999"), "by a new connection")
	require.Zero(t, s.since("10.0.0.2:1"))
	s.last["10.0.0.1:999"] = lastScrape{snapshot: 1, at: time.Now().Add(-idleTimeout)}
	require.EqualValues(t, 2*maxScrapers, s.since("10.0.0.1:999"), "by a new connection from a port that was used before")
}

package web

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web/statuspage"
)

// The test blocks the engine, so that requests pile up. Requests beyond an endpoint's concurrency
// limit must be rejected immediately. Requests for the status page must not count toward the limit
// for /metrics.
func TestConcurrentRequestsAreLimitedPerEndpoint(t *testing.T) {
	r := run(t, enginetest.NewSource(simulatedMessages(100)...), enginetest.Store{})
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		r.handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		return w
	}
	for path, limit := range map[string]int{"/metrics": maxScrapes, "/": maxPageRequests} {
		t.Run(path, func(t *testing.T) {
			responses := make(chan *httptest.ResponseRecorder, limit+1)
			release := r.lockState()
			for range limit + 1 {
				go func() { responses <- get(path) }()
			}
			var rejected *httptest.ResponseRecorder
			select {
			case rejected = <-responses:
			case <-time.After(timeout):
			}
			scraped := make(chan int, 1)
			if path == "/" {
				go func() { scraped <- get("/metrics").Code }()
			} else {
				scraped <- http.StatusOK
			}
			release()
			require.NotNil(t, rejected)
			require.Equal(t, http.StatusServiceUnavailable, rejected.Code)
			require.Equal(t, "close", rejected.Header().Get("Connection"))
			require.Equal(t, http.StatusOK, <-scraped)
			for range limit {
				require.Equal(t, http.StatusOK, (<-responses).Code)
			}
		})
	}
}

// Regardless of the number of requests, rendering a page uses at most 5% of a CPU core.
func TestCachedPageLimitsRenderingTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		made, start := 0, time.Now()
		page := cachedPage(slog.New(slog.DiscardHandler), "", func(io.Writer) error { made++; time.Sleep(3 * time.Second); return nil })
		for time.Since(start) < 10*time.Minute {
			page.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", http.NoBody))
			time.Sleep(time.Second)
		}
		require.LessOrEqual(t, made, 10)
	})
}

func TestServerDisconnectsSlowAndAbusiveClients(t *testing.T) {
	page := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = w.Write(make([]byte, 1<<20))
	})
	const get = "GET / HTTP/1.1\r\nHost: x\r\n"
	for name, c := range map[string]struct {
		sends, gets string
		reads, most time.Duration // the client's delay before it reads, and the time by which it must be disconnected
	}{
		"sends nothing":   {"", "", 0, 10 * time.Second},
		"half a header":   {get, "", 0, 10 * time.Second},
		"half a body":     {get + "Content-Length: 9\r\n\r\n1", "200 OK", 0, 20 * time.Second},
		"reads nothing":   {get + "\r\n", "", time.Minute, time.Minute},
		"stays idle":      {get + "\r\n", "200 OK", 0, 2 * time.Minute},
		"endless headers": {get + "X: " + strings.Repeat("x", 64<<10), "431 ", 0, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server, l := NewServer(page, slog.New(slog.DiscardHandler)), make(proctest.Pipes)
				go func() { _ = server.Serve(l) }()
				defer server.Close()
				client, conn := net.Pipe()
				defer client.Close()
				begin := time.Now()
				l <- conn
				go func() { _, _ = io.WriteString(client, c.sends) }()
				time.Sleep(c.reads)
				synctest.Wait()
				answer, _ := io.ReadAll(client)
				require.Contains(t, string(answer), c.gets)
				require.LessOrEqual(t, time.Since(begin), c.most)
			})
		})
	}
}

// The test sends 1,000 requests that succeed, are rejected or are aborted.
func TestRequestsLeakNoResources(t *testing.T) {
	testutil.Slow(t)
	r := run(t, enginetest.NewSource(simulatedMessages(100)...), enginetest.Store{})
	snapshots, counted := extraGatherer(r), &connLimiter{idle: map[net.Conn]time.Time{}}
	metrics, kpis := newScrapeHandler(snapshots), newKPIHandler(snapshots, "", new(statuspage.Page).CSV)
	server := httptest.NewUnstartedServer(nil)
	server.Config = NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if q.URL.Path == "/metrics" {
			metrics.ServeHTTP(w, q)
			return
		}
		if q.URL.Path == "/kpis.csv" {
			kpis.ServeHTTP(w, q)
			return
		}
		r.handler.ServeHTTP(w, q)
	}), slog.New(slog.DiscardHandler))
	server.Config.ConnState = counted.onStateChange
	server.Start()
	defer server.Close()
	checkReleased := proctest.CheckLeaks(t, func() []int {
		http.DefaultClient.CloseIdleConnections()
		return []int{proctest.OpenFiles(t), runtime.NumGoroutine()}
	})
	for i := range 1000 {
		status, want := 0, 0
		switch i % 5 {
		case 4:
			status, _, _ = fetch(t, http.MethodGet, server.URL+"/kpis.csv")
			want = http.StatusOK
		case 0:
			status, _, _ = fetch(t, http.MethodGet, server.URL+"/metrics")
			want = http.StatusOK
		case 1:
			status, _, _ = fetch(t, http.MethodPost, server.URL+"/")
			want = http.StatusMethodNotAllowed
		case 2:
			require.PanicsWithValue(t, http.ErrAbortHandler, func() { metrics.ServeHTTP(disconnectedWriter{}, httptest.NewRequest(http.MethodGet, "/", http.NoBody)) })
		case 3:
			left, err := net.Dial("tcp", server.Listener.Addr().String())
			require.NoError(t, err)
			_, err = io.WriteString(left, "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
			require.NoError(t, err)
			require.NoError(t, left.Close())
		}
		require.Equal(t, want, status)
	}
	checkReleased()
	counted.mu.Lock()
	defer counted.mu.Unlock()
	require.Zero(t, counted.open)
	require.Empty(t, counted.idle)
	for _, l := range snapshots.leases {
		require.Zero(t, l.readers.Load())
	}
}

// Idle clients must neither exhaust the file descriptors nor lock out new clients.
func TestOldestIdleConnectionIsClosedAtLimit(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config = NewServer(run(t, enginetest.NewSource(simulatedMessages(100)...), enginetest.Store{}).handler, slog.New(slog.DiscardHandler))
	server.Start()
	defer server.Close()
	const more = 50
	var open []net.Conn
	for range maxConnections + more {
		conn, err := net.Dial("tcp", server.Listener.Addr().String())
		require.NoError(t, err)
		defer conn.Close()
		_, err = fmt.Fprint(conn, "GET /-/healthy HTTP/1.1\r\nHost: x\r\n\r\n")
		require.NoError(t, err)
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		require.NoError(t, err)
		require.Equal(t, http.StatusOK, answer.StatusCode)
		require.NoError(t, answer.Body.Close())
		open = append(open, conn)
	}
	require.NoError(t, open[0].SetReadDeadline(time.Now().Add(time.Minute)))
	_, err := bufio.NewReader(open[0]).ReadByte()
	require.Error(t, err)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the oldest connection was not closed")
}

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

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// While a page takes long, only so many wait for it, and the others are told at once. Visitors take no place from scrapes.
func TestRequestsAtOnce(t *testing.T) {
	r := run(t, newStream(stored(100)...), nowhere{})
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		r.pages.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		return w
	}
	for path, most := range map[string]int{"/metrics": maxScrapes, "/": maxPageRequests} {
		answers := make(chan *httptest.ResponseRecorder, most+1)
		release := r.held()
		for range most + 1 {
			go func() { answers <- get(path) }()
		}
		var refused *httptest.ResponseRecorder
		select {
		case refused = <-answers:
		case <-time.After(patience):
		}
		scraped := make(chan int, 1)
		if path == "/" {
			go func() { scraped <- get("/metrics").Code }()
		} else {
			scraped <- http.StatusOK
		}
		release()
		require.NotNil(t, refused)
		require.Equal(t, http.StatusServiceUnavailable, refused.Code)
		require.Equal(t, "close", refused.Header().Get("Connection"))
		require.Equal(t, http.StatusOK, <-scraped)
		for range most {
			require.Equal(t, http.StatusOK, (<-answers).Code)
		}
	}
}

// However many people open a page, it takes a twentieth of a core at most.
func TestVisitorsShareAPage(t *testing.T) {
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

// Nobody may keep a connection of the server for as long as he likes, nor send headers without end.
func TestServerLimits(t *testing.T) {
	page := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = w.Write(make([]byte, 1<<20))
	})
	const get = "GET / HTTP/1.1\r\nHost: x\r\n"
	for name, c := range map[string]struct {
		sends, gets string
		reads, most time.Duration // when the client begins to read, and when it must have been cut off
	}{
		"says nothing":    {"", "", 0, 10 * time.Second},
		"half a header":   {get, "", 0, 10 * time.Second},
		"half a body":     {get + "Content-Length: 9\r\n\r\n1", "200 OK", 0, 20 * time.Second},
		"reads nothing":   {get + "\r\n", "", time.Minute, time.Minute},
		"comes no more":   {get + "\r\n", "200 OK", 0, 2 * time.Minute},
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

// A thousand pages that were read, refused or cut off leave nothing behind.
func TestNothingRemains(t *testing.T) {
	r := run(t, newStream(stored(100)...), nowhere{})
	lends, counted := bare(r), &connLimiter{idle: map[net.Conn]time.Time{}}
	metrics, kpis := newScrapeHandler(lends), newKPIHandler(lends, nil, "", (*report.Sheet).CSV)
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
		r.pages.ServeHTTP(w, q)
	}), slog.New(slog.DiscardHandler))
	server.Config.ConnState = counted.onStateChange
	server.Start()
	defer server.Close()
	back := proctest.GivenBack(t, func() []int {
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
			require.PanicsWithValue(t, http.ErrAbortHandler, func() { metrics.ServeHTTP(gone{}, httptest.NewRequest(http.MethodGet, "/", http.NoBody)) })
		case 3:
			left, err := net.Dial("tcp", server.Listener.Addr().String())
			require.NoError(t, err)
			_, err = io.WriteString(left, "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
			require.NoError(t, err)
			require.NoError(t, left.Close())
		}
		require.Equal(t, want, status)
	}
	back()
	counted.mu.Lock()
	defer counted.mu.Unlock()
	require.Zero(t, counted.open+len(counted.idle))
	for _, l := range lends.leases {
		require.Zero(t, l.readers.Load())
	}
}

// Clients that keep their connections open use up no file descriptors, and shut nobody out.
func TestIdleConnections(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config = NewServer(busy(t).pages, slog.New(slog.DiscardHandler))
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
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "it was not closed")
}

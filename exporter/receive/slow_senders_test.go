package receive

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Senders stall in the middle of their requests. Other requests succeed meanwhile, and the stalled
// requests succeed once they resume.
func TestStalledRequestsDoNotBlockOthers(t *testing.T) {
	for name, c := range map[string]struct {
		body, encoding string
		length         int64
		halves         int
	}{
		"plain":      {customEvent, "", int64(len(customEvent)), maxSmallRequests},
		"compressed": {gzipped(t, customEvent), "gzip", int64(len(gzipped(t, customEvent))), maxLargeRequests},
		"chunked":    {customEvent, "", -1, maxLargeRequests},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			ctx, cancel := context.WithTimeout(t.Context(), proctest.Timeout)
			defer cancel()
			send := func(body io.Reader) int {
				req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", body)
				req.ContentLength = c.length
				req.Header.Set("Content-Encoding", c.encoding)
				w := httptest.NewRecorder()
				r.ServeHTTP(w, req)
				return w.Code
			}
			var sending sync.WaitGroup
			var rest []*io.PipeWriter
			for range c.halves {
				body, sender := io.Pipe()
				rest = append(rest, sender)
				sending.Go(func() { assert.Equal(t, http.StatusAccepted, send(body)) })
				_, err := io.WriteString(sender, c.body[:50])
				require.NoError(t, err)
			}
			assert.Equal(t, http.StatusAccepted, send(strings.NewReader(c.body)))
			for _, sender := range rest {
				_, err := io.WriteString(sender, c.body[50:])
				require.NoError(t, err)
				require.NoError(t, sender.Close())
			}
			sending.Wait()
		})
	}
}

// A sender may be slow, but its request times out if it stalls. The timeout is shorter while the
// request occupies a processing slot. Time spent waiting for a slot does not count.
func TestBodyReadTimeouts(t *testing.T) {
	const late = "timed out reading request body; retry the request"
	for name, c := range map[string]struct {
		size, sends int           // bytes announced and bytes actually sent
		pause       time.Duration // the sender's pause after each 64 KiB
		full        time.Duration // how long all processing slots are occupied
		takes       time.Duration
		resp        string
	}{
		"small request stalls": {100, 50, 0, 0, timeoutPerMiB, late},
		"large request stalls": {1 << 20, 1 << 19, 0, 0, idleTimeout, late},
		"slow":                 {4 << 20, 4 << 20, 800 * time.Millisecond, 0, 64 * 800 * time.Millisecond, "all"},
		"too slow":             {4 << 20, 4 << 20, time.Second, 0, timeoutPerMiB, late},
		"waits for a slot":     {1 << 20, 1 << 20, 0, time.Minute, time.Minute, "all"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &server{publisher: &publish.Publisher{}, Config: Config{Log: slog.New(slog.DiscardHandler)}, smallSlots: make(chan struct{}, 1), largeSlots: make(chan struct{}, 1), prefetchSlots: make(chan struct{}, 1)}
				s.registerMetrics(prometheus.NewRegistry(), nil)
				web := &http.Server{ReadTimeout: timeoutPerMiB, Handler: s.ingestHandler("cloudevents", maxBody, func(r *request) error {
					r.status, r.response = http.StatusOK, []byte("all")
					_, err := io.Copy(io.Discard, r.body)
					return err
				})}
				l := make(proctest.Pipes)
				go func() { _ = web.Serve(l) }()
				defer web.Close()
				client, conn := net.Pipe()
				defer client.Close()
				l <- conn
				s.largeSlots <- struct{}{}
				time.AfterFunc(c.full, func() { <-s.largeSlots })
				go func() {
					_, _ = fmt.Fprintf(client, "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", c.size)
					for left := c.sends; left > 0; left -= 64 << 10 {
						if _, err := client.Write(make([]byte, min(left, 64<<10))); err != nil {
							return
						}
						time.Sleep(c.pause)
					}
				}()
				start := time.Now()
				resp, err := http.ReadResponse(bufio.NewReader(client), nil)
				require.NoError(t, err)
				text, err := io.ReadAll(resp.Body)
				require.NoError(t, err)
				require.Equal(t, c.resp, strings.TrimSpace(string(text)))
				require.Equal(t, c.resp == late, resp.StatusCode == http.StatusServiceUnavailable)
				require.InDelta(t, c.takes.Seconds(), time.Since(start).Seconds(), 1)
				require.NoError(t, client.Close())
				time.Sleep(time.Minute) // let all goroutines exit
			})
		})
	}
}

func TestCanceledRequestTimesOutUnlessItsBodyIsComplete(t *testing.T) {
	for body, want := range map[string]error{"": io.EOF, "unread": os.ErrDeadlineExceeded} {
		ctx, cancel := context.WithCancel(t.Context())
		reader := deadlineReader{Reader: strings.NewReader(body), ctx: ctx, deadlines: http.NewResponseController(httptest.NewRecorder())}
		_, _ = reader.Read(make([]byte, 1))
		cancel()
		_, err := reader.Read(make([]byte, 1))
		require.Equal(t, want, err)
	}
}

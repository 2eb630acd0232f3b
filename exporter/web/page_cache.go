package web

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"
)

// cachedPage returns a handler that serves a page rendered by the given callback. The page is
// cached for one second or for 20 times as long as it took to render, whichever is longer, so that
// clients cannot keep a CPU core busy.
func cachedPage(log *slog.Logger, contentType string, write func(io.Writer) error) http.Handler {
	var mu sync.Mutex // held while the page is rendered
	var page []byte
	var expires time.Time
	current := func() ([]byte, error) {
		mu.Lock()
		defer mu.Unlock()
		if start := time.Now(); start.After(expires) {
			var b bytes.Buffer
			if err := write(&b); err != nil {
				return nil, err
			}
			page = b.Bytes()
			expires = time.Now().Add(max(time.Second, 20*time.Since(start)))
		}
		return page, nil
	}
	return limitConcurrency(maxPageRequests, compressed(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		page, err := current()
		if why := notReadyError(""); errors.As(err, &why) {
			http.Error(w, why.Error(), http.StatusServiceUnavailable)
			return
		}
		if err != nil {
			log.Error("failed to render page", "err", err)
			http.Error(w, "internal error; see the exporter's log", http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write(page)
	})))
}

// notReadyError indicates that KPIs are not available yet. Its value is the reason.
type notReadyError string

func (why notReadyError) Error() string { return "not ready: " + string(why) }

const busyRetryAfter = "10" // seconds

// limitConcurrency serves up to n requests at once and rejects further requests with 503. A client
// that does not read its response holds its slot until WriteTimeout.
func limitConcurrency(n int, next http.Handler) http.Handler {
	slots := make(chan struct{}, n)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
			next.ServeHTTP(w, r)
		default:
			w.Header().Set("Connection", "close") // otherwise idle connections and their buffers would pile up
			w.Header().Set("Retry-After", busyRetryAfter)
			http.Error(w, "too many concurrent requests; retry later", http.StatusServiceUnavailable)
		}
	})
}

package web

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"runtime/metrics"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// wideEngine returns a server that exposes approximately the given number of series.
func wideEngine(b *testing.B, series int) *testServer {
	return run(b, enginetest.NewSource(messagesForSeries(series)...), enginetest.Store{}, manyBots)
}

var formats = []struct{ name, accept string }{
	{"text", "text/plain;version=0.0.4;escaping=allow-utf-8"},
	{"openmetrics", "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8"},
	{"protobuf", "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;escaping=allow-utf-8"},
}

// BenchmarkScrape measures a scrape without a socket. Prometheus asks for gzip by default.
func BenchmarkScrape(b *testing.B) {
	for _, series := range []int{1_000, 10_000, 100_000} {
		e := wideEngine(b, series)
		for _, f := range formats {
			name := fmt.Sprintf("%d/%s", series, f.name)
			b.Run(name, func(b *testing.B) { benchmarkScrape(b, e.handler, f.accept, "") })
			b.Run(name+"+gzip", func(b *testing.B) { benchmarkScrape(b, e.handler, f.accept, "gzip") })
		}
	}
}

func benchmarkScrape(b *testing.B, h http.Handler, accept, encoding string) {
	r := httptest.NewRequest(http.MethodGet, "/metrics", nil)
	r.Header.Set("Accept", accept)
	r.Header.Set("Accept-Encoding", encoding)
	first := httptest.NewRecorder()
	h.ServeHTTP(first, r)
	require.Equal(b, encoding, first.Header().Get("Content-Encoding"))
	b.ReportAllocs()
	start := watchdog.CPUTime()
	for b.Loop() {
		h.ServeHTTP(discard{}, r)
	}
	b.ReportMetric((watchdog.CPUTime()-start).Seconds()*1000/float64(b.N), "cpu-ms/op")
	b.ReportMetric(float64(first.Body.Len()), "B-response")
}

// scrapeAtOnce runs eight concurrent scrapes in a mix of formats.
func scrapeAtOnce(h http.Handler) {
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			r := httptest.NewRequest(http.MethodGet, "/metrics", nil)
			r.Header.Set("Accept", formats[i%len(formats)].accept)
			if i%2 == 0 {
				r.Header.Set("Accept-Encoding", "gzip")
			}
			h.ServeHTTP(discard{}, r)
		})
	}
	wg.Wait()
}

// heap returns the number of heap bytes in use after a garbage collection.
func heap() uint64 {
	runtime.GC()
	runtime.GC() // only a second cycle frees the idle compressors in a sync.Pool
	return heapNow()
}

func heapNow() uint64 {
	s := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

// watchHeap samples the heap size until the returned function is called. That function returns the
// number of bytes by which the peak exceeded the given baseline.
func watchHeap(mark uint64) func() uint64 {
	end, peak := make(chan struct{}), make(chan uint64)
	go func() {
		most := mark
		for every := time.NewTicker(time.Millisecond); ; {
			most = max(most, heapNow())
			select {
			case <-end:
				every.Stop()
				peak <- most - mark
				return
			case <-every.C:
			}
		}
	}()
	return func() uint64 { close(end); return <-peak }
}

type discard struct{}

func (discard) Header() http.Header         { return http.Header{} }
func (discard) Write(b []byte) (int, error) { return io.Discard.Write(b) }
func (discard) WriteHeader(int)             {}

package receive

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	promtest "github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// repeatReader returns its text in an endless loop.
type repeatReader struct {
	text string
	at   int
}

func (r *repeatReader) Read(p []byte) (n int, err error) {
	for n < len(p) {
		some := copy(p[n:], r.text[r.at:])
		n, r.at = n+some, (r.at+some)%len(r.text)
	}
	return n, nil
}

// largeTraces returns an OTLP request of at most size bytes, in which each span has a prompt of the
// given length.
func largeTraces(t testing.TB, size, prompt int, inJSON bool) io.Reader {
	long := `{"key": "gen_ai.input.messages", "value": {"stringValue": "` + strings.Repeat("p", prompt) + `"}}, {"key": "gen_ai.request.model", "value": {"stringValue": "gpt-5"}}, `
	request := strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}`, "SPAN", long).Replace(oneSpan)
	if inJSON {
		before, span, _ := strings.Cut(request, `[`+"\n"+`{"traceId"`)
		span = `{"traceId"` + strings.TrimSuffix(span, "]}]}]}")
		span += ","
		n := int64((size - len(request)) / len(span))
		return io.MultiReader(strings.NewReader(before+"["), io.LimitReader(&repeatReader{text: span}, n*int64(len(span))), strings.NewReader(strings.TrimSuffix(span, ",")+"]}]}]}"))
	}
	data := parseOTLPJSON(t, request)
	resource := marshalProto(t, data.ResourceSpans[0].Resource)
	span := marshalProto(t, data.ResourceSpans[0].ScopeSpans[0].Spans[0])
	field := func(n protowire.Number, size int) string {
		return string(protowire.AppendVarint(protowire.AppendTag(nil, n, protowire.BytesType), uint64(size)))
	}
	span = field(2, len(span)) + span
	spans := (size - 1<<10) / len(span) * len(span)
	head := field(1, len(resource)) + resource + field(2, spans)
	return io.MultiReader(strings.NewReader(field(1, len(head)+spans)+head), io.LimitReader(&repeatReader{text: span}, int64(spans)))
}

// liveHeap returns the bytes that were in use at the last garbage collection. Unlike the size of the
// heap, this does not depend on when the collector happens to run.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

func TestConcurrentLargeRequestsUseBoundedMemory(t *testing.T) {
	testutil.Slow(t)
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // the limit applies to the default, and make sets a higher value
	event := strings.Replace(customEvent, `"paid"`, `"paid","note":"`+strings.Repeat("x", 60<<10)+`"`, 1)
	spans := func(size, prompt int, inJSON bool) func() io.Reader {
		return func() io.Reader { return largeTraces(t, size, prompt, inJSON) }
	}
	for name, c := range map[string]struct {
		path, encoding string
		body           func() io.Reader
		requests       int
	}{
		"prompts":         {"/v1/traces", protobufType, spans(DefaultMaxOTLPBytes, 256<<10, false), 50},
		"prompts in JSON": {"/v1/traces", jsonType, spans(DefaultMaxOTLPBytes/4, 64<<10, true), 16},
		"small prompts":   {"/v1/traces", protobufType, spans(8<<20, 9<<10, false), 32},
		"no prompts":      {"/v1/traces", protobufType, spans(1<<20, 0, false), 16},
		"events": {"/", "", func() io.Reader {
			return io.LimitReader(&repeatReader{text: event}, int64(maxBody/len(event)*len(event)))
		}, 64},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() {
				c.requests /= 8
			}
			r := newReceiver(t, Config{})
			runtime.GC()
			before := liveHeap()
			var peak uint64
			done := make(chan struct{})
			var watching, sending sync.WaitGroup
			watching.Go(func() {
				for tick := time.Tick(5 * time.Millisecond); ; {
					select {
					case <-tick:
						peak = max(peak, max(liveHeap(), before)-before)
					case <-done:
						return
					}
				}
			})
			for range c.requests {
				sending.Go(func() {
					req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, c.path, c.body())
					req.ContentLength = -1
					req.Header.Set("Content-Type", c.encoding)
					w := httptest.NewRecorder()
					r.ServeHTTP(w, req)
					assert.Less(t, w.Code, http.StatusBadRequest, w.Body)
				})
			}
			sending.Wait()
			close(done)
			watching.Wait()
			t.Logf("peak %d MiB", peak>>20)
			require.Less(t, peak, uint64(200<<20))
		})
	}
}

// The memory limit for buffered spans is already reached, so the request is translated in chunks.
// If a chunk cannot be stored, the sender is told to retry.
func TestChunkedTranslationStoresAllEvents(t *testing.T) {
	testutil.Slow(t)
	r := newReceiver(t, Config{})
	const spans = 2000
	send := func(subject string) (status int, events int) {
		store := r.newPublisher(subject)
		s := &server{Config: Config{Log: slog.New(slog.DiscardHandler)}, publisher: store, largeSlots: make(chan struct{}, 1), prefetchSlots: make(chan struct{}, 1)}
		s.registerMetrics(prometheus.NewRegistry(), nil)
		s.bufferedSpanBytes.Add(maxBufferedSpanBytes)
		var request strings.Builder
		before, encoded, _ := strings.Cut(strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}`, "SPAN", "").Replace(oneSpan), "\n")
		encoded = strings.TrimSuffix(encoded, "]}]}]}")
		for i := range spans {
			request.WriteString(strings.Replace(encoded, "0000000000000001", fmt.Sprintf("%016x", i+1), 1) + ",")
		}
		body := before + strings.TrimSuffix(request.String(), ",") + "]}]}]}"
		req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/v1/traces", strings.NewReader(body))
		req.Header.Set("Content-Type", jsonType)
		w := httptest.NewRecorder()
		s.ingestHandler("otlp", DefaultMaxOTLPBytes, s.ingestOTLP(span.Read))(w, req)
		require.EqualValues(t, maxBufferedSpanBytes, s.bufferedSpanBytes.Load())
		if w.Code == http.StatusOK {
			require.InDelta(t, spans, promtest.ToFloat64(s.received.WithLabelValues("otlp")), 0, "each chunk is counted once")
		}
		return w.Code, len(r.Stored())
	}
	status, events := send("")
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, spans, events)
	status, _ = send("nowhere")
	require.Equal(t, http.StatusServiceUnavailable, status)
}

func TestRequestAboveTheSharedBufferIsTranslatedInChunks(t *testing.T) {
	r := newReceiver(t, Config{})
	s := r.Handler.(*Receiver).server
	s.bufferedSpanBytes.Store(maxBufferedSpanBytes)
	const plainSpans = minChunkBytes / translationBytes
	body := strings.NewReplacer("bot.chats", "other", `"spans": [`, `"spans": [`+strings.Repeat("{},", plainSpans)).Replace(receivetest.TurnTrace("shop"))
	require.Equal(t, http.StatusOK, r.post("/v1/traces", body, "Content-Type", jsonType).Code)
	require.Equal(t, tracesummary.Counts{Spans: plainSpans + 2, Translated: plainSpans + 2, ToolCalls: 1}, s.diagnostics.Reports()[0].Counts)
	require.EqualValues(t, maxBufferedSpanBytes, s.bufferedSpanBytes.Load())
}

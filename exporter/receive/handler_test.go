package receive

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

func gzipped(t testing.TB, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return b.String()
}

func TestBadRequestsAreRejectedWithAdviceAndCounted(t *testing.T) {
	r := newReceiver(t, Config{MaxOTLPBytes: maxBody})
	large, largeTrace := strings.Repeat(" ", maxBody)+customEvent, strings.Repeat("\x12\x00", maxBody)
	for _, c := range []struct {
		path, body string
		header     []string
		status     int
		want       string
	}{
		{"/v1/metrics", "", nil, http.StatusNotFound, "OTEL_METRICS_EXPORTER=none"},
		{"/shop/web/v1/metrics", "", []string{"Content-Type", jsonType}, http.StatusNotFound, `{"message":"OpenTelemetry metrics are not supported`},
		{"/v1/traces/v1/logs", "", nil, http.StatusNotFound, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"},
		{"/v1/traces/v1/traces", "", nil, http.StatusNotFound, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"},
		{"/events", customEvent, nil, http.StatusNotFound, "POST CloudEvents to /,"},
		{"/", large, nil, http.StatusRequestEntityTooLarge, "exceeds the limit of 4194304 bytes"},
		{"/", gzipped(t, large), nil, http.StatusRequestEntityTooLarge, "exceeds the limit of 4194304 bytes"},
		{"/v1/traces", gzipped(t, largeTrace), []string{"Content-Encoding", "gzip", "Content-Type", protobufType}, http.StatusRequestEntityTooLarge, "OTEL_BSP_MAX_EXPORT_BATCH_SIZE"},
		{"/", customEvent, []string{"Content-Encoding", "gzip"}, http.StatusBadRequest, "failed to decompress request body: gzip"},
		{"/", gzipped(t, customEvent)[:50], []string{"Content-Encoding", "gzip"}, http.StatusBadRequest, "request body is incomplete or corrupt: unexpected EOF"},
		{"/", "]", nil, http.StatusBadRequest, "is not valid JSON"},
		{"/", customEvent + "]", nil, http.StatusBadRequest, "is not valid JSON"},
		{"/", strings.Repeat("[", 10_001), nil, http.StatusBadRequest, "is not valid JSON"},
		{"/", customEvent, []string{"Content-Encoding", "br"}, http.StatusUnsupportedMediaType, `unsupported Content-Encoding "br"; use gzip`},
		{"/v1/traces", "hello", []string{"Content-Type", protobufType}, http.StatusBadRequest, "invalid OTLP request (expected protobuf"},
		{"/v1/traces", "hello", []string{"Content-Type", jsonType}, http.StatusBadRequest, "invalid OTLP request (expected protobuf"},
		{"/v1/traces", "", []string{"Content-Type", jsonType}, http.StatusBadRequest, "invalid OTLP request (expected protobuf"},
		{"/v1/traces", `{"resourceSpans": {"scopeSpans": []}}`, []string{"Content-Type", jsonType}, http.StatusBadRequest, "resourceSpans must be an array"},
		{"/v1/traces", `{"resourceSpans": [{"scopeSpans": [{"spans": 5}]}]}`, []string{"Content-Type", jsonType}, http.StatusBadRequest, "spans must be an array"},
		{"/", customEvent, []string{"Sec-Fetch-Site", "cross-site"}, http.StatusForbidden, "cross-origin"},
	} {
		t.Run(c.want, func(t *testing.T) {
			resp := r.post(c.path, c.body, c.header...)
			require.Equal(t, c.status, resp.Code, c.path)
			require.Contains(t, resp.Body.String(), c.want)
		})
	}
	require.Empty(t, r.Stored())
	for _, encoding := range []string{"gzip", "GZIP", "x-gzip"} {
		require.Equal(t, http.StatusAccepted, r.post("/", gzipped(t, customEvent), "Content-Encoding", encoding).Code, encoding)
	}
	page := r.do(http.MethodGet, "/metrics", "").Body.String()
	for _, line := range []string{
		`bot_exporter_receive_refused_total{reason="not_found"} 5`,
		`bot_exporter_receive_refused_total{reason="too_large"} 3`,
		`bot_exporter_receive_refused_total{reason="malformed"} 11`,
		`bot_exporter_receive_refused_total{reason="not_stored"} 0`,
		`bot_exporter_receive_events_total{protocol="cloudevents"} 3`,
	} {
		require.Contains(t, page, line+"\n")
	}
}

// The web server calls CountConfigError if senders cannot connect, for example because its certificate is
// invalid. The failure is counted with the reason not_stored, because an alert watches that reason.
func TestUnreachedCountsAsNotStored(t *testing.T) {
	r := newReceiver(t, Config{})
	h, ok := r.Handler.(web.RejectionHandler)
	require.True(t, ok)
	h.CountConfigError()
	require.Contains(t, r.do(http.MethodGet, "/metrics", "").Body.String(), `bot_exporter_receive_refused_total{reason="not_stored"} 1`+"\n")
}

func TestTokenIsRequiredAndFileIsReloaded(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	write := func(text string) { require.NoError(t, os.WriteFile(path, []byte(text), 0o600)) }
	write("\uFEFFfirst\r\n\r\n second \r\n")
	r := newReceiver(t, Config{Tokens: path})
	status := func(token string) int { return r.post("/", customEvent, "Authorization", token).Code }
	for _, token := range []string{"Bearer first", "Bearer second", "bearer first"} {
		require.Equal(t, http.StatusAccepted, status(token))
	}
	for _, token := range []string{"", "Bearer ", "Bearer third", "first", "Bearer first\r\n", "Basic first"} {
		require.Equal(t, http.StatusUnauthorized, status(token), token)
	}
	require.Equal(t, http.StatusUnauthorized, r.do(http.MethodGet, "/metrics", "").Code)
	require.Equal(t, http.StatusOK, r.do(http.MethodGet, "/-/ready", "").Code)
	write("third")
	require.Equal(t, http.StatusAccepted, status("Bearer third"))
	require.Equal(t, http.StatusUnauthorized, status("Bearer first"))
	write("\n")
	require.Equal(t, http.StatusServiceUnavailable, status("Bearer "))
	_, err := New(r.Conn, Config{Tokens: path})
	require.ErrorContains(t, err, "is empty")
}

func TestSendersMustRetryWithoutNATSOrStream(t *testing.T) {
	testutil.Slow(t)
	r := newReceiver(t, Config{Subject: "other.events"})
	for range 2 {
		for _, resp := range []*http.Response{r.post("/", customEvent).Result(), r.do(http.MethodGet, "/-/ready", "").Result()} {
			require.NoError(t, resp.Body.Close())
			require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode)
		}
		resp := r.post("/", customEvent)
		require.Equal(t, retryAfter, resp.Header().Get("Retry-After"))
		require.Regexp(t, `events were not stored: (no stream has the subject other.events.> `+
			`\(create a stream for bot.events.>, or correct --nats.subjects\)|not connected to NATS); retry the request\n`, resp.Body.String())
		require.NoError(t, r.Server.Close())
	}
	require.Equal(t, http.StatusOK, r.do(http.MethodGet, "/-/healthy", "").Code)
}

func TestOversizedEventIsRejectedWithoutBlockingOthers(t *testing.T) {
	r := newReceiver(t, Config{})
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgSize = 400 })
	long := strings.Replace(messageEvent, `"c-1"`, `"c-1", "user_agent": "`+strings.Repeat("x", 400)+`"`, 1)
	resp := r.post("/", "["+long+","+customEvent+","+strings.Replace(long, `"2"`, `"3"`, 1)+"]")
	require.Equal(t, http.StatusRequestEntityTooLarge, resp.Code)
	require.Equal(t, "failed to store 2 of 3 events (first source and ID: /b 2): "+publish.TooLargeText+"\n", resp.Body.String())
	require.Len(t, r.Stored(), 1)
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{" too_large": 2}, r.Rejections())

	model := `{"key": "gen_ai.request.model", "value": {"stringValue": "` + strings.Repeat("m", 128) + `"}},`
	spans := strings.NewReplacer("RESOURCE", "", "SPAN", model).Replace(oneSpan)
	resp = r.post("/v1/traces", spans, "Content-Type", jsonType)
	require.Equal(t, http.StatusOK, resp.Code)
	require.JSONEq(t, `{"partialSuccess": {"rejectedSpans": "1", "errorMessage": "`+publish.TooLargeText+`"}}`, resp.Body.String())
	require.Len(t, r.Stored(), 2, "the first event and the dead letter")
	require.Equal(t, http.StatusOK, r.do(http.MethodGet, "/-/ready", "").Code, "the receiver stays ready for other events")
	page := r.do(http.MethodGet, "/metrics", "").Body.String()
	for _, line := range []string{`events_total{protocol="cloudevents"} 1`, `events_total{protocol="otlp"} 0`, `refused_total{reason="too_large"} 2`} {
		require.Contains(t, page, "bot_exporter_receive_"+line+"\n")
	}
}

func TestFullStreamMakesReceiverUnready(t *testing.T) {
	r := newReceiver(t, Config{})
	r.EditStream(func(c *jetstream.StreamConfig) { c.Discard, c.MaxMsgs = jetstream.DiscardNew, 1 })
	ready := func() int { return r.do(http.MethodGet, "/-/ready", "").Code }
	require.Equal(t, http.StatusAccepted, r.post("/", customEvent).Code)
	require.Equal(t, http.StatusOK, ready())
	resp := r.post("/", messageEvent)
	require.Equal(t, http.StatusServiceUnavailable, resp.Code)
	require.Equal(t, retryAfter, resp.Header().Get("Retry-After"))
	require.Contains(t, resp.Body.String(), "events were not stored: JetStream: nats: API error: code=503 err_code=10077 description=maximum messages exceeded")
	for range 2 {
		require.Equal(t, http.StatusServiceUnavailable, ready())
	}
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgs = 10 })
	require.Equal(t, http.StatusOK, ready())
	require.Equal(t, http.StatusAccepted, r.post("/", messageEvent).Code)
	require.Len(t, r.Stored(), 2, "the second event is stored once")
}

// Requests succeed, fail, are canceled or panic, 1,000 times each. Afterwards, no processing slot,
// span buffer or goroutine may remain in use.
func TestRequestsLeakNoResources(t *testing.T) {
	testutil.Slow(t)
	r := newReceiver(t, Config{})
	publisher := r.newPublisher("")
	s := &server{publisher: publisher, smallSlots: make(chan struct{}, maxSmallRequests), largeSlots: make(chan struct{}, maxLargeRequests), prefetchSlots: make(chan struct{}, maxPrefetching), Config: Config{Log: slog.New(slog.DiscardHandler)}}
	s.registerMetrics(prometheus.NewRegistry(), nil)
	events, spans := s.ingestHandler("cloudevents", maxBody, s.ingestCloudEvents), s.ingestHandler("otlp", maxBody, s.ingestOTLP(span.Read))
	span := strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}`, "SPAN", "").Replace(oneSpan)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	rounds := func(n int, handler http.HandlerFunc, ctx context.Context, body, encoding string, status int) {
		t.Helper()
		for range n {
			req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader(body))
			req.Header.Set("Content-Encoding", encoding)
			w := httptest.NewRecorder()
			handler(w, req)
			if ctx != canceled {
				require.Equal(t, status, w.Code, w.Body)
			}
			require.Zero(t, len(s.smallSlots)+len(s.largeSlots)+len(s.prefetchSlots))
			require.Zero(t, s.bufferedSpanBytes.Load())
		}
	}
	rounds(1, events, t.Context(), customEvent, "", http.StatusAccepted)
	rounds(1, spans, t.Context(), span, "", http.StatusOK)
	r.EditStream(func(c *jetstream.StreamConfig) { c.Discard, c.MaxMsgs, c.MaxMsgSize = jetstream.DiscardNew, 2, 1000 })
	before := runtime.NumGoroutine()
	rounds(1000, events, t.Context(), customEvent, "", http.StatusAccepted)
	rounds(1000, events, t.Context(), gzipped(t, customEvent), "gzip", http.StatusAccepted)
	rounds(1000, events, t.Context(), invalidEvent, "", http.StatusBadRequest)
	rounds(1000, events, t.Context(), messageEvent, "", http.StatusServiceUnavailable) // the stream is full
	rounds(1000, events, t.Context(), strings.Replace(messageEvent, `"c-1"`, `"c-1", "user_agent": "`+strings.Repeat("x", 1000)+`"`, 1), "", http.StatusRequestEntityTooLarge)
	rounds(1000, spans, t.Context(), span, "", http.StatusOK)
	rounds(1000, spans, t.Context(), span[:len(span)-2], "", http.StatusBadRequest)
	rounds(1000, events, canceled, customEvent, "", 0)
	rounds(1000, s.ingestHandler("otlp", maxBody, func(*request) error { panic("fault") }), t.Context(), customEvent, "", http.StatusInternalServerError)
	proctest.Until(t, "all slots and goroutines are released", func() bool {
		return publisher.Idle() && runtime.NumGoroutine() <= before
	}, nil)
	rounds(1, events, t.Context(), customEvent, "", http.StatusAccepted)
}

const (
	customEvent  = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","time":"2026-12-24T09:00:00Z","data":{"bot":"shop","channel":"web","event":"paid"}}`
	messageEvent = `{"specversion":"1.0","id":"2","source":"/b","type":"bot.message.user","time":"2026-12-24T09:00:00Z","data":{"bot":"shop","channel":"web","chat":"c-1","user":"u-1"}}`
	invalidEvent = `{"specversion":"1.0","id":"3","source":"/b","type":"bot.custom","data":{"bot":"shop","chanel":"web","event":"paid"}}`
)

// The cases include the quirks of saved files, such as a byte order mark and CRLF line endings.
func TestCloudEventsAreAcceptedInAllModes(t *testing.T) {
	structured := []string{"Content-Type", "application/cloudevents+json"}
	batch := []string{"Content-Type", "application/cloudevents-batch+json; charset=UTF-8"}
	for name, c := range map[string]struct {
		header []string
		body   string
		want   []string
	}{
		"structured":                {structured, customEvent, []string{customEvent}},
		"no content type":           {nil, customEvent, []string{customEvent}},
		"byte-order mark":           {structured, "\uFEFF" + customEvent + "\r\n", []string{customEvent}},
		"several lines":             {structured, "\r\n" + strings.ReplaceAll(customEvent, ",", ",\r\n  "), []string{customEvent}},
		"batch":                     {batch, "[" + customEvent + ",\n" + messageEvent + "]", []string{customEvent, messageEvent}},
		"empty batch":               {batch, "[]", nil},
		"lines":                     {nil, customEvent + "\n\n" + messageEvent + "\n", []string{customEvent, messageEvent}},
		"binary":                    {[]string{"Content-Type", "application/json", "Ce-Specversion", "1.0", "Ce-Id", "1", "Ce-Source", "/b", "Ce-Type", "bot.custom", "Ce-Time", "2026-12-24T09:00:00Z"}, customEvent[strings.Index(customEvent, `{"bot"`) : len(customEvent)-1], []string{customEvent}},
		"JetStream control headers": {[]string{"Bot-Tick", "1", "Nats-Rollup", "all", "Nats-Expected-Stream", "X"}, customEvent, []string{customEvent}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			resp := r.post("/", c.body, c.header...)
			require.Equal(t, http.StatusAccepted, resp.Code, resp.Body)
			stored := r.Stored()
			require.Len(t, stored, len(c.want))
			for i, m := range stored {
				require.Equal(t, c.want[i], string(m.Data))
				require.Equal(t, []string{"/b " + []string{"1", "2"}[i]}, m.Header["Nats-Msg-Id"])
				require.Regexp(t, `^bot\.events\.shop\.web\.([0-9a-f]{2}|[0-9a-f]{16})$`, m.Subject)
				require.NotContains(t, m.Header, "Nats-Rollup")
				require.NotContains(t, m.Header, "Bot-Tick")
			}
		})
	}
}

func TestLargeBatchIsStoredOrItsFirstErrorsAreExplained(t *testing.T) {
	r := newReceiver(t, Config{})
	var all []string
	for i := range 600 {
		all = append(all, strings.Replace(customEvent, `"1"`, fmt.Sprintf(`"%d"`, i), 1))
	}
	require.Equal(t, http.StatusAccepted, r.post("/", strings.Join(all, "\n")).Code)
	require.Equal(t, strings.Join(all, "\n")+"\n", r.Payloads())
	for i := range maxExplained + 5 {
		all[i*4+500] = invalidEvent
	}
	resp := strings.Split(r.post("/", strings.Join(all, "\n")).Body.String(), "\n")
	require.Len(t, resp, maxExplained+2) // the final newline adds an empty element
	require.Contains(t, resp[maxExplained], "none of the 600 events was stored")
	require.Contains(t, resp[0], "event 501: missing_field: data.channel is absent")
	require.Contains(t, resp[1], "event 505: missing_field: data.channel is absent")
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{"custom missing_field: data.channel": maxExplained + 5, "custom missing_field": 575}, r.Rejections())
}

// The response explains each invalid event in the same words as the check command.
func TestInvalidEventRejectsWholeRequest(t *testing.T) {
	r := newReceiver(t, Config{})
	for body, want := range map[string]string{
		"[" + customEvent + "," + invalidEvent + "," + strings.Replace(messageEvent, `"bot.`, `"`, 1) + "]": "event 2: missing_field: data.channel is absent; it must be a string of 1 to 128 bytes, not blank; hint: data.chanel is unknown and ignored; did you mean channel?\n" +
			`event 3: unknown_type: type is "message.user"; did you mean bot.message.user?` + "\n" +
			"none of the 3 events was stored; fix the request and resend all of them\n",
		customEvent[:40]:                        "malformed: the payload is not valid JSON at line 1, column 41: unexpected EOF\n",
		"":                                      "malformed: the payload is not valid JSON at line 1, column 1: unexpected EOF\n",
		"\x28\xb5\x2f\xfd\x00\x98\x09\x00\x00x": "failed to decompress request body: the zstd window exceeds 8 MiB; compress without --long and --ultra, or use gzip\n",
		"hello":                                 "malformed: the payload is not valid JSON at line 1, column 1: invalid character 'h' at start of value\n",
		"\x00\x01\x02\x03{":                     "failed to read request body: unsupported format: the input is not text; expected UTF-8 text, optionally compressed with gzip or zstd\n",
	} {
		t.Run(fmt.Sprintf("%.20q", body), func(t *testing.T) {
			resp := r.post("/", body)
			require.Equal(t, http.StatusBadRequest, resp.Code)
			require.Equal(t, want, resp.Body.String())
		})
	}
	require.Empty(t, r.Stored())
}

func TestReceiverStoresOnlyKnownFields(t *testing.T) {
	const secret = "jane@example.org"
	const data = `{"bot":"shop","channel":"web","chat":"c","element":"link","text":"SECRET","emial":{"to":"SECRET"},"tool":"SECRET","SECRET":1,` +
		`"segment":["SECRET"],"language":"de","destination":"https://shop.example/orders/70001?login=SECRET"}`
	const want = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.element.clicked","time":"2026-12-24T09:00:00Z","botversion":"v2",` +
		`"data":{"bot":"shop","channel":"web","chat":"c","language":"de","element":"link","destination":"https://shop.example/orders/*",` +
		`"text":"","emial":""}}` + "\n"
	const attributes = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.element.clicked","time":"2026-12-24T09:00:00Z",` +
		`"botversion":"v2","subject":"SECRET",`
	fill := strings.NewReplacer("SECRET", secret).Replace
	for name, request := range map[string][]string{
		"structured": {attributes + `"data":` + data + "}"},
		"base64":     {attributes + `"data_base64":"` + base64.StdEncoding.EncodeToString([]byte(fill(data))) + `"}`},
		"binary": {data, "Content-Type", "application/json", "Ce-Specversion", "1.0", "Ce-Id", "1", "Ce-Source", "/b",
			"Ce-Type", "bot.element.clicked", "Ce-Time", "2026-12-24T09:00:00Z", "Ce-Botversion", "v2", "Ce-Subject", secret},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			require.Equal(t, http.StatusAccepted, r.post("/", fill(request[0]), request[1:]...).Code)
			require.Equal(t, want, r.Payloads())
			require.NotContains(t, fmt.Sprint(r.Stored()[0].Header), secret)
		})
	}
}

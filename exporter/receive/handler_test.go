package receive

import (
	"bytes"
	"compress/gzip"
	"context"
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
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

func packed(t testing.TB, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return b.String()
}

// What cannot be taken is refused with what to do about it, and counted.
func TestRefusals(t *testing.T) {
	r := newReceiver(t, Config{MaxTelemetry: maxBody})
	large, largeTrace := strings.Repeat(" ", maxBody)+one, strings.Repeat("\x12\x00", maxBody)
	for _, c := range []struct {
		path, body string
		header     []string
		status     int
		want       string
	}{
		{"/v1/metrics", "", nil, http.StatusNotFound, "OTEL_METRICS_EXPORTER=none"},
		{"/shop/web/v1/metrics", "", []string{"Content-Type", asJSON}, http.StatusNotFound, `{"message":"these are metrics of OpenTelemetry, which are not taken`},
		{"/v1/traces/v1/logs", "", nil, http.StatusNotFound, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"},
		{"/v1/traces/v1/traces", "", nil, http.StatusNotFound, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"},
		{"/events", one, nil, http.StatusNotFound, "send CloudEvents by POST to /,"},
		{"/", large, nil, http.StatusRequestEntityTooLarge, "more than 4194304 bytes"},
		{"/", packed(t, large), nil, http.StatusRequestEntityTooLarge, "more than 4194304 bytes"},
		{"/v1/traces", packed(t, largeTrace), []string{"Content-Encoding", "gzip", "Content-Type", asProtobuf}, http.StatusRequestEntityTooLarge, "OTEL_BSP_MAX_EXPORT_BATCH_SIZE"},
		{"/", one, []string{"Content-Encoding", "gzip"}, http.StatusBadRequest, "not compressed by gzip"},
		{"/", packed(t, one)[:50], []string{"Content-Encoding", "gzip"}, http.StatusBadRequest, "the request ends too early: unexpected EOF"},
		{"/", "]", nil, http.StatusBadRequest, "is not valid JSON"},
		{"/", one + "]", nil, http.StatusBadRequest, "is not valid JSON"},
		{"/", strings.Repeat("[", 10_001), nil, http.StatusBadRequest, "is not valid JSON"},
		{"/", one, []string{"Content-Encoding", "br"}, http.StatusUnsupportedMediaType, "compress the request by gzip"},
		{"/v1/traces", "hello", []string{"Content-Type", asProtobuf}, http.StatusBadRequest, "the request is not one of OTLP"},
		{"/v1/traces", "hello", []string{"Content-Type", asJSON}, http.StatusBadRequest, "the request is not one of OTLP"},
		{"/v1/traces", "", []string{"Content-Type", asJSON}, http.StatusBadRequest, "the request is not one of OTLP"},
		{"/v1/traces", `{"resourceSpans": {"scopeSpans": []}}`, []string{"Content-Type", asJSON}, http.StatusBadRequest, "resourceSpans must be a list"},
		{"/v1/traces", `{"resourceSpans": [{"scopeSpans": [{"spans": 5}]}]}`, []string{"Content-Type", asJSON}, http.StatusBadRequest, "spans must be a list"},
		{"/", one, []string{"Sec-Fetch-Site", "cross-site"}, http.StatusForbidden, "cross-origin"},
	} {
		answer := r.send(c.path, c.body, c.header...)
		require.Equal(t, c.status, answer.Code, c.path)
		require.Contains(t, answer.Body.String(), c.want)
	}
	require.Empty(t, r.Stored())
	for _, encoding := range []string{"gzip", "GZIP", "x-gzip"} {
		require.Equal(t, http.StatusAccepted, r.send("/", packed(t, one), "Content-Encoding", encoding).Code, encoding)
	}
	page := r.ask(http.MethodGet, "/metrics", "").Body.String()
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

// An event that cannot reach the receiver, because its own certificate is wrong, is one that it does not store: an alert watches these.
func TestUnreached(t *testing.T) {
	r := newReceiver(t, Config{})
	h, ok := r.Handler.(web.Unreachable)
	require.True(t, ok)
	h.Unreached()
	require.Contains(t, r.ask(http.MethodGet, "/metrics", "").Body.String(), `bot_exporter_receive_refused_total{reason="not_stored"} 1`+"\n")
}

// Only who has a token gets in, and a new file holds at once.
func TestTokens(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	write := func(text string) { require.NoError(t, os.WriteFile(path, []byte(text), 0o600)) }
	write("\uFEFFfirst\r\n\r\n second \r\n")
	r := newReceiver(t, Config{Tokens: path})
	status := func(token string) int { return r.send("/", one, "Authorization", token).Code }
	for _, token := range []string{"Bearer first", "Bearer second", "bearer first"} {
		require.Equal(t, http.StatusAccepted, status(token))
	}
	for _, token := range []string{"", "Bearer ", "Bearer third", "first", "Bearer first\r\n", "Basic first"} {
		require.Equal(t, http.StatusUnauthorized, status(token), token)
	}
	require.Equal(t, http.StatusUnauthorized, r.ask(http.MethodGet, "/metrics", "").Code)
	require.Equal(t, http.StatusOK, r.ask(http.MethodGet, "/-/ready", "").Code)
	write("third")
	require.Equal(t, http.StatusAccepted, status("Bearer third"))
	require.Equal(t, http.StatusUnauthorized, status("Bearer first"))
	write("\n")
	require.Equal(t, http.StatusServiceUnavailable, status("Bearer "))
	_, err := New(r.Conn, Config{Tokens: path})
	require.ErrorContains(t, err, "is empty")
}

// Without NATS, or a stream, nothing is taken, and senders are told to come again.
func TestAway(t *testing.T) {
	r := newReceiver(t, Config{Subject: "other.events"})
	for range 2 {
		for _, answer := range []*http.Response{r.send("/", one).Result(), r.ask(http.MethodGet, "/-/ready", "").Result()} {
			require.NoError(t, answer.Body.Close())
			require.Equal(t, http.StatusServiceUnavailable, answer.StatusCode)
		}
		answer := r.send("/", one)
		require.Equal(t, retryAfter, answer.Header().Get("Retry-After"))
		require.Regexp(t, "not stored, send it again: (no stream takes other.events.>: create one, or set --nats.subjects|NATS is away)\n", answer.Body.String())
		require.NoError(t, r.Server.Close())
	}
	require.Equal(t, http.StatusOK, r.ask(http.MethodGet, "/-/healthy", "").Code)
}

// An event that JetStream never takes is refused for good, and holds up no others.
func TestNeverStored(t *testing.T) {
	r := newReceiver(t, Config{})
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgSize = 400 })
	long := strings.Replace(two, `"c-1"`, `"c-1", "note": "`+strings.Repeat("x", 400)+`"`, 1)
	answer := r.send("/", "["+long+","+one+","+strings.Replace(long, `"2"`, `"3"`, 1)+"]")
	require.Equal(t, http.StatusRequestEntityTooLarge, answer.Code)
	require.Equal(t, "2 of 3 events are not stored, such as /b 2: "+publish.TooLargeText+"\n", answer.Body.String())
	require.Len(t, r.Stored(), 1)
	r.Handler.(*Receiver).server.store.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{" too_large": 2}, r.Rejections())

	model := `{"key": "gen_ai.request.model", "value": {"stringValue": "` + strings.Repeat("m", 128) + `"}},`
	spans := strings.NewReplacer("RESOURCE", "", "SPAN", model).Replace(oneSpan)
	answer = r.send("/v1/traces", spans, "Content-Type", asJSON)
	require.Equal(t, http.StatusOK, answer.Code)
	require.JSONEq(t, `{"partialSuccess": {"rejectedSpans": "1", "errorMessage": "`+publish.TooLargeText+`"}}`, answer.Body.String())
	require.Len(t, r.Stored(), 2, "the first event and the dead letter")
	require.Equal(t, http.StatusOK, r.ask(http.MethodGet, "/-/ready", "").Code, "it takes others")
	page := r.ask(http.MethodGet, "/metrics", "").Body.String()
	for _, line := range []string{`events_total{protocol="cloudevents"} 1`, `events_total{protocol="otlp"} 0`, `refused_total{reason="too_large"} 2`} {
		require.Contains(t, page, "bot_exporter_receive_"+line+"\n")
	}
}

// While the stream is full, senders are told to come again, and the receiver is not ready.
func TestFull(t *testing.T) {
	r := newReceiver(t, Config{})
	r.EditStream(func(c *jetstream.StreamConfig) { c.Discard, c.MaxMsgs = jetstream.DiscardNew, 1 })
	ready := func() int { return r.ask(http.MethodGet, "/-/ready", "").Code }
	require.Equal(t, http.StatusAccepted, r.send("/", one).Code)
	require.Equal(t, http.StatusOK, ready())
	answer := r.send("/", two)
	require.Equal(t, http.StatusServiceUnavailable, answer.Code)
	require.Equal(t, retryAfter, answer.Header().Get("Retry-After"))
	require.Contains(t, answer.Body.String(), "not stored, send it again: JetStream: nats: API error: code=503 err_code=10077 description=maximum messages exceeded")
	for range 2 {
		require.Equal(t, http.StatusServiceUnavailable, ready())
	}
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgs = 10 })
	require.Equal(t, http.StatusOK, ready())
	require.Equal(t, http.StatusAccepted, r.send("/", two).Code)
	require.Len(t, r.Stored(), 2, "the second one counts once")
}

// A thousand requests of each fate take no place from those that follow: none at once, no turn, and none of what spans may keep. A
// fault in a translator costs the request that meets it.
func TestNothingRemains(t *testing.T) {
	r := newReceiver(t, Config{})
	to := r.newPublisher("")
	s := &server{store: to, small: make(chan struct{}, maxSmallAtOnce), large: make(chan struct{}, maxLargeAtOnce), early: make(chan struct{}, maxEarly), Config: Config{Log: slog.New(slog.DiscardHandler)}}
	s.count(prometheus.NewRegistry(), nil)
	events, spans := s.take("cloudevents", maxBody, s.cloudEvents), s.take("otlp", maxBody, s.telemetry(traces.Spans))
	span := strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}`, "SPAN", "").Replace(oneSpan)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	rounds := func(n int, take http.HandlerFunc, ctx context.Context, body, encoding string, status int) {
		t.Helper()
		for range n {
			req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader(body))
			req.Header.Set("Content-Encoding", encoding)
			w := httptest.NewRecorder()
			take(w, req)
			require.True(t, status == w.Code || ctx == gone, "%v: %v", w.Code, w.Body)
			require.Zero(t, len(s.small)+len(s.large)+len(s.early))
			require.Zero(t, s.kept.Load())
		}
	}
	rounds(1, events, t.Context(), one, "", http.StatusAccepted)
	rounds(1, spans, t.Context(), span, "", http.StatusOK)
	r.EditStream(func(c *jetstream.StreamConfig) { c.Discard, c.MaxMsgs, c.MaxMsgSize = jetstream.DiscardNew, 2, 1000 })
	before := runtime.NumGoroutine()
	rounds(1000, events, t.Context(), one, "", http.StatusAccepted)
	rounds(1000, events, t.Context(), packed(t, one), "gzip", http.StatusAccepted)
	rounds(1000, events, t.Context(), wrong, "", http.StatusBadRequest)
	rounds(1000, events, t.Context(), two, "", http.StatusServiceUnavailable) // the stream is full
	rounds(1000, events, t.Context(), strings.Replace(two, `"c-1"`, `"c-1", "note": "`+strings.Repeat("x", 1000)+`"`, 1), "", http.StatusRequestEntityTooLarge)
	rounds(1000, spans, t.Context(), span, "", http.StatusOK)
	rounds(1000, spans, t.Context(), span[:len(span)-2], "", http.StatusBadRequest)
	rounds(1000, events, gone, one, "", 0)
	rounds(1000, s.take("otlp", maxBody, func(*request) error { panic("fault") }), t.Context(), one, "", http.StatusInternalServerError)
	proctest.Until(t, "nobody waits", func() bool {
		return to.Idle() && runtime.NumGoroutine() <= before
	}, nil)
	rounds(1, events, t.Context(), one, "", http.StatusAccepted)
}

const (
	one   = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","time":"2026-12-24T09:00:00Z","data":{"bot":"shop","channel":"web","event":"paid"}}`
	two   = `{"specversion":"1.0","id":"2","source":"/b","type":"bot.message.user","time":"2026-12-24T09:00:00Z","data":{"bot":"shop","channel":"web","chat":"c-1","user":"u-1"}}`
	wrong = `{"specversion":"1.0","id":"3","source":"/b","type":"bot.custom","data":{"bot":"shop","chanel":"web","event":"paid"}}`
)

// Events come in every mode, and as people save them.
func TestCloudEvents(t *testing.T) {
	structured := []string{"Content-Type", "application/cloudevents+json"}
	batch := []string{"Content-Type", "application/cloudevents-batch+json; charset=UTF-8"}
	for name, c := range map[string]struct {
		header []string
		body   string
		want   []string
	}{
		"structured":          {structured, one, []string{one}},
		"without a type":      {nil, one, []string{one}},
		"byte-order mark":     {structured, "\uFEFF" + one + "\r\n", []string{one}},
		"several lines":       {structured, "\r\n" + strings.ReplaceAll(one, ",", ",\r\n  "), []string{strings.ReplaceAll(one, ",", ",\r\n  ")}},
		"batch":               {batch, "[" + one + ",\n" + two + "]", []string{one, two}},
		"empty batch":         {batch, "[]", nil},
		"lines":               {nil, one + "\n\n" + two + "\n", []string{one, two}},
		"binary":              {[]string{"Content-Type", "application/json", "Ce-Specversion", "1.0", "Ce-Id", "1", "Ce-Source", "/b", "Ce-Type", "bot.custom"}, one[strings.Index(one, `{"bot"`) : len(one)-1], []string{one[strings.Index(one, `{"bot"`) : len(one)-1]}},
		"orders to JetStream": {[]string{"Bot-Tick", "1", "Nats-Rollup", "all", "Nats-Expected-Stream", "X"}, one, []string{one}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			answer := r.send("/", c.body, c.header...)
			require.Equal(t, http.StatusAccepted, answer.Code, answer.Body)
			stored := r.Stored()
			require.Len(t, stored, len(c.want))
			for i, m := range stored {
				require.Equal(t, c.want[i], string(m.Data))
				require.Equal(t, []string{"/b " + []string{"1", "2"}[i]}, m.Header["Nats-Msg-Id"])
				require.Regexp(t, `^bot\.events\.shop\.web\.[0-9a-f]{16}$`, m.Subject)
				require.Equal(t, name == "binary", len(m.Header["Content-Type"]) == 1)
				require.NotContains(t, m.Header, "Nats-Rollup")
				require.NotContains(t, m.Header, "Bot-Tick")
			}
		})
	}
}

// A request may have thousands of events. All are stored, or the first wrong ones are explained.
func TestManyEvents(t *testing.T) {
	r := newReceiver(t, Config{})
	var all []string
	for i := range maxDecoded + 100 {
		all = append(all, strings.Replace(one, `"1"`, fmt.Sprintf(`"%d"`, i), 1))
	}
	require.Equal(t, http.StatusAccepted, r.send("/", strings.Join(all, "\n")).Code)
	require.Equal(t, strings.Join(all, "\n")+"\n", r.Payloads())
	for i := range maxSentences + 5 {
		all[i*4+maxDecoded] = wrong
	}
	answer := strings.Split(r.send("/", strings.Join(all, "\n")).Body.String(), "\n")
	require.Len(t, answer, maxSentences+1) // the last line has ended
	require.Contains(t, answer[0], "event 501: missing_field: data.channel is absent")
	require.Contains(t, answer[1], "event 505: missing_field: data.channel is absent")
	r.Handler.(*Receiver).server.store.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{"custom missing_field: data.channel": maxSentences + 5}, r.Rejections())
}

// One wrong event is enough to store none, and each is explained as check does.
func TestWrongEvents(t *testing.T) {
	r := newReceiver(t, Config{})
	for body, want := range map[string]string{
		"[" + one + "," + wrong + "," + strings.Replace(two, `"bot.`, `"`, 1) + "]": "event 2: missing_field: data.channel is absent; it must be a string of 1 to 128 bytes, not blank; hint: data.chanel is unknown and ignored; did you mean channel?\n" +
			`event 3: unknown_type: type is "message.user"; did you mean bot.message.user?` + "\n",
		one[:40]:                                "malformed: the payload is not valid JSON at line 1, column 41: unexpected EOF\n",
		"":                                      "malformed: the payload is not valid JSON at line 1, column 1: unexpected EOF\n",
		"\x28\xb5\x2f\xfd\x00\x98\x09\x00\x00x": "the request takes too much memory to unpack: compress it by zstd without --long and --ultra, or by gzip\n",
		"hello":                                 "malformed: the payload is not valid JSON at line 1, column 1: invalid character 'h' at start of value\n",
		"\x00\x01\x02\x03{":                     "the request cannot be read: it is not text; give it as UTF-8 text, plain or compressed by gzip or zstd\n",
	} {
		answer := r.send("/", body)
		require.Equal(t, http.StatusBadRequest, answer.Code)
		require.Equal(t, want, answer.Body.String())
	}
	require.Empty(t, r.Stored())
}

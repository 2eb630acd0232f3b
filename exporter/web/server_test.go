package web

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web/statuspage"
)

func TestEndpointsReturnExpectedStatusAndHeaders(t *testing.T) {
	r := busyServer(t)
	for path, want := range map[string]struct {
		status      int
		text, media string
	}{
		"/":                  {200, "Bot exporter", "text/html; charset=utf-8"},
		"/metrics":           {200, "# TYPE bot_messages_total counter", "text/plain; version=0.0.4"},
		"/-/healthy":         {200, "healthy", "text/plain; charset=utf-8"},
		"/-/ready":           {200, "ready", "text/plain; charset=utf-8"},
		"/kpis.csv":          {200, "module,kpi,unit,bot,channel,value\r\nUsers,", "text/csv; charset=utf-8"},
		"/kpis.json":         {200, `[{"module":"Users"`, "application/json"},
		"/-/digests":         {200, `"stream":"TEST"`, "application/json"},
		"/nothing":           {404, "not found", "text/plain"},
		"/metrics/":          {404, "not found", "text/plain"},
		"/debug/pprof/":      {404, "not found", "text/plain"},
		"/metrics?name[]=up": {200, "", "text/plain; version=0.0.4"},
	} {
		t.Run(path, func(t *testing.T) {
			status, header, text := fetch(t, http.MethodGet, r.url+path)
			require.Equal(t, want.status, status)
			require.Contains(t, text, want.text)
			require.Contains(t, header.Get("Content-Type"), want.media)
			require.Equal(t, "nosniff", header.Get("X-Content-Type-Options"))
			if path == "/" {
				require.Contains(t, header.Get("Content-Security-Policy"), "default-src 'none'")
				require.NotContains(t, text, "<script")
				require.NotContains(t, text, `href="/`, "links must be relative, because a proxy may add a path prefix")
			}
			if path == "/" || strings.HasPrefix(path, "/kpis") || path == "/-/digests" {
				require.Equal(t, "no-store", header.Get("Cache-Control"))
			}
			for _, method := range []string{"POST", "PUT", "DELETE", "PATCH", "OPTIONS", "TRACE"} {
				if want.status == 200 {
					status, header, text := fetch(t, method, r.url+path)
					require.Equal(t, http.StatusMethodNotAllowed, status, method)
					require.Equal(t, "GET, HEAD", header.Get("Allow"))
					require.NotContains(t, text, "bot_")
				}
			}
			status, _, text = fetch(t, http.MethodHead, r.url+path)
			require.Equal(t, want.status, status)
			require.Empty(t, text)
		})
	}
}

func TestStatusPageListsMissingEvents(t *testing.T) {
	_, _, text := run(t, enginetest.NewSource(messagesForSeries(260)...), enginetest.Store{}).get("/") // a single user message
	for _, lacks := range []string{"data.topic", "bot.csat.offered</code> or <code>bot.csat.submitted", "bot.llm.called", "bot.handover.requested</code> or <code>bot.handover.accepted</code> or <code>bot.message.operator"} {
		require.Contains(t, text, "To see these KPIs, send <code>"+lacks+"</code>.")
	}
	require.NotContains(t, text, "<code>bot.message.user</code>")
}

// If a stream mismatch is detected during a request, the response must report the mismatch rather
// than contain an empty table.
func TestStreamMismatchDuringRequestIsReported(t *testing.T) {
	for path, want := range map[string]int{"/kpis.csv": http.StatusServiceUnavailable, "/kpis.json": http.StatusServiceUnavailable, "/": http.StatusOK} {
		t.Run(path, func(t *testing.T) {
			b := enginetest.NewSource(simulatedMessages(100)...)
			r := run(t, b, enginetest.Store{})
			r.aroundRead = func() {
				b.Fail(&stream.Mismatch{Field: "subjects"})
				proctest.Until(t, "the mismatch is detected", func() bool { return !r.Status().ServesKPIs() }, r.log.String)
			}
			status, _, text := r.get(path)
			require.Equal(t, want, status, text)
			require.Contains(t, strings.ToLower(text), "not ready: mismatch: stream does not match the checkpoint")
		})
	}
}

func TestKPIsAreServedWhileStreamIsDown(t *testing.T) {
	b := enginetest.NewSource(simulatedMessages(100)...)
	r := run(t, b, enginetest.Store{})
	b.Fail(errors.New("connection lost"))
	proctest.Until(t, "the stream is down", func() bool { ok, _ := r.Status().Ready(); return !ok }, r.log.String)
	for _, path := range []string{"/kpis.csv", "/kpis.json"} {
		status, _, page := r.get(path)
		require.Equal(t, http.StatusOK, status, page)
		require.Contains(t, page, collectors.UserMessageCount.Key())
	}
}

func TestStatusPageListsRejectsWithoutValues(t *testing.T) {
	list := simulatedMessages(30)
	for i := range list {
		list[i].Subject = "bot.events.shop.web.secret"
		if i >= 5 {
			list[i].Data = []byte(`{"specversion":"1.0","id":"secret","source":"/b","type":"bot.nonsense","data":{}}`)
		}
	}
	r := run(t, enginetest.NewSource(list...), enginetest.Store{})
	_, _, text := r.get("/")
	require.Equal(t, 20, strings.Count(text, "<td>unknown_type</td><td>type</td>"), "only the 20 most recent rejects are listed")
	require.Contains(t, text, "<td>30</td><td>unknown_type</td>")
	require.NotContains(t, text, "<td>10</td>")
	require.NotContains(t, text, "secret")
	require.NotContains(t, text, "bot.events", "a subject may contain a user ID")
	require.Equal(t, 1, strings.Count(r.log.String(), "rejected event"), "the log of rejects is rate-limited")
	require.Contains(t, r.log.String(), "reason=unknown_type field=type sequence=6")
	require.NotContains(t, r.log.String(), "secret")
	require.NotContains(t, r.log.String(), "bot.events.shop", "producers may write anything into a subject")
}

const (
	acceptOpenMetrics = "application/openmetrics-text;version=1.0.0"
	acceptProtobuf    = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited"
)

func TestMetricsFormatFollowsAcceptHeader(t *testing.T) {
	r := busyServer(t)
	for _, v := range []struct{ accept, media string }{
		{"", "text/plain; version=0.0.4"},
		{"text/plain;version=0.0.4", "text/plain; version=0.0.4"},
		{"text/plain;version=1.0.0", "text/plain"},
		{acceptOpenMetrics, "application/openmetrics-text; version=1.0.0"},
		{"application/openmetrics-text;version=0.0.1", "application/openmetrics-text; version=0.0.1"},
		{acceptOpenMetrics + ";escaping=values", "escaping=values"},
		{"application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=text", "text/plain; version=0.0.4"},
		{"application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=compact-text", "text/plain; version=0.0.4"},
		{acceptProtobuf, "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited"},
		{"application/json", "text/plain"},
	} {
		status, header, body := r.get("/metrics", "Accept", v.accept)
		require.Equal(t, http.StatusOK, status, v.accept)
		require.Contains(t, header.Get("Content-Type"), v.media, v.accept)
		require.Contains(t, strings.Join(header.Values("Vary"), ", "), "Accept")
		switch v.accept {
		case acceptOpenMetrics, "application/openmetrics-text;version=0.0.1", acceptOpenMetrics + ";escaping=values":
			require.True(t, strings.HasSuffix(body, "# EOF\n"))
			require.Contains(t, body, "# TYPE bot_messages counter\n")
		case acceptProtobuf:
			require.NotEmpty(t, delimited(t, strings.NewReader(body))[collectors.Messages.Name])
		default:
			require.NotEmpty(t, parseMetrics(t, body)[collectors.Messages.Name])
		}
	}
}

func delimited(t testing.TB, in io.Reader) map[string]*dto.MetricFamily {
	t.Helper()
	families := map[string]*dto.MetricFamily{}
	d := expfmt.NewDecoder(in, expfmt.NewFormat(expfmt.TypeProtoDelim))
	for {
		f := &dto.MetricFamily{}
		err := d.Decode(f)
		if err == io.EOF { //nolint:errorlint // the decoder does not wrap io.EOF
			return families
		}
		require.NoError(t, err)
		require.Nil(t, families[f.GetName()], "duplicate family")
		families[f.GetName()] = f
	}
}

func TestResponsesAreCompressed(t *testing.T) {
	r := busyServer(t)
	for _, path := range []string{"/metrics", "/kpis.csv", "/kpis.json"} {
		_, _, plain := r.get(path, "Accept-Encoding", "identity")
		for name, open := range map[string]func(io.Reader) (io.Reader, error){
			"gzip": func(r io.Reader) (io.Reader, error) { return gzip.NewReader(r) },
			"zstd": func(r io.Reader) (io.Reader, error) { return zstd.NewReader(r, zstd.WithDecoderConcurrency(1)) },
		} {
			t.Run(path+" "+name, func(t *testing.T) {
				_, header, body := fetch(t, http.MethodGet, r.url+path, "Accept-Encoding", name)
				require.Equal(t, name, header.Get("Content-Encoding"), path)
				require.Less(t, len(body), len(plain)/4)
				reader, err := open(strings.NewReader(body))
				require.NoError(t, err)
				var text bytes.Buffer
				_, err = text.ReadFrom(reader)
				require.NoError(t, err)
				require.Equal(t, kpiLines(plain), kpiLines(text.String()))
				require.Equal(t, plain[:100], text.String()[:100])
			})
		}
	}
}

func kpiLines(text string) (list []string) {
	for line := range strings.Lines(text) {
		if strings.Contains(line, "bot_") && !strings.Contains(line, "bot_exporter_") {
			list = append(list, line)
		}
	}
	return list
}

func TestSelfMetricsMatchTheirDefinitions(t *testing.T) {
	r := busyServer(t)
	r.SetAdvice([]stream.Advice{
		{Stream: "A", Setting: "max_age", Reason: "it is short"}, {Stream: "B", Setting: stream.AdviceSubjects, Reason: "no events can arrive on x"},
	})
	_, _, text := r.get("/-/ready")
	require.Equal(t, "ready\nwarning: no events can arrive on x\n", text)
	families := r.metrics()
	for _, d := range self.Defs() {
		if f := families[d.Name]; d != self.Digest && d != self.DigestSequence { // digests appear only after the first 65,536 messages
			require.NotNil(t, f, d.Name)
			if d.Help != "" && d != self.BuildInfo {
				require.Equal(t, d.Help, f.GetHelp(), d.Name)
			}
			var names []string
			for _, l := range f.Metric[0].Label {
				names = append(names, l.GetName())
			}
			require.ElementsMatch(t, d.LabelNames(), names, d.Name)
		}
		delete(families, d.Name)
	}
	for name := range families {
		require.False(t, strings.HasPrefix(name, "bot_exporter_"), name)
	}
}

func TestAdviceHasAStreamLabelOnlyForAList(t *testing.T) {
	r := run(t, enginetest.NewSource(), enginetest.Store{})
	r.SetAdvice([]stream.Advice{{Setting: "storage"}, {Stream: "A", Setting: "max_age"}, {Stream: "B", Setting: "max_age"}, {Stream: "B", Setting: "max_age", Reason: "again"}})
	_, _, text := r.get("/metrics")
	require.Contains(t, text, `gauge
bot_exporter_stream_advice{setting="storage"} 1
bot_exporter_stream_advice{setting="max_age",stream="A"} 1
bot_exporter_stream_advice{setting="max_age",stream="B"} 1
#`)
}

func TestReloadEndpointChecksMethodAndOrigin(t *testing.T) {
	r := run(t, enginetest.NewSource(), enginetest.Store{})
	var fails error
	asked := 0
	r.reload = func() error { asked++; return fails }
	allowed, locked := r.handler, Handler(idleEngine(t), quietOptions())
	ask := func(h http.Handler, method string, header ...string) (int, string, http.Header) {
		t.Helper()
		request, w := httptest.NewRequest(method, "/-/reload", nil), httptest.NewRecorder()
		request.Host = "localhost:9850"
		for i := 0; i < len(header); i += 2 {
			request.Header.Set(header[i], header[i+1])
		}
		h.ServeHTTP(w, request)
		return w.Code, w.Body.String(), w.Header()
	}
	for _, h := range []http.Handler{allowed, locked} {
		for _, method := range []string{"GET", "HEAD", "DELETE", "PATCH", "OPTIONS"} {
			status, _, header := ask(h, method)
			require.Equal(t, http.StatusMethodNotAllowed, status, method)
			require.Equal(t, "POST, PUT", header.Get("Allow"))
		}
	}
	for i, method := range []string{"POST", "PUT"} {
		status, text, _ := ask(locked, method)
		require.Equal(t, http.StatusForbidden, status)
		require.Contains(t, text, "--web.enable-lifecycle")
		status, text, _ = ask(allowed, method)
		require.Equal(t, http.StatusOK, status)
		require.Equal(t, "reloaded\n", text)
		require.Equal(t, i+1, asked)
	}
	status, _, _ := ask(allowed, "POST", "Sec-Fetch-Site", "cross-site")
	require.Equal(t, http.StatusForbidden, status, "cross-site requests must be rejected")
	require.Equal(t, 2, asked)
	fails = errors.New("limits.bots is 0")
	status, text, _ := ask(allowed, "POST")
	require.Equal(t, http.StatusInternalServerError, status)
	require.Equal(t, "failed to reload configuration: limits.bots is 0\n", text)

	r.reload = func() error { panic("secret") }
	status, text, _ = ask(allowed, "POST")
	require.Equal(t, http.StatusInternalServerError, status)
	require.Equal(t, "internal error; see the exporter's log\n", text, "the response must not reveal the panic")
	require.Contains(t, r.log.String(), "secret")
}

// With DNS rebinding, an attacker's page has the same origin as the exporter, so the origin check
// alone is not enough.
func TestReloadRejectsUntrustedHost(t *testing.T) {
	asked := 0
	h := Handler(idleEngine(t), Options{
		StatusPage: &statuspage.Page{},
		Log:        slog.New(slog.DiscardHandler), Reload: func() (string, error) { asked++; return "limits.bots: 100 -> 7", nil }, ReloadHosts: []string{"Metrics.example.org"},
	})
	for host, want := range map[string]int{
		"127.0.0.1":                  http.StatusOK,
		"127.0.0.1:9850":             http.StatusOK,
		"10.1.2.3:9850":              http.StatusOK,
		"[::1]:9850":                 http.StatusOK,
		"[::1]":                      http.StatusOK,
		"[fe80::1%eth0]:9850":        http.StatusOK,
		"localhost:9850":             http.StatusOK,
		"a.localhost":                http.StatusOK,
		"A.LOCALHOST:9850":           http.StatusOK,
		"bot-exporter:9850":          http.StatusOK,
		"metrics.example.org":        http.StatusOK,
		"METRICS.example.org.:443":   http.StatusOK,
		"":                           http.StatusForbidden,
		":9850":                      http.StatusForbidden,
		"evil.example":               http.StatusForbidden,
		"evil.example:9850":          http.StatusForbidden,
		"127.0.0.1.evil.example":     http.StatusForbidden,
		"localhost.evil.example":     http.StatusForbidden,
		"x.metrics.example.org":      http.StatusForbidden,
		"metrics.example.org.evil.x": http.StatusForbidden,
	} {
		t.Run(host, func(t *testing.T) {
			before := asked
			request, w := httptest.NewRequest(http.MethodPost, "/-/reload", nil), httptest.NewRecorder()
			request.Host = host
			request.Header.Set("Origin", "http://"+host)
			request.Header.Set("Sec-Fetch-Site", "same-origin")
			h.ServeHTTP(w, request)
			require.Equal(t, want, w.Code)
			require.Equal(t, want == http.StatusOK, asked > before, "whether the configuration was reloaded")
			if want == http.StatusOK {
				require.Equal(t, "reloaded; restart the exporter to apply these changes: limits.bots: 100 -> 7\n", w.Body.String())
			} else {
				require.Contains(t, w.Body.String(), "--web.reload-host")
			}
		})
	}
}

// unhealthyEngine is an engine that fails its liveness check.
type unhealthyEngine struct{ *engine.Engine }

func (unhealthyEngine) Healthy() bool { return false }

func TestHealthChecksReturn503WithReason(t *testing.T) {
	pages := Handler(unhealthyEngine{idleEngine(t)}, quietOptions())
	for path, want := range map[string]string{"/-/healthy": "unhealthy: failed to write to the data directory; see the exporter's log\n", "/-/ready": "not ready: connecting: waiting for NATS; if this takes long, check that NATS is running and that --nats.url is correct\n"} {
		t.Run(path, func(t *testing.T) {
			w := httptest.NewRecorder()
			pages.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
			require.Equal(t, http.StatusServiceUnavailable, w.Code)
			require.Equal(t, want, w.Body.String())
		})
	}
}

func TestListenLoopbackRejectsOtherAddresses(t *testing.T) {
	for _, address := range []string{"127.0.0.1:0", "127.8.8.8:0", "localhost:0"} {
		l, err := ListenLoopback(address)
		require.NoError(t, err, address)
		require.NoError(t, l.Close())
	}
	for _, address := range []string{":0", "0.0.0.0:0", "[::]:0", "192.0.2.1:0", "example.org:0", "127.0.0.1.example.org:0", "*:0"} {
		_, err := ListenLoopback(address)
		require.ErrorContains(t, err, "is not a loopback address", address)
		require.NotContains(t, err.Error(), "6060", "the receiver shows this error too, so it must not suggest the profiler's port")
	}
	for _, address := range []string{"", "127.0.0.1", "6060", "127.0.0.1:-1"} {
		_, err := ListenLoopback(address)
		require.Error(t, err, address)
	}
}

func TestDebugServer(t *testing.T) {
	l, err := ListenLoopback("127.0.0.1:0")
	require.NoError(t, err)
	s := NewDebugServer(slog.New(slog.DiscardHandler), func() []engine.Rejected {
		return []engine.Rejected{{Sequence: 7, Reason: "malformed"}}
	})
	for _, timeout := range []time.Duration{s.ReadHeaderTimeout, s.ReadTimeout, s.WriteTimeout, s.IdleTimeout} {
		require.Positive(t, timeout)
	}
	go func() { _ = s.Serve(l) }()
	defer s.Close()
	get := func(method, path string) (int, string) {
		status, _, text := fetch(t, method, "http://"+l.Addr().String()+path)
		return status, text
	}
	status, text := get(http.MethodGet, "/debug/pprof/")
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, text, "goroutine")
	status, text = get(http.MethodGet, "/debug/rejects")
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, `[{"time":"0001-01-01T00:00:00Z","subject":"","sequence":7,"reason":"malformed"}]`+"\n", text)
	status, text = get(http.MethodGet, "/debug/pprof/goroutine?debug=1")
	require.Equal(t, http.StatusOK, status)
	require.Contains(t, text, "TestDebugServer")
	for _, path := range []string{"heap", "cmdline", "symbol", "trace?seconds=0.01"} {
		status, text = get(http.MethodGet, "/debug/pprof/"+path)
		require.Equal(t, http.StatusOK, status, path)
		require.NotEmpty(t, text, path)
	}
	for _, path := range []string{"/", "/metrics", "/-/reload"} {
		status, _ = get(http.MethodGet, path)
		require.Equal(t, http.StatusNotFound, status, path)
	}
	status, _ = get(http.MethodDelete, "/debug/pprof/")
	require.Equal(t, http.StatusMethodNotAllowed, status)
}

func TestDisabledReportPageNamesItsFlag(t *testing.T) {
	pages := Handler(idleEngine(t), quietOptions())
	w := httptest.NewRecorder()
	pages.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/report", http.NoBody))
	require.Equal(t, http.StatusNotFound, w.Code)
	require.Equal(t, "the report page is disabled by --no-web.report; run bot-exporter report --storage.path=DIR instead\n", w.Body.String())
}

func TestPostedEventsArePointedToTheReceiver(t *testing.T) {
	pages := Handler(idleEngine(t), quietOptions())
	request := func(method, path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		pages.ServeHTTP(w, httptest.NewRequest(method, path, http.NoBody))
		return w
	}
	for path, status := range map[string]int{"/": http.StatusMethodNotAllowed, "/v1/traces": http.StatusNotFound} {
		w := request(http.MethodPost, path)
		require.Equal(t, status, w.Code, path)
		require.Contains(t, w.Body.String(), "send them to the receiver, which listens on port 4318", path)
	}
	require.NotContains(t, request(http.MethodPost, "/-/reload").Body.String(), "receiver")
	require.NotContains(t, request(http.MethodGet, "/missing").Body.String(), "receiver")
}

package web

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/watcher"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web/statuspage"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	timeout      = proctest.Timeout // upper bound for operations that should finish much sooner
	pollInterval = 2 * time.Millisecond
)

// simulatedMessages returns n stream messages of simulated traffic.
func simulatedMessages(n int) []stream.Message {
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(1_800_000_000, 0)})
	list := make([]stream.Message, n)
	for i := range list {
		at, e := sim.Next()
		list[i] = stream.Message{Seq: uint64(i + 1), Time: at.UnixNano(), Data: e.AppendJSON(nil, "")}
	}
	return list
}

// messagesForSeries returns messages that create approximately the given number of series. Each
// message has a new (bot, channel) pair, which adds about 260 series.
func messagesForSeries(series int) (list []stream.Message) {
	for i := range series / 260 {
		e := event.Event{Kind: event.MessageUser, ID: "e" + string(rune('a'+i%26)) + time.Duration(i).String(), Source: "s",
			Bot: "bot-" + time.Duration(i/5).String(), Channel: "channel-" + string(rune('0'+i%5)), Chat: "c", User: "u", Input: event.InputText}
		list = append(list, stream.Message{Seq: uint64(i + 1), Time: int64(i) + 1e18, Data: e.AppendJSON(nil, "")})
	}
	return list
}

// testServer is a running engine together with its HTTP handler.
type testServer struct {
	*engine.Engine
	t          testing.TB
	stream     *enginetest.Source
	handler    http.Handler
	url        string
	log        *proctest.Output
	reload     func() error
	broken     atomic.Bool // makes Read panic
	aroundRead func()      // called before and after each Read
}

// Read calls the engine's Read, with the test hooks applied.
func (r *testServer) Read(f func(*collectors.Set)) engine.Status {
	if r.broken.Load() {
		panic("secret of the state")
	}
	r.aroundRead()
	defer r.aroundRead()
	return r.Engine.Read(f)
}

func run(t testing.TB, s *enginetest.Source, store engine.Store, change ...func(*config.Config)) *testServer {
	t.Helper()
	cfg := config.Defaults()
	cfg.KeyID, cfg.CheckpointInterval, cfg.WatchInterval = "key", time.Hour, time.Hour
	for _, f := range change {
		f(&cfg)
	}
	r := &testServer{t: t, stream: s, log: &proctest.Output{}, aroundRead: func() {}}
	var err error
	log := slog.New(slog.NewTextHandler(r.log, nil))
	r.Engine, err = engine.New(cfg, store, log)
	require.NoError(t, err)
	page := statuspage.New(r.Engine, watcher.New(r.Engine, log), statuspage.Options{})
	r.handler = Handler(r, Options{Log: log, Reload: func() (string, error) { return "", r.reload() }, StatusPage: page})
	server := httptest.NewServer(r.handler)
	r.url = server.URL
	enginetest.Run(t, r.Engine, s)
	t.Cleanup(func() {
		server.Close()
		http.DefaultClient.CloseIdleConnections()
	})
	return r
}

// idleEngine returns an engine that has not been started.
func idleEngine(t testing.TB) *engine.Engine {
	t.Helper()
	e, err := engine.New(config.Defaults(), enginetest.Store{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return e
}

// quietOptions returns the options of a handler that logs nothing, and whose status page is never requested.
func quietOptions() Options {
	return Options{Log: slog.New(slog.DiscardHandler), StatusPage: &statuspage.Page{}}
}

// busyServer returns a server that has applied enough events to populate every metric.
func busyServer(t testing.TB) *testServer {
	t.Helper()
	return run(t, enginetest.NewSource(busyMessages()...), enginetest.Store{})
}

var busyMessages = sync.OnceValue(func() []stream.Message {
	if testing.Short() {
		return simulatedMessages(4000)
	}
	return simulatedMessages(20_000)
})

func (r *testServer) waitUntilLive(seq uint64) {
	r.t.Helper()
	enginetest.WaitUntilLive(r.t, r.Engine, seq)
}

// extraGatherer returns a second source of KPI snapshots for the server's engine. It shares no
// snapshots with the server's HTTP handler.
func extraGatherer(r *testServer) *gatherer {
	return &gatherer{engine: r, log: slog.New(slog.NewTextHandler(r.log, nil)), duration: prometheus.NewHistogram(prometheus.HistogramOpts{})}
}

func manyBots(c *config.Config) { c.KPIs.MaxBots, c.KPIs.MaxSeries = 2000, 10_000_000 }

// lockState takes the engine's state lock, which blocks requests that need a new snapshot of the
// KPIs. Call the returned function to release the lock.
func (r *testServer) lockState() (release func()) {
	holds, end, gone := make(chan struct{}), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(gone)
		r.Engine.Read(func(*collectors.Set) { close(holds); <-end })
	}()
	<-holds
	return sync.OnceFunc(func() { close(end); <-gone })
}

func (r *testServer) get(path string, header ...string) (int, http.Header, string) {
	r.t.Helper()
	return fetch(r.t, http.MethodGet, r.url+path, header...)
}

func fetch(t testing.TB, method, url string, header ...string) (int, http.Header, string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, url, nil)
	require.NoError(t, err)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := http.DefaultClient.Do(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return resp.StatusCode, resp.Header, string(body)
}

// metrics scrapes /metrics in the text format and parses the response.
func (r *testServer) metrics() map[string]*dto.MetricFamily {
	r.t.Helper()
	status, _, text := r.get("/metrics")
	require.Equal(r.t, http.StatusOK, status, text)
	return parseMetrics(r.t, text)
}

func parseMetrics(t testing.TB, text string) map[string]*dto.MetricFamily {
	t.Helper()
	p := expfmt.NewTextParser(model.LegacyValidation)
	families, err := p.TextToMetricFamilies(strings.NewReader(text))
	require.NoError(t, err)
	return families
}

// value scrapes /metrics and returns the sum of the series of d, optionally filtered by the value
// of the first label.
func (r *testServer) value(d *metric.Def, label ...string) float64 {
	r.t.Helper()
	return sum(r.metrics(), d, label...)
}

// sum adds up the series of d, optionally filtered by the value of the first label.
func sum(page map[string]*dto.MetricFamily, d *metric.Def, label ...string) (sum float64) {
	for _, m := range page[d.Name].GetMetric() {
		if len(label) == 0 || m.GetLabel()[0].GetValue() == label[0] {
			sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return sum
}

// total adds up the series of a counter or gauge whose label values include all of the given
// values.
func total(families []metric.Family, d *metric.Def, values ...string) (sum float64) {
	for _, f := range families {
		if n, ok := f.(metric.Scalars); ok && f.Def() == d {
			for i, v := range n.Read(nil, 0) {
				labels := f.Labels(nil, i)
				if !slices.ContainsFunc(values, func(v string) bool { return !slices.Contains(labels, v) }) {
					sum += v
				}
			}
		}
	}
	return sum
}

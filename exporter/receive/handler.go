package receive

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"log/slog"
	"net/http"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/sync/semaphore"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/receive/diagnostics"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/prices"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/spanlog"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

const (
	// maxBody is the maximum size of a CloudEvents request in bytes, before and after
	// decompression.
	maxBody = 4 << 20
	// maxSmallBody is the size in bytes up to which a request counts as small. Small requests have
	// their own concurrency limit, so they do not wait behind large requests.
	maxSmallBody = 64 << 10
	// maxSmallRequests and maxLargeRequests limit how many requests are processed concurrently. The
	// limits bound memory use, because a CloudEvents request is held in memory in full.
	maxSmallRequests = publish.MaxCallers - maxLargeRequests
	maxLargeRequests = 16
	// maxPrefetching limits how many requests may buffer their first maxSmallBody bytes while they
	// wait to be processed.
	maxPrefetching = 512
	// responseTimeout is how long a sender may take to read the response to its events.
	responseTimeout = time.Minute
)

// Config configures a Receiver.
type Config struct {
	Events  event.Config
	Subject string // subject prefix, followed by bot, channel and user hash; "bot.events" if empty
	Tokens  string // path of a file with one bearer token per line; empty disables authentication
	Prices  string // path of a price list, used to add missing costs to LLM calls; optional
	Log     *slog.Logger
	Metrics prometheus.Registerer // where to register the metrics; if nil, the Receiver serves them at /metrics

	Stopping <-chan struct{} // closed when shutdown begins, from which time the Receiver is not ready; may be nil

	Chats        ChatConfig
	Attributes   span.AttributeNames // the user's own names for span attributes
	MaxOTLPBytes int64               // maximum size of a decompressed OTLP request in bytes; DefaultMaxOTLPBytes if 0
}

// DefaultMaxOTLPBytes is the request size limit that the OTLP specification recommends.
const DefaultMaxOTLPBytes = 64 << 20

// server holds the state that all requests share.
type server struct {
	Config
	publisher              *publish.Publisher
	tokens                 *tokenFile     // nil if no token is required
	public, protected      *http.ServeMux // the routes that require no token, and the others
	memory                 traces.Memory
	spans                  *spanlog.Store
	decoders               sync.Pool     // pool of *event.Decoder
	smallSlots, largeSlots chan struct{} // semaphores for the requests that are being processed
	prefetchSlots          chan struct{} // semaphore for the requests that buffer the start of their body before processing
	bufferedSpanBytes      atomic.Int64  // total size of the decoded spans that await translation
	diagnostics            *diagnostics.Tracker
	ignored                ignoredSpans
	rejectedReads          rejectedReads
	pricer                 pricer
	received, rejected     *prometheus.CounterVec
	evicted                *prometheus.CounterVec

	blockMemory  *semaphore.Weighted // limits the total decompressed size of the Snappy blocks in memory
	rejectionLog rejectionLog
}

// acquireSlot waits until the concurrency limit allows the request to be processed, and returns a
// function that releases the request's slot. It first reads the start of the body, so a sender that
// loses its connection during a small request never occupies a slot.
func (s *server) acquireSlot(ctx context.Context, b *requestBody) (release func(), err error) {
	slots := s.largeSlots
	select {
	case s.prefetchSlots <- struct{}{}:
		defer func() { <-s.prefetchSlots }()
		small, err := b.awaitStart()
		if err != nil {
			return nil, err
		}
		if small {
			slots = s.smallSlots
		}
	default: // too many requests are prefetching, so skip the size check and treat this one as large
	}
	select {
	case slots <- struct{}{}:
		b.source.idleTimeout = idleTimeout
		return func() { <-slots }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Receiver is an HTTP handler that accepts CloudEvents on POST /, and OTLP on POST /v1/traces and
// /v1/logs, optionally prefixed with /BOT/CHANNEL. It also accepts OTLP over gRPC, and serves the
// health checks and a status page.
type Receiver struct {
	http.Handler
	server *server
}

// Run does the Receiver's background work until the context ends. It derives chat events from the
// span stream, and publishes dead letters for rejected events and summaries of the traces.
func (r *Receiver) Run(ctx context.Context) {
	// The dead letter writer stops last, because the span reader can still reject events while it stops.
	deadLetterCtx, stopDeadLetters := context.WithCancel(context.WithoutCancel(ctx))
	var deadLetters sync.WaitGroup
	deadLetters.Go(func() { r.server.publisher.RunDeadLetters(deadLetterCtx) })
	defer deadLetters.Wait()
	defer stopDeadLetters()
	var summaries sync.WaitGroup
	summaries.Go(func() { r.server.diagnostics.Run(ctx, r.server.Log, r.server.publisher.PublishSummary) })
	defer summaries.Wait()
	if r.server.Chats.Conn != nil {
		r.server.spans.Run(ctx)
	}
	<-ctx.Done()
}

// New returns a Receiver that publishes through nc. The caller remains responsible for closing the
// NATS connections.
func New(nc *nats.Conn, c Config) (*Receiver, error) {
	publisher, err := publish.New(nc, c.Subject, c.Chats.API, c.Log)
	if err != nil {
		return nil, err
	}
	c.MaxOTLPBytes = cmp.Or(c.MaxOTLPBytes, DefaultMaxOTLPBytes)
	s := &server{
		Config:        c,
		publisher:     publisher,
		smallSlots:    make(chan struct{}, maxSmallRequests),
		largeSlots:    make(chan struct{}, maxLargeRequests),
		prefetchSlots: make(chan struct{}, maxPrefetching),
		blockMemory:   semaphore.NewWeighted(maxLargestBlocks * max(c.MaxOTLPBytes, DefaultMaxOTLPBytes)),
	}
	if c.Tokens != "" {
		s.tokens = &tokenFile{path: c.Tokens, log: c.Log}
		if _, err := s.tokens.read(); err != nil {
			return nil, err
		}
	}
	s.spans = spanlog.New(c.Chats, s.spanHost())
	s.memory.StartedAt = time.Now()
	s.memory.HadCallsBeforeStart = spanlog.NewSeenTraces(c.Chats, c.Events, s.memory.StartedAt).HasCalls
	s.memory.HadCallsElsewhere = publisher.Peers().HadCalls
	s.pricer.log = c.Log
	if c.Prices != "" {
		if s.pricer.list, err = prices.Open(c.Prices, c.Log); err != nil {
			return nil, err
		}
	}
	public := http.NewServeMux()
	protected := http.NewServeMux()
	s.public = public
	s.protected = protected
	public.HandleFunc("GET /-/healthy", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "healthy") })
	public.HandleFunc("GET /-/ready", s.ready)
	public.HandleFunc("POST "+grpcHealthMethod, s.checkGRPCHealth)
	public.HandleFunc("OPTIONS /{$}", webhookHandshake)
	public.Handle("/", s.requireToken(protected))
	s.registerMetrics(c.Metrics, protected)
	protected.HandleFunc("GET /-/status", s.status)
	protected.HandleFunc("POST /{$}", s.ingestHandler("cloudevents", maxBody, s.ingestCloudEvents))
	otlp := s.otlpHandlers()
	for signal, handler := range otlp {
		protected.HandleFunc("POST /v1/"+signal, handler)
		protected.HandleFunc("POST /{bot}/{channel}/v1/"+signal, handler)
		protected.HandleFunc("POST "+langfuseAPI+"otel/v1/"+signal, handler)
		protected.HandleFunc("POST /{bot}/{channel}"+langfuseAPI+"otel/v1/"+signal, handler)
		// Reject a doubled path such as /v1/traces/v1/traces, which would otherwise be accepted for
		// a bot named "v1".
		protected.HandleFunc("POST /v1/{channel}/v1/"+signal, s.unknownPath)
	}
	protected.HandleFunc("POST "+grpcTracesMethod, s.grpcHandler(otlp["traces"]))
	protected.HandleFunc("POST "+grpcLogsMethod, s.grpcHandler(otlp["logs"]))
	protected.HandleFunc("/", s.routeLangfuse(public, protected))
	return &Receiver{collapseSlashes(http.HandlerFunc(s.route)), s}, nil
}

// route passes a request to its handler.
func (s *server) route(w http.ResponseWriter, r *http.Request) {
	if !s.rejectBeforeAuth(w, r) {
		s.public.ServeHTTP(w, r)
	}
}

// registerMetrics creates and registers the receiver's metrics. If registerer is nil, it serves
// them on mux at /metrics instead.
func (s *server) registerMetrics(registerer prometheus.Registerer, mux *http.ServeMux) {
	vector := func(d *metric.Def) *prometheus.CounterVec {
		v := prometheus.NewCounterVec(prometheus.CounterOpts{Name: d.Name, Help: d.Help}, d.LabelNames())
		for _, value := range d.Labels[0].Values { // export the known series from the start, as 0
			v.WithLabelValues(value)
		}
		return v
	}
	s.diagnostics = diagnostics.New(s.Chats.HandoverTools, time.Now)
	s.received = vector(self.ReceivedEvents)
	s.rejected = vector(self.ReceiverRejected)
	s.rejectedReads.counts = map[string]float64{}
	s.ignored.counter = vector(self.IgnoredSpans)
	s.pricer.unpriced = vector(self.UnpricedCalls)
	s.pricer.unpricedModels = metric.NewLimit(self.UnpricedCalls.Label("model").Limit)
	s.evicted = vector(self.EvictedTraces)
	if registerer == nil {
		registry := prometheus.NewRegistry()
		registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
		mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
		registerer = registry
	}
	registerer.MustRegister(s.received, s.rejected, s.ignored.counter, s.pricer.unpriced, s.evicted)
	registerer.MustRegister(s.spanMetrics()...)
}

// request holds the state of a request while it is processed.
type request struct {
	*http.Request
	body     *requestBody
	events   []*nats.Msg // translated events that have not been published yet
	stored   int         // number of events that JetStream has acknowledged
	status   int
	response []byte // response body; may be nil
}

// ingestHandler returns a handler that calls the ingest function to publish a request's events, and
// then writes the response. The protocol argument labels the count of received events, and the
// limit is the maximum body size in bytes.
func (s *server) ingestHandler(protocol string, limit int64, ingest func(*request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := openBody(w, r, limit)
		in := &request{Request: r, body: body}
		if err == nil {
			err = s.process(in, ingest)
		}
		s.received.WithLabelValues(protocol).Add(float64(in.stored))
		_ = body.source.deadlines.SetWriteDeadline(time.Now().Add(responseTimeout))
		if err != nil {
			body.source.limitDrain()
			s.reject(w, r, err)
			return
		}
		if isGRPC(r) {
			writeGRPCResponse(w, in.response)
			return
		}
		if in.response != nil {
			w.Header().Set("Content-Type", contentType(r))
		}
		w.WriteHeader(in.status)
		_, _ = w.Write(in.response)
	}
}

func (s *server) process(in *request, ingest func(*request) error) error {
	release, err := s.acquireSlot(in.Context(), in.body)
	if err != nil {
		return err
	}
	defer release()
	releaseMemory, err := in.body.decompress(in.Context(), s.blockMemory)
	defer releaseMemory()
	if err != nil {
		return err
	}
	return s.callWithRecover(in, ingest)
}

// callWithRecover calls ingest and converts a panic into a 500 response, so that a bug fails only
// one request.
func (s *server) callWithRecover(in *request, ingest func(*request) error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			s.Log.Error("panic while processing a request", "panic", p, "stack", string(debug.Stack()))
			err = rejection{status: http.StatusInternalServerError, reason: event.Malformed.String(),
				text: "internal error; see the receiver's log"}
		}
	}()
	return ingest(in)
}

// publish stores events in JetStream and, on success, adds their number to r.stored. It returns the
// messages that are too large for JetStream.
func (s *server) publish(r *request, events iter.Seq[*nats.Msg]) (oversized []*nats.Msg, err error) {
	count := 0
	oversized, err = s.publisher.Publish(r.Context(), func(yield func(*nats.Msg) bool) {
		for m := range events {
			count++
			if !yield(m) {
				return
			}
		}
	})
	if err == nil {
		r.stored += count - len(oversized)
	}
	return oversized, err
}

// webhookHandshake responds to the validation request that a webhook sender makes before it sends
// events (CloudEvents HTTP Webhook specification, section 4). It requires no token, because senders
// do not include a token in the handshake.
func webhookHandshake(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Allow", "OPTIONS, POST")
	if origin := r.Header.Get("WebHook-Request-Origin"); origin != "" {
		w.Header().Set("WebHook-Allowed-Origin", origin)
		w.Header().Set("WebHook-Allowed-Rate", "*")
	}
}

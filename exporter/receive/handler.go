package receive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/prices"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/spanlog"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

const (
	maxBody  = 4 << 20  // of a request of CloudEvents, unpacked too
	maxSmall = 64 << 10 // of a request that waits for no larger ones
	// Requests that are worked on at once, of either size; others wait. Those of CloudEvents lie in memory as a whole.
	maxSmallAtOnce = publish.MaxCallers - maxLargeAtOnce
	maxLargeAtOnce = 16
	// maxEarly is how many requests may lie in memory, each with its first maxSmall bytes, before they are worked on.
	maxEarly = 512
	// retryAfter is in seconds. Exporters of OpenTelemetry give up after 10 s, and NATS restarts in less.
	retryAfter = "2"
)

// Config of a Handler.
type Config struct {
	Events  event.Config
	Subject string // before bot, channel and person; event.Subject's own when empty
	Tokens  string // file with those that may send, one a line; when empty, anybody may
	Prices  string // file with what models cost, by which to compute a cost that is missing; may be empty
	Log     *slog.Logger
	Metrics prometheus.Registerer // of a page that somebody else serves; nil to serve one at /metrics

	Chats        Chats
	MaxTelemetry int64 // bytes of a request of OpenTelemetry, unpacked too; DefaultMaxTelemetry when 0
}

// DefaultMaxTelemetry is what OTLP recommends.
const DefaultMaxTelemetry = 64 << 20

type server struct {
	Config
	store          *publish.Publisher
	tokens         *tokenFile // nil if no token is required
	earlier        traces.Relations
	conversations  *spanlog.Store
	decoders       sync.Pool     // of events
	small, large   chan struct{} // one in it for each request that is worked on
	early          chan struct{} // one in it for each that is on its way, or waits for the others
	kept           atomic.Int64  // bytes of spans that wait for others of their request
	notices        notices
	pricer         pricer
	taken, refused *prometheus.CounterVec
	evicted        *prometheus.CounterVec
}

// place waits until a request may be worked on, and returns what lets the next one in. A sender that loses its network in the middle of
// a small request takes no place from others.
func (s *server) place(ctx context.Context, b *body) (leave func(), err error) {
	at := s.large
	select {
	case s.early <- struct{}{}:
		defer func() { <-s.early }()
		small, err := b.arrives()
		if err != nil {
			return nil, err
		}
		if small {
			at = s.small
		}
	default: // there would be too many in memory
	}
	select {
	case at <- struct{}{}:
		b.sender.pause = maxPause
		return func() { <-at }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Receiver takes events on POST /, and traces and logs on POST /v1/traces and /v1/logs, also below /BOT/CHANNEL. It also serves the
// health checks and a status page.
type Receiver struct {
	http.Handler
	server *server
}

// Run counts the chats of services that ask for it, and tells the stream what was refused, until the context ends.
func (r *Receiver) Run(ctx context.Context) {
	// The dead letter writer stops last, because the span reader can still reject events while it stops.
	letters, stopLetters := context.WithCancel(context.WithoutCancel(ctx))
	var telling sync.WaitGroup
	telling.Go(func() { r.server.store.RunDeadLetters(letters) })
	defer telling.Wait()
	defer stopLetters()
	if r.server.Chats.Conn != nil {
		r.server.conversations.Run(ctx)
	}
	<-ctx.Done()
}

// Unreached counts an event that nobody could send. It makes the Receiver a web.Unreachable.
func (r *Receiver) Unreached() { r.server.refused.WithLabelValues(notStored).Inc() }

// New returns a Receiver. The connections stay the caller's.
func New(nc *nats.Conn, c Config) (*Receiver, error) {
	store, err := publish.New(nc, c.Subject, c.Chats.API, c.Log)
	if err != nil {
		return nil, err
	}
	c.MaxTelemetry = cmp.Or(c.MaxTelemetry, DefaultMaxTelemetry)
	s := &server{Config: c, store: store, small: make(chan struct{}, maxSmallAtOnce), large: make(chan struct{}, maxLargeAtOnce),
		early: make(chan struct{}, maxEarly)}
	if c.Tokens != "" {
		s.tokens = &tokenFile{path: c.Tokens, log: c.Log}
		if _, err := s.tokens.read(); err != nil {
			return nil, err
		}
	}
	s.conversations = spanlog.New(c.Chats, s.spanHost())
	s.earlier.Began = time.Now()
	s.earlier.Called = spanlog.NewSeenTraces(c.Chats, c.Events, s.earlier.Began).HasCalls
	s.pricer.log, s.pricer.maxSize = c.Log, cmp.Or(c.Events.MaxSize, event.DefaultMaxSize)
	if c.Prices != "" {
		if s.pricer.list, err = prices.Open(c.Prices, c.Log); err != nil {
			return nil, err
		}
	}
	open, guarded := http.NewServeMux(), http.NewServeMux()
	open.HandleFunc("GET /-/healthy", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "healthy") })
	open.HandleFunc("GET /-/ready", s.ready)
	open.HandleFunc("OPTIONS /{$}", agree)
	open.Handle("/", s.authorized(guarded))
	s.count(c.Metrics, guarded)
	guarded.HandleFunc("GET /-/status", s.status)
	guarded.HandleFunc("POST /{$}", s.take("cloudevents", maxBody, s.cloudEvents))
	for signal, read := range map[string]traces.Reader{"traces": traces.Spans, "logs": traces.Evaluations} {
		take := s.take("otlp", c.MaxTelemetry, s.telemetry(read))
		guarded.HandleFunc("POST /v1/"+signal, take)
		guarded.HandleFunc("POST /{bot}/{channel}/v1/"+signal, take)
		guarded.HandleFunc("POST /api/public/otel/v1/"+signal, take)     // where the SDKs of Langfuse send them
		guarded.HandleFunc("POST /v1/{channel}/v1/"+signal, s.elsewhere) // no bot is named v1: the path was given twice
	}
	guarded.HandleFunc("/", s.elsewhere)
	return &Receiver{http.NewCrossOriginProtection().Handler(withoutEmpty(open)), s}, nil
}

// count registers the metrics, or serves them.
func (s *server) count(at prometheus.Registerer, pages *http.ServeMux) {
	vector := func(d *metric.Def) *prometheus.CounterVec {
		v := prometheus.NewCounterVec(prometheus.CounterOpts{Name: d.Name, Help: d.Help}, d.LabelNames())
		for _, value := range d.Labels[0].Values { // zero is a value, too
			v.WithLabelValues(value)
		}
		return v
	}
	s.notices.log, s.notices.now = s.Log, time.Now
	s.taken, s.refused, s.notices.ignored = vector(self.ReceivedEvents), vector(self.ReceiverRefused), vector(self.IgnoredSpans)
	s.pricer.unpriced, s.pricer.models = vector(self.UnpricedCalls), metric.NewLimit(self.UnpricedCalls.Labels[0].Limit)
	s.evicted = vector(self.EvictedTraces)
	if at == nil {
		registry := prometheus.NewRegistry()
		registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
		pages.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
		at = registry
	}
	at.MustRegister(s.taken, s.refused, s.notices.ignored, s.pricer.unpriced, s.evicted)
}

// Reasons for a refusal beside those of package event.
const (
	notStored    = "not_stored"
	notFound     = "not_found"
	unauthorized = "unauthorized"
)

// refusal is an answer that is no success.
type refusal struct {
	status       int
	reason, text string
	events       map[event.Reject]uint64 // how many events are refused for what; nil for one, or none, that nobody could read
}

func (r refusal) Error() string { return r.text }

func malformed(format string, args ...any) error {
	return refusal{status: http.StatusBadRequest, reason: event.Malformed.String(), text: fmt.Sprintf(format, args...)}
}

// request is one that is worked on.
type request struct {
	*http.Request
	body   *body
	events []*nats.Msg // to store
	stored int
	status int
	answer []byte // may be nil
}

// take has a request stored, and answers.
func (s *server) take(protocol string, most int64, store func(*request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := open(w, r, most)
		in := &request{Request: r, body: body}
		if err == nil {
			err = s.work(in, store)
		}
		s.taken.WithLabelValues(protocol).Add(float64(in.stored))
		if err != nil {
			body.sender.refused()
			s.refuse(w, r, err)
			return
		}
		if in.answer != nil {
			w.Header().Set("Content-Type", contentType(r))
		}
		w.WriteHeader(in.status)
		_, _ = w.Write(in.answer)
	}
}

func (s *server) work(in *request, store func(*request) error) error {
	leave, err := s.place(in.Context(), in.body)
	if err != nil {
		return err
	}
	defer leave()
	if err := in.body.unpack(); err != nil {
		return err
	}
	return s.guarded(in, store)
}

// guarded sees to it that a panic costs one request.
func (s *server) guarded(in *request, store func(*request) error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			s.Log.Error("translator panicked", "panic", p, "stack", string(debug.Stack()))
			err = refusal{status: http.StatusInternalServerError, reason: event.Malformed.String(), text: "internal error; see the receiver's log"}
		}
	}()
	return store(in)
}

// put stores events, and returns those that JetStream will never take.
func (s *server) put(r *request, events iter.Seq[*nats.Msg]) (never []*nats.Msg, err error) {
	count := 0
	never, err = s.store.Publish(r.Context(), func(yield func(*nats.Msg) bool) {
		for m := range events {
			if count++; !yield(m) {
				return
			}
		}
	})
	if err == nil {
		r.stored += count - len(never)
	}
	return never, err
}

// refuse answers with an error, counts it, and logs it without a value of the request.
func (s *server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	no, malformed := refusal{status: http.StatusServiceUnavailable, reason: notStored, text: "not stored, send it again: " + err.Error()},
		traces.Malformed{}
	known := errors.As(err, &no)
	if !known && errors.As(err, &malformed) {
		no, known = refusal{status: http.StatusBadRequest, reason: event.Malformed.String(), text: malformed.Error()}, true
	}
	if known {
		s.Log.Warn("refused a request", "to", r.Pattern, "status", no.status, "reason", no.reason, "fields", no.fields())
	} else {
		s.Log.Warn("cannot store events", "err", err)
	}
	if no.status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", retryAfter)
	}
	s.refused.WithLabelValues(no.reason).Inc()
	s.deadLetter(no)
	if isOTLP(r) {
		w.Header().Set("Content-Type", contentType(r))
		w.WriteHeader(no.status)
		_, _ = w.Write(statusOf(r, no.text))
		return
	}
	http.Error(w, no.text, no.status)
}

// elsewhere says where to send what.
func (s *server) elsewhere(w http.ResponseWriter, r *http.Request) {
	text := "send CloudEvents by POST to /, and traces of OpenTelemetry to /v1/traces or /BOT/CHANNEL/v1/traces"
	switch {
	case strings.HasSuffix(r.URL.Path, "/v1/metrics"):
		text = traces.Misplaced("resourceMetrics").Error()
	case isOTLP(r):
		text += "; an SDK adds /v1/traces itself to OTEL_EXPORTER_OTLP_ENDPOINT, but not to OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"
	}
	s.refuse(w, r, refusal{status: http.StatusNotFound, reason: notFound, text: text})
}

// agree answers what senders of webhooks ask before they send events, by section 4 of CloudEvents' HTTP webhook. Anybody may ask,
// as those who do have no token for it; events need one.
func agree(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Allow", "OPTIONS, POST")
	if origin := r.Header.Get("WebHook-Request-Origin"); origin != "" {
		w.Header().Set("WebHook-Allowed-Origin", origin)
		w.Header().Set("WebHook-Allowed-Rate", "*")
	}
}

func (s *server) ready(w http.ResponseWriter, r *http.Request) {
	if err := s.store.Ready(r.Context()); err != nil {
		http.Error(w, "not ready: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}

func (s *server) deadLetter(r refusal) {
	for why, times := range r.events {
		s.store.Reject(why, times)
	}
	if r.events == nil && r.status != http.StatusServiceUnavailable { // else it is sent again
		if reason := event.ReasonOf(r.reason); reason != 0 {
			s.store.Reject(event.Reject{Reason: reason}, 1)
		}
	}
}

// fields names what is wrong in a request, for the log.
func (r refusal) fields() string {
	var names []string
	for why := range r.events {
		names = append(names, cmp.Or(why.Field, "-"))
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// refuseSpan leaves out a span, or one of its events.
func (s *server) refuseSpan(why event.Reject) {
	s.refused.WithLabelValues(why.Reason.String()).Inc()
	s.store.Reject(why, 1)
	s.Log.Warn("refused a span", "reason", why.Reason, "field", why.Field)
}

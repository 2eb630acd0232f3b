package web

import (
	"context"
	"encoding/json"
	stdlog "log"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Limits of the HTTP server. exporter-toolkit sets none of them.
const (
	readHeaderTimeout = 5 * time.Second
	readTimeout       = 15 * time.Second
	writeTimeout      = 60 * time.Second
	idleTimeout       = 2 * time.Minute
	maxHeaderBytes    = 16 << 10
	maxScrapes        = 64  // at once
	maxVisitors       = 256 // of each page for people at once
)

// Engine is the part of *exporter.Engine that the pages use. See there for its methods.
type Engine interface {
	Read(f func(*collectors.Set)) exporter.Status
	Showing(at stream.Position)
	Status() exporter.Status
	Healthy() bool
	Digests() exporter.Digests
	Rejects() []exporter.Rejected
	Registry() exporter.Registry
	Gather(s exporter.Status) ([]*dto.MetricFamily, error)
	// Labels are those that all series have beside their own.
	Labels() map[string]string
}

// Options configure a Handler.
type Options struct {
	Log         *slog.Logger
	Reload      func() (later string, err error) // reads the configuration again, and names what needs a restart; nil forbids it
	ReloadHosts []string                         // host names with dots under which a reload is allowed; see foreign
	Grafana     *url.URL                         // that has the dashboards, for links to them; may be nil
	Windows     []time.Duration                  // rolling windows of users; those of a default configuration by default
	Reach       []string                         // flags by which other commands find the stream; none with the defaults
	Warnings    func() []string                  // returns warnings to show on the landing page; may be nil
}

// Handler serves /metrics, the health checks, the landing page, the present KPIs as CSV and JSON, digests and reloads. Call it once per
// engine: it
// registers the duration of scrapes in the engine's registry.
func Handler(e Engine, o Options) http.Handler {
	g := newGatherer(e, o.Log)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", newScrape(g))
	mux.HandleFunc("GET /-/healthy", healthy(e))
	mux.HandleFunc("GET /-/ready", ready(e))
	mux.HandleFunc("GET /-/digests", digests(e))
	for _, method := range []string{http.MethodPost, http.MethodPut} {
		mux.Handle(method+" /-/reload", reload(o.Reload, o.ReloadHosts))
	}
	mux.Handle("GET /kpis.csv", newKPIs(g, o.Windows, "text/csv; charset=utf-8; header=present", (*report.Sheet).CSV))
	mux.Handle("GET /kpis.json", newKPIs(g, o.Windows, "application/json", (*report.Sheet).JSON))
	mux.Handle("GET /{$}", newLanding(g, o))
	return recovered(mux, o.Log)
}

// NewServer returns a server with timeouts and size limits. The handler may be an Unreachable; the server then takes one listener.
func NewServer(h http.Handler, log *slog.Logger) *http.Server {
	s := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: readHeaderTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ConnState:         (&connections{idle: map[net.Conn]time.Time{}}).changed,
	}
	unreached := func() {}
	if u, ok := h.(Unreachable); ok {
		unreached = u.Unreached
		s.Handler = reached(h)
		s.BaseContext = func(net.Listener) context.Context { // exporter-toolkit has put its handler before ours now
			s.Handler = settled(s.Handler, unreached)
			return context.Background()
		}
	}
	s.ErrorLog = stdlog.New(errorLog{s, log, unreached}, "", 0)
	return s
}

// healthy answers 200 while the process can do its work.
func healthy(e Engine) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if !e.Healthy() {
			http.Error(w, "cannot write to its storage; see the exporter's log", http.StatusServiceUnavailable)
			return
		}
		answer(w, "healthy")
	}
}

// ready answers 200 while the KPIs are complete and up to date.
func ready(e Engine) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		status := e.Status()
		if ok, why := status.Ready(); !ok {
			http.Error(w, "not ready: "+why, http.StatusServiceUnavailable)
			return
		}
		text := "ready"
		for _, a := range status.Advice {
			if a.Setting == stream.AdviceSubjects { // never healthy without numbers
				text += "\nbut no events can come: " + a.Reason
			}
		}
		answer(w, text)
	}
}

func digests(e Engine) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(e.Digests())
	}
}

func answer(w http.ResponseWriter, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = w.Write([]byte(text + "\n"))
}

// recovered answers 500 when a handler panics. The cause goes to the log only.
func recovered(next http.Handler, log *slog.Logger) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			switch p := recover(); p {
			case nil:
			case http.ErrAbortHandler: // the server cuts the connection
				panic(p)
			default:
				log.Error("handler panicked", "path", r.URL.Path, "panic", p)
				http.Error(w, "internal error; see the exporter's log", http.StatusInternalServerError)
			}
		}()
		w.Header().Set("X-Content-Type-Options", "nosniff")
		next.ServeHTTP(w, r)
	})
}

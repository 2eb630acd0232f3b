package web

import (
	"context"
	"encoding/json"
	"io"
	stdlog "log"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Limits for the HTTP server. exporter-toolkit does not set any of them.
const (
	readHeaderTimeout = 5 * time.Second
	readTimeout       = 15 * time.Second
	WriteTimeout      = 60 * time.Second
	idleTimeout       = 2 * time.Minute
	maxHeaderBytes    = 16 << 10
	maxScrapes        = 64  // concurrent requests to /metrics
	maxReportRequests = 64  // concurrent requests to /report
	maxPageRequests   = 256 // concurrent requests to each cached page
)

// Engine is the subset of *engine.Engine that the handlers use. The methods are documented there.
type Engine interface {
	Read(f func(*collectors.Set)) engine.Status
	RecordScrape(at stream.Position)
	Status() engine.Status
	Healthy() bool
	Digests() engine.Digests
	Registry() engine.Registry
	Gather(s engine.Status) ([]*dto.MetricFamily, error)
	// Labels returns the constant labels that are added to every series.
	Labels() map[string]string
}

// Options configure a Handler.
type Options struct {
	Log *slog.Logger
	// Reload reloads the configuration and lists the changed settings that need a restart. If it is
	// nil, /-/reload is disabled.
	Reload      func() (needsRestart string, err error)
	ReloadHosts []string     // additional host names that may request a reload; see IsUntrustedHost
	Report      http.Handler // serves /report; if it is nil, the page is disabled
	StatusPage  StatusPage
	Receiver    *url.URL // URL of the receiver in this process; may be nil

	// The requests that AllowsChats accepts get StatusPageWithChats, which links to downloads of chats. Both may be nil.
	AllowsChats         func(*http.Request) bool
	StatusPageWithChats StatusPage
}

// StatusPage renders the pages that show a snapshot of the KPIs. CSV and JSON are called only while the engine serves KPIs.
type StatusPage interface {
	HTML(w io.Writer, status engine.Status, kpis []metric.Family) error
	CSV(w io.Writer, kpis []metric.Family) error
	JSON(w io.Writer, kpis []metric.Family) error
}

// Handler returns the handler for /metrics, the health checks, the status page, the report, the current
// KPIs as CSV and JSON, digests and reloads. Call it only once per engine, because it registers the
// scrape duration metric in the engine's registry.
func Handler(e Engine, o Options) http.Handler {
	g := newGatherer(e, o.Log)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", newScrapeHandler(g))
	mux.HandleFunc("GET /-/healthy", healthy(e))
	mux.HandleFunc("GET /-/ready", ready(e))
	mux.HandleFunc("GET /-/digests", digests(e))
	for _, method := range []string{http.MethodPost, http.MethodPut} {
		mux.Handle(method+" /-/reload", reloadHandler(o.Reload, o.ReloadHosts))
	}
	mux.Handle("GET /kpis.csv", newKPIHandler(g, "text/csv; charset=utf-8; header=present", o.StatusPage.CSV))
	mux.Handle("GET /kpis.json", newKPIHandler(g, "application/json", o.StatusPage.JSON))
	mux.Handle("GET /report", reportPage(o.Report))
	mux.Handle("GET /{$}", statusPageByAccess(g, o))
	return recoverPanics(pointToReceiver(mux, o.Receiver), o.Log)
}

// NewServer returns a server with timeouts and size limits. If h implements RejectionHandler, as the
// receiver does, the server also accepts gRPC. It must then be used with only one listener, which should
// be wrapped with DetectTLS.
func NewServer(h http.Handler, log *slog.Logger) *http.Server {
	s := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: readHeaderTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      WriteTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ConnState:         (&connLimiter{idle: map[net.Conn]time.Time{}}).onStateChange,
	}
	onConfigError := func() {}
	if rejections, ok := h.(RejectionHandler); ok {
		acceptGRPC(s)
		onConfigError = rejections.CountConfigError
		s.ConnContext = reportUnexpectedTLS(rejections.CountUnexpectedTLS)
		s.Handler = endInterception(h)
		// Wrap the handler that exporter-toolkit installs. BaseContext is used as a hook because it
		// runs after the toolkit has replaced s.Handler, but before the first request.
		s.BaseContext = func(net.Listener) context.Context {
			s.Handler = interceptRejections(s.Handler, rejections)
			return context.Background()
		}
	}
	s.ErrorLog = stdlog.New(errorLog{s, log, onConfigError}, "", 0)
	return s
}

// reportPage limits and compresses the responses of the page, or explains that the page is disabled if it is nil.
func reportPage(page http.Handler) http.Handler {
	if page == nil {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "the report page is disabled by --no-web.report; run bot-exporter report --storage.path=DIR instead", http.StatusNotFound)
		})
	}
	return limitConcurrency(maxReportRequests, compressed(page))
}

// healthy returns the liveness handler, which responds with 200 while the process is able to work.
func healthy(e Engine) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if !e.Healthy() {
			http.Error(w, "unhealthy: failed to write to the data directory; see the exporter's log", http.StatusServiceUnavailable)
			return
		}
		writeText(w, "healthy")
	}
}

// WarningHeader is the header in which /-/ready reports a problem that does not affect readiness. Scripts may compare the body.
const WarningHeader = "Bot-Exporter-Warning"

// ready returns the readiness handler, which responds with 200 while the KPIs are complete and up
// to date.
func ready(e Engine) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		status := e.Status()
		if status.AllRejected {
			w.Header().Set(WarningHeader, "all recent events were rejected: "+engine.AllRejectedRemedy(status.MappingIsInEffect))
		}
		if ok, why := status.Ready(); !ok {
			http.Error(w, "not ready: "+why, http.StatusServiceUnavailable)
			return
		}
		text := "ready"
		for _, a := range status.Advice {
			if a.Setting == stream.AdviceSubjects { // warn if the stream does not capture the configured subjects
				text += "\nwarning: " + a.Reason
			}
		}
		writeText(w, text)
	}
}

func digests(e Engine) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(e.Digests())
	}
}

func writeText(w http.ResponseWriter, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = w.Write([]byte(text + "\n"))
}

// recoverPanics responds with 500 if next panics. The panic value is logged but not sent to the
// client.
func recoverPanics(next http.Handler, log *slog.Logger) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			switch p := recover(); p {
			case nil:
			case http.ErrAbortHandler: // net/http closes the connection on this panic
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

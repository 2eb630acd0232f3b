package web

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net/http"
)

// ConfigErrorCounter is implemented by handlers that count the requests and connections that fail
// because the server's own certificate or web configuration is invalid.
type ConfigErrorCounter interface {
	// CountConfigError counts one request or connection that did not reach the handler.
	CountConfigError()
}

// errorLog receives the HTTP server's error log and chooses a level for each entry. Most entries
// are caused by clients such as port scanners, and are logged at debug level. If the server's own
// TLS files are invalid, entries are logged as errors, because no client can connect. The files can
// become invalid at any time, because exporter-toolkit rereads them for every connection.
type errorLog struct {
	server        *http.Server
	log           *slog.Logger
	onConfigError func()
}

func (l errorLog) Write(text []byte) (int, error) {
	if err := l.tlsConfigError(); err != nil {
		l.onConfigError()
		l.log.Error("failed to load TLS configuration; rejecting all TLS connections until the web configuration file points to a valid "+
			"certificate and matching key (no restart needed)", "err", err)
	} else {
		l.log.Debug(string(text[:len(text)-1])) // strip the trailing newline
	}
	return len(text), nil
}

func (l errorLog) tlsConfigError() error {
	c := l.server.TLSConfig
	if c == nil || c.GetConfigForClient == nil {
		return nil
	}
	_, err := c.GetConfigForClient(&tls.ClientHelloInfo{})
	return err
}

// retryAfter is the value of the Retry-After header, in seconds.
const retryAfter = "2"

// interceptConfigErrors turns exporter-toolkit's 500 responses into 503 with Retry-After. The
// toolkit rereads the web configuration for every request and responds with 500 while the file is
// invalid. OpenTelemetry exporters retry after a 503, but drop their data after a 500.
func interceptConfigErrors(toolkit http.Handler, onConfigError func()) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		toolkit.ServeHTTP(&configErrorWriter{ResponseWriter: w, onConfigError: onConfigError}, r)
	})
}

// endInterception keeps the application's own 500 responses from being turned into 503 by
// interceptConfigErrors. It does so by passing the original, unwrapped ResponseWriter to h.
func endInterception(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if e, ok := w.(*configErrorWriter); ok {
			w = e.ResponseWriter
		}
		h.ServeHTTP(w, r)
	})
}

// configErrorWriter is the ResponseWriter that exporter-toolkit's handler writes to. It replaces a
// 500 response with a 503.
type configErrorWriter struct {
	http.ResponseWriter
	onConfigError func()
	replaced      bool
}

func (e *configErrorWriter) WriteHeader(status int) {
	if status != http.StatusInternalServerError {
		e.ResponseWriter.WriteHeader(status)
		return
	}
	e.onConfigError()
	e.replaced = true
	e.Header().Set("Retry-After", retryAfter)
	e.ResponseWriter.WriteHeader(http.StatusServiceUnavailable)
	_, _ = io.WriteString(e.ResponseWriter, "the server's web configuration file is invalid; "+
		"see the server's log, and retry the request later\n")
}

func (e *configErrorWriter) Write(text []byte) (int, error) {
	if e.replaced {
		return len(text), nil
	}
	return e.ResponseWriter.Write(text)
}

package web

import (
	"crypto/tls"
	"log/slog"
	"net/http"
)

// RejectionHandler is implemented by a handler that accounts for the requests and connections that
// fail before they reach it. The receiver is such a handler.
type RejectionHandler interface {
	// RejectRequest responds to a request in place of exporter-toolkit, which rejected it with the
	// given status: 401 for a wrong password, 429 for the rate limit, or 500 for an invalid web
	// configuration file.
	RejectRequest(w http.ResponseWriter, r *http.Request, status int)
	// CountConfigError counts a connection that failed because the server's TLS files are invalid.
	CountConfigError()
	// CountUnexpectedTLS counts a connection that started a TLS handshake with a server without TLS.
	CountUnexpectedTLS()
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

// interceptRejections lets h respond to the requests that exporter-toolkit's handler rejects. The
// toolkit has no hook for that, so its response is recorded instead of sent.
func interceptRejections(toolkit http.Handler, h RejectionHandler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		recorder := &rejectionRecorder{ResponseWriter: unwrapRecorder(w)}
		toolkit.ServeHTTP(recorder, r)
		if recorder.status != 0 {
			h.RejectRequest(recorder.ResponseWriter, r, recorder.status)
		}
	})
}

// endInterception passes the original ResponseWriter to h, so that interceptRejections does not
// mistake a response of h for a rejection by the toolkit.
func endInterception(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.ServeHTTP(unwrapRecorder(w), r)
	})
}

// rejectionRecorder is the ResponseWriter that exporter-toolkit's handler writes to. It records the
// status, discards the body, and keeps the headers, such as WWW-Authenticate.
type rejectionRecorder struct {
	http.ResponseWriter
	status int
}

func (r *rejectionRecorder) WriteHeader(status int) { r.status = status }

func (r *rejectionRecorder) Write(text []byte) (int, error) { return len(text), nil }

// unwrapRecorder returns the ResponseWriter that sends the response to the client.
func unwrapRecorder(w http.ResponseWriter) http.ResponseWriter {
	if recorder, ok := w.(*rejectionRecorder); ok {
		return recorder.ResponseWriter
	}
	return w
}

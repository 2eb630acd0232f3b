package web

import (
	"net/http"
	"strings"
)

// Limits for HTTP/2 connections to the receiver. The receiver does not read a request that waits for
// a processing slot, so the request's data keeps occupying the connection's flow control window. That
// window is larger than the windows of all streams together, so that waiting requests cannot stall
// the requests that hold the slots.
const (
	maxStreams       = 24 // concurrent requests on one connection; an OpenTelemetry Collector makes 10 by default
	streamWindow     = 128 << 10
	connectionWindow = (maxStreams + 1) * streamWindow
)

// isGRPC reports whether a request is a gRPC call with protobuf messages, which is the only kind
// that OTLP defines.
func isGRPC(r *http.Request) bool {
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	return mediaType == "application/grpc" || mediaType == "application/grpc+proto"
}

// acceptGRPC enables HTTP/2 without TLS, which gRPC clients use without negotiating it first.
func acceptGRPC(s *http.Server) {
	s.Protocols = new(http.Protocols)
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetHTTP2(true)
	s.Protocols.SetUnencryptedHTTP2(true)
	s.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams:          maxStreams,
		MaxReceiveBufferPerStream:     streamWindow,
		MaxReceiveBufferPerConnection: connectionWindow,
		WriteByteTimeout:              writeTimeout,
	}
}

// toolkitErrorsInGRPC maps the statuses with which exporter-toolkit rejects a request to gRPC
// statuses. Code 14 is UNAVAILABLE, and code 16 is UNAUTHENTICATED.
var toolkitErrorsInGRPC = map[int]struct{ code, message string }{
	http.StatusUnauthorized:       {"16", "missing or invalid password: send the header \"Authorization: Basic CREDENTIALS\""},
	http.StatusTooManyRequests:    {"14", "the server's rate limit is exceeded; retry the call later"},
	http.StatusServiceUnavailable: {"14", "the server's web configuration file is invalid; see the server's log, and retry the call later"},
}

// translateErrorsForGRPC gives a gRPC status to the calls that exporter-toolkit rejects. The
// OpenTelemetry Java SDK ignores the HTTP status, so it would report a decoding error and drop its data.
func translateErrorsForGRPC(toolkit http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isGRPC(r) {
			w = &grpcErrorWriter{ResponseWriter: w}
		}
		toolkit.ServeHTTP(w, r)
	})
}

// grpcErrorWriter replaces the responses that toolkitErrorsInGRPC lists.
type grpcErrorWriter struct {
	http.ResponseWriter
	replaced bool
}

func (g *grpcErrorWriter) WriteHeader(status int) {
	if e, ok := toolkitErrorsInGRPC[status]; ok {
		g.Header().Set("Content-Type", "application/grpc")
		g.Header().Set("Grpc-Status", e.code)
		g.Header().Set("Grpc-Message", e.message)
		g.replaced, status = true, http.StatusOK
	}
	g.ResponseWriter.WriteHeader(status)
}

func (g *grpcErrorWriter) Write(text []byte) (int, error) {
	if g.replaced {
		return len(text), nil
	}
	return g.ResponseWriter.Write(text)
}

// Unwrap lets an http.ResponseController set the deadlines of the call.
func (g *grpcErrorWriter) Unwrap() http.ResponseWriter { return g.ResponseWriter }

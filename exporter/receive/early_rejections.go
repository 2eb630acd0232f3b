package receive

import (
	"io"
	"net"
	"net/http"

	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// This file handles the requests that are rejected before their token is checked, either by the
// receiver or by the web server in front of it.

// rejectBeforeAuth responds to a request that no credentials could make valid, and reports whether it
// did. Browsers and load balancers send no credentials, so status 401 would hide the real cause.
func (s *server) rejectBeforeAuth(w http.ResponseWriter, r *http.Request) bool {
	switch {
	case isCrossOrigin(r), s.tokens == nil && isRebound(r):
		s.reject(w, r, rejection{status: http.StatusForbidden, reason: crossOrigin,
			text: "cross-origin requests from browsers are not allowed; send events, traces and scores from your backend"})
	case !s.isUnknownGRPCMethod(r):
		return false
	case isProbe(r):
		if IsReadinessProbe(r) {
			// HTTP/2 resets a stream whose request is incomplete, and some clients then drop the response.
			_, _ = io.CopyN(io.Discard, r.Body, maxHealthRequest)
		}
		writeGRPCError(w, grpcUnimplemented, "unknown gRPC method: use "+grpcHealthMethod+" for health checks")
	default:
		s.unknownPath(w, r)
	}
	return true
}

var crossOriginProtection = http.NewCrossOriginProtection()

// isCrossOrigin reports whether a web page of another origin is making a browser send data, or is
// asking for permission to do so with a CORS preflight request.
func isCrossOrigin(r *http.Request) bool {
	isPreflight := r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != ""
	if isPreflight {
		r = r.WithContext(r.Context()) // makes a shallow copy
		r.Method = http.MethodPost     // Check allows every OPTIONS request
	}
	return crossOriginProtection.Check(r) != nil
}

// isRebound reports whether a browser has reached a loopback address under a foreign host name. After DNS rebinding, the page
// of that host has the same origin as the receiver.
func isRebound(r *http.Request) bool {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	isLoopback := local != nil && local.IP.IsLoopback()
	return r.Header.Get("Origin") != "" && isLoopback && web.IsUntrustedHost(r.Host, nil)
}

// isUnknownGRPCMethod reports whether a request is a gRPC call for which the receiver has no route.
func (s *server) isUnknownGRPCMethod(r *http.Request) bool {
	if !isGRPC(r) || r.URL.Path == grpcHealthMethod {
		return false
	}
	_, pattern := s.protected.Handler(r)
	return pattern == "/" || r.URL.Path == "/"
}

// RejectRequest implements web.RejectionHandler. It responds in the request's protocol, because some
// gRPC senders, such as OpenTelemetry's Java SDK, ignore the HTTP status.
func (r *Receiver) RejectRequest(w http.ResponseWriter, request *http.Request, status int) {
	switch status {
	case http.StatusUnauthorized:
		r.server.rejectPassword(w, request)
	case http.StatusTooManyRequests:
		r.server.rejectOverRateLimit(w, request)
	default: // Senders retry after 503, but drop their events after 500.
		r.server.reject(w, request, rejection{status: http.StatusServiceUnavailable, reason: notStored,
			text: "the server's web configuration file is invalid; see the server's log, and retry the request later"})
	}
}

// rejectPassword responds to a request that has failed the web server's basic authentication.
func (s *server) rejectPassword(w http.ResponseWriter, r *http.Request) {
	if s.rejectBeforeAuth(w, r) {
		return
	}
	rej := rejection{status: http.StatusUnauthorized, reason: unauthorized, text: "missing or invalid password: send the header " +
		"\"Authorization: Basic CREDENTIALS\" for a user in the receiver's web configuration file"}
	if isProbe(r) && r.Header.Get("Authorization") == "" {
		writeRejection(w, r, rej, grpcUnauthenticated)
		return
	}
	s.reject(w, r, rej)
}

// rejectOverRateLimit responds to a request that has exceeded the web server's rate limit.
func (s *server) rejectOverRateLimit(w http.ResponseWriter, r *http.Request) {
	rej := rejection{status: http.StatusTooManyRequests, reason: rateLimited,
		text: "the server's rate limit is exceeded; retry the request later, or raise rate_limit in the web configuration file"}
	if isProbe(r) {
		writeRejection(w, r, rej, grpcUnavailable)
		return
	}
	s.reject(w, r, rej)
}

// CountConfigError implements web.RejectionHandler. The web server logs the cause.
func (r *Receiver) CountConfigError() { r.server.rejected.WithLabelValues(notStored).Inc() }

// CountUnexpectedTLS implements web.RejectionHandler. Only the log can name the remedy, because the
// client cannot read a response.
func (r *Receiver) CountUnexpectedTLS() {
	s := r.server
	s.rejectionLog.warn(s.Log, "rejected a request", "reason", unexpectedTLS,
		"err", "the client started a TLS handshake, but this port does not use TLS; start the sender's endpoint with http://, "+
			"or set insecure in its TLS settings, or enable TLS in the receiver's web configuration file")
	s.rejected.WithLabelValues(unexpectedTLS).Inc()
}

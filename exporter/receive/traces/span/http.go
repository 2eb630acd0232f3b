package span

import (
	"strings"
	"time"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"
)

const switchingProtocols = "101" // HTTP status of a WebSocket upgrade

// IsRequest reports whether the span is an HTTP server span for a single request. Server spans
// without a method, or with a WebSocket upgrade, represent long-lived connections.
func (s *Span) IsRequest() bool {
	if !s.IsServer() || s.IsUpgrade() {
		return false
	}
	return s.attrs.get("http.request.method") != nil || s.attrs.get("http.method") != nil || s.attrs.get("method") != nil
}

// IsUpgrade reports whether the span has opened a WebSocket.
func (s *Span) IsUpgrade() bool {
	return s.attrs.text("http.response.status_code") == switchingProtocols || s.attrs.text("http.status_code") == switchingProtocols
}

// IsSocketMessage reports whether the span sends or receives one message of a WebSocket.
func (s *Span) IsSocketMessage() bool {
	return strings.HasPrefix(s.attrs.text("asgi.event.type"), "websocket.")
}

// HasRemoteParent reports whether the span's kind implies that its parent is in another process.
func (s *Span) HasRemoteParent() bool {
	return s.spanKind == trace.Span_SPAN_KIND_SERVER || s.spanKind == trace.Span_SPAN_KIND_CONSUMER
}

func (s *Span) httpMethod() string {
	for _, name := range []string{"http.request.method", "http.method", "method"} {
		if method := s.attrs.text(name); method != "" {
			return method
		}
	}
	return ""
}

// IsRoot reports whether the span is the outermost span of its trace within its process.
func (s *Span) IsRoot() bool { return s.parent == "" || s.remote || s.HasRemoteParent() }

// minAnswerTime is the shortest HTTP request that is likely to include an LLM call.
const minAnswerTime = 200 * time.Millisecond

// MayBeWholeTurn reports whether the span could cover all the work on a user message. A login or a request that only queues the
// message is too short for that.
func (s *Step) MayBeWholeTurn() bool {
	if !s.IsRoot() {
		return false
	}
	isShortRequest := s.httpMethod() != "" && s.Duration() < minAnswerTime
	return !isShortRequest
}

// minStreamTime is the duration from which a GET request may have streamed a reply.
const minStreamTime = time.Second

// IsRoutine reports whether the span shows that its trace is not about a user message. Examples are a health check, a request for a
// static file, and a database query at startup.
func (s *Step) IsRoutine() bool {
	if !s.IsRoot() {
		return false
	}
	method := s.httpMethod()
	if s.spanKind == trace.Span_SPAN_KIND_CLIENT {
		return method != "POST"
	}
	onlyReads := method == "GET" || method == "HEAD" || method == "OPTIONS"
	return onlyReads && s.Duration() < minStreamTime
}

// IsServer reports whether the span handles a request or a connection.
func (s *Span) IsServer() bool { return s.spanKind == trace.Span_SPAN_KIND_SERVER }

// IsOutgoingPost reports whether the span sends a POST request, as every LLM client does.
func (s *Span) IsOutgoingPost() bool {
	return s.spanKind == trace.Span_SPAN_KIND_CLIENT && s.httpMethod() == "POST"
}

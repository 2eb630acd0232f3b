package receive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// These values of the "reason" label describe failures of a whole request. Package event defines
// the reasons for invalid events.
const (
	notStored     = "not_stored"
	notFound      = "not_found"
	unauthorized  = "unauthorized"
	crossOrigin   = "cross_origin"
	rateLimited   = "rate_limited"
	unexpectedTLS = "unexpected_tls"
)

// retryAfter is the value of the Retry-After header, in seconds. OTLP senders do not get it, because
// a delay from the server replaces their exponential backoff, so they would use up their retries sooner.
const retryAfter = "2"

// rejection is an error that determines the HTTP response to a failed request. Unless events is
// set, the text is also logged, so it must not quote the request's body. Use malformed for a text
// that does.
type rejection struct {
	status       int
	reason, text string
	events       map[event.Reject]uint64 // number of rejected events by cause; nil if no event could be read
	validEvents  map[event.Reject]uint64 // number of valid events that are rejected because their batch has an invalid event

	bots map[event.Reject][]uint32 // the event.BotHash of the rejected events
}

func (r rejection) Error() string { return r.text }

// badRequest returns a rejection with status 400. The text is logged.
func badRequest(text string) error {
	return rejection{status: http.StatusBadRequest, reason: event.Malformed.String(), text: text}
}

// malformed returns a rejection with status 400. The arguments may quote the request, so the sender
// sees them, but the log shows only those that are integers.
func malformed(format string, args ...any) error {
	redacted := slices.Clone(args)
	for i, arg := range args {
		if _, ok := arg.(int); !ok {
			redacted[i] = omitted{}
		}
	}
	return redactedError{badRequest(fmt.Sprintf(format, args...)), fmt.Sprintf(format, redacted...)}
}

// omitted replaces a value in a log message.
type omitted struct{}

func (omitted) Format(f fmt.State, _ rune) { fmt.Fprint(f, "(see the response)") }

// redactedError wraps an error that quotes the request, and adds a text that is safe to log.
type redactedError struct {
	error
	logText string
}

func (r redactedError) Unwrap() error { return r.error }

// asRejection returns the response to an error, and the part of the response's text that is safe
// to log. If the sender is not at fault, known is false.
func asRejection(err error) (rej rejection, logText string, known bool) {
	var redacted redactedError
	var undecodable span.MalformedError
	switch isRejection := errors.As(err, &rej); {
	case isRejection && errors.As(err, &redacted):
		return rej, redacted.logText, true
	case isRejection && rej.events != nil:
		return rej, "the request contains events that cannot be accepted; the response describes them", true
	case isRejection:
		return rej, rej.text, true
	case errors.As(err, &undecodable):
		logText = undecodable.Error()
		if cause := undecodable.Unwrap(); cause != nil { // the JSON decoder's errors quote the request
			logText = strings.TrimSuffix(logText, ": "+cause.Error())
		}
		return rejection{status: http.StatusBadRequest, reason: event.Malformed.String(), text: undecodable.Error()}, logText, true
	}
	text := "events were not stored: " + err.Error() + "; retry the request"
	return rejection{status: http.StatusServiceUnavailable, reason: notStored, text: text}, text, false
}

// reject writes an error response in the request's protocol, and counts and logs the error. The log
// contains no values from the request's body.
func (s *server) reject(w http.ResponseWriter, r *http.Request, err error) {
	rej, logText, known := asRejection(err)
	code := grpcCodeOf(rej.status)
	if cause := context.Cause(r.Context()); code == grpcUnavailable && errors.Is(cause, errGRPCTimeout) {
		code = grpcDeadlineExceeded
		err = cause
		rej.text = cause.Error()
		logText = cause.Error()
	}
	status := strconv.Itoa(rej.status)
	if isGRPC(r) {
		status = code.String()
	}
	if known {
		s.rejectionLog.warn(s.Log, "rejected a request", "method", safeMethod(r.Method), "path", safePath(r.URL.Path),
			"status", status, "reason", rej.reason, "fields", rej.fields(), "err", logText)
	} else {
		s.Log.Warn("failed to store events", "err", err)
	}
	s.rejectedReads.observe(r, rej.reason)
	s.rejected.WithLabelValues(rej.reason).Inc()
	s.deadLetter(rej)
	writeRejection(w, r, rej, code)
}

// writeRejection writes an error response in the request's protocol. The code applies only to gRPC.
func writeRejection(w http.ResponseWriter, r *http.Request, rej rejection, code grpcCode) {
	if isGRPC(r) {
		writeGRPCError(w, code, rej.text)
		return
	}
	if rej.status == http.StatusUnsupportedMediaType {
		w.Header().Set("Accept-Encoding", acceptedEncodings)
	}
	if isOTLP(r) {
		w.Header().Set("Content-Type", contentType(r))
		w.WriteHeader(rej.status)
		_, _ = w.Write(encodeStatus(r, rej.text))
		return
	}
	if rej.status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", retryAfter)
	}
	http.Error(w, rej.text, rej.status)
}

// unknownPath responds with 404 and lists the correct paths.
func (s *server) unknownPath(w http.ResponseWriter, r *http.Request) {
	text := "unknown path or method: POST CloudEvents to /, and OpenTelemetry traces to /v1/traces or /BOT/CHANNEL/v1/traces"
	switch {
	case strings.HasSuffix(r.URL.Path, "/v1/metrics"), r.URL.Path == grpcMetricsMethod:
		text = span.Misrouted("resourceMetrics").Error()
	case isGRPC(r):
		text = "unknown gRPC method: the receiver implements only health checks and Export of the OTLP trace and logs services; " +
			"if the endpoint has a path, remove the path"
	case isOTLP(r):
		text += ". OpenTelemetry SDKs append /v1/traces to OTEL_EXPORTER_OTLP_ENDPOINT, but use " +
			"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT unchanged"
	}
	s.reject(w, r, rejection{status: http.StatusNotFound, reason: notFound, text: text})
}

// deadLetter queues dead letters for the events of a rejected request. Unauthorized requests and
// requests to unknown paths produce no dead letters, because they can come from anyone.
func (s *server) deadLetter(r rejection) {
	for _, events := range []map[event.Reject]uint64{r.validEvents, r.events} {
		for why, times := range events {
			s.publisher.NameBots(why, r.bots[why])
			s.publisher.Reject(why, times)
		}
	}
	if r.events == nil && r.status != http.StatusServiceUnavailable { // after a 503 the sender retries, so no event is lost
		if reason := event.ParseReason(r.reason); reason != 0 {
			s.publisher.Reject(event.Reject{Reason: reason}, 1)
		}
	}
}

// fields returns the names of the invalid fields, for logging.
func (r rejection) fields() string {
	var names []string
	for why := range r.events {
		names = append(names, cmp.Or(why.Field, "-"))
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// rejectSpan counts, logs and queues a dead letter for a span that produced an invalid event.
func (s *server) rejectSpan(why event.Reject) {
	s.rejected.WithLabelValues(why.Reason.String()).Inc()
	s.publisher.Reject(why, 1)
	s.rejectionLog.warn(s.Log, "rejected a span", "reason", why.Reason.String(), "field", why.Field)
}

package receive

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// These values of the "reason" label describe failures of a whole request. Package event defines
// the reasons for invalid events.
const (
	notStored    = "not_stored"
	notFound     = "not_found"
	unauthorized = "unauthorized"
)

// rejection is an error that determines the HTTP response to a failed request.
type rejection struct {
	status       int
	reason, text string
	events       map[event.Reject]uint64 // number of rejected events by cause; nil if no event could be read
}

func (r rejection) Error() string { return r.text }

func malformed(format string, args ...any) error {
	return rejection{status: http.StatusBadRequest, reason: event.Malformed.String(), text: fmt.Sprintf(format, args...)}
}

// reject writes an error response, and counts and logs the error. The log contains no values from
// the request.
func (s *server) reject(w http.ResponseWriter, r *http.Request, err error) {
	rej := rejection{status: http.StatusServiceUnavailable, reason: notStored,
		text: "events were not stored: " + err.Error() + "; retry the request"}
	var malformed traces.MalformedError
	known := errors.As(err, &rej)
	if !known && errors.As(err, &malformed) {
		rej, known = rejection{status: http.StatusBadRequest, reason: event.Malformed.String(), text: malformed.Error()}, true
	}
	if known {
		s.Log.Warn("rejected a request", "to", r.Pattern, "status", rej.status, "reason", rej.reason, "fields", rej.fields())
	} else {
		s.Log.Warn("failed to store events", "err", err)
	}
	if rej.status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", retryAfter)
	}
	s.rejected.WithLabelValues(rej.reason).Inc()
	s.deadLetter(rej)
	if isOTLP(r) {
		w.Header().Set("Content-Type", contentType(r))
		w.WriteHeader(rej.status)
		_, _ = w.Write(encodeStatus(r, rej.text))
		return
	}
	http.Error(w, rej.text, rej.status)
}

// unknownPath responds with 404 and lists the correct paths.
func (s *server) unknownPath(w http.ResponseWriter, r *http.Request) {
	text := "unknown path or method: POST CloudEvents to /, and OpenTelemetry traces to /v1/traces or /BOT/CHANNEL/v1/traces"
	switch {
	case strings.HasSuffix(r.URL.Path, "/v1/metrics"):
		text = traces.Misrouted("resourceMetrics").Error()
	case isOTLP(r):
		text += ". OpenTelemetry SDKs append /v1/traces to OTEL_EXPORTER_OTLP_ENDPOINT, but use " +
			"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT unchanged"
	}
	s.reject(w, r, rejection{status: http.StatusNotFound, reason: notFound, text: text})
}

// deadLetter queues dead letters for the events of a rejected request. Unauthorized requests and
// requests to unknown paths produce no dead letters, because they can come from anyone.
func (s *server) deadLetter(r rejection) {
	for why, times := range r.events {
		s.publisher.Reject(why, times)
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
	s.Log.Warn("rejected a span", "reason", why.Reason, "field", why.Field)
}

package receive

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// ingestCloudEvents publishes the events of a request, which holds either one CloudEvent in
// structured or binary mode or a batch. If any event is invalid, the whole request is rejected.
func (s *server) ingestCloudEvents(r *request) error {
	r.status = http.StatusAccepted
	if isProtobuf(r.Request) {
		return span.Misrouted("resourceSpans") // a protobuf body is most likely OTLP traces
	}
	text, err := r.readText()
	if err != nil {
		return adviseOnTable(err, r.Request, text)
	}
	header := cloudEventHeaders(r.Header)
	payloads := [][]byte{text}
	if event.IsStructured(header) {
		header = nil
		payloads = splitJSON(text) // each event of a batch becomes a separate message
	}
	decoder, _ := s.decoders.Get().(*event.Decoder)
	if decoder == nil {
		decoder = event.NewDecoder(s.Events)
	}
	defer s.decoders.Put(decoder)
	events, err := s.validate(decoder, header, payloads, text)
	if err != nil {
		return adviseOnTable(err, r.Request, text)
	}
	now := time.Now()
	tooOld := false
	oversized, err := s.publish(r, func(yield func(*nats.Msg) bool) {
		for i, payload := range payloads {
			var e event.Event
			if i < len(events) {
				e = events[i]
			} else if decoder.Decode(header, payload, &e) != nil {
				continue // cannot happen, because validate has decoded this payload
			}
			m := s.publisher.Message(&e, header, s.pricer.addCost(&e, header, payload, span.PricingDetails{}))
			s.publisher.TrackID(m, e.Kind)
			if mistakes.IsChatEvent(&e) {
				s.diagnostics.ChatEvent(e.Bot)
			}
			tooOld = tooOld || s.isTooOld(&e, now)
			if !e.HasTime {
				// Nanoseconds keep the order of a batch, but are too short to count as response times, however slowly it is stored.
				s.addTimestamp(m, header == nil, now.Add(time.Duration(i)))
			}
			if !yield(m) {
				return
			}
		}
	})
	if err == nil && tooOld {
		s.warnAboutOldEvents()
	}
	if err != nil || len(oversized) == 0 {
		return err
	}
	return rejection{
		status: http.StatusRequestEntityTooLarge, reason: event.TooLarge.String(),
		events: map[event.Reject]uint64{{Reason: event.TooLarge}: uint64(len(oversized))},
		text: fmt.Sprintf("failed to store %d of %d events (first source and ID: %s): %s",
			len(oversized), len(payloads), oversized[0].Header.Get(nats.MsgIdHdr), publish.TooLargeText),
	}
}

// maxDecoded is the number of decoded events that a request keeps between validation and
// publishing. Further events are decoded twice, because thousands of decoded events would use more
// memory than their JSON.
const maxDecoded = 500

// validate decodes all payloads and returns the first maxDecoded events. It returns a rejection if
// any event violates the event schema.
func (s *server) validate(decoder *event.Decoder, header map[string][]string, payloads [][]byte, text []byte) ([]event.Event, error) {
	events := make([]event.Event, min(len(payloads), maxDecoded))
	var other event.Event
	for i, payload := range payloads {
		e := &other
		if i < len(events) {
			e = &events[i]
		}
		if decoder.Decode(header, payload, e) == nil {
			continue
		}
		if header == nil {
			if err := detectMisroutedOTLP(payload); err != nil {
				return nil, err
			}
		}
		return nil, s.rejectEvents(decoder, header, payloads, text)
	}
	return events, nil
}

// cloudEventHeaders returns the headers that carry the attributes of a CloudEvent in binary mode.
func cloudEventHeaders(header map[string][]string) map[string][]string {
	kept := map[string][]string{}
	for name, values := range header {
		if lower := strings.ToLower(name); lower == "content-type" || strings.HasPrefix(lower, "ce-") {
			kept[name] = values
		}
	}
	return kept
}

package receive

import (
	"cmp"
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
	if err := s.validate(decoder, header, payloads, text); err != nil {
		return adviseOnTable(err, r.Request, text)
	}
	now := time.Now()
	tooOld := false
	var tooLarge []*nats.Msg
	oversized, err := s.publish(r, func(yield func(*nats.Msg) bool) {
		for i, payload := range payloads {
			var e event.Event
			if decoder.Decode(header, payload, &e) != nil {
				continue // cannot happen, because validate has decoded this payload
			}
			tooOld = tooOld || s.isTooOld(&e, now)
			// After a day without events, the exporter distrusts the time at which NATS has stored an event.
			if !e.HasTime {
				// Nanoseconds keep the order of a batch, but are too short to count as response times, however slowly it is stored.
				e.Time = now.UnixNano() + int64(i)
				e.HasTime = true
			}
			s.pricer.setCost(&e, span.PricingDetails{})
			m := s.publisher.Message(&e, decoder.AppendSanitized(make([]byte, 0, len(payload)+addedBytes), e))
			if len(m.Data) > cmp.Or(s.Events.MaxSize, event.DefaultMaxSize) { // The exporter would reject it.
				tooLarge = append(tooLarge, m)
				continue
			}
			s.publisher.TrackID(m, payload, e.Kind)
			if mistakes.IsChatEvent(&e) {
				s.diagnostics.ChatEvent(e.Bot)
			}
			if !yield(m) {
				return
			}
		}
	})
	oversized = append(oversized, tooLarge...)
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

// addedBytes is enough for the time and the cost that an event usually gains.
const addedBytes = 64

// validate returns a rejection if any event violates the event schema. It keeps no decoded event, because thousands of them
// would use more memory than their JSON.
func (s *server) validate(decoder *event.Decoder, header map[string][]string, payloads [][]byte, text []byte) error {
	var e event.Event
	for _, payload := range payloads {
		if decoder.Decode(header, payload, &e) == nil {
			continue
		}
		if header == nil {
			if err := detectMisroutedOTLP(payload); err != nil {
				return err
			}
		}
		return s.rejectEvents(decoder, header, payloads, text)
	}
	return nil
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

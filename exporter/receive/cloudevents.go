package receive

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// cloudEvents stores one event, in structured or binary mode, or several. One that breaks the contract is enough to refuse them
// all.
func (s *server) cloudEvents(r *request) error {
	r.status = http.StatusAccepted
	if isProtobuf(r.Request) {
		return traces.Misplaced("resourceSpans") // most likely
	}
	text, err := r.all()
	if err != nil {
		return err
	}
	header, payloads := attributes(r.Header), [][]byte{text}
	if event.Structured(header) {
		header, payloads = nil, traces.Values(text) // a batch is stored as events
	}
	decoder, _ := s.decoders.Get().(*event.Decoder)
	if decoder == nil {
		decoder = event.NewDecoder(s.Events)
	}
	defer s.decoders.Put(decoder)
	events, err := s.valid(decoder, header, payloads, text)
	if err != nil {
		return err
	}
	never, err := s.put(r, func(yield func(*nats.Msg) bool) {
		for i, payload := range payloads {
			var e event.Event
			if i < len(events) {
				e = events[i]
			} else if decoder.Decode(header, payload, &e) != nil {
				continue // it was valid
			}
			m := s.store.Message(&e, header, s.pricer.priced(&e, header, payload, traces.Bill{}))
			s.store.TrackID(m, e.Kind)
			if !e.HasTime {
				s.date(m, header == nil, time.Now())
			}
			if !yield(m) {
				return
			}
		}
	})
	if err != nil || len(never) == 0 {
		return err
	}
	return refusal{
		status: http.StatusRequestEntityTooLarge, reason: event.TooLarge.String(),
		events: map[event.Reject]uint64{{Reason: event.TooLarge}: uint64(len(never))},
		text: fmt.Sprintf("%d of %d events are not stored, such as %s: %s", len(never), len(payloads), never[0].Header.Get(nats.MsgIdHdr),
			publish.TooLargeText),
	}
}

// maxDecoded is how many events of a request are kept as they were decoded. More are decoded again: thousands would take more memory
// than their text.
const maxDecoded = 500

// valid returns the first events of a text, or a refusal unless all keep the contract.
func (s *server) valid(decoder *event.Decoder, header map[string][]string, payloads [][]byte, text []byte) ([]event.Event, error) {
	var first *event.Reject
	var wrong []string
	refused := map[event.Reject]uint64{}
	events := make([]event.Event, min(len(payloads), maxDecoded))
	for i, payload := range payloads {
		var other event.Event
		e := &other
		if i < len(events) {
			e = &events[i]
		}
		err := decoder.Decode(header, payload, e)
		var reject *event.Reject
		if err == nil || !errors.As(err, &reject) {
			continue
		}
		if first == nil {
			if first = reject; header == nil {
				if err := telemetryIn(payload); err != nil {
					return nil, err
				}
				if before, why := lint.Broken(text); before > 0 && why != "" { // what follows is no event, and no larger than others
					return nil, malformed("event %d: malformed: %s", before+1, why)
				}
			}
		}
		refused[*reject]++
		if len(wrong) < maxSentences {
			sentence := lint.New(s.Events).Sentence(header, payload)
			if len(payloads) > 1 {
				sentence = fmt.Sprintf("event %d: %s", i+1, sentence)
			}
			wrong = append(wrong, sentence)
		}
	}
	if first != nil {
		return nil, refusal{http.StatusBadRequest, first.Reason.String(), strings.Join(wrong, "\n"), refused}
	}
	return events, nil
}

// maxSentences is how many wrong events an answer explains.
const maxSentences = 20

// attributes returns the headers by which a message in binary mode has its attributes.
func attributes(header map[string][]string) map[string][]string {
	kept := map[string][]string{}
	for name, values := range header {
		if lower := strings.ToLower(name); lower == "content-type" || strings.HasPrefix(lower, "ce-") {
			kept[name] = values
		}
	}
	return kept
}

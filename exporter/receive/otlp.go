package receive

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/spanlog"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

const (
	// maxBufferedSpanBytes limits the total size of the spans that all requests buffer before
	// translation. Above the limit, each request is translated in chunks. Duplicate spans in
	// different chunks are then deduplicated as if they had arrived in different requests.
	maxBufferedSpanBytes = 32 << 20
	// minChunkBytes is how many bytes of spans each request may always buffer, even if
	// maxBufferedSpanBytes is exceeded.
	minChunkBytes = 512 << 10
	// translationBytes is added to the size of each span for the memory that its translation needs.
	translationBytes = 640
)

// otlpHandlers returns the handlers for the signals "traces" and "logs". All routes and protocols share them.
func (s *server) otlpHandlers() map[string]http.HandlerFunc {
	decoder := span.NewDecoder(s.Attributes)
	decoder.AlwaysReadMessages = slices.ContainsFunc(s.Chats.Bots, func(bot string) bool { return bot != "" })
	return map[string]http.HandlerFunc{
		"traces": s.ingestHandler("otlp", s.MaxOTLPBytes, s.ingestOTLP(decoder.Spans)),
		"logs":   s.ingestHandler("otlp", s.MaxOTLPBytes, s.ingestOTLP(decoder.Evaluations)),
	}
}

// ingestOTLP returns a function that translates an OTLP request and publishes the events. Spans
// that describe no LLM call, tool call, agent run or evaluation are ignored. A span that produces
// an invalid event is rejected without failing the request.
func (s *server) ingestOTLP(read span.Reader) func(*request) error {
	return func(r *request) error {
		in, isJSON, err := r.otlpReader()
		if err != nil {
			return err
		}
		t := newTranslation(s, r)
		var spans []*span.Span
		var size int64
		defer func() { s.bufferedSpanBytes.Add(-size) }()
		var flushErr error
		flush := func() error {
			flushErr = t.translate(spans)
			s.bufferedSpanBytes.Add(-size)
			spans = nil
			size = 0
			return flushErr
		}
		err = read(in, isJSON, func(decoded *span.Span) error {
			spans = append(spans, decoded)
			needed := decoded.Size() + translationBytes
			size += needed
			if total := s.bufferedSpanBytes.Add(needed); total > maxBufferedSpanBytes && size > minChunkBytes {
				return flush()
			}
			return nil
		})
		switch {
		case flushErr != nil:
			return flushErr
		case err != nil:
			return err
		}
		r.status = http.StatusOK
		err = flush()
		r.response = t.encodeResponse()
		return err
	}
}

// translation converts the spans of one request into events and publishes them.
type translation struct {
	traces.Translator
	*server
	*request
	outcome       traces.Outcome
	rejectedSpans int
	firstError    string // explanation for the first rejected span
}

func newTranslation(s *server, r *request) *translation {
	t := &translation{server: s, request: r}
	t.Translator = traces.Translator{
		Config: s.Events, Path: span.Path{Bot: r.PathValue("bot"), Channel: r.PathValue("channel")},
		Emit: func(step *traces.Step, e *event.Event, payload []byte) {
			priced := s.addCost(e, payload, step.PricingDetails())
			t.outcome.Add(step, e, len(priced) != len(payload))
			t.events = append(t.events, s.publisher.Message(e, priced))
		},
		Reject: func(_ *traces.Step, why *event.Reject, text string) { t.rejectInvalid(*why, text) },
	}
	return t
}

// translate converts spans into events and publishes them. If a service has opted in to chat
// metrics, its spans are written to the span stream instead, to be assembled into turns later. Once
// translate succeeds, later requests can safely drop duplicates of the published spans.
func (t *translation) translate(spans []*span.Span) (err error) {
	delivery := dedup.NewDelivery()
	err = errors.New("span processing was interrupted") // marks the delivery as failed if this function panics
	defer func() { err = delivery.Finish(t.Context(), err) }()
	var chats []*span.Span
	spans = slices.DeleteFunc(spans, func(s *span.Span) bool {
		optedIn := t.spans.OptedIn(s, t.Path)
		if optedIn {
			chats = append(chats, s)
		}
		return optedIn
	})
	if len(chats) > 0 {
		if err := t.storeSpans(chats); err != nil {
			return err
		}
	}
	t.outcome.Steps = t.Translate(spans, &t.memory, delivery)
	t.announceCalls() // before the events, so that the other receivers know of the calls before the sender continues
	oversized, err := t.publish(t.request, slices.Values(t.events))
	t.events = nil
	for range oversized {
		t.rejectInvalid(event.Reject{Reason: event.TooLarge}, publish.TooLargeText)
	}
	if err == nil { // skip diagnostics after an error, because the sender will resend these spans
		t.diagnostics.Received(spans, t.Path, false)
		t.diagnostics.Received(chats, t.Path, true)
		t.observe(&t.outcome)
	}
	t.outcome = traces.Outcome{}
	return err
}

// announceCalls tells the other receivers which bots have LLM calls among the translated spans.
func (t *translation) announceCalls() {
	var last string
	for _, step := range t.outcome.Steps {
		if step.IsCall() && step.Bot() != last {
			last = step.Bot()
			t.publisher.Peers().AnnounceCalls(last)
		}
	}
}

// storeSpans writes spans to the span stream, and rejects the spans that are too large for it.
func (t *translation) storeSpans(spans []*span.Span) error {
	err := t.spans.Append(t.Context(), spans, t.Path)
	var oversized spanlog.OversizedError
	if !errors.As(err, &oversized) {
		return err
	}
	for range oversized.Spans {
		t.rejectInvalid(event.Reject{Reason: event.TooLarge}, oversized.Error())
	}
	return nil
}

// rejectInvalid rejects a span and records it for the partial success response.
func (t *translation) rejectInvalid(why event.Reject, text string) {
	t.rejectedSpans++
	t.rejectSpan(why)
	t.firstError = cmp.Or(t.firstError, text)
}

func contentType(r *http.Request) string {
	if isJSON(r) {
		return "application/json"
	}
	return "application/x-protobuf"
}

// encodeResponse returns an ExportTraceServiceResponse or ExportLogsServiceResponse in the
// request's encoding. In both messages, field 1 is partial_success, which holds the number of
// rejected items in field 1 and error_message in field 2.
func (t *translation) encodeResponse() []byte {
	switch {
	case isJSON(t.Request) && t.rejectedSpans == 0:
		return []byte("{}")
	case isJSON(t.Request):
		rejected := "rejectedSpans"
		if strings.HasSuffix(t.URL.Path, "/logs") {
			rejected = "rejectedLogRecords"
		}
		partial := map[string]any{rejected: strconv.Itoa(t.rejectedSpans), "errorMessage": t.firstError}
		text, _ := json.Marshal(map[string]any{"partialSuccess": partial})
		return text
	case t.rejectedSpans == 0:
		return []byte{}
	}
	partial := appendVarintField(nil, 1, uint64(t.rejectedSpans))
	return appendBytesField(nil, 1, appendBytesField(partial, 2, []byte(t.firstError)))
}

// encodeStatus returns a google.rpc.Status, which is OTLP's error response, in the request's
// encoding. The message is field 2.
func encodeStatus(r *http.Request, message string) []byte {
	if isJSON(r) {
		text, _ := json.Marshal(map[string]string{"message": message})
		return text
	}
	return appendBytesField(nil, 2, []byte(message))
}

func appendVarintField(b []byte, field protowire.Number, value uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), value)
}

func appendBytesField(b []byte, field protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, field, protowire.BytesType), value)
}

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
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

const (
	// maxKept is how many bytes of spans all requests keep before they make events of them. Beyond it, a request goes on in parts
	// of fairPart: what two instrumentations report of one call may then lie in two of them, as it may in two requests.
	maxKept  = 32 << 20
	fairPart = 512 << 10
)

// telemetry stores what a request reports. Spans that report no call, tool, agent or evaluation are left out; one that does, but
// breaks the contract, is refused alone.
func (s *server) telemetry(read traces.Reader) func(*request) error {
	return func(r *request) error {
		in, isJSON, err := r.otlp()
		if err != nil {
			return err
		}
		t := newTranslation(s, r)
		var spans []*traces.Span
		var size int64
		defer func() { s.kept.Add(-size) }()
		var failed error // to store them
		pass := func() error {
			failed = t.translate(spans)
			s.kept.Add(-size)
			spans, size = nil, 0
			return failed
		}
		err = read(in, isJSON, func(one *traces.Span) error {
			spans = append(spans, one)
			size += one.Size()
			if all := s.kept.Add(one.Size()); all > maxKept && size > fairPart {
				return pass()
			}
			return nil
		})
		switch {
		case failed != nil:
			return failed
		case err != nil:
			return err
		}
		r.status, err = http.StatusOK, pass()
		r.answer = t.answer()
		return err
	}
}

// translation makes and stores the events of one request.
type translation struct {
	traces.Translator
	*server
	*request
	wrong int    // spans
	why   string // the first of them is
}

func newTranslation(s *server, r *request) *translation {
	t := &translation{server: s, request: r}
	t.Translator = traces.Translator{
		Config: s.Events, Path: traces.Path{Bot: r.PathValue("bot"), Channel: r.PathValue("channel")},
		Keep: func(one *traces.Step, e *event.Event, payload []byte) {
			t.events = append(t.events, s.store.Message(e, nil, s.pricer.priced(e, nil, payload, one.Bill())))
		},
		Refuse: func(_ *traces.Step, why *event.Reject, text string) { t.refuse(*why, text) },
	}
	return t
}

// translate stores the events of spans. Afterwards, spans of later requests may rely on them.
func (t *translation) translate(spans []*traces.Span) (err error) {
	from := traces.NewDelivery()
	err = errors.New("not translated") // unless it comes to an end
	defer func() { err = from.Ends(t.Context(), err) }()
	var chats []*traces.Span
	spans = slices.DeleteFunc(spans, func(s *traces.Span) bool {
		asked := t.conversations.OptedIn(s, t.Path)
		if asked {
			chats = append(chats, s)
		}
		return asked
	})
	if len(chats) > 0 {
		if err := t.conversations.Append(t.Context(), chats, t.Path); err != nil {
			return err
		}
	}
	steps := t.Translate(spans, &t.earlier, from)
	never, err := t.put(t.request, slices.Values(t.events))
	t.events = nil
	for range never {
		t.refuse(event.Reject{Reason: event.TooLarge}, publish.TooLargeText)
	}
	if err == nil { // else they come again
		t.notices.hear(steps, nil)
	}
	return err
}

// refuse leaves out a span.
func (t *translation) refuse(why event.Reject, text string) {
	t.wrong++
	t.refuseSpan(why)
	t.why = cmp.Or(t.why, text)
}

func contentType(r *http.Request) string {
	if isJSON(r) {
		return "application/json"
	}
	return "application/x-protobuf"
}

// answer says how many spans or log records were refused, in the encoding of the request: ExportTraceServiceResponse has its
// partial_success in field 1, with rejected_spans in 1 and error_message in 2, and that for logs is alike.
func (t *translation) answer() []byte {
	switch {
	case isJSON(t.Request) && t.wrong == 0:
		return []byte("{}")
	case isJSON(t.Request):
		rejected := "rejectedSpans"
		if strings.HasSuffix(t.URL.Path, "/logs") {
			rejected = "rejectedLogRecords"
		}
		text, _ := json.Marshal(map[string]any{"partialSuccess": map[string]any{rejected: strconv.Itoa(t.wrong), "errorMessage": t.why}})
		return text
	case t.wrong == 0:
		return []byte{}
	}
	partial := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), uint64(t.wrong))
	partial = protowire.AppendString(protowire.AppendTag(partial, 2, protowire.BytesType), t.why)
	return protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), partial)
}

// statusOf returns a google.rpc.Status, as OTLP has it for errors, in the encoding of the request. Its message is in field 2.
func statusOf(r *http.Request, message string) []byte {
	if isJSON(r) {
		text, _ := json.Marshal(map[string]string{"message": message})
		return text
	}
	return protowire.AppendString(protowire.AppendTag(nil, 2, protowire.BytesType), message)
}

package traces

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func repack(t testing.TB, spans []*Span) []*Span {
	t.Helper()
	stored, err := Unpack(Pack(spans))
	require.NoError(t, err)
	return stored
}

// chatEvents returns the events and rejections that the spans produce if chats are enabled. It modifies the spans.
func chatEvents(spans []*Span) (lines []string) {
	chats, memory := NewTurnAssembler(), &Memory{}
	translator := Translator{
		Emit: func(s *Step, _ *event.Event, payload []byte) {
			lines = append(lines, fmt.Sprint(string(payload), s.PricingDetails()))
		},
		Reject: func(_ *Step, why *event.Reject, _ string) { lines = append(lines, why.Error()) },
	}
	chats.Add(spans, Path{}, 1_800_000_000e9)
	for at, more := chats.NextDeadline(); more; at, more = chats.NextDeadline() {
		translator.TranslateCompleted(chats.Complete(at, HandoverToolMatcher(HandoverTools)), memory)
	}
	slices.Sort(lines)
	return lines
}

// recordedSpans returns the spans of all recorded instrumentations and conversations.
func recordedSpans(t testing.TB) map[string][]*Span {
	t.Helper()
	all := map[string][]*Span{}
	add := func(name string, read Reader, request []byte) {
		require.NoError(t, read(bytes.NewReader(request), true, func(s *Span) error {
			all[name] = append(all[name], s)
			return nil
		}))
	}
	for name, requests := range recordedInstrumentations(t) {
		for _, request := range requests {
			add(name, Spans, request)
		}
	}
	for _, r := range recordings(t) {
		for _, request := range r.Requests {
			if strings.HasSuffix(request.Path, "/logs") {
				add("chat "+r.name, Evaluations, request.Body)
			} else {
				add("chat "+r.name, Spans, request.Body)
			}
		}
	}
	return all
}

func TestPackedSpansProduceTheSameEvents(t *testing.T) {
	for name, spans := range recordedSpans(t) {
		t.Run(name, func(t *testing.T) {
			stored := repack(t, spans)
			require.Equal(t, Pack(spans), Pack(stored), "packing again must remove nothing more")
			require.Equal(t, chatEvents(spans), chatEvents(stored))
		})
	}
}

// jsonRequest returns an OTLP/JSON request with one span. The span's fields follow its IDs and times.
func jsonRequest(resource, scope, fields string) []byte {
	return fmt.Appendf(nil, `{"resourceSpans": [{"resource": {%s}, "scopeSpans": [{"scope": {"name": %q}, "spans": [{
		"traceId": "0af7651916cd43dd8448eb211c80319c", "spanId": "0000000000000001", "startTimeUnixNano": "1800000000000000000",
		"endTimeUnixNano": "1800000001000000000", %s}]}]}]}`, resource, scope, fields)
}

// jsonAttributes returns the "attributes" member for alternating names and values.
func jsonAttributes(pairs ...string) string {
	var list []string
	for pair := range slices.Chunk(pairs, 2) {
		list = append(list, fmt.Sprintf(`{"key": %q, "value": {"stringValue": %q}}`, pair[0], pair[1]))
	}
	return `"attributes": [` + strings.Join(list, ",") + "]"
}

func TestPackOmitsTextThatAffectsNoEvent(t *testing.T) {
	const secret, operation = "jane@example.org", "gen_ai.operation.name"
	attrs := jsonAttributes
	named := func(name string, pairs ...string) string { return fmt.Sprintf(`"name": %q, %s`, name, attrs(pairs...)) }
	spanEvent := func(name string, pairs ...string) string { return `"events": [{` + named(name, pairs...) + `}]` }
	for name, c := range map[string]struct{ resource, scope, fields string }{
		"name of an HTTP span":       {fields: named("GET /customers/"+secret, "http.method", "GET")},
		"name of an LLM call":        {fields: named("chat "+secret, operation, "chat")},
		"name of a turn":             {fields: named(secret, "session.id", "c")},
		"name of a named tool":       {fields: named("execute_tool "+secret, operation, "execute_tool", "gen_ai.tool.name", "search")},
		"name of a named agent":      {fields: named(secret, "openinference.span.kind", "AGENT", "agent.name", "clerk")},
		"name without the operation": {fields: named(secret, operation, "execute_tool")},
		"feedback comment": {scope: logfireFeedback,
			fields: attrs(logfireFeedbackName, "helpful", "helpful", "yes", "logfire.feedback.comment", secret)},
		"extra feedback attribute": {scope: logfireFeedback, fields: attrs(logfireFeedbackName, "helpful", "helpful", "1", secret, secret)},
		"event of a feedback span": {scope: logfireFeedback, fields: spanEvent("exception", "exception.message", secret)},
		"event name":               {fields: spanEvent(secret, "gen_ai.evaluation.name", "tone", "gen_ai.evaluation.score.value", "1")},
		"event attribute":          {fields: spanEvent("login", "user.id", secret)},
		"exception attribute":      {fields: spanEvent("exception", exceptionType, "Timeout", "user.id", secret)},
		"evaluation explanation":   {fields: attrs("evaluation.name", "tone", "evaluation.label", "ok", "evaluation.explanation", secret)},
		"label of no evaluation":   {fields: attrs("image.annotation.label", secret)},
		"status message":           {fields: `"status": {"code": 2, "message": "` + secret + `"}`},
		"generic attribute names":  {fields: attrs("method", secret, "duration", secret, "event.name", secret, "host.name", secret)},
		"resource attribute":       {resource: attrs("user.id", secret, "session.id", secret), fields: attrs(operation, "chat")},
	} {
		t.Run(name, func(t *testing.T) {
			spans, err := readSpans(jsonRequest(c.resource, c.scope, c.fields), true)
			require.NoError(t, err)
			require.NotContains(t, string(Pack(spans)), secret)
			stored := repack(t, spans)
			require.Equal(t, chatEvents(spans), chatEvents(stored))
		})
	}
}

func TestPackKeepsSpansWithUnusualIDs(t *testing.T) {
	for name, traceID := range map[string]string{
		"base64": "CvdlGRbNQ92ESOshHIAxnA==", "printable": "61626364", "long": strings.Repeat("ab", 200),
	} {
		t.Run(name, func(t *testing.T) {
			from := newResource(nil)
			id := func(span string) string { return shortenID(traceID + "/" + span) }
			stored := repack(t, []*Span{{id: id("01"), resource: from}, {id: id("02"), parent: id("01"), resource: from}})
			require.NotEmpty(t, stored[0].id)
			require.NotEqual(t, stored[0].id, stored[1].id)
			require.Equal(t, stored[0].id, stored[1].parent)
		})
	}
}

func TestPackUpToFillsTheLimit(t *testing.T) {
	recorded := recordedSpans(t)
	all := slices.Concat(recorded["ai-6"], recorded["genkit"], recorded["case logfire"])
	for _, limit := range []int{0, 500, 2000, math.MaxInt} {
		for spans := all; len(spans) > 0; {
			packed, n := PackUpTo(spans, limit)
			require.Equal(t, Pack(spans[:n]), packed)
			require.NoError(t, proto.Unmarshal(packed, &trace.TracesData{}))
			if n > 1 {
				require.LessOrEqual(t, len(packed), limit)
			}
			if n < len(spans) {
				require.Greater(t, len(Pack(spans[:n+1])), limit)
			}
			spans = spans[n:]
		}
	}
}

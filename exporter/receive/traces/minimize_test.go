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
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func repack(t testing.TB, spans []*span.Span) []*span.Span {
	t.Helper()
	stored, err := span.Unpack(span.Pack(spans))
	require.NoError(t, err)
	return stored
}

// chatEvents returns the events and rejections that the spans produce if chats are enabled. It modifies the spans.
func chatEvents(spans []*span.Span) (lines []string) {
	chats, memory := turns.NewAssembler(), &Memory{}
	translator := Translator{
		Emit: func(s *Step, _ *event.Event, payload []byte) {
			lines = append(lines, fmt.Sprint(string(payload), s.PricingDetails()))
		},
		Reject: func(_ *Step, why *event.Reject, _ string) { lines = append(lines, why.Error()) },
	}
	chats.Add(spans, span.Path{}, 1_800_000_000e9)
	for at, more := chats.NextDeadline(); more; at, more = chats.NextDeadline() {
		translator.TranslateCompleted(chats.Complete(at, turns.HandoverToolMatcher(turns.HandoverTools)), memory)
	}
	slices.Sort(lines)
	return lines
}

// recordedSpans returns the spans of all recorded instrumentations and conversations.
func recordedSpans(t testing.TB) map[string][]*span.Span {
	t.Helper()
	all := map[string][]*span.Span{}
	add := func(name string, read span.Reader, request []byte) {
		require.NoError(t, read(bytes.NewReader(request), true, func(s *span.Span) error {
			all[name] = append(all[name], s)
			return nil
		}))
	}
	for name, requests := range recordedInstrumentations(t) {
		for _, request := range requests {
			add(name, span.Read, request)
		}
	}
	for _, r := range recordings(t) {
		for _, request := range r.Requests {
			if strings.HasSuffix(request.Path, "/logs") {
				add("chat "+r.name, span.ReadEvaluations, request.Body)
			} else {
				add("chat "+r.name, span.Read, request.Body)
			}
		}
	}
	return all
}

func TestPackedSpansProduceTheSameEvents(t *testing.T) {
	for name, spans := range testutil.SampleMap(20, recordedSpans(t)) {
		t.Run(name, func(t *testing.T) {
			stored := repack(t, spans)
			require.Equal(t, span.Pack(spans), span.Pack(stored), "packing again must remove nothing more")
			require.Equal(t, chatEvents(spans), chatEvents(stored))
		})
	}
}

func TestPackUpToFillsTheLimit(t *testing.T) {
	recorded := recordedSpans(t)
	all := slices.Concat(recorded["ai-6"], recorded["genkit"], recorded["case logfire"])
	for _, limit := range testutil.Sample(2, []int{0, 500, 2000, math.MaxInt}) {
		for spans := all; len(spans) > 0; {
			packed, n := span.PackUpTo(spans, limit)
			require.Equal(t, span.Pack(spans[:n]), packed)
			require.NoError(t, proto.Unmarshal(packed, &trace.TracesData{}))
			if n > 1 {
				require.LessOrEqual(t, len(packed), limit)
			}
			if n < len(spans) {
				require.Greater(t, len(span.Pack(spans[:n+1])), limit)
			}
			spans = spans[n:]
		}
	}
}

func TestPackOmitsTextThatAffectsNoEvent(t *testing.T) {
	const secret, operation = "jane@example.org", "gen_ai.operation.name"
	attrs := spantest.JSONAttributes
	named := func(name string, pairs ...string) string { return fmt.Sprintf(`"name": %q, %s`, name, attrs(pairs...)) }
	spanEvent := func(name string, pairs ...string) string { return `"events": [{` + named(name, pairs...) + `}]` }
	for name, c := range map[string]struct{ resource, scope, fields string }{
		"name of an HTTP span":       {fields: named("GET /customers/"+secret, "http.method", "GET")},
		"name of an LLM call":        {fields: named("chat "+secret, operation, "chat")},
		"name of a turn":             {fields: named(secret, "session.id", "c")},
		"name of a named tool":       {fields: named("execute_tool "+secret, operation, "execute_tool", "gen_ai.tool.name", "search")},
		"name of a named agent":      {fields: named(secret, "openinference.span.kind", "AGENT", "agent.name", "clerk")},
		"name without the operation": {fields: named(secret, operation, "execute_tool")},
		"feedback comment": {scope: "logfire.feedback",
			fields: attrs("logfire.feedback.name", "helpful", "helpful", "yes", "logfire.feedback.comment", secret)},
		"extra feedback attribute": {scope: "logfire.feedback", fields: attrs("logfire.feedback.name", "helpful", "helpful", "1", secret, secret)},
		"event of a feedback span": {scope: "logfire.feedback", fields: spanEvent("exception", "exception.message", secret)},
		"event name":               {fields: spanEvent(secret, "gen_ai.evaluation.name", "tone", "gen_ai.evaluation.score.value", "1")},
		"event attribute":          {fields: spanEvent("login", "user.id", secret)},
		"exception attribute":      {fields: spanEvent("exception", "exception.type", "Timeout", "user.id", secret)},
		"evaluation explanation":   {fields: attrs("evaluation.name", "tone", "evaluation.label", "ok", "evaluation.explanation", secret)},
		"label of no evaluation":   {fields: attrs("image.annotation.label", secret)},
		"status message":           {fields: `"status": {"code": 2, "message": "` + secret + `"}`},
		"generic attribute names":  {fields: attrs("method", secret, "duration", secret, "event.name", secret, "host.name", secret)},
		"resource attribute":       {resource: attrs("user.id", secret, "session.id", secret), fields: attrs(operation, "chat")},
	} {
		t.Run(name, func(t *testing.T) {
			spans, err := span.ReadAll(spantest.JSONRequest(c.resource, c.scope, c.fields), true)
			require.NoError(t, err)
			require.NotContains(t, string(span.Pack(spans)), secret)
			stored := repack(t, spans)
			require.Equal(t, chatEvents(spans), chatEvents(stored))
		})
	}
}

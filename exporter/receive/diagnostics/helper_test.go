package diagnostics

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// warningDeadline is the time after a trial within which its warnings must appear.
const warningDeadline = 15 * time.Second

// simulation runs the receiver's translation and a Tracker on a simulated clock.
type simulation struct {
	*Tracker
	t   testing.TB
	now time.Time

	assembler *turns.Assembler
	memory    traces.Memory
	ids       int

	log        bytes.Buffer
	board      *tracesummary.Board // holds the published summaries, as an exporter would
	published  []string
	publishErr error
	attempts   int
}

func newSimulation(t testing.TB) *simulation {
	s := &simulation{t: t, now: time.Unix(1_800_000_000, 0), assembler: turns.NewAssembler(), board: &tracesummary.Board{}}
	s.Tracker = New(turns.HandoverTools, func() time.Time { return s.now })
	return s
}

func (s *simulation) translator(o *traces.Outcome) *traces.Translator {
	return &traces.Translator{
		Emit:   func(step *traces.Step, e *event.Event, _ []byte) { o.Add(step, e, false) },
		Reject: func(_ *traces.Step, _ *event.Reject, why string) { s.t.Error(why) },
	}
}

// post processes an OTLP request in JSON. If chats is true, its service is opted in by the receiver's settings.
func (s *simulation) post(request []byte, chats bool) {
	var spans []*span.Span
	require.NoError(s.t, span.Read(bytes.NewReader(request), true, func(decoded *span.Span) error {
		spans, chats = append(spans, decoded), chats || decoded.OptedIn()
		return nil
	}))
	if s.Received(spans, span.Path{}, chats); chats {
		stored, err := span.Unpack(span.Pack(spans))
		require.NoError(s.t, err)
		s.assembler.Add(stored, span.Path{}, s.now.UnixNano())
		return
	}
	var o traces.Outcome
	delivery := dedup.NewDelivery()
	o.Steps = s.translator(&o).Translate(spans, &s.memory, delivery)
	require.NoError(s.t, delivery.Finish(s.t.Context(), nil))
	s.Translated(&o)
}

// wait lets time pass, and does the background work of each second.
func (s *simulation) wait(d time.Duration) {
	for range d / time.Second {
		s.now = s.now.Add(time.Second)
		for at, ok := s.assembler.NextDeadline(); ok && at <= s.now.UnixNano(); at, ok = s.assembler.NextDeadline() {
			completed := s.assembler.Complete(at, s.isHandoverTool)
			var o traces.Outcome
			o.Steps = s.translator(&o).TranslateCompleted(completed, &s.memory)
			o.Turns = completed.Turns()
			s.Translated(&o)
		}
		s.Waiting(s.assembler.Waits(s.now.UnixNano()))
		s.Flush(s.t.Context(), slog.New(slog.NewTextHandler(&s.log, nil)), s.publish)
	}
}

func (s *simulation) publish(_ context.Context, summary *tracesummary.Summary) error {
	if s.attempts++; s.publishErr != nil {
		return s.publishErr
	}
	header, err := summary.Encode()
	require.NoError(s.t, err)
	s.board.AddMessage(header, s.now.UnixNano())
	s.published = append(s.published, header[tracesummary.Header]...)
	return nil
}

// warnings returns the warnings that an exporter would show.
func (s *simulation) warnings() (all []string) {
	for _, r := range s.board.Reports(s.now) {
		for _, w := range r.Warnings {
			all = append(all, w.String())
		}
	}
	return all
}

// report returns the text that an exporter would show for the only service.
func (s *simulation) report() string {
	reports := s.board.Reports(s.now)
	require.Len(s.t, reports, 1)
	return strings.Join(reports[0].Lines(), "\n")
}

// testSpan describes a span and its children. Its attributes have the form "name=value name=value".
type testSpan struct {
	attributes string
	children   []testSpan
	kind       int
	quick      bool // the root span takes a millisecond instead of half a second
	traceState string
	failed     bool
	withheld   bool // the span is not sent, but its children are
}

const (
	serverKind = 2
	clientKind = 3

	shop      = "service.name=shop"
	shopChats = "service.name=shop bot.chats=true"
	chatCall  = "gen_ai.operation.name=chat gen_ai.request.model=m"
)

var (
	call         = testSpan{attributes: chatCall + " gen_ai.usage.input_tokens=100 gen_ai.usage.output_tokens=20"}
	callNoTokens = testSpan{attributes: chatCall}
)

func parent(attributes string, children ...testSpan) testSpan {
	return testSpan{attributes: attributes, children: children}
}

func tool(name string) testSpan {
	return testSpan{attributes: "gen_ai.operation.name=execute_tool gen_ai.tool.name=" + name}
}

func agent(children ...testSpan) testSpan {
	return parent("gen_ai.operation.name=invoke_agent gen_ai.agent.name=clerk", children...)
}

// turn returns the span around a turn of the given conversation and user. The user may be empty.
func turn(conversation, user string, children ...testSpan) testSpan {
	return parent("gen_ai.conversation.id="+conversation+" user.id="+user, children...)
}

func withheld(s testSpan) testSpan {
	s.withheld = true
	return s
}

func encodeAttributes(text string) (list []any) {
	for pair := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(pair, "=")
		list = append(list, map[string]any{"key": name, "value": map[string]string{"stringValue": value}})
	}
	return list
}

// newID returns a pseudorandom ID in hex.
func (s *simulation) newID(size int) string {
	s.ids++
	sum := sha256.Sum256(fmt.Append(nil, s.ids))
	return fmt.Sprintf("%x", sum[:size])
}

// send sends a trace for each of the root spans, three seconds apart.
func (s *simulation) send(resource string, roots ...testSpan) {
	for _, root := range roots {
		s.wait(3 * time.Second)
		s.sendInTrace(resource, s.newID(16), "", s.newID(8), root)
	}
}

func (s *simulation) sendInTrace(resource, trace, parentID, id string, root testSpan) {
	var spans []any
	var add func(sp testSpan, parentID, id string, start time.Time, length time.Duration)
	add = func(sp testSpan, parentID, id string, start time.Time, length time.Duration) {
		for i, child := range sp.children {
			share := length / time.Duration(len(sp.children))
			add(child, id, s.newID(8), start.Add(time.Duration(i)*share), share)
		}
		status := map[bool]int{true: 2}[sp.failed]
		if !sp.withheld {
			spans = append(spans, map[string]any{
				"traceId": trace, "spanId": id, "parentSpanId": parentID, "name": "x", "kind": sp.kind, "status": map[string]int{"code": status},
				"startTimeUnixNano": fmt.Sprint(start.UnixNano()), "endTimeUnixNano": fmt.Sprint(start.Add(length).UnixNano()),
				"attributes": encodeAttributes(sp.attributes), "traceState": sp.traceState,
			})
		}
	}
	length := time.Second / 2
	if root.quick {
		length = time.Millisecond
	}
	add(root, parentID, id, s.now.Add(-length), length)
	request, err := json.Marshal(map[string]any{"resourceSpans": []any{map[string]any{
		"resource":   map[string]any{"attributes": encodeAttributes(resource)},
		"scopeSpans": []any{map[string]any{"scope": map[string]string{"name": "library"}, "spans": spans}},
	}}})
	require.NoError(s.t, err)
	s.post(request, false)
}

// sendTurns passes turns directly to the Tracker, to test properties that only particular frameworks produce.
func (s *simulation) sendTurns(summaries ...turns.Summary) {
	for _, t := range summaries {
		s.send(shopChats, testSpan{attributes: "gen_ai.operation.name=embeddings gen_ai.request.model=e"})
		s.wait(turns.GracePeriod)
		t.Service, t.Conversation, t.User = "shop", s.newID(8), "u"
		s.Translated(&traces.Outcome{Turns: []turns.Summary{t}})
	}
}

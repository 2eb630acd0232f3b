package traces

import (
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

func inSegment(name any, attrs attrMap) attrMap {
	all := attrMap{"bot.segment": name}
	maps.Copy(all, attrs)
	return all
}

var plainCall = attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": 1}

// segmentsOf sends the requests a minute apart, and returns the kind and the segment of each event.
func segmentsOf(t *testing.T, chats bool, resource attrMap, requests ...[]testSpan) string {
	t.Helper()
	var found []string
	translator := Translator{
		Emit:   func(_ *Step, e *event.Event, _ []byte) { found = append(found, e.Kind.String()+"="+e.Segment) },
		Reject: func(_ *Step, _ *event.Reject, why string) { t.Error(why) },
	}
	assembler, memory := turns.NewAssembler(), &Memory{}
	for i, request := range requests {
		spans, now := (&pipeline{}).spans(resource, request...), int64(i)*int64(time.Minute)
		if !chats {
			translator.Translate(spans, memory, dedup.AlreadyStored)
			continue
		}
		assembler.Add(repack(t, spans), span.Path{}, now)
		translator.TranslateCompleted(assembler.Complete(now+int64(2*turns.GracePeriod), turns.HandoverToolMatcher(nil)), memory)
	}
	return strings.Join(found, " ")
}

func TestCallsWithoutAChatGetTheSegment(t *testing.T) {
	root, call := testSpan{"s/1", 0, 90, inSegment("acme", nil)}, testSpan{"s/3<2", 20, 80, plainCall}
	middle := testSpan{"s/2<1", 10, 85, nil}
	for name, c := range map[string]struct {
		resource attrMap
		requests [][]testSpan
		want     string
	}{
		"own attribute":          {shop, [][]testSpan{{{"s/1", 0, 9, inSegment(" acme  eu ", plainCall)}}}, "acme eu"},
		"integer":                {shop, [][]testSpan{{{"s/1", 0, 9, inSegment(9007199254740993, plainCall)}}}, "9007199254740993"},
		"too long":               {shop, [][]testSpan{{{"s/1", 0, 9, inSegment(strings.Repeat("é", 70), plainCall)}}}, strings.Repeat("é", 64)},
		"resource":               {inSegment("eu", shop), [][]testSpan{{{"s/1", 0, 9, plainCall}}}, "eu"},
		"ancestor":               {shop, [][]testSpan{{call, middle, root}}, "acme"},
		"ancestor over resource": {inSegment("eu", shop), [][]testSpan{{call, middle, root}}, "acme"},
		"nearest ancestor":       {shop, [][]testSpan{{call, {"s/2<1", 10, 85, inSegment("near", nil)}, root}}, "near"},
		"after its ancestors":    {shop, [][]testSpan{{root}, {middle}, {call}}, "acme"},
		"not from a sibling":     {shop, [][]testSpan{{call, {"s/2", 0, 90, nil}, {"s/4<2", 1, 2, inSegment("acme", nil)}}}, ""},
	} {
		for _, chats := range []bool{false, true} {
			t.Run(name+", chats="+strconv.FormatBool(chats), func(t *testing.T) {
				require.Equal(t, "llm.called="+c.want, segmentsOf(t, chats, c.resource, c.requests...))
			})
		}
	}
	t.Run("cycle of parents", func(t *testing.T) {
		cycle := []testSpan{{"s/3<2", 20, 80, inSegment("acme", plainCall)}, {"s/2<3", 0, 90, nil}}
		require.Equal(t, "llm.called=acme", segmentsOf(t, false, shop, cycle))
	})
	t.Run("before its ancestors, chats=true", func(t *testing.T) {
		require.Equal(t, "llm.called=acme", segmentsOf(t, true, shop, []testSpan{call}, []testSpan{middle}, []testSpan{root}))
	})
}

func TestAllEventsOfATurnGetTheSegment(t *testing.T) {
	conversation := attrMap{"gen_ai.conversation.id": "c"}
	root, named := testSpan{"s/1", 0, 90, conversation}, testSpan{"s/1", 0, 90, inSegment("acme", conversation)}
	call, sibling := testSpan{"s/2<1", 20, 80, plainCall}, testSpan{"s/3<1", 1, 2, inSegment("acme", nil)}
	around, inner := testSpan{"s/0", 0, 95, inSegment("acme", nil)}, testSpan{"s/1<0", 0, 90, conversation}
	rating := testSpan{"s/9", 200, 201, attrMap{
		"trace": "later", "about": "/1", "gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 4,
		"gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 5,
	}}
	const turn = "message.user=acme llm.called=acme message.bot=acme"
	for name, c := range map[string]struct {
		resource attrMap
		requests [][]testSpan
		want     string
	}{
		"span of the turn":       {shop, [][]testSpan{{call, named}}, turn},
		"call arrives first":     {shop, [][]testSpan{{call}, {named}}, turn},
		"call arrives late":      {shop, [][]testSpan{{sibling, root}, {call}}, "message.user=acme message.bot=acme llm.called=acme"},
		"other span of the turn": {inSegment("eu", shop), [][]testSpan{{call, sibling, root}}, turn},
		"enclosing span":         {shop, [][]testSpan{{call, inner, around}}, turn},
		"earlier enclosing span": {shop, [][]testSpan{{around}, {call, inner}}, turn},
		"resource":               {inSegment("acme", shop), [][]testSpan{{call, root}}, turn},
		"later rating":           {shop, [][]testSpan{{call, named}, {rating}}, turn + " csat.submitted=acme"},
		"outermost span decides": {shop, [][]testSpan{{{"s/3<1", 1, 2, inSegment("other", nil)}, call, named}}, turn},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, segmentsOf(t, true, c.resource, c.requests...)) })
	}
}

// After a restart, the receiver replays the stored spans without translating them.
func TestReplayedTurnsKeepTheirSegment(t *testing.T) {
	chats := turns.NewAssembler()
	turn := testSpan{"s/1", 0, 9, inSegment("acme", attrMap{"gen_ai.conversation.id": "c"})}
	chats.Add(repack(t, (&pipeline{}).spans(shop, turn)), span.Path{}, 0)
	completed := chats.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(nil))
	completed.Deduplicate(&dedup.Deduplicator{})
	require.Equal(t, "acme", completed.Exchanges[0].EventSegment())
}

func TestOwnSegmentAttributeSurvivesStorage(t *testing.T) {
	d := span.NewDecoder(span.AttributeNames{Segment: []string{"app.tenant", "metadata.plan"}})
	for name, c := range map[string]struct {
		resource string
		attrs    []string
		want     [2]string
	}{
		"span":                      {"", []string{"bot.segment", "x", "app.tenant", "acme"}, [2]string{"acme", "app.tenant"}},
		"member of JSON":            {"", []string{"metadata", `{"plan": 7}`}, [2]string{"7", "metadata.plan"}},
		"resource over bot.segment": {spantest.JSONAttributes("app.tenant", "acme"), []string{"bot.segment", "x"}, [2]string{"acme", "app.tenant"}},
		"absent":                    {"", []string{"bot.segment", "x"}, [2]string{"x", "bot.segment"}},
	} {
		t.Run(name, func(t *testing.T) {
			request := spantest.JSONRequest(c.resource, "app", spantest.JSONAttributes(append(c.attrs, "gen_ai.operation.name", "chat")...))
			var spans []*span.Span
			require.NoError(t, d.ReadSaved(request, func(decoded []*span.Span) { spans = repack(t, decoded) }))
			value, attribute := spans[0].Segment()
			require.Equal(t, c.want, [2]string{value, attribute})
			var r pipeline
			r.translator().Translate(spans, &r.memory, dedup.AlreadyStored)
			require.Contains(t, string(r.payloads[0]), `"segment":"`+c.want[0]+`"`)
		})
	}
}

func TestSegmentChangesNothingElseInTheEvents(t *testing.T) {
	events := func(attrs attrMap) []string {
		return chatEvents(repack(t, (&pipeline{}).spans(shop, testSpan{"s/2<1", 20, 80, plainCall}, testSpan{"s/1", 0, 90, attrs})))
	}
	conversation := attrMap{"gen_ai.conversation.id": "c"}
	with := events(inSegment("acme", conversation))
	require.Len(t, with, 3)
	for i := range with {
		with[i] = strings.Replace(with[i], `,"segment":"acme"`, "", 1)
	}
	require.Equal(t, events(conversation), with)
}

package diagnostics

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

type trial = func(*simulation)

func sends(resource string, roots ...testSpan) trial {
	return func(s *simulation) { s.send(resource, roots...) }
}

func hasTurns(summaries ...turns.Summary) trial {
	return func(s *simulation) { s.sendTurns(summaries...) }
}

func times[T any](n int, values ...T) []T { return slices.Repeat(values, n) }

// warningCase is a mistake that must cause exactly one warning until it is fixed.
type warningCase struct {
	mistake trial
	want    string // a pattern for the warning, including its remedy
	fix     trial
}

func (c warningCase) run(t *testing.T) (log string) {
	t.Helper()
	s := newSimulation(t)
	c.mistake(s)
	s.wait(warningDeadline)
	require.Len(t, s.warnings(), 1)
	require.Regexp(t, c.want, s.warnings()[0])

	c.fix(s)
	s.wait(warningDeadline)
	require.Empty(t, s.warnings())
	return s.log.String()
}

func requireNoWarning(t *testing.T, run trial) {
	t.Helper()
	s := newSimulation(t)
	run(s)
	s.wait(2 * time.Minute)
	require.Empty(t, s.log.String())
	require.Empty(t, s.warnings())
	require.NotEmpty(t, s.published)
}

func TestEachMistakeCausesOneWarningUntilItIsFixed(t *testing.T) {
	const toneRange = " gen_ai.evaluation.score.max=5"
	const tone = "gen_ai.evaluation.name=tone gen_ai.evaluation.score.label=ok gen_ai.evaluation.score.value="
	good := sends(shopChats, turn("other", "u", call))
	goodTurn := turns.Summary{Asked: true, Answered: true, HasCalls: true}
	for name, c := range map[string]warningCase{
		"no name": {sends("", call), "has no name.*OTEL_SERVICE_NAME.*/BOT/CHANNEL", sends(shop, call)},
		"unknown spans": {sends(shop, times(5, parent("", testSpan{}))...), `no spans for LLM calls.*\(instrumentations: library\).*tested package`,
			sends(shop, call)},
		"agent without calls": {sends(shop, agent()), "no spans for LLM calls", sends(shop, agent(call))},
		"no tokens":           {sends(shop, callNoTokens), `without token counts.*\(models: m\).*include_usage`, sends(shop, call)},
		"unknown scale": {sends(shop, parent("", testSpan{attributes: tone + "4"}, testSpan{attributes: tone + "4" + toneRange})),
			`unknown scale.*\(names: tone\).*gen_ai.evaluation.score.max`, sends(shop, testSpan{attributes: tone + "4" + toneRange})},
		"no tokens in streamed calls": {sends(shop, times(3, parent("", callNoTokens, call, call))...), "without token counts",
			sends(shop, parent("", call, call, call))},
		"chats not enabled": {sends(shop, turn("c", "u", call)),
			`not enabled chat metrics.*conversation.id.*/BOT/CHANNEL.*--receive.chats\. `, good},
		"conversation only on the request": {
			sends(shop, testSpan{attributes: "http.request.method=POST session.id=c", kind: serverKind, children: []testSpan{call}}),
			`not enabled chat metrics.*attributes: session.id`, good},
		"chats not wanted": {sends(shop, turn("c", "u", call)), "bot.chats=false", sends(shop+" bot.chats=false", turn("c", "u", call))},
		"no conversation":  {sends(shopChats, parent("", call, tool("transfer_to_human"))), "belong to no turn.*span around each turn", good},
		"unread conversation": {sends(shopChats, parent("app.dialog_id=1 app.visitor_id=2", call)),
			`looks like a conversation ID \(attributes: app.dialog_id\).*--receive.chats.conversation-attribute`, good},
		"no user": {sends(shopChats, times(2, turn("c", "", call))...), "sends no user ID", good},
		"unread user": {sends(shopChats, times(2, parent("session.id=c app.visitor_id=2", call))...),
			`looks like a user ID \(attributes: app.visitor_id\).*--receive.chats.user-attribute`, good},
		"shared conversation": {sends(shopChats, turn("flow", "a", call), turn("flow", "b", call), turn("flow", "a", call)),
			"same conversation ID for all turns", good},
		"turns without calls": {sends(shopChats, times(2, turn("c", "u", tool("search")))...), "no spans for LLM calls", good},
		"unlisted handover tool": {sends(shopChats, turn("c", "u", call, tool("escalateCase"))),
			`\(tools: escalateCase\).*--receive.chats.human-tool`, sends(shopChats, turn("c", "u", call, tool("transfer_to_human")))},
		"stray handover": {sends(shopChats, turn("c", "u", call), tool("transfer_to_human")), "handover tool outside any turn",
			sends(shopChats, turn("c", "u", call, tool("transfer_to_human")))},
		"marked WebSocket": {sends(shopChats, testSpan{attributes: "http.response.status_code=101 gen_ai.conversation.id=c user.id=u",
			kind: serverKind, children: []testSpan{call, call}}), "whole WebSocket", good},
		"missing parent": {sends(shopChats, times(2, withheld(parent("", turn("c", "u", call))))...), "10 to 30 minutes late", good},
		"connection": {hasTurns(turns.Summary{Asked: true, HasCalls: true, Connection: true, SeveralMessages: true}), "whole WebSocket",
			hasTurns(goodTurn)},
		"several messages": {hasTurns(turns.Summary{Asked: true, HasCalls: true, SeveralMessages: true}), "several user messages", hasTurns(goodTurn)},
		"only answers":     {hasTurns(times(3, turns.Summary{Answered: true, HasCalls: true})...), "answers but no user messages", hasTurns(goodTurn)},
	} {
		t.Run(name, func(t *testing.T) {
			log := c.run(t)
			require.Equal(t, 1, strings.Count(log, "\n"), log)
		})
	}
}

func TestCorrectSetupsNeverGetAWarning(t *testing.T) {
	healthCheck := testSpan{attributes: "http.request.method=GET", kind: serverKind, children: []testSpan{{}}}
	slowTurn := func(resource string, first testSpan, d time.Duration) trial {
		return func(s *simulation) {
			trace, root := s.newID(16), s.newID(8)
			s.sendInTrace(resource, trace, root, s.newID(8), first)
			s.wait(d)
			s.sendInTrace(resource, trace, "", root, turn("c", "u", call))
		}
	}
	for name, run := range map[string]trial{
		"only LLM calls":        sends(shop, call, agent(call, tool("escalate"))),
		"idle":                  sends(shopChats, append(times(30, healthCheck), testSpan{kind: clientKind})...),
		"slow first call":       slowTurn(shop+" bot.chats=false", testSpan{}, 50*time.Second),
		"slow first turn":       slowTurn(shopChats, tool("search"), 4*time.Minute),
		"one long conversation": sends(shopChats, times(60, turn("c", "u", call))...),
		"login during a chat":   sends(shopChats, turn("c", "", call), turn("c", "u", call), turn("c", "u", call)),
		"group chat among others": sends(shopChats,
			append([]testSpan{turn("c", "u", call)}, times(5, turn("g", "a", call), turn("g", "b", call))...)...),
		"embeddings":                sends(shopChats, testSpan{attributes: "gen_ai.operation.name=embeddings gen_ai.request.model=e"}),
		"failed calls":              sends(shop, times(3, testSpan{attributes: chatCall, failed: true})...),
		"interrupted calls":         sends(shop, testSpan{attributes: chatCall + " error.type=GraphInterrupt"}),
		"rare call without tokens":  sends(shop, times(3, call, call, call, call, call, call, callNoTokens)...),
		"agent that fails at once":  sends(shop, testSpan{attributes: agent().attributes, failed: true}),
		"canned first reply":        sends(shopChats, turn("c", "u", tool("greet")), turn("c", "u", call)),
		"background job":            sends(shopChats, append([]testSpan{turn("c", "u", call)}, times(70, call)...)...),
		"unread ID next to read ID": sends(shopChats, parent("session.id=c user.id=u app.thread_id=1 app.customer_id=2", call)),
		"browser session":           sends(shop, call, testSpan{attributes: "http.request.method=POST session.id=s", kind: serverKind}),
		"second escalation tool": sends(shopChats,
			turn("c", "u", call, tool("transfer_to_human")), turn("c", "u", call, tool("escalate_bug"))),
		"greeting": hasTurns(turns.Summary{Answered: true, HasCalls: true}, turns.Summary{Asked: true, Answered: true, HasCalls: true}),
		"chats as events": func(s *simulation) {
			s.ChatEvent("shop")
			s.board.AddChatEvent("shop")
			s.send(shop, turn("c", "u", call))
		},
		"calls in a gateway": func(s *simulation) {
			trace, root := s.newID(16), s.newID(8)
			s.sendInTrace("service.name=frontend", trace, "", root, testSpan{})
			s.sendInTrace(shop, trace, root, s.newID(8), agent())
			s.wait(5 * time.Second)
			s.sendInTrace("service.name=gateway", trace, root, s.newID(8), call)
		},
	} {
		t.Run(name, func(t *testing.T) { requireNoWarning(t, run) })
	}
}

func TestAnonymousUsersInOneConversationAreReported(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats, times(sharedByAnonymous, turn("flow", "", call))...)
	s.wait(warningDeadline)
	require.Contains(t, s.report(), "same conversation ID for all turns")
}

func TestSingleWaitingTraceIsMentionedAtOnceAndCausesAWarningLater(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats, withheld(parent("", turn("c", "u", call))))
	s.wait(warningDeadline)
	require.Regexp(t, "Pending: spans in 1 trace wait for their parent span.*10 to 30 minutes", s.report())
	require.Empty(t, s.warnings())
	s.wait(5 * time.Minute)
	require.Len(t, s.warnings(), 1)
}

func TestReportShowsTotalsAttributesAndUnavailableKPIs(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats+" service.version=2", turn("secret-chat-1", "secret-user", call, tool("transfer_to_human")),
		turn("secret-chat-1", "secret-user", call), turn("secret-chat-2", "secret-user", call))
	s.wait(warningDeadline)
	require.Equal(t, `Traces of service shop:
  Found: 2 chats, 1 user, 3 user messages, 3 bot messages, 1 handover, 3 LLM calls (300 input and 60 output tokens), 1 tool call in 7 spans.
  Attributes: conversation from gen_ai.conversation.id, user from user.id, version from service.version.
  Unavailable: feedback and satisfaction, because no rating was found.
  Unavailable: cost, because no LLM call reports a cost, and no price list has provided one.`, s.report())
	require.NotContains(t, fmt.Sprint(s.published), "secret")
}

// A load balancer may send the agent's span to one receiver and the call's span to another.
func TestEvidenceOfSeveralReceiversIsMerged(t *testing.T) {
	first, second := newSimulation(t), newSimulation(t)
	second.board = first.board
	second.send(shop, call)
	second.wait(warningDeadline)
	first.send(shop, agent(), agent())
	first.wait(warningDeadline)
	require.Empty(t, first.warnings())
	require.Contains(t, first.report(), "1 LLM call (100 input and 20 output tokens), 0 tool calls in 3 spans")
}

func TestSilentServiceCausesNoSummariesAndIsForgotten(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats, turn("c", "", call))
	s.wait(slowSettleTime + warningDeadline)
	before := len(s.published)
	s.wait(time.Hour)
	require.Len(t, s.published, before)
	s.now = s.now.Add(tracesummary.Retention)
	s.wait(time.Second)
	require.Empty(t, s.services)
	require.Empty(t, s.board.Reports(s.now))
}

func TestBusyServiceCausesOneSummaryPerMinute(t *testing.T) {
	s := newSimulation(t)
	s.send(shop, times(trialSummaries+1, call)...)
	before := len(s.published)
	s.send(shop, times(200, call)...) // ten minutes
	require.Len(t, s.published, before+10)

	s.send(shop, turn("c", "u", call))
	s.wait(warningDeadline)
	require.Len(t, s.warnings(), 1, "a new warning does not wait for the next minute")
}

func TestFailedSummaryIsRetriedWithBackoff(t *testing.T) {
	s := newSimulation(t)
	s.publishErr = errors.New("no stream")
	s.send(shop, callNoTokens)
	s.wait(time.Minute)
	require.Equal(t, promptRetries, s.attempts)
	require.Contains(t, s.log.String(), "without token counts")
	s.publishErr = nil
	s.wait(time.Minute)
	require.Len(t, s.warnings(), 1)
}

func TestServicesAndSummariesAreLimited(t *testing.T) {
	s := newSimulation(t)
	for i := range tracesummary.MaxServices + 1 {
		s.sendInTrace(fmt.Sprint("service.name=s", i), s.newID(16), "", s.newID(8), call)
	}
	s.wait(time.Second)
	require.Len(t, s.services, tracesummary.MaxServices)
	require.Len(t, s.published, maxPerFlush)
	s.wait(tracesummary.MaxServices / maxPerFlush * time.Second)
	require.Len(t, s.board.Reports(s.now), tracesummary.MaxServices)
}

func TestManyChatsAreCountedAsALowerBound(t *testing.T) {
	s := newSimulation(t)
	for i := range maxDistinct + 10 {
		s.Translated(&traces.Outcome{Turns: []turns.Summary{{Service: "shop", Conversation: fmt.Sprint(i), User: fmt.Sprint(i % 2)}}})
	}
	require.Contains(t, s.Reports()[0].Found(), "at least 1000 chats and 2 users")
}

func TestToolNamesThatSuggestAHandover(t *testing.T) {
	for want, names := range map[bool]string{
		true: "escalate escalateTicket Support-escalation connect_with_operator callHuman handoff crm.hand_over_chat human_takeover " +
			"speak_to_representative request_live_agent",
		false: "search transfer_to_billing handoff_to_triage human_resources_lookup get_mobile_operator request_human_approval human " +
			"handle_refund delivery_status get_escalation_policy get_person",
	} {
		for name := range strings.FieldsSeq(names) {
			t.Run(name, func(t *testing.T) { require.Equal(t, want, suggestsHandover(name)) })
		}
	}
}

func TestReportExplainsUnrecognizedToolSpansUntilAToolCallIsCounted(t *testing.T) {
	s := newSimulation(t)
	s.send(shopChats, turn("c", "", call, testSpan{attributes: "tool.name=search"}))
	s.wait(warningDeadline)
	require.Contains(t, s.report(), "Found: 1 chat, no user IDs, 1 user message")
	require.Contains(t, s.report(), "tool calls, because the spans that name a tool in tool.name are not marked as tool calls")

	s.send(shopChats, turn("c", "", call, tool("search")))
	s.wait(warningDeadline)
	require.NotContains(t, s.report(), "tool calls, because")
}

func TestFailureSettlesAfterItsOwnDelayHoweverLongTheCheckHasPassed(t *testing.T) {
	s := newSimulation(t)
	shop := s.service("shop", s.now)
	isSettledAfter := func(d time.Duration) bool {
		s.settle(shop, s.now.Add(d))
		return shop.snapshot().Evidence[tracesummary.NoCalls].Settled
	}
	shop.record(tracesummary.NoCalls, false, s.now)
	require.False(t, isSettledAfter(time.Hour))

	shop.record(tracesummary.NoCalls, true, s.now.Add(time.Hour))
	shop.record(tracesummary.NoCalls, true, s.now.Add(time.Hour+time.Second))
	shop.changed = false
	require.False(t, isSettledAfter(time.Hour+7*time.Second-1))
	require.False(t, shop.changed)
	require.True(t, isSettledAfter(time.Hour+7*time.Second))
	require.True(t, shop.changed)
}

package why

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// quietTime is the idleTimeout of most questions about whole chats.
const quietTime = 10 * time.Minute

var (
	abandonmentRate = chats.KPIOf("chats", "Abandonment rate")
	handoverRate    = chats.KPIOf("handover", "Chat handover rate")
)

// questions covers every KPI that an alert, a report or a verdict can call worse. A question without names is found by the name of an
// item of its measure.
var questions = []Question{
	{
		names: []string{"BotChatsAbandoned", "Abandonment rate"}, Cases: "chats", predicate: "were abandoned",
		measure: abandonmentRate, idleTimeout: quietTime, perTurn: true, abandonment: true,
	},
	{
		names: []string{"BotSilent"}, Cases: "chats", predicate: "ended without a reply or with a fallback",
		measure: abandonmentRate, idleTimeout: 3 * time.Minute, perTurn: true, abandonment: true,
	},
	{
		names: []string{"BotHandoverRateHigh", "Chat handover rate"}, Cases: "chats", predicate: "had a handover",
		measure: handoverRate, finalAt: requestOrStart, needs: "handover requests",
	},
	{
		names: []string{"Containment rate"}, Cases: "chats", predicate: "were escalated to a human agent or abandoned",
		measure: chats.KPIOf("chats", "Containment rate"), idleTimeout: quietTime, abandonment: true,
	},
	{
		names: []string{"BotHandoverFell"}, Cases: "chats", measure: handoverRate, idleTimeout: quietTime, needs: "handover requests",
		fixed: []criterion{{"had no handover request", func(requests float32) bool { return requests == 0 }}},
		// Do not blame agents, models or tools. Chats without a handover last longer, so they naturally involve more of them.
		lastDimension: chats.Topic,
	},
	{
		names: []string{"BotHandoverUnanswered", "Missed handover rate"},
		Cases: "handover requests", predicate: "were never accepted by a human agent",
		measure: chats.KPIOf("handover", "Missed handover rate"), idleTimeout: time.Hour, ServiceDesk: true,
	},
	{
		names: []string{"BotHandoverWaitLong", "Average handover wait time"},
		Cases: "accepted handover requests", predicate: "had a wait time of LIMIT",
		measure: chats.KPIOf("handover", "Average handover wait time"), ServiceDesk: true,
	},
	{
		names: []string{"BotFallbackRateHigh", "Fallback rate"}, Cases: "bot messages", predicate: "were fallbacks",
		measure: chats.KPIOf("chats", "Fallback rate"), perTurn: true, needs: Fallbacks,
	},
	{
		names: []string{"BotAnswersSlow", "Average bot response time", "Slow reply rate"}, Cases: "bot responses", predicate: "took LIMIT",
		measure: chats.KPIOf("chats", "Average bot response time"), perTurn: true, needs: "response times",
	},
	{
		names: []string{"BotNegativeFeedbackHigh", "Positive feedback rate"}, Cases: "feedback ratings", predicate: "were negative",
		measure: chats.KPIOf("feedback", "Positive feedback rate"), perTurn: true, ratings: true,
	},
	{
		names: []string{"BotCSATLow", "BotCSATDropped", "Satisfaction rate", "CSAT score"}, Cases: "CSAT ratings",
		measure: chats.KPIOf("satisfaction", "CSAT score"), ratings: true, surveys: true,
		fixed: []criterion{
			{"were 3 or lower on the 5-point scale", func(score float32) bool { return score <= 3 }},
			{"were 4 or lower on the 5-point scale", func(score float32) bool { return score <= 4 }},
			{"were 1 on the 5-point scale", func(score float32) bool { return score <= 1 }},
		},
	},
	{
		names: []string{"BotModelErrorsHigh", "LLM error rate"}, Cases: "LLM calls", predicate: "failed",
		measure: chats.KPIOf("llm", "LLM error rate"), perTurn: true, calls: true,
	},
	{
		names: []string{"BotToolErrorsHigh", "Tool error rate"}, Cases: "tool calls", predicate: "failed",
		measure: chats.KPIOf("tools", "Tool error rate"), perTurn: true, calls: true,
	},
	{
		names: []string{"BotSegmentUnhealthy"}, Cases: "chats", predicate: "were abandoned", KPI: "Abandonment rate",
		measure: abandonmentRate, idleTimeout: quietTime, perTurn: true, abandonment: true, AboutSegment: true,
		second: &Question{
			names: []string{"BotSegmentUnhealthy"}, Cases: "chats", predicate: "were escalated to a human agent", KPI: "Chat handover rate",
			measure: chats.EscalationRate, idleTimeout: quietTime, AboutSegment: true,
		},
	},
	{
		names: []string{"BotCSATResponseCollapsed", "Survey response rate"}, Cases: "surveys", predicate: "got no answer",
		measure: chats.KPIOf("satisfaction", "Survey response rate"), perChat: true, idleTimeout: quietTime, ratings: true,
	},
	{
		names: []string{"BotBlocksAboveLastWeek", "Guardrail block rate"}, Cases: "guardrail checks", predicate: "blocked a message",
		measure: chats.KPIOf("quality", "Guardrail block rate"), perTurn: true,
	},
	{
		names: []string{"Guardrail flag rate"}, Cases: "guardrail checks", predicate: "flagged a message",
		measure: chats.KPIOf("quality", "Guardrail flag rate"), perTurn: true,
	},
	{
		names: []string{"Run success rate"}, Cases: "agent runs", predicate: "did not succeed",
		measure: chats.KPIOf("agents", "Run success rate"), perTurn: true,
	},
	{
		names: []string{"Outreach reply rate"}, Cases: "proactive chats", predicate: "got no reply",
		measure: chats.KPIOf("chats", "Outreach reply rate"), idleTimeout: time.Hour, lastDimension: chats.Topic,
	},
	{
		names: []string{"BotEvaluationScoreDropped", "Score by evaluator"}, Cases: "evaluations", predicate: `had a score of LIMIT from "ITEM"`,
		measure: chats.ScoreByEvaluator, ratings: true,
	},
	{
		names: []string{"BotModelCostHigh", "Cost per chat"}, Cases: "chats", predicate: "cost LIMIT ITEM",
		measure: chats.CostPerChat, finalAt: chatStart,
	},
	{
		names: []string{"BotTrafficStopped", "Chats with a user message"}, Cases: "expected chats", predicate: "did not take place",
		measure: abandonmentRate, Traffic: true, lastDimension: chats.Segment,
	},
	aboutTotals(chats.TokensPerChat, "used LIMIT tokens"),
	aboutTotals(chats.BotMessagesPerChat, "had LIMIT bot messages"),
	aboutChats(chats.UnengagedRate, "had no user message"),
	aboutChats(chats.SingleMessageRate, "ended after one message"),
	aboutChats(chats.ChatsWithCost, "had no cost"),
	aboutChats(chats.ChatsWithFallback, "had no fallback"),
	aboutChats(chats.ChatsWithKind, "had no ITEM event"),
	aboutChats(chats.ChatsWithCustom, `the custom event "ITEM"`),
	aboutChats(chats.LabelShare, `the evaluation label "ITEM"`),
	{
		names: []string{chats.RepeatedRate.Name}, Cases: "user messages", predicate: "followed a message without a reply",
		measure: chats.RepeatedRate, perTurn: true,
	},
	{
		names: []string{chats.UnpricedRate.Name}, Cases: "LLM calls", predicate: "had no price",
		measure: chats.UnpricedRate, perTurn: true, calls: true,
	},
}

func chatStart(chat *chats.Record) int64 { return chat.StartedAt }

func requestOrStart(chat *chats.Record) int64 { return max(chat.RequestedAt, chat.StartedAt) }

// aboutTotals returns a question about an amount that can only grow during a chat.
func aboutTotals(m chats.Measure, predicate string) Question {
	return Question{names: []string{m.Name}, Cases: "chats", predicate: predicate, measure: m, perChat: true, finalAt: chatStart}
}

// aboutChats returns a question whose cases are whole chats.
func aboutChats(m chats.Measure, predicate string) Question {
	q := Question{Cases: "chats", predicate: predicate, measure: m, perChat: true, idleTimeout: quietTime}
	if m.HasItems() { // the item can be an event that arrives late
		q.ratings = true
	} else {
		q.names = []string{m.Name}
	}
	return q
}

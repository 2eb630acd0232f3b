package schema

import "github.com/bot-exporter/bot-exporter/collectors/event"

// examples holds one event of each kind. Together they form a chat in which a customer looks for a
// parcel, is unhappy with the bot's reply and talks to a human agent.
var examples = []event.Event{
	{Kind: event.ChatStarted, UserAgent: "Mozilla/5.0 (Android 16; Mobile; rv:145.0) Gecko/145.0 Firefox/145.0", Language: "en"},
	{Kind: event.MessageUser, Message: "m-1", Input: event.InputText},
	{Kind: event.GuardrailChecked, Guardrail: "prompt_injection", Side: event.InputSide, Verdict: event.Passed},
	{Kind: event.AgentTriggered, Agent: trackingAgent},
	{Kind: event.ToolCalled, Tool: "parcel_lookup", HasDuration: true, Duration: 320e6, Agent: trackingAgent},
	{Kind: event.LLMCalled, Provider: "openai", Model: "gpt-5-mini", Operation: event.OperationChat,
		Tokens:      event.Tokens{Input: 1820, Output: 214, CacheRead: 1536, Reasoning: 96},
		HasDuration: true, Duration: 1_732e6, HasFirstChunk: true, FirstChunk: 410e6, HasCost: true, Cost: 1_234_000, Currency: "USD",
		Agent: trackingAgent},
	{Kind: event.MessageBot, Message: "m-2", Reviewable: true, Agent: trackingAgent},
	{Kind: event.FeedbackGiven, Message: "m-2", Rating: event.Negative, Agent: trackingAgent},
	{Kind: event.AgentFinished, Agent: trackingAgent, Result: event.Failed},
	{Kind: event.ElementClicked, Element: event.QuickReply, Title: "Talk to a human", Target: event.TargetOther, Operator: true},
	{Kind: event.HandoverRequested, Cause: event.CauseOperatorButton, Via: event.ViaTakeover},
	{Kind: event.HandoverAccepted},
	{Kind: event.MessageOperator, Message: "m-3"},
	{Kind: event.Custom, Key: "parcel_found"},
	{Kind: event.CSATOffered},
	{Kind: event.CSATSubmitted, Score: 4, Scale: event.DefaultScale},
	{Kind: event.ChatEnded, Resolved: true},
	{Kind: event.EvaluationGiven, Evaluator: "grader", Label: "correct", HasGrade: true, Grade: 850e6},
}

var trackingAgent = event.Agent{ID: "parcel-tracking", Name: "Parcel tracking", Kind: event.KindWorkflow}

// example returns the example for kind k as a single-line structured event.
func example(k event.Kind) []byte {
	for i := range examples {
		e := examples[i]
		if e.Kind != k {
			continue
		}
		e.ID = "01K6Z3F8Q2-" + string(rune('a'+i))
		e.Source = "/bots/shop"
		e.HasTime = true
		e.Time = 1772442000e9 + int64(i)*8_250_000_000 // 2026-03-02 09:00 UTC, a Monday
		e.Bot = "shop"
		e.Channel = "web"
		e.Chat = "c-20260302-17"
		e.User = "u-4711"
		return e.AppendJSON(nil, "")
	}
	panic("BUG: no example of " + k.String())
}

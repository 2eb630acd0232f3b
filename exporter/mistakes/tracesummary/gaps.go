package tracesummary

// These are the numbers of failures from which a gap between two totals can cause a warning.
const (
	minUncountedTools    = 1 // it may be the only handover
	minCallsOutsideTurns = 2
	minToolLoops         = 2
	minTurnsWithoutCalls = 3 // the first turns of a correct bot may be a greeting and a canned reply
)

const (
	turnSpanRemedy = "create a span around each turn, including the first of a chat, set gen_ai.conversation.id on it, and end it " +
		"when the reply is complete"
	toolSpanRemedy = "create a span around each tool call, inside the span of the turn, and set gen_ai.operation.name=execute_tool " +
		"and gen_ai.tool.name on it"
	callSpanRemedy = "instrument the LLM client library with a tested package, such as opentelemetry-instrumentation-genai-openai in " +
		"Python, as in deploy/docs/how-to/send-traces.md#configure-an-opentelemetry-sdk"
	ignoredIDRemedy = "if such a request handles a user message, set gen_ai.conversation.id on it"
)

var (
	noCalls = Warning{
		Problem: "service has sent no spans for LLM calls",
		Remedy:  "if the bot uses an LLM, " + callSpanRemedy + ". If another service makes the calls, pass it the trace context",
	}
	requestsWithoutCalls = Warning{
		Problem: "service has requests with a session ID but no LLM calls, so they are not counted as turns",
		Remedy:  ignoredIDRemedy + ". If the bot uses an LLM, " + callSpanRemedy,
	}
	turnsWithoutCalls = Warning{
		Problem: "service has turns without LLM calls",
		Remedy: "make the calls while the span of the turn is the current span. If the calls are missing from the totals, " +
			callSpanRemedy + ". If the turns do other work instead, mark that work as a tool call. If the turns have failed, " +
			"the instrumentation may drop failed calls, so LLM errors may be missing",
	}
	turnsEndEarly = Warning{
		Problem: "service has turns whose span ends before the reply, so response times are too short and failed turns count as answered",
		Remedy: "if the reply is streamed, end the span after the last chunk, as in " +
			"deploy/docs/how-to/send-traces.md#create-a-span-around-each-turn",
	}
	callsInOtherService = Warning{
		Problem: "service passes its turns to another service, whose calls, tools and handovers are not counted for its chats",
		Remedy:  "add the same bot.id and bot.chats=true to OTEL_RESOURCE_ATTRIBUTES in both services, unless the other is only an LLM gateway",
	}
	callsOutsideTurns = Warning{
		Problem: "service has LLM calls that belong to no turn, so their chats and messages are not counted",
		Remedy:  turnSpanRemedy + ". If the calls answer no user message, set bot.chats=false on a span around them",
	}
	toolLoopsInCalls = Warning{
		Problem: "service runs tools inside LLM spans that cover several requests, so its LLM calls, tokens and cost can be too low",
		Remedy:  "turn off the LLM client's automatic function calling and run the tools yourself, or use client.chats with Google's SDK",
	}
	uncountedTools = Warning{
		Problem: "service has LLM calls that request tools without a span, so those tool calls and any handovers among them are not counted",
		Remedy: toolSpanRemedy + ". If you cannot, or the requests only produce structured output, let the instrumentation record " +
			"messages, for example with OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT=SPAN_ONLY",
	}
)

// gapBetweenCallsAndTurns returns one warning if the LLM calls and the turns of the service do not match.
func (r *Report) gapBetweenCallsAndTurns() (w Warning, ok bool) {
	inChats := r.ChatMode == ChatsEnabled
	outside := r.evidence(CallOutsideTurn)
	empty := r.evidence(TurnWithoutCalls)
	hasGap := outside.hasLargeGap(minCallsOutsideTurns) || empty.hasLargeGap(minTurnsWithoutCalls)

	switch {
	case r.needsNoLLM(), r.usesGateway():
		return Warning{}, false
	case inChats && hasGap && r.endsTurnsEarly():
		return turnsEndEarly, true
	case inChats && empty.hasLargeGap(minTurnsWithoutCalls):
		return r.explainTurnsWithoutCalls(), true
	case r.evidence(NoCalls).alwaysFails(1):
		return r.explainNoCalls(), true
	case inChats && outside.hasLargeGap(minCallsOutsideTurns):
		return r.explainCallsOutsideTurns(), true
	case inChats && r.evidence(LostCall).Failing() && empty.Failures != 0: // one recent turn is enough, because failures are rare
		return r.explainTurnsWithoutCalls(), true
	}
	return Warning{}, false
}

func (r *Report) explainCallsOutsideTurns() Warning {
	if r.hasOnlyUnreadIDs() {
		return unreadConversation.with("attributes", r.Names.UnreadConversation...)
	}
	return callsOutsideTurns.with("calls", r.Evidence[CallOutsideTurn].share())
}

// needsNoLLM reports whether the service seems to be a menu bot, because it has no LLM calls and almost always replies at once.
func (r *Report) needsNoLLM() bool { return !r.tracesHaveCalls() && r.repliesAtOnce() }

func (r *Report) repliesAtOnce() bool { return 4*r.Counts.InstantReplies > 3*r.Counts.BotMessages }

// endsTurnsEarly reports whether the LLM calls outside turns seem to produce the replies. Without spans for HTTP requests, nothing
// links a call to its turn, so the totals must show it.
func (r *Report) endsTurnsEarly() bool {
	totalsMatch := r.repliesAtOnce() && 2*r.Counts.CallsOutsideTurns >= r.Counts.InstantReplies
	return totalsMatch || r.evidence(CallAfterTurn).hasLargeGap(minCallsOutsideTurns)
}

// usesGateway reports whether the service has its own turns and tools, and leaves only the LLM calls to another service.
func (r *Report) usesGateway() bool {
	c := r.Counts
	return c.Chats > 0 && c.ToolCalls > 0 && c.Calls == 0 && r.tracesHaveCalls()
}

// tracesHaveCalls reports whether this service or another has sent LLM calls in the service's traces.
func (r *Report) tracesHaveCalls() bool { return r.Evidence[NoCalls].LastPass != 0 }

func (r *Report) explainTurnsWithoutCalls() Warning {
	switch {
	case r.Counts.Calls > 0:
		return turnsWithoutCalls.with("turns", r.Evidence[TurnWithoutCalls].share())
	case r.tracesHaveCalls():
		return callsInOtherService
	}
	return r.explainNoCalls()
}

func (r *Report) explainNoCalls() Warning {
	switch {
	case r.Counts.Chats == 0 && len(r.Names.IgnoredID) > 0:
		return requestsWithoutCalls.with("attributes", r.Names.IgnoredID...)
	case r.hasOnlyUnreadIDs():
		return unreadConversation.with("attributes", r.Names.UnreadConversation...)
	}
	return noCalls.with("instrumentations", r.Names.Instrumentations...)
}

// hasOnlyUnreadIDs reports whether the service has no chats, although an attribute looks like a conversation ID.
func (r *Report) hasOnlyUnreadIDs() bool {
	return r.ChatMode == ChatsEnabled && r.Counts.Chats == 0 && len(r.Names.UnreadConversation) > 0
}

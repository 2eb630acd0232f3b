package tracesummary

import (
	"fmt"
	"strings"
)

// Warning describes a mistake in the instrumentation of a service. Problem and Remedy are constant texts without a final period.
type Warning struct {
	Problem, Remedy string
	// Label says what Value is, such as "attributes". Both are empty if the warning has no details.
	Label, Value string
}

// String returns the problem, its details and the remedy.
func (w Warning) String() string {
	if w.Value == "" {
		return w.Problem + "; " + w.Remedy
	}
	return fmt.Sprintf("%s (%s: %s); %s", w.Problem, w.Label, w.Value, w.Remedy)
}

func (w Warning) with(label string, values ...string) Warning {
	if len(values) > 0 {
		w.Label = label
		w.Value = strings.Join(values, " ")
	}
	return w
}

var (
	unnamedService = Warning{
		Problem: "service has no name, so it may be counted as the same bot as other unnamed services",
		Remedy:  "set OTEL_SERVICE_NAME, or send to the path /BOT/CHANNEL/v1/traces if the sender ignores that variable",
	}
	sampledTraces = Warning{
		Problem: "service appears to sample its traces, so its metrics are too low",
		Remedy: "set OTEL_TRACES_SAMPLER=always_on, or management.tracing.sampling.probability=1 for Spring Boot, and remove any " +
			"sampler from the Collector's pipeline for the receiver",
	}
	callsWithoutTokens = Warning{
		Problem: "service reports successful LLM calls without token counts, so their tokens and cost are missing",
		Remedy: "if the calls are streamed from an OpenAI-compatible API, enable include_usage in stream_options; otherwise, " +
			"set gen_ai.usage.input_tokens and gen_ai.usage.output_tokens on their spans",
	}
	unknownScale = Warning{
		Problem: "service sends scores on an unknown scale, so the receiver has to guess the scale",
		Remedy: "send gen_ai.evaluation.score.min and gen_ai.evaluation.score.max with each score. For OpenInference, append .min and " +
			".max to the name of the score's attribute. For Logfire, pass them in extra, and for Langfuse, in the score's metadata",
	}
	chatsNotEnabled = Warning{
		Problem: "service sends conversation IDs but has not enabled chat metrics, so no chats are counted",
		Remedy: "add bot.chats=true to OTEL_RESOURCE_ATTRIBUTES. If the sender ignores that variable or OTEL_SERVICE_NAME, send to the " +
			"path /BOT/CHANNEL/v1/traces and name the bot in --receive.chats. If the bot sends its chats as events or needs no " +
			"chat metrics, set bot.chats=false",
	}
	unreadConversation = Warning{
		Problem: "service sends no known conversation attribute, but has another attribute that looks like a conversation ID",
		Remedy: "if the attribute identifies the conversation, name it in --receive.chats.conversation-attribute; otherwise, " +
			turnSpanRemedy,
	}
	noUser = Warning{
		Problem: "service sends no user ID, so every chat is counted as a new user and there are no returning users",
		Remedy:  "create a span around each turn, and set user.id and gen_ai.conversation.id on it",
	}
	unreadUser = Warning{
		Problem: "service sends no known user attribute, but has another attribute that looks like a user ID",
		Remedy:  "if the attribute identifies the user, name it in --receive.chats.user-attribute; otherwise, " + noUser.Remedy,
	}
	sharedConversation = Warning{
		Problem: "service sends the same conversation ID for all turns, so all users share one chat",
		Remedy: "send a different ID for each conversation, for example as session_id in each request to Langflow, or name a better " +
			"attribute in --receive.chats.conversation-attribute",
	}
	connectionTurn = Warning{
		Problem: "service has turns that span a whole WebSocket or other connection, so each connection counts as one message",
		Remedy:  "start a span for each user message, and set the conversation ID on that span instead of the connection's span",
	}
	severalMessages = Warning{
		Problem: "service has turns that contain several user messages, so too few messages are counted and response times are too long",
		Remedy:  "start a span for each user message, and set the conversation ID on that span instead of a span around the whole chat",
	}
	answersWithoutMessages = Warning{
		Problem: "service has answers but no user messages, so its chats never start",
		Remedy:  "start a span for each user message, and set gen_ai.conversation.id on it",
	}
	strayHandover = Warning{
		Problem: "service calls a handover tool outside any turn, so the handover is not counted and the chat looks contained",
		Remedy:  "run the tool while the span of the turn is the current span, and pass the trace context to any worker that runs it",
	}
	unlistedHandoverTool = Warning{
		Problem: "service calls a tool whose name suggests a handover, but which is not in the list of handover tools",
		Remedy:  "if the tool hands the chat over to a human agent, name it in --receive.chats.human-tool",
	}
	missingParent = Warning{
		Problem: "service sends spans whose parent span does not arrive, so they are counted 10 to 30 minutes late",
		Remedy: "end the span around each turn, export it to the same receiver, and check that no filter drops it. If one span covers a " +
			"whole session, start a new trace for each user message",
	}
)

// unknownService is the prefix of the service name that OpenTelemetry SDKs use by default.
const unknownService = "unknown_service"

func (r *Report) unnamed() bool { return strings.HasPrefix(r.Service, unknownService) }

// evidence returns the evidence of a check, or no evidence if it is too new or too old to support a warning.
func (r *Report) evidence(check Check) Evidence {
	if e := r.Evidence[check]; e.Settled && r.LastSeen-e.Last < Retention.Milliseconds() {
		return e
	}
	return Evidence{}
}

// sampledShare describes the share of its traces that the service sends, or returns "" if it seems to send all of them.
func (r *Report) sampledShare() string {
	stated := r.evidence(StatedSampling).oftenFails()
	switch {
	case stated && r.SamplingProbability > 0.5:
		return fmt.Sprintf("%.3g%%", 100*r.SamplingProbability)
	case stated:
		return fmt.Sprintf("one in %.0f", 1/r.SamplingProbability)
	case r.evidence(Sampling).Failing():
		return fmt.Sprintf("one in %d", r.SampledOneIn)
	}
	return ""
}

// minAnswersWithoutMessages allows for a canned reply and a greeting as the first turns of a correct bot.
const minAnswersWithoutMessages = 3

// warningList collects the warnings that apply.
type warningList []Warning

func (l *warningList) addIf(applies bool, w Warning) {
	if applies {
		*l = append(*l, w)
	}
}

// warnings returns the warnings that apply to the service.
func (r *Report) warnings() []Warning {
	var list warningList
	list.addIf(r.unnamed(), unnamedService)
	list.addIf(r.sampledShare() != "", sampledTraces.with("sends", r.sampledShare()))
	if gap, ok := r.gapBetweenCallsAndTurns(); ok {
		list = append(list, gap)
	}
	list.addIf(r.evidence(CallWithoutTokens).oftenFails(), callsWithoutTokens.with("models", r.Names.ModelsNoTokens...))
	list.addIf(r.evidence(ToolLoopInCall).hasLargeGap(minToolLoops), toolLoopsInCalls)
	list.addIf(r.evidence(UnknownScale).Failing(), unknownScale.with("names", r.Names.UnknownScale...))
	list.addIf(r.evidence(ChatsNotEnabled).oftenFails() && !r.sendsChatEvents, chatsNotEnabled.with("attributes", r.Names.Conversation...))
	if r.ChatMode != ChatsEnabled {
		return list
	}

	tools := r.evidence(UncountedTool)
	list.addIf(tools.hasLargeGap(minUncountedTools), uncountedTools.with("requests", tools.share()))
	if unread := r.Names.UnreadUser; r.evidence(NoUser).alwaysFails(1) {
		list.addIf(len(unread) == 0, noUser)
		list.addIf(len(unread) > 0, unreadUser.with("attributes", unread...))
	}
	list.addIf(r.evidence(SharedConversation).Failing(), sharedConversation.with("attributes", r.Names.Conversation...))
	wholeConnections := r.evidence(ConnectionTurn).oftenFails()
	list.addIf(wholeConnections, connectionTurn)
	list.addIf(r.evidence(SeveralMessages).oftenFails() && !wholeConnections, severalMessages)
	list.addIf(r.evidence(AnswerWithoutMessage).alwaysFails(minAnswersWithoutMessages), answersWithoutMessages)
	list.addIf(r.evidence(StrayHandover).oftenFails(), strayHandover)
	list.addIf(r.evidence(UnlistedHandoverTool).alwaysFails(1), unlistedHandoverTool.with("tools", r.Names.UnlistedTools...))
	list.addIf(r.evidence(MissingParent).Failing(), missingParent)
	return list
}

package tracesummary

import (
	"fmt"
	"strings"
)

// Report presents the merged summaries of one service. Its texts have no final period. They contain names from spans, so callers must
// escape them.
type Report struct {
	Summary
	Warnings []Warning

	sendsChatEvents bool
}

func count(n uint64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// Found lists the totals.
func (r *Report) Found() string {
	c := r.Counts
	var parts []string
	if r.ChatMode == ChatsEnabled || c.Chats > 0 {
		users := count(c.Users, "user")
		if c.Users == 0 { // "0 users" would contradict the metrics, which count each such chat as a new user
			users = "no user IDs"
		}
		chats := count(c.Chats, "chat") + ", " + users
		if c.LowerBound {
			chats = "at least " + count(c.Chats, "chat") + " and " + users
		}
		parts = append(parts, chats, count(c.UserMessages, "user message"), count(c.BotMessages, "bot message"))
		if c.Handovers > 0 { // traces cannot show that there was no handover
			parts = append(parts, count(c.Handovers, "handover"))
		}
	}
	parts = append(parts, fmt.Sprintf("%s (%d input and %d output tokens)", count(c.Calls, "LLM call"), c.InputTokens, c.OutputTokens),
		count(c.ToolCalls, "tool call"))
	found := strings.Join(parts, ", ") + " in " + count(max(c.Spans, c.Translated), "span")
	if c.CallsOutsideTurns > 0 {
		found += "; " + count(c.CallsOutsideTurns, "LLM call") + " outside any turn"
	}
	if c.UncountedTools > 0 {
		found += "; " + count(c.UncountedTools, "tool request") + " without a tool call"
	}
	return found
}

// Attributes says which attributes supplied the conversation, the user, the version and, if there is one, the segment.
func (r *Report) Attributes() string {
	source := func(value string, names []string) string {
		if len(names) == 0 {
			return "no " + value
		}
		return value + " from " + strings.Join(names, " or ")
	}
	parts := []string{source("conversation", r.Names.Conversation), source("user", r.Names.User), source("version", r.Names.Version)}
	if len(r.Names.Segment) > 0 {
		parts = append(parts, source("segment", r.Names.Segment))
	}
	return strings.Join(parts, ", ")
}

// Pending describes the spans that are not counted yet, or returns "" if there are none. This is not a warning, because the spans of a
// slow turn also wait for their parent.
func (r *Report) Pending() string {
	switch {
	case r.Counts.Waiting > 0:
		return "spans in " + count(r.Counts.Waiting, "trace") + " wait for their parent span, which is normal while a turn is running. " +
			"If the parent does not arrive, they are counted after 10 to 30 minutes"
	case r.Counts.Translated == 0:
		return "the spans are in the span stream. If there are several receivers, only the exporter's status page and check --nats " +
			"show the results of all of them"
	}
	return ""
}

// Unavailable lists the KPIs for which the traces have provided no data, each with the reason.
func (r *Report) Unavailable() (list []string) {
	c := r.Counts
	if c.Translated == 0 {
		return nil
	}
	add := func(missing bool, text string) {
		if missing {
			list = append(list, text)
		}
	}
	const chats = "chats, users, messages and handovers, because "
	switch {
	case r.sendsChatEvents: // the events provide these KPIs
	case r.ChatMode == ChatsDisabled:
		add(true, chats+"the service sets bot.chats=false")
	case r.ChatMode != ChatsEnabled:
		add(true, chats+"chat metrics are not enabled with bot.chats=true or --receive.chats")
	case c.Chats == 0:
		add(true, chats+"no turn with a conversation ID was found")
	default:
		add(c.Users == 0, "unique and returning users, because no turn has a user ID")
		add(c.Handovers == 0, "handovers and containment, because "+r.reasonForNoHandovers())
		add(c.Ratings == 0, "feedback and satisfaction, because no rating was found")
	}
	add(len(r.Names.IgnoredID) > 0, "messages without an LLM call, because a request with only "+
		strings.Join(r.Names.IgnoredID, " or ")+" may be a page view; "+ignoredIDRemedy)
	switch {
	case r.needsNoLLM():
		add(true, "LLM calls, tokens and cost, because the turns have no LLM calls and are too short for them; if the bot uses an LLM, "+
			"end the span of each turn only when the reply is complete, and "+callSpanRemedy)
	case c.Calls == 0:
		add(true, "LLM calls, tokens and cost, because no span is an LLM call")
	case c.PricedCalls > 0:
		add(c.InputTokens+c.OutputTokens == 0, "tokens, because no LLM call has token counts")
	case c.InputTokens+c.OutputTokens == 0:
		add(true, "tokens and cost, because no LLM call has token counts")
	default:
		add(true, "cost, because no LLM call reports a cost, and no price list has provided one")
	}
	add(c.ToolCalls == 0, "tool calls, because "+r.reasonForNoToolCalls())
	add(len(r.Names.Version) == 0, "comparisons of bot versions, because no span has a version")
	return list
}

// CountsChats reports whether the bot's chats come only from its traces.
func (r *Report) CountsChats() bool { return r.ChatMode == ChatsEnabled && !r.sendsChatEvents }

func (r *Report) reasonForNoHandovers() string {
	switch {
	case r.Evidence[UncountedTool].Failures != 0:
		return "the model has requested tools without a span; " + toolSpanRemedy
	case r.Counts.ToolCalls == 0:
		return "no span names a tool; if the bot has tools, " + toolSpanRemedy
	}
	return "none of the tools in the turns is known as a handover tool; if the bot has such a tool, give it a span and name it in " +
		"--receive.chats.human-tool"
}

func (r *Report) reasonForNoToolCalls() string {
	if len(r.Names.UnrecognizedTool) == 0 {
		return "no span names a tool"
	}
	return "the spans that name a tool in " + strings.Join(r.Names.UnrecognizedTool, " or ") + " are not marked as tool calls; set " +
		"gen_ai.operation.name to execute_tool on the span of each tool call"
}

// Lines returns the report as plain text.
func (r *Report) Lines() []string {
	lines := []string{"Traces of service " + r.Service + ":", "  Found: " + r.Found() + ".", "  Attributes: " + r.Attributes() + "."}
	if text := r.Pending(); text != "" {
		lines = append(lines, "  Pending: "+text+".")
	}
	for _, text := range r.Unavailable() {
		lines = append(lines, "  Unavailable: "+text+".")
	}
	for _, w := range r.Warnings {
		lines = append(lines, "  Warning: "+w.String()+".")
	}
	return lines
}

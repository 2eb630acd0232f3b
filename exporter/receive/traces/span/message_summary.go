package span

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file summarizes the messages of an LLM call while its span is decoded. The summary consists
// of roles, a count and tool names. The content of the messages is never kept.

// Role is the author of a message.
type Role string

// These are the values of Role.
const (
	RoleUser      Role = "user"
	RoleAssistant Role = "assistant"
	RoleSystem    Role = "system"
	RoleTool      Role = "tool"
)

// roles maps the role names of providers and frameworks to roles.
var roles = map[string]Role{
	"user": RoleUser, "human": RoleUser,
	"assistant": RoleAssistant, "ai": RoleAssistant, "model": RoleAssistant, "tool-call": RoleAssistant,
	"system": RoleSystem, "developer": RoleSystem,
	"tool": RoleTool, "function": RoleTool, "tool-response": RoleTool,
}

// These attributes hold the summary in a decoded span.
const (
	lastRoleAttribute       = "bot.input.last_role"
	userMessagesAttribute   = "bot.input.user_messages"
	answeredToolsAttribute  = "bot.input.tools"     // the tools whose results end the input, one name per line
	requestedToolsAttribute = "bot.output.tools"    // the tools that the model requests, one name per line
	hasUserInput            = "bot.input.from_user" // a voice turn answers a message of the user
	wantsToolAttribute      = "bot.output.wants_tool"
	hasReplyAttribute       = "bot.output.has_text" // the span has recorded some text of the response
)

// maxToolNames limits how many tool names are kept for the input or the output of a call.
const maxToolNames = 16

// messagePart says which information about the messages an attribute contains.
type messagePart uint8

const (
	inputMessages  messagePart = iota + 1 // all input messages, in JSON
	outputMessages                        // the response, in JSON
	outputText                            // the text of the response
	inputRole                             // the role of one input message
	answeredCall                          // the ID of the tool request that one input message answers
	requestedTool                         // the name of one tool that the model requests
	finishReason
	userInput // the user's message in a voice turn
)

var messageAttributes = map[string]messagePart{
	"gen_ai.input.messages": inputMessages, "gen_ai.output.messages": outputMessages,
	"gen_ai.prompt": inputMessages, "gen_ai.completion": outputMessages,
	"ai.prompt.messages": inputMessages, "ai.response.toolCalls": outputMessages, "ai.response.text": outputText,
	"langfuse.observation.input": inputMessages, "langfuse.observation.output": outputMessages,
	"mlflow.spanInputs": inputMessages, "mlflow.spanOutputs": outputMessages,
	"genkit:input": inputMessages, "genkit:output": outputMessages,
	"gcp.vertex.agent.llm_request": inputMessages, "gcp.vertex.agent.llm_response": outputMessages,
	"input": inputMessages, "llm.messages": inputMessages, "lk.pii.user_input": userInput, "lk.user_input": userInput,

	"gen_ai.response.finish_reasons": finishReason, "gen_ai.response.finish_reason": finishReason,
	"gen_ai.response.stop_reason": finishReason, "llm.finish_reason": finishReason, "llm.stop_reason": finishReason,
	"ai.response.finishReason": finishReason, "finish_reason": finishReason, "anthropic.message.stop_reason": finishReason,
}

// flattenedAttributes lists the attributes that have the index of a message between a prefix and a
// suffix, as in llm.input_messages.2.message.role.
var flattenedAttributes = []struct {
	prefix, suffix string
	part           messagePart
}{
	{"llm.input_messages.", ".message.role", inputRole},
	{"llm.input_messages.", ".message.tool_call_id", answeredCall},
	{"llm.output_messages.", ".tool_call.function.name", requestedTool},
	{"llm.output_messages.", ".message.content", outputText},
	{"llm.output_messages.", ".message_content.text", outputText},
	{"gen_ai.prompt.", ".role", inputRole},
	{"gen_ai.completion.", ".content", outputText},
	{"gen_ai.completion.", ".name", requestedTool},
	{"gen_ai.completion.", ".finish_reason", finishReason},
}

// messagePartOf returns what an attribute says about the messages, or 0. For a flattened attribute,
// it also returns the index of the message.
func messagePartOf(name []byte) (part messagePart, index int) {
	for _, f := range flattenedAttributes {
		rest, ok := bytes.CutPrefix(name, []byte(f.prefix))
		if !ok || !bytes.HasSuffix(rest, []byte(f.suffix)) {
			continue
		}
		if f.part == requestedTool && !bytes.Contains(rest, []byte(".tool_calls.")) { // the name of something else, or a repetition
			return 0, 0
		}
		digits, _, _ := bytes.Cut(rest, []byte("."))
		index, _ = strconv.Atoi(string(digits))
		return f.part, index
	}
	return messageAttributes[string(name)], 0
}

// messageSummary collects what the attributes of a span say about its messages. If a span has the
// same information both in JSON and in flattened attributes, the JSON is used.
type messageSummary struct {
	input, output   messageList
	flatInput       messageList
	flatIndex       int // index of the message that flatInput.LastRole belongs to
	flatResultIndex int // highest index of a message with a tool's result; 0 if there is none
	flatRequests    []string
	finished        bool // the span has a finish reason
	finishedForTool bool
	hasUserInput    bool
	hasReply        bool
}

// messageList summarizes a list of messages.
type messageList struct {
	lastRole     Role
	userMessages int
	tools        []string // the tools that the last assistant message requests
}

func (m *messageSummary) add(part messagePart, index int, text string) {
	switch part {
	case inputMessages:
		if list := scanMessages(text); list.lastRole != "" {
			m.input = list
		}
	case outputMessages:
		if list := scanMessages(text); list.tools != nil {
			m.output = list
		}
		m.hasReply = m.hasReply || containsText(text)
	case outputText:
		m.hasReply = m.hasReply || text != ""
	case inputRole:
		if roles[text] == RoleUser {
			m.flatInput.userMessages++
		}
		if index >= m.flatIndex {
			m.flatIndex = index
			m.flatInput.lastRole = roles[text]
		}
	case answeredCall:
		if text != "" {
			m.flatResultIndex = max(m.flatResultIndex, index)
		}
	case requestedTool:
		m.flatRequests = appendToolName(m.flatRequests, text)
	case userInput:
		m.hasUserInput = text != ""
	case finishReason:
		reason := strings.ToLower(text)
		m.finished = m.finished || reason != ""
		m.finishedForTool = m.finishedForTool || strings.Contains(reason, "tool") || strings.Contains(reason, "function_call")
	}
}

// textMember matches the beginning of a JSON member that holds some text of a message.
var textMember = regexp.MustCompile(`"(content|text)":\s*"[^"]`)

// containsText reports whether a recorded response has any text. Instrumentations record an empty message if there was none.
func containsText(response string) bool {
	if mayBeJSON(response) {
		return strings.HasPrefix(response, outlinePrefix) || textMember.MatchString(response)
	}
	return response != "" && response != "null" && response != `""`
}

// responsePrefixes lists how the names of the common attributes with a recorded response begin.
var responsePrefixes = []string{"gen_ai.output.messages", "gen_ai.completion", "llm.output_messages.", "ai.response.text",
	"langfuse.observation.output"}

// recordsResponse reports whether an attribute holds a part of the response.
func recordsResponse(name []byte) bool {
	return slices.ContainsFunc(responsePrefixes, func(prefix string) bool { return bytes.HasPrefix(name, []byte(prefix)) })
}

func appendToolName(names []string, name string) []string {
	name = TruncateName(strings.ReplaceAll(name, "\n", " "))
	if name == "" || len(names) == maxToolNames {
		return names
	}
	return append(names, name)
}

// appendTo stores the summary in a span's attributes.
func (m *messageSummary) appendTo(attrs *attributes) {
	input := m.input
	requests := m.output.tools
	if input.lastRole == "" {
		// Anthropic sends tool results with the role "user".
		input = m.flatInput
		if input.lastRole == RoleUser && m.flatIndex > 0 && m.flatIndex == m.flatResultIndex {
			input.lastRole = RoleTool
			input.userMessages--
		}
	}
	if requests == nil {
		requests = m.flatRequests
	}
	if input.lastRole != "" {
		attrs.add(lastRoleAttribute, string(input.lastRole))
		attrs.add(userMessagesAttribute, int64(input.userMessages))
	}
	if input.lastRole == RoleTool {
		attrs.add(answeredToolsAttribute, strings.Join(input.tools, "\n"))
	}
	if requests != nil {
		attrs.add(requestedToolsAttribute, strings.Join(requests, "\n"))
	}
	if m.hasReply {
		attrs.add(hasReplyAttribute, true)
	}
	if m.hasUserInput {
		attrs.add(hasUserInput, true)
	}
	if m.finished || requests != nil { // Gemini's finish reason is STOP even if the model requests a tool
		attrs.add(wantsToolAttribute, m.finishedForTool || requests != nil)
	}
}

// LastRole returns the role of the last input message of an LLM call, or "" if it is unknown.
func (s *Span) LastRole() Role { return Role(s.attrs.text(lastRoleAttribute)) }

// UserMessages returns how many user messages the input of an LLM call contains, or 0 if that is unknown.
func (s *Span) UserMessages() int {
	n, _ := s.attrs.number(userMessagesAttribute)
	return int(min(max(n, 0), maxText))
}

// WantsTool reports whether an LLM call ended with a request for a tool.
func (s *Span) WantsTool() bool { return s.attrs.flag(wantsToolAttribute) }

// HasFinalAnswer reports whether an LLM call is known to have ended without a request for a tool.
func (s *Span) HasFinalAnswer() bool { return s.attrs.get(wantsToolAttribute) != nil && !s.WantsTool() }

// toolNames returns the names in answeredToolsAttribute or requestedToolsAttribute.
func (s *Span) toolNames(attribute string) []string {
	text := s.attrs.text(attribute)
	if text == "" {
		return nil
	}
	return strings.SplitN(text, "\n", maxToolNames)
}

// RequestedTools returns the tools that an LLM call has requested, if its response is recorded.
func (s *Span) RequestedTools() []string { return s.toolNames(requestedToolsAttribute) }

// AnsweredTools returns the tools whose results end the input of an LLM call, if that input is recorded.
func (s *Span) AnsweredTools() []string { return s.toolNames(answeredToolsAttribute) }

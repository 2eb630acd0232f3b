package span

import (
	"encoding/json/jsontext"
	"io"
	"strings"
	"sync"
)

// jsonDecoder is a reusable decoder for JSON in the value of an attribute.
type jsonDecoder struct {
	jsontext.Decoder
	reader strings.Reader
}

var jsonDecoders = sync.Pool{New: func() any { return new(jsonDecoder) }}

func newJSONDecoder(text string) *jsonDecoder {
	d, _ := jsonDecoders.Get().(*jsonDecoder)
	d.reader.Reset(text)
	d.readFrom(&d.reader)
	return d
}

func (d *jsonDecoder) readFrom(in io.Reader) {
	d.Reset(in, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

func (d *jsonDecoder) release() {
	d.reader.Reset("")
	jsonDecoders.Put(d)
}

// memberKind says what a member of a JSON object contributes to a list of messages.
type memberKind uint8

const (
	holdsMessages    memberKind = iota + 1 // a container that may hold messages or their parts
	holdsAllMessages                       // like holdsMessages, but only in the outermost object; elsewhere it holds a tool's data
	holdsToolRequests
	holdsFunction // like holdsToolRequests, but only within a tool request; elsewhere it is the user's data
	holdsToolResult
	holdsCallID
	holdsRole
	holdsType
	holdsName
)

// messageMembers lists the members that are read in the message formats of OpenTelemetry, OpenAI,
// Anthropic, Gemini, Bedrock, Vercel, Genkit and LangChain. All other members are skipped.
var messageMembers = map[string]memberKind{
	"messages": holdsMessages, "message": holdsMessages, "contents": holdsMessages, "content": holdsMessages, "parts": holdsMessages,
	"choices": holdsMessages, "generations": holdsMessages, "kwargs": holdsMessages,
	"input": holdsAllMessages, "output": holdsAllMessages,
	"tool_calls": holdsToolRequests, "toolCalls": holdsToolRequests, "function": holdsFunction, "function_call": holdsToolRequests,
	"functionCall": holdsToolRequests, "toolRequest": holdsToolRequests, "toolUse": holdsToolRequests,
	"functionResponse": holdsToolResult, "function_response": holdsToolResult, "toolResponse": holdsToolResult, "toolResult": holdsToolResult,
	"role": holdsRole, "type": holdsType, "name": holdsName, "toolName": holdsName, "tool_call_id": holdsCallID,
}

// partTypes maps the "type" of an object to holdsToolRequests or holdsToolResult.
var partTypes = map[string]memberKind{
	"tool_call": holdsToolRequests, "tool-call": holdsToolRequests, "tool_use": holdsToolRequests, "function_call": holdsToolRequests,
	"tool_call_response": holdsToolResult, "tool-result": holdsToolResult, "tool_result": holdsToolResult,
	"function_call_output": holdsToolResult,
}

// maxMessageDepth limits how deeply nested JSON is searched for messages.
const maxMessageDepth = 12

// messageScanner finds the roles and the tool names in JSON that contains messages.
type messageScanner struct {
	*jsonDecoder
	list messageList
	// These fields describe the parts that have been read since the end of the last message.
	requests  []string
	hasResult bool
	failed    bool
}

// scanMessages summarizes the messages in JSON text. The result is empty if the text is invalid or
// truncated, because the last message is then unknown.
func scanMessages(text string) messageList {
	if !mayBeJSON(text) {
		return messageList{}
	}
	if list, ok := outlinedMessages(text); ok {
		return list
	}
	d := newJSONDecoder(text)
	defer d.release()
	list, _ := readMessages(d)
	return list
}

// mayBeJSON reports whether text starts like a JSON array or object.
func mayBeJSON[T string | []byte](text T) bool {
	return len(text) > 0 && (text[0] == '[' || text[0] == '{')
}

// readMessages summarizes the messages in the decoder's next value, and reports whether that value is valid.
func readMessages(d *jsonDecoder) (list messageList, ok bool) {
	s := messageScanner{jsonDecoder: d}
	s.value(false)
	s.endLooseParts()
	if s.failed {
		return messageList{}, false
	}
	return s.list, true
}

// value reads the next value. The argument says whether the objects in it are tool requests.
func (s *messageScanner) value(isRequest bool) {
	kind := s.PeekKind()
	isContainer := kind == '[' || kind == '{'
	if !isContainer || s.StackDepth() >= maxMessageDepth {
		s.check(s.SkipValue())
		return
	}
	s.token()
	if kind == '{' {
		s.object(isRequest)
	}
	for kind == '[' && !s.failed && s.PeekKind() != ']' {
		s.value(isRequest)
	}
	s.token()
}

// object reads the members of an object, which may be a message, a part of a message or a container.
func (s *messageScanner) object(isRequest bool) {
	var author Role
	var name string
	var isFunction, hasCallID bool
	// Parts that precede this object are siblings of it, such as earlier tool requests.
	earlierRequests := len(s.requests)
	earlierResult := s.hasResult
	for !s.failed && s.PeekKind() != '}' {
		key := s.text()
		isToolName := string(key) == "toolName"
		switch kind := messageMembers[string(key)]; {
		case kind == holdsRole:
			author = roles[string(s.text())]
		case kind == holdsCallID:
			hasCallID = len(s.text()) > 0
		case kind == holdsType:
			value := s.text()
			isRequest = isRequest || partTypes[string(value)] == holdsToolRequests
			isFunction = string(value) == "function"
			s.hasResult = s.hasResult || partTypes[string(value)] == holdsToolResult
			if author == "" && !isRequest && !isFunction { // LangChain has the role in "type"
				author = roles[string(value)]
			}
		case kind == holdsName:
			// Vercel's list of tool requests has objects without a type, directly in the outermost array.
			name = string(s.text())
			if isToolName && s.StackDepth() == 2 {
				isRequest = true
			}
		case kind == holdsMessages, kind == holdsToolRequests, kind == holdsAllMessages && s.StackDepth() == 1:
			s.value(kind == holdsToolRequests)
		case kind == holdsFunction && (isRequest || isFunction):
			s.value(true)
		default:
			if kind == holdsToolResult && s.PeekKind() == '{' {
				s.hasResult = true
			}
			s.check(s.SkipValue())
		}
	}
	switch {
	case isRequest && earlierResult: // the next step of a tool loop
		s.requests = appendToolName(nil, name)
		s.hasResult = false
	case isRequest:
		s.requests = appendToolName(s.requests, name)
	case author != "":
		// OpenAI's Responses API lists tool requests and results alongside the messages. They belong
		// to an earlier step, not to this message.
		s.requests = s.requests[min(earlierRequests, len(s.requests)):]
		s.hasResult = s.hasResult && !earlierResult
		if author == RoleTool {
			s.requests = nil // some instrumentations append the definitions of the tools as such messages
		}
		answersNothing := author == RoleTool && !hasCallID && !s.hasResult && s.list.lastRole == RoleUser
		if !answersNothing {
			s.endMessage(author)
		}
	}
}

// endMessage adds a message, with the parts that have been read, to the list.
func (s *messageScanner) endMessage(author Role) {
	switch {
	case s.hasResult || author == RoleTool: // Anthropic and Gemini send tool results with the role "user"
		author = RoleTool
	case author == RoleAssistant && s.list.lastRole == RoleAssistant:
	default:
		s.list.tools = nil
	}
	if author == RoleUser {
		s.list.userMessages++
	}
	for _, name := range s.requests {
		s.list.tools = appendToolName(s.list.tools, name)
	}
	s.list.lastRole = author
	s.requests = nil
	s.hasResult = false
}

// endLooseParts adds the tool requests and results that follow the last message.
func (s *messageScanner) endLooseParts() {
	if s.requests != nil || s.hasResult {
		s.endMessage(RoleAssistant)
	}
}

// text reads the next value and returns it without unescaping if it is a string. The result is
// valid until the next read.
func (s *messageScanner) text() []byte {
	if s.PeekKind() != '"' {
		s.check(s.SkipValue()) // unlike ReadValue, this does not hold a large value in memory
		return nil
	}
	value, err := s.ReadValue()
	s.check(err)
	if err != nil {
		return nil
	}
	return value[1 : len(value)-1]
}

func (s *messageScanner) token() {
	_, err := s.ReadToken()
	s.check(err)
}

func (s *messageScanner) check(err error) { s.failed = s.failed || err != nil }

package span

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

var messageFormats = map[string]struct {
	text string
	want messageList
}{
	"OpenTelemetry": {
		`[{"role":"user","parts":[{"type":"text","content":"hi"}]},{"role":"assistant","parts":[{"type":"tool_call","name":"a","arguments":{"name":"x"}}]},
		  {"role":"tool","parts":[{"type":"tool_call_response","name":"a"}]}]`, messageList{RoleTool, 1, []string{"a"}}},
	"OpenAI request": {
		`{"messages":[{"role":"developer"},{"role":"user","name":"jane"},{"role":"assistant","tool_calls":[{"type":"function","function":{"name":"a"}},
		  {"function":{"name":"b"}}]},{"role":"tool"},{"role":"tool"}],"tools":[{"type":"function","function":{"name":"offered"}}]}`,
		messageList{RoleTool, 1, []string{"a", "b"}}},
	"OpenAI response": {
		`{"choices":[{"message":{"function_call":null,"tool_calls":[{"function":{"name":"a"}}],"role":"assistant"}}]}`,
		messageList{RoleAssistant, 0, []string{"a"}}},
	"OpenAI Responses, in a tool loop": {
		`{"input":[{"role":"user"},{"type":"function_call","name":"a"},{"type":"function_call_output"},{"type":"function_call","name":"b"},
		  {"type":"function_call_output"}]}`, messageList{RoleTool, 1, []string{"b"}}},
	"OpenAI Responses, after a tool loop": {
		`[{"role":"user"},{"type":"function_call","name":"a"},{"type":"function_call_output"},{"role":"user"}]`, messageList{RoleUser, 2, nil}},
	"Anthropic": {
		`[{"role":"user"},{"role":"assistant","content":[{"name":"a","input":{"role":"user"},"type":"tool_use"}]},
		  {"role":"user","content":[{"type":"tool_result","content":[{"type":"text"}]}]}]`, messageList{RoleTool, 1, []string{"a"}}},
	"Gemini": {
		`{"contents":[{"role":"user"},{"role":"model","parts":[{"functionCall":{"name":"a"}}]},{"role":"user","parts":[{"functionResponse":{"name":"a"}}]}]}`,
		messageList{RoleTool, 1, []string{"a"}}},
	"Vercel's tool requests": {`[{"toolCallId":"1","toolName":"a"},{"toolName":"b"}]`, messageList{RoleAssistant, 0, []string{"a", "b"}}},
	"LangChain":              {`{"messages":[[{"type":"human"},{"type":"ai","tool_calls":[{"name":"a"}]},{"type":"tool","name":"a"}]]}`, messageList{RoleTool, 1, []string{"a"}}},
	"tool definitions after a user message": {
		`[{"role":"user"},{"role":"tool","content":{"type":"function","function":{"name":"a"}}},{"role":"tool","content":{"name":"b"}}]`,
		messageList{RoleUser, 1, nil}},
	"tool definitions after a result": {
		`[{"role":"user"},{"role":"assistant","tool_calls":[{"name":"a"}]},{"role":"tool","tool_call_id":"1"},
		  {"role":"tool","content":{"type":"function","function":{"name":"b"}}}]`, messageList{RoleTool, 1, []string{"a"}}},
	"result whose request is not recorded": {`[{"role":"user"},{"role":"tool","tool_call_id":"1"}]`, messageList{RoleTool, 1, nil}},
	"result part whose request is not recorded": {
		`[{"role":"user"},{"role":"tool","parts":[{"type":"tool_call_response"}]}]`, messageList{RoleTool, 1, nil}},
	"result without a history": {`[{"role":"system"},{"role":"tool"}]`, messageList{RoleTool, 0, nil}},
	"tools of earlier turns": {
		`[{"role":"user"},{"role":"assistant","tool_calls":[{"name":"a"}]},{"role":"tool"},{"role":"assistant"},{"role":"user"}]`, messageList{RoleUser, 2, nil}},
	"names that are no strings":      {`[{"name":null,"type":{"a":1},"role":"user"}]`, messageList{RoleUser, 1, nil}},
	"text that looks like a message": {`[{"role":"user","content":"{\"role\":\"tool\"}"}]`, messageList{RoleUser, 1, nil}},
	"truncated":                      {`[{"role":"user"},{"role":"assistant","content":"Hel`, messageList{}},
	"truncated within a role":        {`[{"role":"user"},{"role":"assi`, messageList{}},
	"plain text":                     {`Where is my parcel?`, messageList{}},
	"deeply nested":                  {strings.Repeat("[", 5000) + `{"role":"user"}` + strings.Repeat("]", 5000), messageList{}},
}

func TestScanMessages(t *testing.T) {
	for name, c := range messageFormats {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, scanMessages(c.text)) })
	}
}

func FuzzScanMessages(f *testing.F) {
	for _, c := range messageFormats {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list := scanMessages(text)
		require.LessOrEqual(t, len(list.tools), maxToolNames)
		require.LessOrEqual(t, list.userMessages, strings.Count(text, "{"))
		require.Contains(t, []Role{"", RoleUser, RoleAssistant, RoleSystem, RoleTool}, list.lastRole)
	})
}

func TestMessageContentIsNotStored(t *testing.T) {
	const secret = "jane@example.org"
	messages := strings.ReplaceAll(`[{"role":"user","name":"S","content":"S"},{"role":"S"},{"role":"assistant","tool_calls":[{"function":
		{"name":"search","arguments":{"name":"S"}}}]},{"role":"tool","name":"S","content":[{"name":"S"}]}]`, "S", secret)
	spans, err := ReadAll(spantest.JSONRequest("", "", spantest.JSONAttributes("gen_ai.operation.name", "chat", "gen_ai.input.messages", messages,
		"gen_ai.output.messages", messages, "lk.pii.user_input", secret, "llm.finish_reason", secret, "llm.input_messages.0.message.role", secret,
		"gen_ai.completion.0.name", secret)), true)
	require.NoError(t, err)

	require.Equal(t, []string{"search"}, repack(t, spans)[0].toolNames(answeredToolsAttribute))
	require.NotContains(t, string(Pack(spans)), secret)
}

func TestDataWithAFunctionMemberIsNotAToolRequest(t *testing.T) {
	require.Zero(t, scanMessages(`{"employee": "Ann", "function": {"name": "Head of sales"}}`))
	require.Equal(t, []string{"search"}, scanMessages(`[{"type": "function", "function": {"name": "search"}}]`).tools)
}

package diagnostics

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

const (
	noUser          = "sends no user ID"
	noTokens        = "without token counts"
	chatsNotEnabled = "has not enabled chat metrics"
)

// trueWarnings lists the recordings that lack something, and a part of each warning that they must get. No other recording may get any.
var trueWarnings = map[string][]string{
	"chats/chainlit":           {noTokens},
	"chats/gradio":             {noTokens},
	"chats/librechat":          {"has no name"},
	"chats/open-webui-litellm": {"request tools without a span"},
	"chats/openai-agents":      {noUser},
	"chats/parlant":            {"no spans for LLM calls", noUser},
	"chats/orphans":            {"parent span does not arrive"},
	"chats/spring-ai":          {noUser},

	"instrumentations/google-adk":                     {chatsNotEnabled},
	"instrumentations/langchain-openai-openinference": {chatsNotEnabled},
	"instrumentations/langchain-openinference":        {chatsNotEnabled},
	"instrumentations/python-adk":                     {chatsNotEnabled},
	"instrumentations/python-agent-framework":         {chatsNotEnabled},
	"instrumentations/python-dspy-openinference":      {noTokens},
	"instrumentations/python-langchain-openinference": {chatsNotEnabled},
	"instrumentations/python-langgraph-langsmith":     {chatsNotEnabled},
	"instrumentations/python-pydantic-ai":             {chatsNotEnabled},
}

// lateUsers lists the recordings whose user ID arrives only at the end of each call. Their first turns are counted without a user, so the
// receiver warns until a call is short enough for the ID to arrive in time.
var lateUsers = []string{"chats/livekit-text", "chats/pipecat", "chats/pipecat-greeting"}

// recordedRequest is a request and the number of seconds since the previous request.
type recordedRequest struct {
	After float64
	Path  string
	Body  json.RawMessage
}

func eachRecording(t *testing.T, test func(t *testing.T, requests []recordedRequest, chats bool, want []string)) {
	for _, dir := range []string{"chats", "instrumentations"} {
		paths, err := filepath.Glob("../testdata/" + dir + "/*.json")
		require.NoError(t, err)
		require.NotEmpty(t, paths)
		for _, path := range paths {
			name := dir + "/" + strings.TrimSuffix(filepath.Base(path), ".json")
			t.Run(name, func(t *testing.T) { test(t, readRecording(t, path), dir == "chats", trueWarnings[name]) })
		}
	}
}

// readRecording returns the trace requests in a file.
func readRecording(t *testing.T, path string) (requests []recordedRequest) {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	var recorded struct{ Requests []json.RawMessage }
	require.NoError(t, json.Unmarshal(text, &recorded))
	for _, raw := range recorded.Requests {
		r := recordedRequest{Path: "/v1/traces", Body: raw} // the files of instrumentations hold only the bodies
		var fields recordedRequest
		if require.NoError(t, json.Unmarshal(raw, &fields)); fields.Body != nil {
			r = fields
		}
		if strings.HasSuffix(r.Path, "/traces") {
			requests = append(requests, r)
		}
	}
	return requests
}

func requireWarnings(t *testing.T, want, got []string) {
	t.Helper()
	require.Len(t, got, len(want))
	for _, part := range want {
		require.Contains(t, strings.Join(got, "\n"), part)
	}
}

// The log also shows the warnings that appear only for a moment.
func TestRecordingsGetOnlyTrueWarningsAtAnyTime(t *testing.T) {
	eachRecording(t, func(t *testing.T, requests []recordedRequest, chats bool, want []string) {
		s := newSimulation(t)
		for _, r := range requests {
			s.wait(time.Duration(r.After * float64(time.Second)))
			s.post(r.Body, chats)
		}
		s.wait(warningDeadline)
		requireWarnings(t, want, s.warnings())
		if _, name, _ := strings.Cut(t.Name(), "/"); slices.Contains(lateUsers, name) {
			want = []string{noUser}
		}
		requireWarnings(t, want, slices.Collect(strings.Lines(s.log.String())))
	})
}

func TestSavedRecordingsGetOnlyTrueWarnings(t *testing.T) {
	eachRecording(t, func(t *testing.T, requests []recordedRequest, chats bool, want []string) {
		if testing.Short() && want == nil {
			t.Skip("the fast run checks this recording only as live traffic")
		}
		var saved []byte
		for _, r := range requests {
			saved = append(saved, r.Body...)
		}
		explainer := traces.Explainer{HandoverTools: turns.HandoverTools}
		if chats {
			explainer.ChatBots = []string{"shop", "unknown_service:node"}
		}
		reports, err := ExplainFile(explainer, saved, func(traces.Explanation) {})
		require.NoError(t, err)
		require.NotEmpty(t, reports)
		var got []string
		for _, r := range reports {
			for _, w := range r.Warnings {
				got = append(got, w.Problem)
			}
		}
		requireWarnings(t, want, got)
	})
}

package receive

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

//go:generate go test -count=1 -run ^Test(Compatibility|Chat)TableInDocsIsCurrent$ -generate .

// instrumentationNote holds the parts of a row in the compatibility table that cannot be derived
// from a recording.
type instrumentationNote struct {
	Library, Language string
	Setup             string // heading in deploy/docs/reference/frameworks.md; empty if no extra settings are needed
	Gaps              string // data that the instrumentation does not send
}

// instrumentationNotes returns the notes, keyed by the name of the recording.
func instrumentationNotes(t *testing.T) (notes map[string]instrumentationNote) {
	t.Helper()
	unmarshalFile(t, "testdata/instrumentation_notes.json", &notes)
	return notes
}

// The compatibility table must match the events that the receiver derives from the recordings in
// testdata/instrumentations. Run go generate to update it.
func TestCompatibilityTableInDocsIsCurrent(t *testing.T) {
	notes := instrumentationNotes(t)
	paths, err := filepath.Glob("testdata/instrumentations/*.json")
	require.NoError(t, err)
	require.Len(t, notes, len(paths), "each recording needs exactly one entry in testdata/instrumentation_notes.json")
	var rows [][]string
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".json")
		require.Contains(t, notes, name)
		var recorded struct {
			Packages []string
			Events   []map[string]any
			Requests []json.RawMessage
		}
		unmarshalFile(t, path, &recorded)
		events := recorded.Events // TestInstrumentations checks these, unless the recording is in knownGaps
		if knownGaps[name] != "" {
			events = replayedEvents(t, recorded.Requests, recorded.Events)
		}
		note := notes[name]
		rows = append(rows, []string{
			note.Library, note.Language, testedVersions(recorded.Packages), countedData(events), setupLink(note.Setup),
			strings.TrimSpace(note.Gaps + " " + knownGaps[name]),
		})
	}
	slices.SortFunc(rows, func(a, b []string) int {
		return cmp.Or(cmp.Compare(strings.ToLower(a[0]), strings.ToLower(b[0])), slices.Compare(a, b))
	})
	var table strings.Builder
	table.WriteString("| Library | Language | Tested versions | Counted | Setup | Known gaps |\n| --- | --- | --- | --- | --- | --- |\n")
	for _, row := range rows {
		table.WriteString("| " + strings.Join(row, " | ") + " |\n")
	}
	golden.GeneratedSection(t, "../../deploy/docs/reference/frameworks.md", "instrumentations", table.String())
}

// The table of chat senders lists the values that the tests of package traces compare for each
// recording in testdata/chats. Recordings without "docs" show special cases and have no row.
func TestChatTableInDocsIsCurrent(t *testing.T) {
	paths, err := filepath.Glob("testdata/chats/*.json")
	require.NoError(t, err)
	var rows []string
	for _, path := range paths {
		var recorded struct {
			Docs     struct{ Sender, Setup, Gaps string }
			Expected map[string]float64
		}
		if unmarshalFile(t, path, &recorded); recorded.Docs.Sender == "" {
			continue
		}
		var counted []string
		for _, value := range [][2]string{
			{"Chats", "bot_chats_started_total"}, {"messages", `bot_messages_total{sender="user"}`}, {"users", "bot_users_new_total"},
			{"handovers", "bot_handover_requests_total"}, {"ratings", `bot_feedback_total{rating="negative"}`},
			{"LLM calls", "bot_llm_calls_total"}, {"tokens", "bot_llm_input_tokens_total"}, {"tool calls", "bot_tool_calls_total"},
		} {
			if recorded.Expected[value[1]] > 0 {
				counted = append(counted, value[0])
			}
		}
		rows = append(rows, fmt.Sprintf("| %s | %s | %s | %s |\n", recorded.Docs.Sender, strings.Join(counted, ", "), recorded.Docs.Setup, recorded.Docs.Gaps))
	}
	slices.SortFunc(rows, func(a, b string) int { return cmp.Compare(strings.ToLower(a), strings.ToLower(b)) })
	golden.GeneratedSection(t, "../../deploy/docs/reference/frameworks.md", "chats",
		"| Sender | Counted | Setup | Known gaps |\n| --- | --- | --- | --- |\n"+strings.Join(rows, ""))
}

// If a recorded program needs extra variables, or its instrumentation omits data, the compatibility
// table must say so.
func TestCompatibilityNotesCoverSettingsAndGaps(t *testing.T) {
	var programs []struct {
		Name  string
		Env   map[string]string
		Sends json.RawMessage
	}
	unmarshalFile(t, "../../.tools/instrumentations/programs.json", &programs)
	require.NotEmpty(t, programs)
	notes := instrumentationNotes(t)
	for _, p := range programs {
		if len(p.Env) > 0 {
			require.NotEmpty(t, notes[p.Name].Setup, "%s needs extra variables, so its note must link to setup instructions", p.Name)
		}
		if strings.Contains(string(p.Sends), "null") || strings.Contains(string(p.Sends), "too short") {
			require.NotEmpty(t, notes[p.Name].Gaps, "%s omits data, so its note must describe the gap", p.Name)
		}
	}
}

// replayedEvents sends recorded requests to a new receiver and returns the resulting events.
func replayedEvents(t *testing.T, requests []json.RawMessage, expected []map[string]any) (events []map[string]any) {
	t.Helper()
	r := newReceiver(t, Config{})
	for _, request := range requests {
		require.Equal(t, http.StatusOK, r.post("/v1/traces", string(request), "Content-Type", jsonType).Code)
	}
	for line := range strings.Lines(r.normalizedEvents(expected)) {
		var e map[string]any
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		events = append(events, e)
	}
	return events
}

// countedData lists the types of data that occur in the events.
func countedData(events []map[string]any) string {
	var list []string
	for _, data := range []struct{ name, kind, field string }{
		{"LLM calls", "llm.called", "model"},
		{"durations", "llm.called", "duration"},
		{"tokens", "llm.called", "input_tokens"},
		{"cached tokens", "llm.called", "cache_read_tokens"},
		{"reasoning tokens", "llm.called", "reasoning_tokens"},
		{"cost", "llm.called", "cost"},
		{"LLM errors", "llm.called", "error"},
		{"tool calls", "tool.called", "tool"},
		{"agent runs", "agent.finished", "agent"},
	} {
		if slices.ContainsFunc(events, func(e map[string]any) bool { return e["type"] == data.kind && e[data.field] != nil }) {
			list = append(list, data.name)
		}
	}
	return strings.Join(list, ", ")
}

// testedVersions formats the packages of a recording. Each is a name and a version, which may be
// followed by a remark such as "for Python".
func testedVersions(packages []string) string {
	list := make([]string, len(packages))
	for i, text := range packages {
		words := strings.Fields(text)
		list[i] = fmt.Sprintf("`%s` %s", words[0], words[1])
	}
	return strings.Join(list, ", ")
}

// setupLink returns a link to a heading on the same page as the table, or "" if the heading is empty.
func setupLink(heading string) string {
	if heading == "" {
		return ""
	}
	anchor := regexp.MustCompile(`[^a-z0-9 ]`).ReplaceAllString(strings.ToLower(heading), "")
	return "[Instructions](#" + strings.ReplaceAll(anchor, " ", "-") + ")"
}

func unmarshalFile(t *testing.T, path string, into any) {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, into), path)
}

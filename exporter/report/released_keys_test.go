package report

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// releasedKeys lists the module and kpi columns of CSV and JSON reports, without list items.
// Scripts and spreadsheets match these values. Add the new KPIs of each release, but never change a line.
// To rename a KPI, set its FormerName. The list is not a golden file, so that UPDATE_GOLDEN cannot
// hide a change.
var releasedKeys = [][2]string{
	{"Users", "Unique users (last 1d)"},
	{"Users", "Users seen for the first time"},
	{"Users", "Unique users by device (last 1d)"},
	{"Users", "Unique users by browser (last 1d)"},
	{"Messages", "Messages"},
	{"Messages", "Messages of users"},
	{"Messages", "Messages of the assistant"},
	{"Messages", "Messages of operators"},
	{"Messages", "Messages of users by input"},
	{"Chats", "Chats"},
	{"Chats", "Average length of a chat"},
	{"Chats", "Messages of the user per chat"},
	{"Chats", "Containment"},
	{"Chats", "Abandoned"},
	{"Chats", "Fallback rate"},
	{"Chats", "Average time to the assistant's answer"},
	{"Chats", "Reply rate of outreach"},
	{"Topics", "Chats by topic"},
	{"Segments", "Chats by segment"},
	{"Handover", "Human handover rate (last 1d)"},
	{"Handover", "Handover rate of chats"},
	{"Handover", "Chats with requests"},
	{"Handover", "Chats without requests"},
	{"Handover", "Direct requests"},
	{"Handover", "Requests after fallback"},
	{"Handover", "Requests after operator button"},
	{"Handover", "Average wait for an operator"},
	{"Handover", "Unanswered"},
	{"Engagement", "Returning rate (last 1d)"},
	{"Engagement", "New users (last 1d)"},
	{"Engagement", "Returning users (last 1d)"},
	{"Engagement", "Distinct users: seen before (last 1d)"},
	{"Engagement", "Return visits"},
	{"Feedback", "All reviewable requests"},
	{"Feedback", "Positive feedback"},
	{"Feedback", "Negative feedback"},
	{"Feedback", "Neutral feedback"},
	{"Feedback", "No feedback"},
	{"Feedback", "Positive share"},
	{"Feedback", "Chats by feedback"},
	{"User satisfaction", "CSAT score"},
	{"User satisfaction", "Total number of votes"},
	{"User satisfaction", "Satisfied users"},
	{"User satisfaction", "Response rate of surveys"},
	{"Traffic", "Messages by weekday"},
	{"Traffic", "Messages by hour of the day"},
	{"Clicks", "Clicks"},
	{"Clicks", "Clicks by title, type, target and destination"},
	{"Agents and workflows", "Views"},
	{"Agents and workflows", "Thumbs up"},
	{"Agents and workflows", "Thumbs down"},
	{"Agents and workflows", "Goals reached"},
	{"Agents and workflows", "Views by agent"},
	{"Agents and workflows", "Thumbs up by agent"},
	{"Agents and workflows", "Thumbs down by agent"},
	{"Custom events", "Custom events"},
	{"Custom events", "Custom events by name"},
	{"Language models", "Model calls"},
	{"Language models", "Failed model calls"},
	{"Language models", "Average duration of a call"},
	{"Language models", "Cost by currency"},
	{"Language models", "Calls without a price"},
	{"Tools", "Tool calls"},
	{"Tools", "Failed tool calls"},
	{"Quality", "Safety checks"},
	{"Quality", "Flagged"},
	{"Quality", "Blocked"},
	{"Quality", "Evaluations"},
	{"Quality", "Average score, 0 to 1"},
	{"Quality", "Score by evaluator"},
}

// everyKPISource is a Source that has one value for every KPI, so that no list is empty.
type everyKPISource struct{}

func (everyKPISource) Read(_ context.Context, q *Query) (*Result, error) {
	a := &Result{}
	for i := range q.KPIs {
		a.put(cell{i, len(q.Spans) - 1, joinLabels(make([]string, len(q.KPIs[i].GroupBy)))}, 1)
	}
	return a, nil
}

func TestCSVAndJSONKeepReleasedKeys(t *testing.T) {
	r := makeReport(t, everyKPISource{}, "2026-03-23", "2026-03-23", "UTC")
	exported := exportedRows(r)
	for i := range exported {
		exported[i].Item = ""
	}
	setExportedRows(r, exported)
	lines, err := csv.NewReader(strings.NewReader(render(t, r.CSV))).ReadAll()
	require.NoError(t, err)
	var rows []struct{ Module, KPI string }
	require.NoError(t, json.Unmarshal([]byte(render(t, r.JSON)), &rows))
	var inCSV, inJSON [][2]string
	for _, line := range lines[1:] {
		inCSV = append(inCSV, [2]string{line[0], line[1]})
	}
	for _, row := range rows {
		inJSON = append(inJSON, [2]string{row.Module, row.KPI})
	}
	require.Equal(t, inCSV, inJSON)
	isNew := func(key [2]string) bool { return !slices.Contains(releasedKeys, key) }
	require.Equal(t, releasedKeys, slices.DeleteFunc(inCSV, isNew), "released keys must keep their order")
}

package bridges

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The map chats holds the expected KPI values for each fixture file that contains a typical chat,
// in the order of chatKPIs. They are the values that the platform's own analytics would show,
// unless the bridge's README explains a difference. A dash means that the KPI has no value.
// chatKPIs contains the keys that JSON reports use (KPI.Key), which can differ from the display names.
var (
	chatKPIs = []string{
		"Messages of users", "Messages of the assistant", "Messages of operators", "Containment", "Abandoned",
		"Chats with requests", "Average wait for an operator", "Unanswered", "Satisfied users",
	}
	chats = map[string]string{
		"bot-framework/accepted":                 "1 1 0  0 0  1 30 0  -",
		"bot-framework/declined":                 "2 2 0  1 0  0 - -  -",
		"bot-framework/escalated":                "1 2 0  0 0  1 - -  -", // Dynamics 365 does not tell the bot that a human accepted
		"bot-framework/escalated-contact-center": "1 2 0  0 0  1 - -  -",
		"bot-framework/solved":                   "2 2 0  1 0  0 - -  -",
		"bot-framework/solved-teams":             "2 2 0  1 0  0 - -  -",
		"botpress/abandoned":                     "1 1 0  0 0  1 - 1  -",
		"botpress/accepted":                      "1 1 3  0 0  1 40 0  -",
		"botpress/accepted-own-desk":             "1 0 1  0 0  1 24 0  -",
		"botpress/solved":                        "2 2 0  1 0  0 - -  -",
		"chatwoot/abandoned":                     "2 1 0  0 0  1 - 1  -",
		"chatwoot/accepted":                      "3 1 2  0 0  1 39.75 0  -",
		"chatwoot/solved":                        "2 2 0  1 0  0 - -  1",
		"chatwoot/unanswered-and-auto-resolved":  "1 0 0  0 1  0 - -  -",
		"twilio/abandoned":                       "2 1 0  0 0  1 - 1  -",
		"twilio/accepted":                        "3 1 2  0 0  1 35 0  -",
		"twilio/solved":                          "2 2 0  1 0  0 - -  -",
		"dialogflow-cx/abandoned":                "2 2 0  0 1  0 - -  -",
		"dialogflow-cx/handed-over":              "1 1 0  0 0  1 - -  -", // Dialogflow is not told that a human accepted
		"dialogflow-cx/solved":                   "2 2 0  1 0  0 - -  -",
		"rasa/6-handovers":                       "13 0 0  0 0.285714  5 - -  -", // seven chats; in two of them, the user cancels the handover
		"rasa/solved":                            "2 4 0  1 0  0 - -  1",
		"rasa/handed-over":                       "2 2 0  0 0  1 - -  -", // Rasa is not told that a human accepted
		"rasa/declined":                          "2 2 0  1 0  0 - -  -",
		"rasa/mantle":                            "2 3 0  1 0  0 - -  1",
		"rasa/mantle-handed-over":                "2 2 0  0 0  1 - -  -",
		"rasa/restart":                           "2 2 0  1 0  0 - -  -", // /restart is not counted as a message
		"rasa/no-operators":                      "1 1 0  0 0  1 - -  -",
	}
)

// later is an event for another bot that advances stream time, so that all earlier chats end.
const later = `{"specversion": "1.0", "id": "1", "source": "/later", "type": "bot.custom", "time": "2026-01-20T00:00:00Z", "data": {"bot": "later", "channel": "web", "event": "later"}}`

// earlierAgent is a format for an event before the period that shows that a channel has human agents. Missed handovers are unknown without it.
const earlierAgent = `{"specversion": "1.0", "id": "1", "source": "/earlier", "type": "bot.message.operator", "time": "2026-01-01T00:00:00Z", "data": {"bot": %q, "channel": %q, "chat": "earlier"}}` + "\n"

// testChat checks the KPIs that a report computes from a fixture's events.
func testChat(t *testing.T, name string, events []byte) {
	t.Helper()
	want, ok := chats[name]
	if !ok {
		return
	}
	if strings.HasSuffix(name, "/abandoned") {
		var first struct{ Data struct{ Bot, Channel string } }
		require.NoError(t, json.NewDecoder(bytes.NewReader(events)).Decode(&first))
		events = append(fmt.Appendf(nil, earlierAgent, first.Data.Bot, first.Data.Channel), events...)
	}
	file := filepath.Join(t.TempDir(), "events.ndjson")
	require.NoError(t, os.WriteFile(file, append(events, later...), 0o600))
	var rows []struct {
		KPI   string
		Value json.Number
	}
	report, err := exec.Command(proctest.Program(t), "report", "--events="+file, "--from=2026-01-15", "--to=2026-01-20", "--format=json").Output()
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(report, &rows))
	values := map[string]string{}
	for _, row := range rows {
		values[row.KPI] = row.Value.String()
	}
	have := make([]string, len(chatKPIs))
	for i, kpi := range chatKPIs {
		if have[i] = values[kpi]; have[i] == "" {
			have[i] = "-"
		}
	}
	assert.Equal(t, strings.Fields(want), have, "%s: %q", name, chatKPIs)
}

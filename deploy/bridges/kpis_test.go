package bridges

import (
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// kpiRows groups the KPIs for the table of supported KPIs in the bridges' README. A platform
// supports a group if its events.ndjson contains the group's marker string.
var kpiRows = []struct {
	name, marker string
	kpis         []string
}{
	{"New and returning users", `"user":"`, []string{
		"Unique users", "First-time users", "Returning rate", "New users", "Returning users", "Distinct users (seen before)", "Return visits",
	}},
	{"Devices and browsers", `"device":"`, []string{"Unique users by device", "Unique users by browser"}},
	{"Message counts", `bot.message.bot"`, []string{
		"Messages", "User messages", "Bot messages", "Messages by weekday", "Messages by hour of the day",
	}},
	{"User messages by input type", `"input":"`, []string{"User messages by input type"}},
	{"Human agent messages", `bot.message.operator"`, []string{"Human agent messages"}},
	{"Chats, duration and containment rate", `"chat":"`, []string{
		"Chats", "Average chat duration", "User messages per chat", "Containment rate", "Abandonment rate",
	}},
	{"Response time", `bot.message.bot"`, []string{"Average bot response time"}},
	{"Fallback rate", `"fallback":true`, []string{"Fallback rate", "Requests after fallback"}},
	{"Proactive chats", `"proactive":true`, []string{"Outreach reply rate"}},
	{"Topics", `"topic":"`, []string{"Chats by topic"}},
	{"Segments", `"segment":"`, []string{"Chats by segment"}},
	{"Handover requests", `bot.handover.requested"`, []string{
		"Human handover rate", "Chat handover rate", "Chats with requests", "Chats without requests", "Direct requests",
	}},
	{"Requests after operator button", `"operator":true`, []string{"Requests after operator button"}},
	{"Handover wait time", `bot.handover.accepted"`, []string{"Average handover wait time", "Service level", "Missed handover rate"}},
	{"Feedback ratings", `bot.feedback.given"`, []string{
		"All reviewable requests", "Positive feedback", "Negative feedback", "Neutral feedback", "Positive feedback rate", "Chats by feedback",
	}},
	{"Responses without feedback", `"reviewable":true`, []string{"No feedback"}},
	{"CSAT", `bot.csat.submitted"`, []string{"CSAT score", "Total number of votes", "Satisfaction rate", "CSAT without a human agent", "CSAT with a human agent"}},
	{"Survey response rate", `bot.csat.offered"`, []string{"Survey response rate"}},
	{"Clicks", `bot.element.clicked"`, []string{"Clicks", "Clicks by title, type, target and destination"}},
	{"Agents and workflows", `bot.agent.triggered"`, []string{
		"Views", "Run success rate", "Views by agent", "Thumbs up", "Thumbs down", "Thumbs up by agent", "Thumbs down by agent",
	}},
	{"Custom events", `bot.custom"`, []string{"Custom events", "Custom events by name"}},
	{"LLM calls, tokens and cost", `bot.llm.called"`, []string{"LLM calls", "LLM error rate", "Average LLM latency", "LLM cost by currency", "Unpriced LLM calls"}},
	{"Tool calls", `bot.tool.called"`, []string{"Tool calls", "Tool error rate"}},
	{"Guardrail checks and evaluations", `bot.guardrail.checked"`, []string{
		"Guardrail checks", "Guardrail flag rate", "Guardrail block rate", "Evaluations", "Average evaluation score", "Score by evaluator",
	}},
}

//go:generate go test -count=1 -run ^TestEveryKPIIsListedInREADME$ -generate .

// The bridges' README must say which platforms support each KPI. The README of a platform lists
// only the KPI groups that need a note.
func TestEveryKPIIsListedInREADME(t *testing.T) {
	missing := map[string]bool{}
	for _, m := range collectors.Catalog() {
		for _, k := range m.KPIs {
			missing[k.Name] = true
		}
	}
	for _, row := range kpiRows {
		for _, k := range row.kpis {
			assert.True(t, missing[k], "KPI %q is unknown or appears in two rows of kpiRows", k)
			delete(missing, k)
		}
	}
	assert.Empty(t, slices.Collect(maps.Keys(missing)), "add these KPIs to a row of kpiRows")

	var titles []string
	support := map[string]map[string]string{} // "Yes", "Partial" or "No", by platform title and KPI group
	for _, p := range platforms {
		if p.name == "opentelemetry" || p.name == "cloudevents" { // these bridges support whichever KPIs the bot sends events for
			continue
		}
		page, events := string(read(t, filepath.Join(p.name, "README.md"))), string(read(t, filepath.Join(p.name, "events.ndjson")))
		title, _, _ := strings.Cut(strings.TrimPrefix(page, "# "), "\n")
		titles = append(titles, title)
		remarks := map[string]string{}
		for _, m := range regexp.MustCompile(`(?m)^\| ([^|\n]+) \| (Yes|Partial|No) \| `).FindAllStringSubmatch(page, -1) {
			remarks[m[1]] = m[2]
		}
		support[title] = map[string]string{}
		for _, row := range kpiRows {
			word, supported := remarks[row.name], strings.Contains(events, row.marker)
			if delete(remarks, row.name); word == "" {
				word = map[bool]string{true: "Yes", false: "No"}[supported]
			}
			assert.Equal(t, supported, word != "No", "%s: %s", p.name, row.name)
			support[title][row.name] = word
		}
		assert.Empty(t, remarks, "the README of %s has notes on KPI groups that are not in kpiRows", p.name)
	}
	table := "| KPIs | " + strings.Join(titles, " | ") + " |\n|" + strings.Repeat(" --- |", len(titles)+1) + "\n"
	for _, row := range kpiRows {
		cells := []string{row.name}
		for _, title := range titles {
			cells = append(cells, support[title][row.name])
		}
		table += "| " + strings.Join(cells, " | ") + " |\n"
	}
	have, oldTable := string(read(t, "README.md")), regexp.MustCompile(`(?m)^\| KPIs \|.*\n(\|.*\n)+`)
	assert.Regexp(t, oldTable, have, "README.md must contain the table of supported KPIs")
	want := oldTable.ReplaceAllLiteralString(have, table)
	golden.Generated(t, "README.md", want)
}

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

// kpiRows groups the KPIs for the list of supported KPIs in the bridges' README. A platform
// supports a group if its events.ndjson contains the group's marker string.
var kpiRows = []struct {
	name, marker string
	kpis         []string
}{
	{"Users, new and returning", `"user":"`, []string{
		"Unique users", "Users seen for the first time", "Returning rate", "New users", "Returning users", "Distinct users: seen before", "Return visits",
	}},
	{"Devices and browsers", `"device":"`, []string{"Unique users by device", "Unique users by browser"}},
	{"Messages, by day and hour", `bot.message.bot"`, []string{
		"Messages", "Messages of users", "Messages of the assistant", "Messages by weekday", "Messages by hour of the day",
	}},
	{"Messages by input", `"input":"`, []string{"Messages of users by input"}},
	{"Messages of operators", `bot.message.operator"`, []string{"Messages of operators"}},
	{"Chats, length, containment", `"chat":"`, []string{
		"Chats", "Average length of a chat", "Messages of the user per chat", "Containment", "Abandoned",
	}},
	{"Time to the answer", `bot.message.bot"`, []string{"Average time to the assistant's answer"}},
	{"Fallback rate", `"fallback":true`, []string{"Fallback rate", "Requests after fallback"}},
	{"Proactive chats", `"proactive":true`, []string{"Reply rate of outreach"}},
	{"Topics", `"topic":"`, []string{"Chats by topic"}},
	{"Requests for a human", `bot.handover.requested"`, []string{
		"Human handover rate", "Handover rate of chats", "Chats with requests", "Chats without requests", "Direct requests",
	}},
	{"Requests by operator button", `"operator":true`, []string{"Requests after operator button"}},
	{"Wait for an operator", `bot.handover.accepted"`, []string{"Average wait for an operator", "Unanswered"}},
	{"Feedback", `bot.feedback.given"`, []string{
		"All reviewable requests", "Positive feedback", "Negative feedback", "Neutral feedback", "Positive share", "Chats by feedback",
	}},
	{"Responses without feedback", `"reviewable":true`, []string{"No feedback"}},
	{"CSAT", `bot.csat.submitted"`, []string{"CSAT score", "Total number of votes", "Satisfied users"}},
	{"Response rate of surveys", `bot.csat.offered"`, []string{"Response rate of surveys"}},
	{"Clicks", `bot.element.clicked"`, []string{"Clicks", "Clicks by title, type, target and destination"}},
	{"Agents and workflows", `bot.agent.triggered"`, []string{
		"Views", "Goals reached", "Views by agent", "Thumbs up", "Thumbs down", "Thumbs up by agent", "Thumbs down by agent",
	}},
	{"Custom events", `bot.custom"`, []string{"Custom events", "Custom events by name"}},
	{"Model calls, tokens, cost", `bot.llm.called"`, []string{"Model calls", "Failed model calls", "Average duration of a call", "Cost by currency", "Calls without a price"}},
	{"Tool calls", `bot.tool.called"`, []string{"Tool calls", "Failed tool calls"}},
	{"Safety checks, evaluations", `bot.guardrail.checked"`, []string{
		"Safety checks", "Flagged", "Blocked", "Evaluations", "Average score, 0 to 1",
	}},
}

//go:generate go test -count=1 -run ^TestEveryKPIIsListedInREADME$ -generate .

// The bridges' README must say which platforms support each KPI. The README of a platform lists
// only the exceptions.
func TestEveryKPIIsListedInREADME(t *testing.T) {
	missing := map[string]bool{}
	for _, m := range collectors.Catalog() {
		for _, k := range m.KPIs {
			missing[k.Name] = true
		}
	}
	for _, row := range kpiRows {
		for _, k := range row.kpis {
			assert.True(t, missing[k], "%s is no KPI of a report, or in two rows", k)
			delete(missing, k)
		}
	}
	assert.Empty(t, slices.Collect(maps.Keys(missing)), "put them into a row of kpiRows")

	supporters := map[string]int{} // number of platforms that support each KPI group
	var titles []string
	support := map[string]map[string]string{} // "yes", "in part" or "no", by platform title and KPI group
	for _, p := range platforms {
		if p.name == "opentelemetry" || p.name == "cloudevents" { // these bridges support whichever KPIs the bot sends events for
			continue
		}
		page, events := string(read(t, filepath.Join(p.name, "README.md"))), string(read(t, filepath.Join(p.name, "events.ndjson")))
		title, _, _ := strings.Cut(strings.TrimPrefix(page, "# "), "\n")
		titles = append(titles, title)
		remarks := map[string]string{}
		for _, m := range regexp.MustCompile(`(?m)^\* ([^(\n]+) \((yes|in part|no)\): `).FindAllStringSubmatch(page, -1) {
			remarks[m[1]] = m[2]
		}
		support[title] = map[string]string{}
		for _, row := range kpiRows {
			word, supported := remarks[row.name], strings.Contains(events, row.marker)
			if delete(remarks, row.name); word == "" {
				word = map[bool]string{true: "yes", false: "no"}[supported]
			}
			assert.Equal(t, supported, word != "no", "%s: %s", p.name, row.name)
			if support[title][row.name] = word; supported {
				supporters[row.name]++
			}
		}
		assert.Empty(t, remarks, "%s has remarks that are not in kpiRows", p.name)
	}
	rows := func(which func(name string) bool) string {
		var names []string
		for _, row := range kpiRows {
			if which(row.name) {
				names = append(names, row.name)
			}
		}
		return strings.Join(names, "; ")
	}
	lines := []string{
		"* All: " + rows(func(name string) bool { return supporters[name] == len(titles) }),
		"* None: " + rows(func(name string) bool { return supporters[name] == 0 }),
	}
	for _, title := range titles {
		whole := rows(func(name string) bool { return support[title][name] == "yes" && supporters[name] < len(titles) })
		part := rows(func(name string) bool { return support[title][name] == "in part" })
		lines = append(lines, "* "+title+": "+strings.TrimPrefix(whole+". In part: "+part, ". "))
	}
	have := string(read(t, "README.md"))
	want := regexp.MustCompile(`(?m)^\* All: .*\n(\* .*\n)+`).ReplaceAllLiteralString(have, strings.Join(lines, "\n")+"\n")
	golden.Generated(t, "README.md", want)
}

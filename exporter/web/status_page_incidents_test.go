package web

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestStatusPageListsOpenIncidentsAndLearningBots(t *testing.T) {
	var list []stream.Message
	send := func(n int, at time.Time, events ...event.Event) {
		for _, e := range slices.Repeat(events, n) {
			e.ID, e.Source, e.Bot, e.Channel = strconv.Itoa(len(list)), "/b", "<i>shop", "web"
			e.Chat = e.ID
			list = append(list, stream.Message{Seq: uint64(len(list) + 1), Time: at.UnixNano(), Data: e.AppendJSON(nil, "")})
		}
	}
	llm := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m"}
	tool := event.Event{Kind: event.ToolCalled, Tool: "<b>search"}
	score := event.Event{Kind: event.EvaluationGiven, Evaluator: "tone", HasGrade: true, Grade: 0.8e9}
	start := time.Now().Add(-time.Hour).UTC()
	send(100, start.Add(-24*time.Hour), llm, tool, score)
	require.Contains(t, statusPageOf(t, list), "no KPI that is clearly worse than usual")

	llm.Error, tool.Error, score.Grade = "timeout", "timeout", 0.1e9
	send(100, start, llm, tool, score, event.Event{Kind: event.CSATSubmitted, Score: 3})
	page := statusPageOf(t, list) // no later message ends the minute
	section := regexp.MustCompile(`(?s)<section id="incidents">.*?</section>`).FindString(page)
	var lines []string
	for _, line := range regexp.MustCompile(`<(tr><td|li)>.*</(tr|li)>`).FindAllString(section, -1) {
		lines = append(lines, strings.Trim(regexp.MustCompile(`(<[^>]*>)+`).ReplaceAllString(line, "|"), "|"))
	}
	since := start.Format("2006-01-02 15:04")
	require.Equal(t, []string{
		"&lt;i&gt;shop|web|LLM error rate is up|" + since + "|100.0%|0.0%|100|No",
		"&lt;i&gt;shop|web|Tool error rate of &lt;b&gt;search is up|" + since + "|100.0%|0.0%|100|No",
		"&lt;i&gt;shop|web|Evaluation score from tone is down|" + since + "|0.10|0.80|100|By another incident",
		"&lt;i&gt;shop on web: CSAT",
	}, lines)

	recovery := start.Add(30 * time.Minute)
	llm.Error = ""
	send(100, recovery, llm) // Only a longer recovery ends the incident.
	page = statusPageOf(t, list)
	require.Contains(t, page, `LLM error rate is up<br><span class="good">Looks usual again since `+recovery.Format("2006-01-02 15:04"))
	require.Equal(t, 1, strings.Count(page, "Looks usual again"))
}

func TestEveryTestedKPIHasATitle(t *testing.T) {
	for _, m := range collectors.Catalog() {
		for _, b := range m.Baselines {
			for i := range b.Measures {
				title := gaugeLabels{KPI: b.Name, Outcome: b.Measures[i].Outcome}.Title()
				hasSeries := slices.Contains(collectors.BaselineDeviation.Label("kpi").Values, b.Name)
				require.Equal(t, hasSeries, title != "", b.Name)
			}
		}
	}
}

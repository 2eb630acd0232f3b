package statuspage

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
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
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
	for _, line := range regexp.MustCompile(`<(h3|li)>.*</(h3|li)>`).FindAllString(section, -1) {
		lines = append(lines, regexp.MustCompile(`<[^>]*>`).ReplaceAllString(line, ""))
	}
	since := start.Format("Jan 2 15:04 UTC")
	require.Equal(t, []string{
		"Bot &lt;i&gt;shop, since about " + since,
		"LLM error rate is up on web: 100.0%, usually 0.0% (100 observations since " + since + ").",
		"Tool error rate of &lt;b&gt;search is up on web: 100.0%, usually 0.0% (100 observations since " + since + ").",
		"Evaluation score from tone is down on web: 0.10, usually 0.80 (100 observations since " + since + "). " +
			"Another incident explains this change, so by default it has no alert of its own.",
		"&lt;i&gt;shop on web: CSAT",
	}, lines)

	released := Options{Releases: func(string, timetext.TimeRange) []time.Time { return []time.Time{start.Add(-time.Minute)} }}
	require.Contains(t, run(t, released, list...).page(), report.DescribeReleases(released.Releases("", timetext.TimeRange{}), time.UTC))

	recovery := start.Add(30 * time.Minute)
	llm.Error = ""
	send(100, recovery, llm) // Only a longer recovery ends the incident.
	page = statusPageOf(t, list)
	require.Contains(t, page, "LLM error rate is up on web. ")
	require.Contains(t, page, "Looks usual again since "+recovery.Format("Jan 2 15:04 UTC"))
	require.Equal(t, 1, strings.Count(page, "Looks usual again"))
}

func TestEveryTestedKPIHasATitle(t *testing.T) {
	for _, m := range collectors.Catalog() {
		for _, b := range m.Baselines {
			for i := range b.Measures {
				title := incident.Subject{KPI: b.Name, Outcome: b.Measures[i].Outcome}.Title()
				hasSeries := slices.Contains(collectors.BaselineDeviation.Label("kpi").Values, b.Name)
				require.Equal(t, hasSeries, title != "", b.Name)
			}
		}
	}
}

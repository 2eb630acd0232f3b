package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// parsePeriod returns a period in UTC that is parsed on 1 December 2026.
func parsePeriod(t *testing.T, from, to string) Period {
	t.Helper()
	p, err := ParsePeriod(from, to, time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	return p
}

func makeCharted(t *testing.T, source Source, o Options) *Report {
	t.Helper()
	r, err := Make(t.Context(), source, o.Charted())
	require.NoError(t, err)
	return r
}

func charted(_ *Events, o *Options) { *o = o.Charted() }

// tableLines returns the headings and rows of the table with the given title, with "|" between the cells.
func tableLines(r *Report, title string) []string {
	i := slices.IndexFunc(r.Tables, func(t Table) bool { return t.Title == title })
	if i < 0 {
		return nil
	}
	var cells []string
	for _, c := range r.Tables[i].Columns {
		cells = append(cells, c.Name)
	}
	lines := []string{strings.Join(cells, "|")}
	for _, row := range r.Tables[i].Rows {
		for n, c := range row {
			cells[n] = c.Text
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return lines
}

// See twoDays for the five chats of 10 November.
func TestTablesMatchTheEvents(t *testing.T) {
	r := makeCharted(t, twoDays(), Options{Period: parsePeriod(t, "2026-11-10", "2026-11-10")})
	for title, want := range map[string][]string{
		"Chat outcomes": {"Outcome|Chats|Share of engaged chats", "escalated|3|60.0%", "contained|2|40.0%", "abandoned|0|0.0%",
			"resolved|0|0.0%", "transferred|0|0.0%", "unengaged|0|excluded"},
		"CSAT distribution": {"Score|Votes|Share", "1|0|0.0%", "2|0|0.0%", "3|1|33.3%", "4|1|33.3%", "5|1|33.3%"},
		"Models": {"Provider|Model|Calls|Errors|Error rate|Cost EUR",
			"p|m|5|0|0.0%|1.50"},
		"Tools": nil,
	} {
		require.Equal(t, want, tableLines(r, title), title)
	}
	var heatmap [7][24]float64
	copy(heatmap[1][4:], []float64{2, 2, 2, 2, 2}) // a question and an answer in each hour from 04:00 on Tuesday
	require.Equal(t, &heatmap, r.Heatmap)
}

func TestEveryBreakdownHasATableOrHeatmap(t *testing.T) {
	r := makeCharted(t, simulated(3, 20, nil), Options{Period: parsePeriod(t, "2026-03-21", "2026-03-22"), Bot: "shop"})
	var titles []string
	for _, table := range r.Tables {
		titles = append(titles, table.Title)
	}
	require.Equal(t, []string{"Devices and browsers", "Chat outcomes", "Topic outcomes", "Segments", "Handover requests",
		"Chats by feedback", "CSAT distribution", "Most clicked titles", "Buttons and links", "Agents and workflows", "Models", "Tools"}, titles)
	require.NotNil(t, r.Heatmap)
	require.Equal(t, []string{"bank", "shop"}, r.Bots, "the filter must not restrict the list of bots")
	require.Contains(t, r.Channels, "web")
}

func TestDetailedCSVOnlyAddsRows(t *testing.T) {
	o := Options{Period: parsePeriod(t, "2026-11-10", "2026-11-10"), By: []string{"bot"}}
	plain, err := Make(t.Context(), twoDays(), o)
	require.NoError(t, err)
	o.Detailed = true
	detailed, err := Make(t.Context(), twoDays(), o)
	require.NoError(t, err)
	lines := strings.Split(render(t, detailed.CSV), "\r\n")
	require.Subset(t, lines, strings.Split(render(t, plain.CSV), "\r\n"))
	require.Len(t, slices.Compact(slices.Sorted(slices.Values(lines))), len(lines), "no row may be repeated")
	require.Contains(t, lines, `Chats,"Chat outcomes, Chats: escalated",count,shop,2,1`)
	require.Contains(t, lines, `Language models,"Models, Error rate: p, m",ratio,bank,0.0,0.0`)
	require.Contains(t, render(t, detailed.JSON), `"kpi":"Weekdays and hours, Messages: Tuesday, 04:00","unit":"count","bot":"shop","value":2`)
	require.Contains(t, tableLines(detailed, "Chat outcomes"), "escalated|3|60.0%", "tables cover all bots together")
}

func TestLongTableKeepsTheLargestRowOfEachColumn(t *testing.T) {
	var l chatLog
	for i := range maxTableRows + 50 {
		run := event.Event{Kind: event.AgentTriggered, Agent: event.Agent{ID: fmt.Sprint("agent", i), Kind: 1}}
		l.exchange(logStart, "shop", "u", run, run)
	}
	rare := event.Agent{ID: "rare", Kind: 1}
	l.exchange(logStart, "shop", "u", event.Event{Kind: event.AgentTriggered, Agent: rare},
		event.Event{Kind: event.MessageBot, Message: "m", Agent: rare}, event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Negative})
	r := l.report(t, charted)
	lines := tableLines(r, "Agents and workflows")
	require.Len(t, lines, 1+maxTableRows)
	require.Equal(t, "rare|agent|1|0|1", lines[maxTableRows])
	require.Contains(t, r.Tables[len(r.Tables)-1].Note, "shows 200 of 251 rows")
	require.Equal(t, 251, strings.Count(render(t, r.CSV), "Agents and workflows, Views: "))
}

func TestTablesOfAChatLogKeepUnknownValuesUnknown(t *testing.T) {
	r := questionsAndAnswers().report(t, charted)
	require.Len(t, r.Tables, 1, "only the outcomes are known")
	lines := tableLines(r, "Chat outcomes")
	require.Contains(t, lines, "contained|6|100.0%")
	require.NotContains(t, strings.Join(lines, "\n"), "escalated")
	require.Contains(t, render(t, r.CSV), "\"Chat outcomes, Chats: escalated\",count,,\r\n")
}

func TestContainmentNoteNamesWhatIsMissing(t *testing.T) {
	human, fallback := event.Event{Kind: event.MessageOperator}, event.Event{Kind: event.MessageBot, Fallback: true}
	for want, more := range map[string][]event.Event{
		"The input shows no fallbacks, so a chat counts as contained even if the bot did not understand its last message.": {human},
		"The input shows no handovers, so a chat counts as contained even if its user went on to a human agent.":           {fallback},
		"": {human, fallback},
	} {
		var l chatLog
		l.exchange(logStart, "shop", "u", more...)
		require.Equal(t, want, l.report(t, func(e *Events, _ *Options) { e.ChatLog, e.FromFile = nil, true }).containmentNote())
	}
}

func TestReleasesOfThePeriodAreListedOnce(t *testing.T) {
	var l chatLog
	release := event.Event{Kind: event.Custom, Key: "release"}
	next := logStart.AddDate(0, 0, 1)
	l.exchange(logStart.AddDate(0, 0, -1), "shop", "u", release) // more than a day before the period
	l.exchange(next, "shop", "u", release)
	l.exchange(next.Add(time.Minute), "shop", "u", release) // from a second replica
	l.exchange(next.Add(time.Hour), "bank", "u", release)
	l.exchange(next.Add(2*time.Hour), "bank", "u", event.Event{Kind: event.Custom, Key: "order"})
	all := []Release{{"shop", next}, {"bank", next.Add(time.Hour)}}
	for bot, want := range map[string][]Release{"": all, "bank": all[1:]} {
		r := l.report(t, func(_ *Events, o *Options) { *o = Options{Period: PeriodOf(next, next, time.UTC), Bot: bot}.Charted() })
		require.Equal(t, want, r.Releases)
	}
}

// Each of 14 days has 100 chats with one LLM call, of which 10 fail. On one day, 40 fail, and the other
// days of that week make up for it.
func TestShortOutageIsListedAsWorse(t *testing.T) {
	for want, failures := range map[string][7]int{
		"shop: LLM error rate on Wednesday, 11 March|40.0%|10.0%|+30.0\u202fpp": {5, 5, 40, 5, 5, 5, 5},
		"": {8, 12, 18, 7, 10, 6, 9},
	} {
		var l chatLog
		for day, n := range slices.Concat(slices.Repeat([]int{10}, 7), failures[:], []int{0}) {
			for i := range 100 {
				call := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m"}
				if i < n {
					call.Error = "timeout"
				}
				l.exchange(time.Date(2026, 3, 2+day, 0, i, 0, 0, time.UTC), "shop", "u", call)
			}
		}
		r := l.report(t, func(_ *Events, o *Options) {
			*o = Options{Period: parsePeriod(t, "2026-03-09", "2026-03-15")}.Charted()
		})
		require.Equal(t, want, strings.Join(slices.Concat(cellTexts(summaryTables(r)[0])...), "|"))
	}
}

package report

import (
	"fmt"
	"html"
	"maps"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The names of these bots have the same anchor.
const failingBot, otherFailingBot = `eu: <shop> & #1`, "eu shop 1"

// failingCalls returns the report from 9 to 15 March for bots whose LLM calls and tool calls fail. Each bot has its failures out of 100
// calls on each day. In the week before, 10 calls a day failed.
func failingCalls(t *testing.T, filter Pair, failures map[string][7]int) *Report {
	t.Helper()
	var l chatLog
	for day := range 15 {
		for i := range 100 {
			for bot, week := range failures {
				failed := 10
				if day >= 7 {
					failed = week[day%7]
				}
				llm := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m"}
				tool := event.Event{Kind: event.ToolCalled, Tool: "t"}
				if i < failed {
					llm.Error, tool.Error = "timeout", "timeout"
				}
				l.exchange(time.Date(2026, 3, 2+day, 0, i, 0, 0, time.UTC), bot, strconv.Itoa(i), llm, tool)
			}
		}
	}
	return l.report(t, func(_ *Events, o *Options) {
		*o = Options{Period: parsePeriod(t, "2026-03-09", "2026-03-15"), Bot: filter.Bot, Channel: filter.Channel}.Charted()
	})
}

var badWeekAndBadDay = map[string][7]int{failingBot: {30, 30, 30, 30, 30, 30, 30}, otherFailingBot: {5, 5, 40, 5, 5, 5, 5}}

// chartTitle returns the title of the only chart with the given ID.
func chartTitle(t *testing.T, page, id string) string {
	t.Helper()
	found := regexp.MustCompile(`<div class="panel chart" id="`+regexp.QuoteMeta(id)+`">\n<h3>(.*)</h3>\n<svg`).FindAllStringSubmatch(page, -1)
	require.Len(t, found, 1, "charts with the ID %q", id)
	return html.UnescapeString(found[0][1])
}

type entryOfBot struct {
	htmlpage.ChangeEntry
	Bot string
}

func entriesOf(changes htmlpage.ChangeList) (list []entryOfBot) {
	for _, incident := range changes.Incidents {
		for _, entry := range incident.Entries {
			list = append(list, entryOfBot{entry, incident.Bot})
		}
	}
	return list
}

func worseEntries(p *htmlpage.Document) []entryOfBot { return entriesOf(p.Overview.Changes[0]) }

func TestWorseKPILinksToTheChartOnThePageOfItsBot(t *testing.T) {
	controls := htmlpage.Controls{From: "2026-03-09", To: "2026-03-15", Channel: "web", Now: pageNow}
	entries := worseEntries(failingCalls(t, Pair{Channel: "web"}, badWeekAndBadDay).page(newForm(controls, timetext.TimeRange{})))
	require.Len(t, entries, 4)
	pages := map[string]string{}
	for _, entry := range entries {
		address, err := url.Parse(entry.URL)
		require.NoError(t, err)
		require.Equal(t, url.Values{"from": {"2026-03-09"}, "to": {"2026-03-15"}, "channel": {"web"}, "bot": {entry.Bot}}, address.Query())
		if pages[entry.Bot] == "" {
			r := failingCalls(t, Pair{entry.Bot, "web"}, badWeekAndBadDay)
			pages[entry.Bot] = servedPage(t, r, controls)
		}
		assert.Equal(t, entry.Name, chartTitle(t, pages[entry.Bot], address.Fragment))
	}
}

func TestFileHasTheChartOfEachBotThatGotWorse(t *testing.T) {
	r := failingCalls(t, Pair{}, badWeekAndBadDay)
	page := render(t, r.HTML)
	entries := worseEntries(r.page(nil))
	require.Len(t, entries, 4)
	for _, entry := range entries {
		assert.Equal(t, entry.Bot+": "+entry.Name, chartTitle(t, page, strings.TrimPrefix(entry.URL, "#")))
	}
}

func TestWorseKPIHasACommandForItsBotAndTime(t *testing.T) {
	failures := maps.Clone(badWeekAndBadDay)
	failures["outage"] = [7]int{10, 10, 10, 90, 10, 10, 10} // enough to make the whole week worse
	r := failingCalls(t, Pair{Channel: "web"}, failures)
	r.Why = func(kpi string, of Pair, span timetext.TimeRange) string {
		if kpi != "Tool error rate" {
			return ""
		}
		return fmt.Sprint(of, " ", span.From.Format(time.DateOnly), " ", span.To.Format(time.DateOnly))
	}
	var commands []string
	for _, match := range regexp.MustCompile(`<code.*?>([^<>]*)</code>`).FindAllStringSubmatch(render(t, r.HTML), -1) {
		commands = append(commands, html.UnescapeString(match[1]))
	}
	require.ElementsMatch(t, []string{
		"{" + failingBot + " web} 2026-03-09 2026-03-16", "{" + otherFailingBot + " web} 2026-03-11 2026-03-12", "{outage web} 2026-03-12 2026-03-13",
	}, commands)
}

func TestBadDayIsListedEvenIfTheKPIImprovedOverall(t *testing.T) {
	r := containmentByDay(t, 0.5, []float64{0.95, 0.2, 0.95}, []float64{1000, 1000, 1000})
	row := findRow(t, r.Rows, "Containment rate")
	require.Len(t, r.summary().worse.changes, 1)
	require.Empty(t, r.summary().better.changes)
	require.Empty(t, r.markOf(&row).verdict)
}

func TestFileLinksOnlyToFiguresThatItShows(t *testing.T) {
	r := failingCalls(t, Pair{}, map[string][7]int{"shop": {}})
	better := r.summary().better.changes
	require.NotEmpty(t, better)
	b := newPageBuilder(r, nil)
	assert.Equal(t, "#"+kpiAnchor(better[0].KPI), b.urlOfFigure(&better[0]))
	better[0].KPI = "KPI without a figure"
	assert.Empty(t, b.urlOfFigure(&better[0]))
}

func TestIncidentLinksToItsOwnDays(t *testing.T) {
	controls := htmlpage.Controls{From: "2026-03-09", To: "2026-03-15", Now: pageNow}
	r := failingCalls(t, Pair{}, map[string][7]int{"shop": {10, 10, 90, 90, 10, 10, 10}})
	b := newPageBuilder(r, newForm(controls, timetext.TimeRange{}))
	c := r.summary().worse.changes[0]
	c.location = &location{split: &split{}, labels: "web"}

	assert.Contains(t, b.urlOfLocation(&c), "bot=shop&channel=web&from=2026-03-11&to=2026-03-12#")
	page := servedPage(t, r, controls)
	assert.Equal(t, 1, strings.Count(page, `href="report?bot=shop&amp;from=2026-03-11&amp;to=2026-03-12">shop from 11 to 12 March</a>`))
}

func TestChartOfABotMarksOnlyItsOwnReleases(t *testing.T) {
	r := failingCalls(t, Pair{}, badWeekAndBadDay)
	at := r.Period.From.Add(time.Hour)
	r.Releases = []Release{{failingBot, at}, {otherFailingBot, at}}
	for _, c := range r.summary().worse.changes {
		marks := r.chart(&c.series.row).Releases
		require.Len(t, marks, 1)
		assert.Contains(t, fmt.Sprint(marks), c.bot())
	}
	assert.Len(t, r.page(nil).Overview.Charts[0].Releases, 2)
}

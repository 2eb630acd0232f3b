package report

import (
	"fmt"
	"html"
	"io"
	"math"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// pageNow is a Wednesday.
var pageNow = time.Date(2026, 12, 16, 10, 0, 0, 0, time.UTC)

func chartedReport(t *testing.T, source Source, from, to string, by ...string) *Report {
	t.Helper()
	p, err := ParsePeriod(from, to, pageNow, time.UTC)
	require.NoError(t, err)
	r, err := Make(t.Context(), source, Options{Period: p, By: by}.Charted())
	require.NoError(t, err)
	return r
}

var sharedPage *Report

// simulatedPage returns a report that the tests share, so they must not modify it.
func simulatedPage(t *testing.T) *Report {
	t.Helper()
	if sharedPage == nil {
		sharedPage = chartedReport(t, simulated(6, 20, nil), "2026-03-23", "2026-03-24")
	}
	return sharedPage
}

func TestPresetsSelectTheirPeriodsAndKeepTheFilters(t *testing.T) {
	got := map[string]string{}
	for _, preset := range newForm(htmlpage.Controls{Bot: "a&b #1", Channel: "web", Now: pageNow}, timetext.TimeRange{}).Presets {
		address, err := url.Parse(preset.URL)
		require.NoError(t, err)
		query := address.Query()
		assert.Equal(t, []string{"report", "a&b #1", "web"}, []string{address.Path, query.Get("bot"), query.Get("channel")})
		p, err := ParsePeriod(query.Get("from"), query.Get("to"), pageNow, time.UTC)
		require.NoError(t, err)
		got[preset.Text] = rangeName(p.requested)
	}
	require.Equal(t, map[string]string{
		"Today": "Wednesday, 16 December 2026", "Yesterday": "Tuesday, 15 December 2026", "Last 7 days": "10 to 16 December 2026",
		"Last week": "7 to 13 December 2026", "Last 30 days": "17 November to 16 December 2026", "This month": "1 to 31 December 2026",
		"Last month": "1 to 30 November 2026",
	}, got)
}

func TestHeadingNamesEachDateOnce(t *testing.T) {
	for from, want := range map[string]string{
		"today":            "16 December 2026, 00:00 to 10:00",
		"2026-12-15 10:00": "15 December 2026, 10:00 to 16 December 2026, 10:00",
	} {
		assert.Equal(t, want, rangeName(periodOf(t, from, "", pageNow).TimeRange))
	}
}

func TestFormKeepsTheSelection(t *testing.T) {
	for name, c := range map[string]struct {
		controls htmlpage.Controls
		want     string
	}{
		"default period": {htmlpage.Controls{}, `aria-current="true">Last week<`},
		"whole days":     {htmlpage.Controls{From: "now/M", To: "now/M"}, `<input type="date" name="to" value="2026-12-31">`},
		"time of day":    {htmlpage.Controls{From: "2h"}, `<input type="text" name="from" value="2h">`},
		"invalid value":  {htmlpage.Controls{From: `"><b>`}, `<input type="text" name="from" value="&#34;&gt;&lt;b&gt;">`},
		"unknown bot":    {htmlpage.Controls{Bot: "gone", Bots: []string{"shop"}}, `<option value="gone" selected>`},
	} {
		t.Run(name, func(t *testing.T) {
			c.controls.Now = pageNow
			require.Contains(t, render(t, func(w io.Writer) error { return MessagePage(w, c.controls, "Title", "Text") }), c.want)
		})
	}
}

func TestStandAloneFileLinksOnlyToItsOwnElements(t *testing.T) {
	page := render(t, simulatedPage(t).HTML)
	require.NotContains(t, page, "<form")
	links := regexp.MustCompile(`(?:href|src)="(.*?)"`).FindAllStringSubmatch(page, -1)
	require.NotEmpty(t, links)
	for _, l := range links {
		assert.Equal(t, 1, strings.Count(page, ` id="`+strings.TrimPrefix(l[1], "#")+`"`), "elements for the link %s", l[1])
	}
}

func TestPageShowsEachBreakdownOnce(t *testing.T) {
	titles := map[string][]string{}
	for _, s := range simulatedPage(t).page(nil).Sections {
		for _, table := range s.Tables {
			titles[s.Title] = append(titles[s.Title], table.Title)
		}
	}
	for module, want := range map[string][]string{
		"Users":                {"Unique users by device", "Unique users by browser"},
		"Topics":               {"Topic outcomes"},
		"Feedback":             {"Chats by feedback"},
		"Traffic":              nil,
		"Clicks":               {"Most clicked titles", "Buttons and links"},
		"Agents and workflows": {"Agents and workflows"},
	} {
		assert.Equal(t, want, titles[module], module)
	}
}

func TestOnlySignificantChangesHaveAVerdict(t *testing.T) {
	r := chartedReport(t, fixedSource{
		"Containment rate":          {"down": {0.8, 0.6}, "up": {0.6, 0.8}, "few": {0.8, 0.6}},
		"cases of Containment rate": {"down": {1000, 1000}, "up": {1000, 1000}, "few": {40, 40}},
		"Fallback rate":             {"down": {0.2, 0.1}},
		"cases of Fallback rate":    {"down": {1000, 1000}},
		"Chats":                     {"down": {5000, 1000}},
	}, "2026-12-07", "2026-12-09", "bot")
	got := map[string]string{}
	for i := range r.Rows {
		if verdict := r.markOf(&r.Rows[i]).verdict; verdict != "" {
			got[r.Rows[i].Group[0]+" "+r.Rows[i].KPI] = verdict
		}
	}
	require.Equal(t, map[string]string{
		"down Containment rate": "worse", "up Containment rate": "better", "down Fallback rate": "better", "down Chats": "worse",
	}, got)
}

func TestChartShowsGapsIncompleteStepsAndReleases(t *testing.T) {
	r := chartedReport(t, fixedSource{"Containment rate": {"": {0.8, 0.7, 0.6, math.NaN(), 0.7, 0.8}}}, "2026-12-13", "today")
	r.Releases = []Release{{"</title><b>", time.Date(2026, 12, 15, 0, 0, 0, 0, time.UTC)}}
	row := findRow(t, r.Rows, "Containment rate")
	c := r.chart(&row)
	var tooltips []string
	for _, step := range c.Steps {
		tooltips = append(tooltips, step.Tooltip)
	}
	assert.Equal(t, []string{"Sun 13 Dec 2026: 60.0%", "Mon 14 Dec 2026: no data", "Tue 15 Dec 2026: 70.0%",
		"Wed 16 Dec 2026: 80.0% (incomplete)"}, tooltips)
	assert.Equal(t, []htmlpage.Segment{{From: c.Steps[2], To: c.Steps[3]}}, c.Segments, "no line crosses the gap")
	assert.Equal(t, "80.0%", c.Previous.Text)
	require.Len(t, c.Releases, 1)
	const plotLeft, plotRight = 12.0, 98.0
	assert.InDelta(t, (plotLeft+plotRight)/2, c.Releases[0].At, 0.01)
	assert.Contains(t, render(t, r.HTML), "<title>Release of "+html.EscapeString("</title><b>")+" on 15 December 2026, 00:00</title>")
}

func TestRollingWindowIsChartedAsALine(t *testing.T) {
	r := makeCharted(t, simulated(3, shortOr(2.0, 20), nil), Options{Period: parsePeriod(t, "2026-03-21T12:00:00Z", "2026-03-22T12:00:00Z")})
	require.Contains(t, r.userNote(), "does not start at midnight")
	for name, bars := range map[string]bool{"Unique users (last 1d)": false, "Chats": true} {
		row := findRow(t, r.Rows, name)
		require.Equal(t, bars, r.chart(&row).Bars, name)
	}
}

func TestHighlightsNameTheirUnits(t *testing.T) {
	var units []string
	for _, h := range newPageBuilder(simulatedPage(t), nil).highlights() {
		_, unit, _ := strings.Cut(h.Value, " ")
		units = append(units, unit)
	}
	require.Equal(t, []string{"users", "users", "messages on average", "chats", "clicks", "thumbs down"}, units)
}

func TestAxisEnclosesAllValues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		unit := rapid.SampledFrom([]collectors.Unit{collectors.UnitCount, collectors.UnitRatio, collectors.UnitMoney}).Draw(t, "unit")
		lowest := rapid.Float64Range(0, 1e9).Draw(t, "lowest")
		highest := lowest + rapid.Float64Range(0, 1e9).Draw(t, "range")
		ticks := axisTicks(unit, lowest, highest)
		tolerance := (ticks[1] - ticks[0]) / 1e6
		require.Contains(t, []int{2, 3, 4, 5}, len(ticks))
		require.LessOrEqual(t, ticks[0], lowest+tolerance)
		require.GreaterOrEqual(t, ticks[len(ticks)-1], highest-tolerance)
	})
}

func TestAxisDoesNotPassTheTopOfTheScale(t *testing.T) {
	for name, c := range map[string]struct {
		unit        collectors.Unit
		bottom, top int // in hundredths
	}{
		"CSAT score":       {collectors.UnitScore, 100, 500},
		"evaluation score": {collectors.UnitScore, 0, 100},
		"rate":             {collectors.UnitRatio, 0, 100},
	} {
		t.Run(name, func(t *testing.T) {
			for lowest := c.bottom; lowest <= c.top; lowest++ {
				for highest := lowest; highest <= c.top; highest++ {
					ticks := axisTicks(c.unit, float64(lowest)/100, float64(highest)/100)
					if !(100*ticks[len(ticks)-1] <= float64(c.top)+1e-6) {
						t.Fatalf("values from %d to %d hundredths have the ticks %v, which pass the top", lowest, highest, ticks)
					}
				}
			}
		})
	}
}

func TestLongTableKeepsTheLargestValueOfEachColumnVisible(t *testing.T) {
	table := Table{Columns: []TableColumn{{Name: "Agent", IsText: true}, {Name: "Views"}, {Name: "Thumbs down"}}}
	for i := range 12 {
		table.Rows = append(table.Rows, []Cell{{fmt.Sprint(i), math.NaN()}, {Value: float64(100 - i)}, {Value: float64(i % 10)}})
	}
	var visible []string
	for _, row := range new(pageBuilder).table(table, len(table.Columns)).Rows {
		if !row.Folded {
			visible = append(visible, row.Cells[0].Text)
		}
	}
	require.Equal(t, []string{"0", "1", "2", "3", "4", "5", "9"}, visible)
}

func TestEachTableHasAtMostOneColumnOfBars(t *testing.T) {
	for _, s := range simulatedPage(t).page(nil).Sections {
		for _, table := range s.Tables {
			columns := map[int]bool{}
			for _, row := range table.Rows {
				for i, cell := range row.Cells {
					if cell.Bar > 0 {
						columns[i] = true
					}
				}
			}
			assert.Len(t, columns, min(1, len(table.Rows)-1), table.Title)
		}
	}
}

func TestSectionChartsItsMainKPI(t *testing.T) {
	var charts strings.Builder
	for _, s := range simulatedPage(t).page(nil).Sections {
		if s.Chart != nil {
			fmt.Fprintf(&charts, "%s: %s\n", s.Title, s.Chart.Title)
		}
	}
	golden.File(t, "testdata/section_charts.txt", charts.String())
}

func TestUsersWithoutValuesForEachStepGetNoChart(t *testing.T) {
	r := simulatedPage(t)
	users := findRow(t, r.Rows, "Chats")
	users.KPI, users.ChartValues = "Unique users", []float64{math.NaN(), math.NaN()}
	require.True(t, users.isOf("Unique users"))
	require.Nil(t, r.chart(&users))
	require.Nil(t, r.sparkline(&users))
}

func TestConstantValueGetsNoSparkline(t *testing.T) {
	r := chartedReport(t, fixedSource{"Chats": {"": {4, 4, 2, 2}}}, "2026-12-13", "2026-12-14")
	row := findRow(t, r.Rows, "Chats")
	require.NotNil(t, r.chart(&row))
	require.Nil(t, r.sparkline(&row))
}

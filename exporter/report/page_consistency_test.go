package report

import (
	"html"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTopicsHaveNoColumnThatAddsUpSeveralOutcomes(t *testing.T) {
	r := simulatedPage(t)
	assert.NotContains(t, render(t, r.HTML), ">Contained</th>")
	assert.Contains(t, render(t, r.CSV), "Topic outcomes, Contained: ")
}

func TestOutcomeSharesAddUpToTheRates(t *testing.T) {
	r := simulatedPage(t)
	table := r.Tables[slices.IndexFunc(r.Tables, func(t Table) bool { return t.Title == "Chat outcomes" })]
	chats, shares := map[string]float64{}, map[string]float64{}
	for _, row := range table.Rows {
		chats[row[0].Text], shares[row[0].Text] = row[1].Value, row[2].Value
	}
	require.Positive(t, chats["unengaged"], "the test needs chats that the rates leave out")
	require.Positive(t, chats["transferred"], "the test needs chats that only the containment rate leaves out")
	contained := (shares["contained"] + shares["resolved"]) / (1 - shares["transferred"])
	assert.InDelta(t, findRow(t, r.Rows, "Containment rate").Value, contained, 1e-9)
	assert.InDelta(t, findRow(t, r.Rows, "Abandonment rate").Value, shares["abandoned"], 1e-9)
	assert.Contains(t, render(t, r.HTML), "so the total can differ from the number of chats that started in the period")
	assert.Contains(t, render(t, r.CSV), `"Chat outcomes, Chats: contained"`, "the CSV keeps the name of the outcome")
}

func TestFiguresThatSeemToContradictOthersAreExplained(t *testing.T) {
	remarks := map[string]string{}
	for _, s := range simulatedPage(t).page(nil).Sections {
		for _, f := range s.Remarks {
			name, _, _ := strings.Cut(f.Name, " (last ")
			remarks[name] = f.Text
		}
	}
	for _, name := range []string{"All reviewable requests", "No feedback", "Returning users", "Distinct users (seen before)"} {
		assert.NotEmpty(t, remarks[name], name)
	}
	assert.NotContains(t, remarks, "Thumbs up", "this total would seem to contradict the positive feedback")
}

func TestFooterNamesTheRatesThatAreNotTested(t *testing.T) {
	r := simulatedPage(t)
	footer := strings.Join(r.page(nil).Notes, " ")
	for i := range r.Rows {
		row := &r.Rows[i]
		k := r.kpiOf(row)
		if k == nil || !row.isRateOrScore() || row.Item != "" || len(k.GroupBy) > 0 || isTested(k) {
			continue
		}
		name := strings.ToLower(k.Name)
		if k.Windowed() {
			name = "rates of users"
		}
		assert.Contains(t, strings.ToLower(footer), name)
	}
}

func TestPageShowsTheUsualNamesOfAnalyticsKPIs(t *testing.T) {
	var visible string
	for part := range strings.SplitSeq(render(t, simulatedPage(t).HTML), "</details>") {
		outsideDefinitions, _, _ := strings.Cut(part, "<details>")
		visible += strings.ToLower(html.UnescapeString(htmlTags.ReplaceAllString(outsideDefinitions, " ")))
	}
	for _, name := range []string{
		"unique users", "new users", "distinct users", "human handover rate", "chats with requests", "chats without requests",
		"direct requests", "requests after fallback", "after operator button", "returning rate", "returning users",
		"all reviewable requests", "positive feedback", "negative feedback", "no feedback", "csat score", "total number of votes",
		"destination", "views", "thumbs up", "thumbs down",
	} {
		assert.True(t, strings.Contains(visible, name), "the page must show %q", name)
	}
}

func TestFirstTimeUsersAreShownOnlyIfNewUsersCoverAnotherTime(t *testing.T) {
	for from, want := range map[string]bool{"2026-03-30": false, "2026-03-30 12:00": true} {
		r := chartedReport(t, simulatedHistory(t), from, "2026-04-02")
		assert.Equal(t, want, strings.Contains(render(t, r.HTML), `id="kpi-first-time-users"`), from)
	}
}

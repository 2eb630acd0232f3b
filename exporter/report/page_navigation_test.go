package report

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestChartStepLinksToItsDays(t *testing.T) {
	for name, c := range map[string]struct {
		from, to string
		group    []string
		want     string
	}{
		"day":              {"2026-12-07", "2026-12-09", nil, "report?channel=web&from=2026-12-08&to=2026-12-08"},
		"day of a bot":     {"2026-12-07", "2026-12-09", []string{"a&b"}, "report?bot=a%26b&channel=web&from=2026-12-08&to=2026-12-08"},
		"week":             {"2026-09-01", "2026-12-09", nil, "report?channel=web&from=2026-09-07&to=2026-09-13"},
		"hour":             {"12h", "", nil, "report?channel=web&from=2026-12-15&to=2026-12-15"},
		"hour of this day": {"yesterday", "yesterday", nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := chartedReport(t, fixedSource{"Chats": {"": {5, 5, 2, 3}}}, c.from, c.to)
			controls := newForm(htmlpage.Controls{From: c.from, To: c.to, Channel: "web", Now: pageNow}, r.Period.requested)
			row := findRow(t, r.Rows, "Chats")
			row.Group = c.group
			chart := newPageBuilder(r, controls).chart(&row)
			assert.Equal(t, c.want, chart.Steps[1].URL)
			assert.Equal(t, c.want != "", chart.Linked)
			assert.Empty(t, chart.Steps[2].URL, "a step without data")
		})
	}
}

func TestChannelsOfABotHaveTheValuesOfTheirOwnPages(t *testing.T) {
	period := parsePeriod(t, "2026-03-30", "2026-04-02")
	firstTable := func(bot, channel string) htmlpage.Table {
		r := makeCharted(t, simulatedHistory(t), Options{Period: period, Bot: bot, Channel: channel})
		return r.page(newForm(htmlpage.Controls{Bot: bot, Now: pageNow}, period.requested)).Overview.Tables[0]
	}
	assert.Equal(t, "Bots", firstTable("", "").Title)
	channels := firstTable("shop", "")
	assert.Equal(t, "Channels of shop", channels.Title)
	require.Len(t, channels.Rows, 3)
	for _, row := range channels.Rows {
		name := row.Cells[0]
		assert.Equal(t, "report?bot=shop&channel="+name.Text, name.URL)
		own := firstTable("shop", name.Text)
		for _, kpi := range []string{"Unique users", "Chats", "Containment rate", "Chat handover rate"} {
			got := row.Cells[slices.Index(channels.Columns, htmlpage.Column{Name: kpi})]
			column := slices.Index(own.Columns, htmlpage.Column{Name: kpi})
			if name.Text == "voice" && kpi == "Chat handover rate" { // Its page omits the module, which counted nothing in the period.
				assert.Equal(t, -1, column)
				assert.Equal(t, "0.0%", got.Text)
				continue
			}
			assert.Equal(t, own.Rows[0].Cells[column].Text, got.Text, "%s of %s", kpi, name.Text)
		}
	}
}

func TestOnlyTheFeedbackSectionSuggestsAnExport(t *testing.T) {
	r := *simulatedPage(t)
	assert.Contains(t, render(t, r.HTML), "use bot-exporter chats --feedback=TYPE. The types are only_positive, more_positive, ")
	r.filter = Pair{"shop", "web"}
	r.Chats = func(of Pair, span timetext.TimeRange) string { return fmt.Sprint(of, span) }
	commands := map[string]string{}
	for _, s := range r.page(nil).Sections {
		if s.Export != nil {
			commands[s.Title] = s.Export.Command
		}
	}
	assert.Equal(t, map[string]string{"Feedback": "{shop web} from 2026-03-23 00:00 to 2026-03-25 00:00"}, commands)
}

package report

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// On 2 March, 80% of the chats of the bot "shop" have a handover. On 9 March, 50% of those of "bank" do. Usually, 10% do.
func TestCardIsComparedWithTheUsualValueAfterAnIncident(t *testing.T) {
	var l chatLog
	for day := 2; day <= 10; day++ {
		for i := range 100 {
			for _, bot := range []string{"shop", "bank"} {
				handovers := map[string]int{"shop 2": 8, "bank 9": 5}[fmt.Sprint(bot, " ", day)]
				var events []event.Event
				if bot == "shop" { // The incident on 2 March lowers the score too little to be recognized.
					events = append(events, event.Event{Kind: event.CSATSubmitted, Score: uint8(4 + min(1, (day-2)*(i/99)))})
				}
				if i%10 < max(1, handovers) {
					events = append(events, event.Event{Kind: event.HandoverRequested, Via: event.ViaTicket})
				}
				l.exchange(time.Date(2026, 3, day, 0, 10*i, 0, 0, time.UTC), bot, fmt.Sprint(day, "-", i), events...)
			}
		}
	}
	for bot, want := range map[string][]string{
		"":     {"30.0%", "+20.0\u202fpp", "worse", "the usual 10.0%"},
		"shop": {"10.0%", "±0.0\u202fpp", "", "the usual 10.0%"},
		"bank": {"50.0%", "+40.0\u202fpp", "worse", "10.0%"},
	} {
		r := l.report(t, func(_ *Events, o *Options) {
			*o = Options{Period: parsePeriod(t, "2026-03-09", "2026-03-09"), Bot: bot}.Charted()
		})
		cards := r.page(nil).Overview.Cards
		i := slices.IndexFunc(cards, func(c htmlpage.Card) bool { return c.Name == "Chat handover rate" })
		require.GreaterOrEqual(t, i, 0)
		f := cards[i].Figures[0]
		assert.Equal(t, want, []string{f.Value, f.Change.Text, f.Change.Verdict, f.Previous}, "bot %q", bot)
		if bot == "" {
			table := r.botTable(minBotLines)
			containment := table.changes[slices.IndexFunc(table.changes, func(c columnChange) bool { return c.column == "Containment rate" })]
			changes := map[string]string{}
			for i, cells := range table.Rows {
				changes[cells[0].Text] = containment.rows[i].change()
			}
			assert.Equal(t, map[string]string{"shop": "±0.0\u202fpp", "bank": "-40.0\u202fpp"}, changes, "in the table of bots")
		}
		if bot == "shop" {
			score := cards[slices.IndexFunc(cards, func(c htmlpage.Card) bool { return c.Name == "CSAT score" })].Figures[0]
			assert.Equal(t, "4.01", score.Value)
			assert.Empty(t, score.Change, "no improvement against a day with an incident")
			assert.True(t, score.FollowsIncident)
		}
	}
}

// Usually, 10% of the chats have a handover. On 2 March, 80% do, and on 9 March, 50%.
func TestTableOfBotsMarksAnIncidentThatIsMilderThanThePreviousOne(t *testing.T) {
	var l chatLog
	for day := 2; day <= 10; day++ {
		for i := range 100 {
			var events []event.Event
			if i%10 < max(1, map[int]int{2: 8, 9: 5}[day]) {
				events = append(events, event.Event{Kind: event.HandoverRequested, Via: event.ViaTicket})
			}
			l.exchange(time.Date(2026, 3, day, 0, 10*i, 0, 0, time.UTC), "shop", fmt.Sprint(day, "-", i), events...)
		}
	}
	r := l.report(t, func(_ *Events, o *Options) {
		*o = Options{Period: parsePeriod(t, "2026-03-09", "2026-03-09")}.Charted()
	})
	changes := r.botTable(minBotLines).changes
	containment := changes[slices.IndexFunc(changes, func(c columnChange) bool { return c.column == "Containment rate" })]
	assert.Equal(t, "-40.0\u202fpp", containment.rows[0].change())
	assert.Equal(t, []int{0}, containment.worse)
}

func TestTableOfBotsOmitsBotsWithoutDataInEitherPeriod(t *testing.T) {
	var l chatLog
	for i, bot := range []string{"stopped", "running", "added"} {
		l.exchange(time.Date(2026, 3, 2+8*i, 0, 0, 0, 0, time.UTC), bot, "1")
	}
	r := l.report(t, func(_ *Events, o *Options) {
		*o = Options{Period: parsePeriod(t, "2026-03-09", "2026-03-15")}.Charted()
	})
	var bots []string
	for _, cells := range r.botTable(minBotLines).Rows {
		bots = append(bots, cells[0].Text)
	}
	assert.Equal(t, []string{"running", "stopped"}, bots)
}

func TestSectionOfACauseHasItsChartAndMarksItsRows(t *testing.T) {
	var l chatLog
	for day := 2; day <= 16; day++ {
		for i := range 120 {
			call := event.Event{Kind: event.LLMCalled, Provider: []string{"a", "ab"}[i%2], Model: fmt.Sprint("m", i%3), Currency: "EUR", HasCost: true}
			if i < 4 || day == 12 && call.Provider == "a" {
				call.Error = "timeout"
			}
			l.exchange(time.Date(2026, 3, day, 0, i, 0, 0, time.UTC), "shop", fmt.Sprint(day, "-", i), call)
		}
	}
	r := l.report(t, func(_ *Events, o *Options) {
		*o = Options{Period: parsePeriod(t, "2026-03-09", "2026-03-15")}.Charted()
	})
	page := r.page(nil)
	cause := page.Overview.Changes[0].Incidents[0].Entries[0].Location
	require.Equal(t, "provider a", cause.Name)
	section := page.Sections[slices.IndexFunc(page.Sections, func(s htmlpage.Section) bool { return "#"+s.ID == cause.URL })]
	assert.Equal(t, "LLM error rate", section.Chart.Title)
	for _, row := range section.Tables[len(section.Tables)-1].Rows {
		assert.Equal(t, row.Cells[0].Text == "a", row.Named, "the mark of provider %s", row.Cells[0].Text)
	}
}

package report

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// alertSource adds fired alerts to the results of another Source.
type alertSource struct {
	Source
	alerts []Alert
}

func (s alertSource) Read(ctx context.Context, q *Query) (*Result, error) {
	a, err := s.Source.Read(ctx, q)
	if err == nil {
		a.RulesEvaluated, a.Alerts = true, s.alerts
	}
	return a, err
}

// cellTexts returns the text of each cell of a table.
func cellTexts(table Table) (lines [][]string) {
	for _, row := range table.Rows {
		var line []string
		for _, cell := range row {
			line = append(line, cell.Text)
		}
		lines = append(lines, line)
	}
	return lines
}

// summaryTables returns all sections of a report's summary.
func summaryTables(r *Report) []Table {
	s := r.summary()
	return s.asTables()
}

// summaryText returns the text of each section of the summary page, keyed by title.
func summaryText(t *testing.T, from Source, first, last string, v ChatValue) map[string]string {
	t.Helper()
	p, err := ParsePeriod(first, last, time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	r, err := Make(t.Context(), from, Options{Period: p, Value: v})
	require.NoError(t, err)
	blocks := map[string]string{}
	for _, b := range summaryTables(r) {
		var lines []string
		for _, l := range cellTexts(b) {
			lines = append(lines, strings.ReplaceAll(strings.Join(l, " | "), "\u202f", " "))
		}
		blocks[b.Title] = strings.Join(lines, "\n") + b.Note
	}
	return blocks
}

func TestSummaryNamesOnlyTheBotThatChanged(t *testing.T) {
	testutil.Slow(t)
	calls, week := 0, time.Date(2026, 3, 27, 0, 0, 0, 0, time.UTC).UnixNano()
	worse := simulated(14, 20, func(e *event.Event) {
		if e.Kind == event.LLMCalled {
			e.Error = ""
			if calls++; calls%4 == 0 && e.Bot == "bank" && e.Time >= week {
				e.Error = "timeout"
			}
		}
	})
	alerts := []Alert{{"BotCSATLow", "shop", 0, 7 * 24 * 3600}, {"BotModelErrorsHigh", "bank", 3, 7500}, {"BotSilent", "", 1, 300}}
	page := summaryText(t, alertSource{worse, alerts}, "2026-03-27", "2026-04-02", ChatValue{})
	require.Regexp(t, `^bank: LLM error rate \| 2\d\.\d% \| 0\.0% \| \+2\d\.\d pp$`, page["Significantly worse"])
	require.Equal(t, "shop: CSAT Low | 1 | 1w\nbank: Model Errors High | 3 | 2h5m\nNot Responding | 1 | 5m", page["Alerts"])
	require.Regexp(t, `^(bank|shop) \| .* USD, .* EUR\n(bank|shop) \| .* EUR$`, page["Bots"])
}

func TestSummaryFitsOnOnePage(t *testing.T) {
	testutil.Slow(t)
	chats, alerts := map[string]string{}, make([]Alert, 30)
	many := simulated(4, 300, func(e *event.Event) {
		if chats[e.Chat] == "" {
			chats[e.Chat] = fmt.Sprint("bot", len(chats)%30)
		}
		if e.Bot = chats[e.Chat]; e.Kind == event.LLMCalled && e.Time >= time.Date(2026, 3, 22, 0, 0, 0, 0, time.UTC).UnixNano() {
			e.Error = "timeout"
		}
	})
	page, lines := summaryText(t, alertSource{many, alerts}, "2026-03-22", "2026-03-23", ChatValue{4, "EUR"}), 0
	for _, text := range page {
		lines += headingLines + strings.Count(text, " | ")/max(1, strings.Count(strings.SplitN(text, "\n", 2)[0], " | "))
	}
	require.LessOrEqual(t, lines, linesPerPage)
	require.Contains(t, page["Significantly worse"], "Showing the 8 most important changes out of ")
	require.Contains(t, page["Alerts"], "Showing the 8 longest-firing alerts out of 30.")
	require.Regexp(t, `Showing the \d+ busiest bots out of 30\.$`, page["Bots"])
}

// Three chats have no handover and no repeat contact: the chats of users b and c, and the second
// chat of user a. They are worth 3 × 4 EUR, and LLM calls cost 1.50 EUR. The cost in USD is not
// subtracted.
func TestMoneySavedSubtractsOnlyCostsInSameCurrency(t *testing.T) {
	at := time.Date(2026, 11, 9, 10, 0, 0, 0, time.UTC)
	source := &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		n := 0
		fold := func(after time.Duration, user string, e event.Event) {
			n++
			now := at.Add(after + time.Duration(n)*time.Second).UnixNano()
			e.Bot, e.Channel, e.User, e.Chat, e.ID, e.Source, e.Time, e.HasTime = "shop", "web", user, user+after.String(), fmt.Sprint(n), "/", now, true
			set.Apply(now, &e, nil)
		}
		for _, c := range []struct {
			after    time.Duration
			user     string
			cost     uint64
			currency string
			human    bool
		}{{0, "a", 5e8, "EUR", false}, {0, "b", 5e8, "EUR", false}, {0, "c", 1e9, "USD", false}, {0, "d", 5e8, "EUR", true}, {24 * time.Hour, "a", 0, "EUR", false}, {48 * time.Hour, "e", 1e9, "USD", true}} {
			fold(c.after, c.user, event.Event{Kind: event.MessageUser})
			call := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", Currency: c.currency}
			call.Cost, call.HasCost, call.Tokens.Input = c.cost, c.cost > 0, 100
			fold(c.after, c.user, call)
			if c.human {
				fold(c.after, c.user, event.Event{Kind: event.HandoverRequested})
			}
			fold(c.after, c.user, event.Event{Kind: event.MessageBot})
		}
		return at.AddDate(0, 0, 9), nil
	}}
	page := summaryText(t, source, "2026-11-09", "2026-11-15", ChatValue{4, "EUR"})
	lines := strings.Split(page["Money saved"], "\n")
	require.Equal(t, []string{
		"Net savings in EUR | 10.50", "LLM cost in USD (not subtracted) | 2.00",
		"LLM cost of a chat without repeat contact in EUR | 0.50", "LLM cost of a chat without repeat contact in USD | 0.67",
	}, lines[:4])
	require.Regexp(t, `^Unpriced LLM calls \| 1\D`, lines[4])
	require.Contains(t, lines[4], "LLM costs in USD are not converted or subtracted")
}

func TestParseValueNeedsAmountAndCurrency(t *testing.T) {
	for text, want := range map[string]ChatValue{"": {}, "4 EUR": {4, "EUR"}, "0.35USD": {0.35, "USD"}} {
		t.Run(text, func(t *testing.T) {
			v, err := ParseValue(text)
			require.NoError(t, err)
			require.Equal(t, want, v)
		})
	}
	for _, text := range []string{"4", "EUR 4", "4 euros", "0 EUR", "-4 EUR", "4,50 EUR"} {
		_, err := ParseValue(text)
		require.ErrorContains(t, err, "such as '4 EUR'", text)
	}
}

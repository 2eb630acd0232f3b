package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var (
	botTableEnd        = time.Date(2026, 11, 10, 12, 0, 0, 0, time.UTC)
	botTableDashboards = sync.OnceValues(func() ([]dashboards.Dashboard, error) { return dashboards.All(dashboards.Defaults()) })
)

// botRow maps the headings of the overview's table of bots to the texts in one row.
type botRow map[string]string

// botTableRows renders the overview's table of bots, and returns its first rows and its whole text.
func botTableRows(t *testing.T, past promtest.History) (rows []botRow, text string) {
	t.Helper()
	all, err := botTableDashboards()
	require.NoError(t, err)
	board := all[slices.IndexFunc(all, func(d dashboards.Dashboard) bool { return d.UID == "bot-overview" })]
	s := newRenderer(t, board, past, botTableEnd)
	i := slices.IndexFunc(board.Panels, func(p dashboards.Panel) bool { return *p.Title == "Bots and channels in the last hours" })
	text = palette.Replace(s.RenderTable(&board.Panels[i]))
	var headings []string
	for line := range strings.Lines(text) {
		cells := strings.Split(strings.TrimSpace(line), " | ")
		if headings == nil {
			headings = cells
		} else if len(cells) == len(headings) {
			row := botRow{}
			for i, cell := range cells {
				heading, _, _ := strings.Cut(headings[i], " (")
				row[heading] = cell
			}
			rows = append(rows, row)
		}
	}
	return rows, text
}

// cellsOf returns the cells of one column, from top to bottom.
func cellsOf(rows []botRow, heading string) (cells []string) {
	for _, r := range rows {
		cells = append(cells, r[heading])
	}
	return cells
}

// hourlyCounts holds a counter's increase per hour in three periods.
type hourlyCounts struct{ earlier, lastDay, lastHour float64 }

func steadily(n float64) hourlyCounts { return hourlyCounts{n, n, n} }

// botCounters maps series, written as "name" or "name label value", to their increases.
type botCounters map[string]hourlyCounts

const (
	userMessages, botMessages = "bot_messages_total sender user", "bot_messages_total sender bot"
	fallbacks, chatsStarted   = "bot_fallbacks_total", "bot_chats_started_total initiator user"
	llmCalls                  = "bot_llm_calls_total"
	waitCount, waiting        = "bot_handover_wait_seconds_count", "bot_handover_waiting_recent"
)

// history returns 9 days of series for one bot and channel.
func (c botCounters) history(bot, channel string) (past promtest.History) {
	if _, ok := c[chatsStarted]; !ok {
		c[chatsStarted] = steadily(0) // the exporter exposes this counter for every bot and channel
	}
	const perHour = 3
	for series, counts := range c {
		s := prom.Series{Metric: labels.FromStrings(
			append([]string{"job", "x", "bot", bot, "channel", channel, model.MetricNameLabel}, strings.Fields(series)...)...)}
		total := 0.0
		for ago := 9 * 24 * time.Hour; ago >= 0; ago -= time.Hour / perHour {
			s.Floats = append(s.Floats, prom.FPoint{T: botTableEnd.Add(-ago).UnixMilli(), F: total / perHour})
			switch {
			case ago <= time.Hour:
				total += counts.lastHour
			case ago <= 24*time.Hour:
				total += counts.lastDay
			default:
				total += counts.earlier
			}
		}
		past = append(past, s)
	}
	return past
}

// firing returns the series of an alert that fires at the end of the history.
func firing(name, bot, channel string) prom.Series {
	return prom.Series{Floats: []prom.FPoint{{T: botTableEnd.UnixMilli(), F: 1}}, Metric: labels.FromStrings(
		model.MetricNameLabel, "ALERTS", "alertstate", "firing", "alertname", name, "module", "chats",
		"bot", bot, "channel", channel).WithoutEmpty()}
}

func TestBotTableRanksAlertsFirstAndThenTraffic(t *testing.T) {
	past := botCounters{userMessages: steadily(4), botMessages: steadily(75), fallbacks: {6, 6, 46}}.history("hr-assistant", "web")
	past = append(past, botCounters{userMessages: {24, 24, 0}}.history("stopped", "web")...)
	for i := range 38 {
		past = append(past, botCounters{userMessages: steadily(float64(5 * (i + 1)))}.history(fmt.Sprint("calm-", i), "web")...)
	}
	past = append(past, firing("BotFallbackRateHigh", "hr-assistant", "web"), firing("BotCSATLow", "hr-assistant", "web"),
		firing("BotTrafficStopped", "stopped", "web"), firing("BotBudgetExceeded", "retired", ""), firing("BotExporterLagging", "", ""))

	rows, text := botTableRows(t, past)
	assert.Equal(t, []string{"hr-assistant", "stopped", "calm-37", "calm-36"}, cellsOf(rows[:4], "Bot"))
	assert.Equal(t, []string{"2", "1", "0"}, cellsOf(rows[:3], "Alerts"))
	assert.Equal(t, []string{"4", "0", "190"}, cellsOf(rows[:3], "User messages"))
	assert.Contains(t, text, "Fallback rate (text, orange from 16.0 %, red from 20.0 %)")
	assert.Contains(t, text, "40 rows in total")
	assert.Contains(t, text, "/d/bot-chats?from=now-3h&to=now&${datasource:queryparam}&${job:queryparam}&var-bot=hr-assistant")
}

func TestBotTableShowsWhatTheAlertsTest(t *testing.T) {
	for name, c := range map[string]struct {
		counters     botCounters
		column, want string
	}{
		"only the last three hours":   {botCounters{botMessages: steadily(100), fallbacks: {50, 6, 6}}, "Fallback rate", "6.0 %"},
		"small and high":              {botCounters{botMessages: steadily(12), fallbacks: steadily(6)}, "Fallback rate", "50.0 %"},
		"small and low":               {botCounters{botMessages: steadily(12), fallbacks: steadily(0.6)}, "Fallback rate", "5.0 %"},
		"too small, however high":     {botCounters{botMessages: steadily(9), fallbacks: steadily(6)}, "Fallback rate", ""},
		"LLM errors of the last hour": {botCounters{llmCalls: {40, 40, 10}, llmCalls + " error 503": {0, 0, 30}}, "LLM error rate", "75.0 %"},
		"no LLM errors":               {botCounters{llmCalls: steadily(40)}, "LLM error rate", "0.0 %"},
		"fallbacks never reported":    {botCounters{botMessages: steadily(500), fallbacks: steadily(0)}, "Fallback rate", ""},
		"stopped help desk":           {botCounters{waitCount: {5, 5, 0}, waiting: {0, 0, 12}}, "Waiting now", "12"},
		"no human agents":             {botCounters{waitCount: steadily(0), waiting: {0, 0, 12}}, "Waiting now", ""},
	} {
		t.Run(name, func(t *testing.T) {
			rows, _ := botTableRows(t, c.counters.history("shop", "web"))
			assert.Equal(t, []string{c.want}, cellsOf(rows, c.column))
		})
	}
}

// burstScenario describes two hours in which a user sends three messages in a row every minute.
type burstScenario struct {
	chats        int                     // number of chats that take turns
	reply        func(minute int) string // event type of the one reply to a burst, or "" for no reply
	upgradeAfter int                     // minutes until the exporter starts to expose bot_questions_total
}

// history counts the scenario's events with the real collectors, and scrapes them every minute.
func (c burstScenario) history(t *testing.T) (past promtest.History) {
	t.Helper()
	set, decoder, indexes := collectors.New(collectors.Defaults()), event.NewDecoder(event.Config{}), map[uint64]int{}
	for minute := range 120 {
		start := botTableEnd.Add(time.Duration(minute-120) * time.Minute)
		for i, kind := range []string{"message.user", "message.user", "message.user", c.reply(minute)} {
			if kind == "" {
				continue
			}
			var e event.Event
			require.NoError(t, decoder.Decode(nil, fmt.Appendf(nil, `{"specversion": "1.0", "source": "s", "id": "%d-%d", "type": "bot.%s",
				"data": {"bot": "shop", "channel": "whatsapp", "chat": "c%d", "user": "u%[4]d"}}`, minute, i, kind, minute%c.chats), &e))
			set.Apply(start.Add(time.Duration(i)*2*time.Second).UnixNano(), &e, nil)
		}
		at := start.Add(time.Minute)
		for _, s := range scrapeSamples(set, at, at, 1, 1) {
			if s.Metric.Get(model.MetricNameLabel) == collectors.Questions.Name && minute < c.upgradeAfter {
				continue
			}
			i, ok := indexes[s.Metric.Hash()]
			if !ok {
				i = len(past)
				indexes[s.Metric.Hash()], past = i, append(past, prom.Series{Metric: s.Metric})
			}
			past[i].Floats = append(past[i].Floats, prom.FPoint{T: at.UnixMilli(), F: s.F})
		}
	}
	return past
}

func TestBotTableCountsABurstOfMessagesAsOneQuestion(t *testing.T) {
	testutil.Slow(t)
	repliesUntil := func(end int) func(int) string {
		return func(minute int) string { return map[bool]string{true: "message.bot"}[minute < end] }
	}
	inTurn := func(kinds ...string) func(int) string {
		return func(minute int) string { return kinds[minute%len(kinds)] }
	}
	healthy, halfAnswered := inTurn("message.bot"), inTurn("message.bot", "")
	for name, c := range map[string]struct {
		burstScenario
		want string
	}{
		"one reply per burst":             {burstScenario{120, healthy, 0}, "0.0 %"},
		"human agents reply":              {burstScenario{120, inTurn("message.bot", "message.operator"), 0}, "0.0 %"},
		"half of the bursts get no reply": {burstScenario{120, halfAnswered, 0}, "50.8 %"},
		"silent in new chats":             {burstScenario{120, repliesUntil(30), 0}, "100.0 %"},
		"no new questions":                {burstScenario{2, repliesUntil(30), 0}, "–"},
		"before the upgrade":              {burstScenario{120, healthy, 120}, "–"},
		"healthy just after upgrading":    {burstScenario{120, healthy, 90}, "0.0 %"},
		"half answered after upgrading":   {burstScenario{120, halfAnswered, 50}, "50.8 %"},
	} {
		t.Run(name, func(t *testing.T) {
			rows, _ := botTableRows(t, c.history(t))
			require.Len(t, rows, 1)
			assert.Equal(t, c.want, cmp.Or(rows[0]["Unanswered"], "–")) // the emulator omits a column without values
		})
	}
}

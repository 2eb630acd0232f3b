package report

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// A chatEditor changes one of the 40 chats of a day in March. The events are a question, a reply, a tool call and an LLM call.
type chatEditor func(day, chat int, events []event.Event) []event.Event

// editedWeeks returns the events from 2 to 16 March. A quarter of the chats use the channel app, and three quarters the tool search.
func editedWeeks(t *testing.T, edit chatEditor) (source *Events) {
	t.Helper()
	var l chatLog
	for day := 2; day <= 16; day++ {
		for chat := range 40 {
			first := len(l)
			l.exchange(time.Date(2026, 3, day, 0, 1+chat, 0, 0, time.UTC), "shop", strconv.Itoa(chat),
				event.Event{Kind: event.ToolCalled, Tool: []string{"<orders>", "search", "search", "search"}[chat%4]},
				event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m"})
			for i := first; i < len(l); i++ {
				l[i].Channel = []string{"app", "web", "web", "web"}[chat/10]
			}
			l[first+1].Time += int64(2 * time.Second)
			l = append(l[:first], edit(day, chat, l[first:])...)
		}
	}
	l.report(t, func(e *Events, _ *Options) { source = e })
	source.ChatLog = nil
	return source
}

// from11To13 applies a fault to some chats from 11 to 13 March.
func from11To13(isAffected func(chat int) bool, fault func([]event.Event) []event.Event) chatEditor {
	return onDays(isAffected, fault, 11, 12, 13)
}

func usesOrders(chat int) bool { return chat%4 == 0 }

func usesWeb(chat int) bool { return chat >= 10 }

func anyChat(int) bool { return true }

func failTool(events []event.Event) []event.Event {
	events[2].Error = "timeout"
	return events
}

func dropChat([]event.Event) []event.Event { return nil }

func delayReply(events []event.Event) []event.Event {
	events[1].Time += int64(18 * time.Second)
	return events
}

func TestChangesAreDatedAndLocated(t *testing.T) {
	const when = " from 11 to 13 March "
	for name, c := range testutil.SampleMap(3, map[string]struct {
		edit chatEditor
		from string
		want []string
	}{
		"one tool": {edit: from11To13(usesOrders, failTool),
			want: []string{"shop: Tool error rate" + when + "25.0% 0.0% +25.0 pp", "mostly in tool <orders> 100.0% 0.0% +100.0 pp"}},
		"no previous period": {edit: from11To13(usesOrders, failTool), from: "2026-03-02",
			want: []string{"shop: Tool error rate" + when + "25.0% 0.0% +25.0 pp", "mostly in tool <orders> 100.0% 0.0% +100.0 pp"}},
		"one channel": {edit: from11To13(usesWeb, failTool),
			want: []string{"shop: Tool error rate" + when + "75.0% 0.0% +75.0 pp", "mostly in channel web 100.0% 0.0% +100.0 pp"}},
		"spread evenly": {edit: from11To13(anyChat, failTool), want: []string{"shop: Tool error rate" + when + "100.0% 0.0% +100.0 pp"}},
		"slow bot":      {edit: from11To13(anyChat, delayReply), want: []string{"shop: Average bot response time" + when + "20s 2s +900%"}},
		"silent bot":    {edit: from11To13(anyChat, dropChat), want: []string{"shop: Chats" + when + "0 120 -100%"}},
		"silent bot without a previous period": {edit: from11To13(anyChat, dropChat), from: "2026-03-02",
			want: []string{"shop: Chats" + when + "0 120 -100%"}},
		"silent channel": {edit: from11To13(usesWeb, dropChat),
			want: []string{"shop: Chats" + when + "30 120 -75%", "mostly in channel web 0 90 -100%"}},
		"silent for six days": {edit: func(day, _ int, events []event.Event) []event.Event {
			if day >= 10 && day <= 15 {
				return nil
			}
			return events
		}, want: []string{"shop: Chats from 10 to 15 March 0 240 -100%"}},
		"closed on weekends": {edit: func(day, _ int, events []event.Event) []event.Event {
			if day%7 < 2 {
				return nil
			}
			return events
		}},
		"an outage on each Wednesday": {edit: func(day, _ int, events []event.Event) []event.Event {
			if day%7 == 4 {
				return failTool(events)
			}
			return events
		}, want: []string{"shop: Tool error rate on Wednesday, 11 March 100.0% 0.0% +100.0 pp"}},
		"all models of a provider": {edit: func(day, chat int, events []event.Event) []event.Event {
			events[3].Provider, events[3].Model = []string{"p", "q"}[chat%2], strconv.Itoa(chat%4)
			if day == 11 && chat%2 == 0 {
				events[3].Error = "503"
			}
			return events
		}, want: []string{"shop: LLM error rate on Wednesday, 11 March 50.0% 0.0% +50.0 pp", "mostly in provider p 100.0% 0.0% +100.0 pp"}},
		"a new model": {edit: from11To13(anyChat, func(events []event.Event) []event.Event {
			events[3].Model, events[3].Error = "new", "503"
			return events
		}), want: []string{"shop: LLM error rate" + when + "100.0% 0.0% +100.0 pp", "mostly in model p, new 100.0% " + None}},
	}) {
		t.Run(name, func(t *testing.T) {
			events := editedWeeks(t, c.edit)
			for _, source := range []Source{events, historyOf(t, events)} {
				r := mustMake(t, source, Options{Period: parsePeriod(t, cmp.Or(c.from, "2026-03-09"), "2026-03-15")})
				assert.Equal(t, c.want, findingLines(r), "%T", source)
			}
		})
	}
}

func TestMissingHistoryIsNotLostTraffic(t *testing.T) {
	h := historyOf(t, editedWeeks(t, from11To13(anyChat, slices.Clone)))
	h.Files = slices.Delete(h.Files, 8, 13)
	require.Empty(t, chartedReport(t, h, "2026-03-09", "2026-03-15").findings.worse.changes)
}

func TestLocationLinksToItsRowOrChannel(t *testing.T) {
	controls := htmlpage.Controls{Now: pageNow}
	for query, isAffected := range map[string]func(int) bool{"bot=shop": usesOrders, "bot=shop&channel=web": usesWeb} {
		source := editedWeeks(t, from11To13(isAffected, failTool))
		r := chartedReport(t, source, "2026-03-09", "2026-03-15")
		address, err := url.Parse(worseEntries(r.page(newForm(controls, timetext.TimeRange{})))[0].Location.URL)
		require.NoError(t, err)
		assert.Equal(t, query+"&from=2026-03-11&to=2026-03-13", address.RawQuery)
		r = mustMake(t, source, Options{Period: r.Period, Bot: "shop", Channel: address.Query().Get("channel")}.Charted())
		assert.Contains(t, servedPage(t, r, controls), ` id="`+address.Fragment+`"`)
	}
}

func TestTableShowsChangesAndMarksTheNamedRow(t *testing.T) {
	sections := chartedReport(t, editedWeeks(t, from11To13(usesOrders, failTool)), "2026-03-09", "2026-03-15").page(nil).Sections
	tools := sections[slices.IndexFunc(sections, func(s htmlpage.Section) bool { return s.Title == "Tools" })].Tables[0]
	var got []string
	for i, c := range tools.Rows[1].Cells {
		got = append(got, tools.Columns[i].Name+" "+c.Text)
	}
	assert.Equal(t, []string{"Tool <orders>", "Calls 70", "Calls change ±0%", "Errors 30", "Error rate 42.9%", "Error rate change +42.9\u202fpp"}, got)
	assert.False(t, tools.Rows[0].Named)
	assert.True(t, tools.Rows[1].Named)
}

package report

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestContainmentOfABotWithoutHandoversHasANoteInEverySource(t *testing.T) {
	const effect = ", so a chat counts as contained even if its user went on to a human agent."
	fallback := event.Event{Kind: event.MessageBot, Fallback: true}
	var l chatLog
	l.exchange(logStart.AddDate(0, 0, -40), "earlier", "u", event.Event{Kind: event.HandoverRequested, Via: event.ViaTicket})
	l.exchange(logStart, "earlier", "u", fallback)
	l.exchange(logStart, "human", "u", fallback, event.Event{Kind: event.MessageOperator})
	l.exchange(logStart, "accepts", "u", fallback, event.Event{Kind: event.HandoverAccepted}, event.Event{Kind: event.ChatEnded})
	l.exchange(logStart, "never", "u", fallback)
	l = append(l,
		event.Event{Kind: event.MessageUser, ID: "sms", Bot: "earlier", Channel: "sms", Chat: "c", User: "u", Time: logStart.UnixNano()},
		event.Event{Kind: event.ToolCalled, ID: "tool", Bot: "no-chats", Channel: "web", Tool: "search", Time: logStart.UnixNano()},
		event.Event{Time: logStart.Add(6 * time.Hour).UnixNano()},
		event.Event{Time: logStart.AddDate(0, 0, 1).UnixNano()})
	var stream Events
	l.report(t, func(e *Events, _ *Options) { stream = Events{Config: e.Config, Run: e.Run} })
	file := stream
	file.FromFile = true
	for name, source := range map[string]Source{"stream": &stream, "file": &file, "history": historyOf(t, &stream)} {
		for bot, want := range map[string]string{
			"":        "The input shows no handovers for never" + effect,
			"never":   "The input shows no handovers" + effect,
			"earlier": "",
		} {
			t.Run(name+" "+bot, func(t *testing.T) {
				r := mustMake(t, source, Options{Period: PeriodOf(logStart, logStart, time.UTC), Bot: bot}.Charted())
				require.Equal(t, want, r.botTable(10).Note)
				page := render(t, r.HTML)
				if want == "" {
					require.NotContains(t, page, "The input shows")
					return
				}
				card := regexp.MustCompile(`(?s)>Containment rate</a></h2>.*?</div>`).FindString(page)
				require.Equal(t, 1, strings.Count(page, `<p class="note">`+want))
				require.Equal(t, bot != "", strings.Contains(card, want), "with several bots, the note is below their table")
			})
		}
	}
}

// botsWithDifferentEvents returns a day of chats. The bot "full" sends all events, "partial" only requests and votes, and "plain" only
// messages. The help desk of "stopped" last accepted a request long ago, and an agent of "writes" once wrote unasked.
func botsWithDifferentEvents(t *testing.T) *Events {
	request := event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}
	accept, end := event.Event{Kind: event.HandoverAccepted}, event.Event{Kind: event.ChatEnded}
	offer, vote := event.Event{Kind: event.CSATOffered}, event.Event{Kind: event.CSATSubmitted, Score: 5, Scale: 5}
	var l chatLog
	l.exchange(logStart.AddDate(0, 0, -130), "stopped", "u", request, accept, end)
	for day := -129; day < -2; day++ {
		l.exchange(logStart.AddDate(0, 0, day), "plain", "u")
	}
	l.exchange(logStart.AddDate(0, 0, -2), "writes", "u", event.Event{Kind: event.MessageOperator}, end)
	l.exchange(logStart, "full", "a", request, accept, offer, vote, end)
	l.exchange(logStart, "full", "b", request, offer, end)
	l.exchange(logStart, "full", "c", event.Event{Kind: event.MessageBot, Fallback: true, Reviewable: true}, end)
	l.exchange(logStart, "partial", "u", request, vote, event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Positive}, end)
	l.exchange(logStart, "plain", "u", end)
	l.exchange(logStart, "stopped", "u", request, end)
	l.exchange(logStart, "writes", "u", request, offer, end)
	l = append(l, event.Event{Time: logStart.AddDate(0, 0, 1).UnixNano()})
	var stream Events
	l.report(t, func(e *Events, _ *Options) { stream = Events{Config: e.Config, Run: e.Run} })
	return &stream
}

func TestKPIsLeaveOutTheBotsThatNeverSendTheirEvents(t *testing.T) {
	stream := botsWithDifferentEvents(t)
	file := *stream
	file.FromFile = true
	day := PeriodOf(logStart, logStart, time.UTC)
	for name, source := range testutil.SampleMap(1, map[string]Source{"stream": stream, "file": &file, "history": historyOf(t, stream)}) {
		t.Run(name, func(t *testing.T) {
			total := mustMake(t, source, Options{Period: day}.Charted())
			requireValues(t, total, map[string]string{
				"Missed handover rate": "0.75", "Survey response rate": "0.5", "Fallback rate": "0.25", "No feedback": "1",
				"Chats": "7", "Total number of votes": "2",
			})
			require.Contains(t, render(t, total.HTML), "Excludes partial and plain, for which the input has no replies to handover requests")

			requireValues(t, mustMake(t, source, Options{Period: day, By: []string{"bot"}, Channel: "web"}), map[string]string{
				"Missed handover rate|full": "0.5", "Missed handover rate|partial": "", "Missed handover rate|stopped": "1",
				"Missed handover rate|writes": "1", "Survey response rate|writes": "", "Chat handover rate|plain": "",
			})

			partial := mustMake(t, source, Options{Period: day, Bot: "partial"})
			require.Contains(t, render(t, partial.CSV), "Handover,Unanswered,ratio,,\r\n")
			require.Contains(t, render(t, partial.JSON), `"kpi":"Unanswered","unit":"ratio","value":null`)
			require.Contains(t, render(t, partial.Table), "(handover.accepted or message.operator events)")
			require.False(t, partial.omitsExpired())
		})
	}
}

func TestHandoverRateCoversAllSelectedBots(t *testing.T) {
	stream := botsWithDifferentEvents(t)
	file := *stream
	file.FromFile = true
	day := PeriodOf(logStart, logStart, time.UTC)
	for name, source := range map[string]Source{"stream": stream, "file": &file, "history": historyOf(t, stream)} {
		t.Run(name, func(t *testing.T) {
			total := mustMake(t, source, Options{Period: day}.Charted())
			requireValues(t, total, map[string]string{"Chat handover rate": "0.714286", "Human handover rate": "0.714286"})
			require.NotContains(t, render(t, total.HTML), "the input has no handover requests")

			byChannel := mustMake(t, source, Options{Period: day, By: []string{"channel"}})
			requireValues(t, byChannel, map[string]string{"Chat handover rate|web": "0.714286"})

			plain := mustMake(t, source, Options{Period: day, Bot: "plain"})
			require.Contains(t, render(t, plain.CSV), "Handover,Handover rate of chats,ratio,,\r\n")

			earlier := logStart.AddDate(0, 0, -5)
			onlyPlainHasChats := mustMake(t, source, Options{Period: PeriodOf(earlier, earlier, time.UTC), Channel: "web"})
			requireValues(t, onlyPlainHasChats, map[string]string{"Chat handover rate": "0"})
		})
	}
}

func TestColumnOfAChatLogCoversAllBots(t *testing.T) {
	log := botsWithDifferentEvents(t)
	log.ChatLog = &ChatLog{HasFallbacks: true}
	requireValues(t, mustMake(t, log, Options{Period: PeriodOf(logStart, logStart, time.UTC)}), map[string]string{
		"Fallback rate": "0.125", "Chat handover rate": "0.714286", "Missed handover rate": "0.75",
	})
}

func TestCurrentKPIsAreUnknownWithoutTheirEvents(t *testing.T) {
	set := collectors.New(collectors.Defaults())
	now, err := botsWithDifferentEvents(t).Run(t.Context(), set)
	require.NoError(t, err)
	sheet, err := Current(set.Families(), now, nil)
	require.NoError(t, err)
	requireValues(t, &Report{Sheet: *sheet}, map[string]string{
		"Missed handover rate|partial|web": "", "Missed handover rate|stopped|web": "0.5", "Chat handover rate|plain|web": "",
	})
	missed := slices.DeleteFunc(collectors.PerChatKPIs(), func(k collectors.KPI) bool { return k.Name != "Missed handover rate" })
	sheet, err = CurrentByBot(set.Families(), now, nil, missed...)
	require.NoError(t, err)
	requireValues(t, &Report{Sheet: *sheet}, map[string]string{"Missed handover rate|partial": "", "Missed handover rate|writes": "1"})
}

func TestCountersSaveTheSearchOfTheHistory(t *testing.T) {
	stream := botsWithDifferentEvents(t)
	set := collectors.New(stream.Config)
	_, err := stream.Run(t.Context(), set)
	require.NoError(t, err)
	source := historyOf(t, stream)
	reads := 0
	for i, f := range source.Files {
		source.Files[i].Read = func() ([]byte, error) {
			reads++
			return f.Read()
		}
	}
	reportWith := func(counted Counted) string {
		reads = 0
		source.Counted = func() Counted { return counted }
		return render(t, mustMake(t, source, Options{Period: PeriodOf(logStart, logStart, time.UTC), By: []string{"bot"}}).CSV)
	}

	want := reportWith(Counted{})
	require.Len(t, source.Files, reads)

	requireSameText(t, want, reportWith(CountedIn(set.Families())), "complete counters")
	require.LessOrEqual(t, reads, 10, "only the days from the previous period, which is a week earlier")

	afterReset := Counted{Since: logStart.AddDate(0, 0, -1).UnixNano()}
	requireSameText(t, want, reportWith(afterReset), "counters that are younger than the history")
}

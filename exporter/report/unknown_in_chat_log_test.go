package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func readAs(log ChatLog, by ...string) func(*Events, *Options) {
	return func(e *Events, o *Options) {
		e.ChatLog = &log
		o.By = by
		*o = o.Charted()
	}
}

func TestReportSaysWhatWasNotRecognizedInAChatLog(t *testing.T) {
	text := render(t, questionsAndAnswers().report(t, readAs(ChatLog{Columns: []string{"rating"}})).Table)
	require.Contains(t, text, "No feedback ratings were recognized in the rating column and no column was recognized for topics, "+
		"handover requests, CSAT ratings, clicks,")
	require.Contains(t, text, "Add --column topic=NAME or --column handover=NAME or --column csat=NAME if a column has this data.")
	require.Contains(t, text, "Unknown, because no messages from human agents were recognized.\n")
	require.NotRegexp(t, "input (has|shows|does)", text)
}

func TestReportSuggestsTheOperatorColumnForALogWithRoles(t *testing.T) {
	const advice = "If only the sender's name tells human agents from the bot, add --column operator=NAME"
	text := func(columns ...string) string {
		return render(t, questionsAndAnswers().report(t, readAs(ChatLog{NoHandovers: true, Columns: columns})).Table)
	}
	require.Contains(t, text("role"), "no messages from human agents were recognized. "+advice)
	require.Contains(t, text("role"), "--column fallback=NAME if a column has this data. "+advice)
	require.Contains(t, text("role"), "If the role column has the names, use --role VALUE=operator instead.")
	require.NotContains(t, text("role", "operator"), advice)
	require.NotContains(t, text("question", "answer"), advice)
}

func TestOutcomesAreUnknownIfNoChatCanFail(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a", event.Event{Kind: event.MessageBot, Topic: "returns", Segment: "vip"})
	r := l.report(t, readAs(ChatLog{AlwaysAnswered: true}))
	requireValues(t, r, map[string]string{"Containment rate": "", "Abandonment rate": "", "Chats": "1", "User messages per chat": "1"})
	require.Empty(t, tableLines(r, "Chat outcomes"))
	require.Equal(t, []string{"Topic|Chats", "returns|1"}, tableLines(r, "Topic outcomes"))
	require.Equal(t, []string{"Segment|Chats|Engaged chats", "vip|1|1"}, tableLines(r, "Segments"))
	require.NotRegexp(t, `(?i)(contain|abandon).*,(count|ratio),\d`, render(t, r.CSV))
	const reason = "because every row has an answer and no column was recognized for handovers or fallbacks. " +
		"Add --column handover=NAME or --column fallback=NAME if a column has this data."
	require.Equal(t, Table{Title: "Money saved", Note: "Unknown, " + reason}, r.moneySaved())
	require.Equal(t, []string{"Containment rate: Unknown, " + reason, "Abandonment rate: Unknown, " + reason}, r.LayoutNotes())
	for _, text := range []string{render(t, r.Table), render(t, r.HTML)} {
		require.Contains(t, text, "The containment rate is unknown, "+reason)
		require.Contains(t, text, "The largest segments come first")
		require.NotContains(t, text, chartAnchor("Containment rate"))
	}
}

func TestHandoversOrAFallbackColumnMakeOutcomesKnown(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "bank", "a")
	l.exchange(logStart, "shop", "b", event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
	r := l.report(t, readAs(ChatLog{AlwaysAnswered: true}, "bot"))
	requireValues(t, r, map[string]string{"Containment rate|bank": "", "Containment rate|shop": "0"})
	r = l.report(t, readAs(ChatLog{AlwaysAnswered: true, HasFallbacks: true}, "bot"))
	requireValues(t, r, map[string]string{"Containment rate|bank": "1", "Containment rate|shop": "0"})
}

func TestLengthOfChatsIsUnknownIfRowsAreChats(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a")
	l[1].Time += int64(2 * time.Second)
	requireValues(t, l.report(t, nil), map[string]string{"User messages per chat": "1", "Average chat duration": "2"})
	requireValues(t, l.report(t, readAs(ChatLog{RowsAreChats: true})),
		map[string]string{"User messages per chat": "", "Average chat duration": "", "Average bot response time": "2", "Containment rate": "1"})
}

func TestAllFormatsHaveTheWarningsAboutAChatLog(t *testing.T) {
	withWarnings := func(log *ChatLog, texts ...string) *Report {
		return questionsAndAnswers().report(t, func(e *Events, o *Options) {
			e.ChatLog, e.FromFile = log, true
			e.Notes = func() (about, warnings []string) { return nil, texts }
			o.By = []string{"day", "bot"}
		})
	}
	plain, warned := withWarnings(&ChatLog{}), withWarnings(&ChatLog{}, "First.", "Second.")
	require.Equal(t, "WARNINGS ABOUT THE INPUT\n  First.\n  Second.\n\n"+render(t, plain.Table), render(t, warned.Table))
	require.Contains(t, render(t, warned.JSON), `,{"module":"Warnings","kpi":"Warnings about the input","unit":"count",`+
		`"day":"2026-03-02","bot":"","value":2,"previous":null,"warnings":["First.","Second."]}]`)
	require.NotContains(t, render(t, plain.JSON), "Warnings")
	require.Contains(t, render(t, warned.CSV), render(t, plain.CSV)+"Warnings,Warning: First.,count,2026-03-02,,1,")
	require.Contains(t, render(t, withWarnings(nil, "First.").Table), "First.", "event file")
}

func TestSignalThatSeveralKPIsNeedIsNamedOnce(t *testing.T) {
	log := &ChatLog{}
	require.Equal(t, "no column was recognized for handovers or fallbacks", log.reason(anyHandovers, anyFallbacks, anyHandovers))
	require.Equal(t, " Add --column handover=NAME if a column has this data.", log.advice(anyHandovers, anyHandovers))
}

func TestContainmentIsUnknownIfTheLogCanShowNeitherHandoversNorFallbacks(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a", event.Event{Kind: event.MessageBot, Topic: "returns", Segment: "vip"})
	l.exchange(logStart.Add(time.Minute), "shop", "b", event.Event{Kind: event.MessageUser})
	r := l.report(t, readAs(ChatLog{NoHandovers: true}))
	requireValues(t, r, map[string]string{"Containment rate": "", "Abandonment rate": "0.5"})
	require.NotRegexp(t, `Containment.*,ratio,\d`, render(t, r.CSV))
	const note = "Unknown, because no column was recognized for handovers or fallbacks. " +
		"Add --column handover=NAME or --column fallback=NAME if a column has this data."
	require.Equal(t, Table{Title: "Money saved", Note: note}, r.moneySaved())
	require.Equal(t, []string{"Containment rate: " + note}, r.LayoutNotes())
	for _, log := range []ChatLog{{}, {NoHandovers: true, HasFallbacks: true}} {
		requireValues(t, l.report(t, readAs(log)), map[string]string{"Containment rate": "0.5"})
	}
}

func TestOutcomesAndCausesThatNoRowCanProduceAreUnknown(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a", event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
	r := l.report(t, readAs(ChatLog{}))
	requireValues(t, r, map[string]string{"Chats with requests": "1", "Direct requests": "", "Requests after fallback": ""})
	require.Equal(t, []string{"escalated|1|100.0%", "abandoned|0|0.0%", "contained|0|0.0%"}, tableLines(r, "Chat outcomes")[1:])
	require.Contains(t, render(t, r.CSV), `"Chat outcomes, Chats: resolved",count,,`)
	requireValues(t, l.report(t, readAs(ChatLog{HasFallbacks: true})),
		map[string]string{"Direct requests": "1", "Requests after fallback": "0", "Requests after operator button": ""})
}

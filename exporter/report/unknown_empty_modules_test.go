package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func fromStream(e *Events, o *Options) {
	e.ChatLog = nil
	*o = o.Charted()
}

func TestFirstReportHasNoEmptyColumnsOrSections(t *testing.T) {
	r := questionsAndAnswers().report(t, fromStream)
	for format, text := range map[string]string{"text": render(t, r.Table), "HTML": render(t, r.HTML)} {
		t.Run(format, func(t *testing.T) {
			assert.Contains(t, text, "The report omits the sections for which nothing was counted: Topics, Handover, Feedback, "+
				"User satisfaction, Clicks, Agents and workflows, Custom events, Language models, Tools, Quality.")
			assert.NotRegexp(t, `>Previous<|>Change<|  previous +change|"pp"|&#34;pp`, text)
			assert.NotRegexp(t, `Chat handover rate|Chats without requests|CSAT score|Tool calls|Top device`, text)
			assert.Contains(t, text, "Containment rate")
		})
	}
	assert.Contains(t, render(t, r.CSV), "Handover,Chats without requests,count,6,\r\n")
}

func TestFirstReportNamesKPIsWithoutValuesInsteadOfShowingDashes(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a", event.Event{Kind: event.MessageBot, Segment: "vip"})
	for name, c := range map[string]struct {
		configure func(*Events, *Options)
		note      string
	}{
		"chat log":    {charted, "Fallback rate: Unknown, because no column was recognized for fallbacks."},
		"closed chat": {fromStream, "No data in this period: Outreach reply rate."},
		"open chat": {
			func(e *Events, o *Options) {
				fromStream(e, o)
				e.Finish = nil
			},
			"Containment rate: Unknown, because " + openChatsReason,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := l.report(t, func(e *Events, o *Options) {
				c.configure(e, o)
				o.Value = ChatValue{}
			})
			for _, text := range []string{render(t, r.Table), render(t, r.HTML)} {
				assert.Contains(t, text, c.note)
				assert.NotContains(t, text, None)
			}
			assert.Contains(t, render(t, r.CSV), "Chats,Reply rate of outreach,ratio,,\r\n")
		})
	}
}

func TestSectionStaysIfAnythingWasCounted(t *testing.T) {
	for name, c := range map[string]struct {
		module string
		day    int // the period is the third day, and the previous period is the second
		event  event.Event
	}{
		"in the period":          {"Handover", 2, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover}},
		"in the previous period": {"Tools", 1, event.Event{Kind: event.ToolCalled, Tool: "t"}},
		"only a rate of 0%":      {"User satisfaction", 2, event.Event{Kind: event.CSATOffered}},
	} {
		t.Run(name, func(t *testing.T) {
			var l chatLog
			l.exchange(logStart, "shop", "a", event.Event{Kind: event.CSATSubmitted, Score: 5}) // makes the response rate known
			for day := range 4 {
				if at := logStart.AddDate(0, 0, day); day == c.day {
					l.exchange(at, "shop", "a", c.event)
				} else {
					l.exchange(at, "shop", "a")
				}
			}
			r := l.report(t, func(e *Events, o *Options) {
				third := logStart.AddDate(0, 0, 2)
				o.Period = PeriodOf(third, third, time.UTC)
				fromStream(e, o)
			})
			require.False(t, r.isEmptyModule(c.module))
			require.True(t, r.isEmptyModule("Clicks"))
			require.Contains(t, render(t, r.HTML), ">Previous<")
		})
	}
}

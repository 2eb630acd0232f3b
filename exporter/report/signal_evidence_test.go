package report

import (
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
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
				require.Contains(t, card, want)
			})
		}
	}
}

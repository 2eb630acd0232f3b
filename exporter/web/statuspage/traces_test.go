package statuspage

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// summaryWithoutChats returns a receiver's summary of a service that sends conversation IDs without enabling chat metrics.
func summaryWithoutChats(t *testing.T, service string) stream.Message {
	summary := tracesummary.Summary{
		Receiver: "r", Service: service, Counts: tracesummary.Counts{Translated: 1, Calls: 1},
		Names:    tracesummary.Names{Conversation: []string{"<i>"}},
		Evidence: map[tracesummary.Check]tracesummary.Evidence{tracesummary.ChatsNotEnabled: {Failures: 1, Results: 1, Settled: true}},
	}
	header, err := summary.Encode()
	require.NoError(t, err)
	return stream.Message{Header: header}
}

func statusPageAfter(t *testing.T, messages ...stream.Message) string {
	for i := range messages {
		messages[i].Seq, messages[i].Time = uint64(i+1), time.Now().UnixNano()
	}
	return run(t, Options{}, messages...).page()
}

func TestStatusPageEscapesNamesFromTraces(t *testing.T) {
	page := statusPageAfter(t, summaryWithoutChats(t, "<b>"))
	require.Contains(t, page, "Traces of service &lt;b&gt;")
	require.Contains(t, page, "no chats are counted (attributes: &lt;i&gt;); add bot.chats=true")
	require.NotContains(t, page, "<i>")
}

func TestBotThatSendsChatEventsIsNotAdvisedToEnableChats(t *testing.T) {
	for source, advised := range map[string]bool{"/shop": false, mistakes.TraceSourcePrefix + "shop": true} {
		t.Run(source, func(t *testing.T) {
			e := event.Event{Kind: event.MessageUser, ID: "1", Source: source, Bot: "shop", Channel: "web", Chat: "c", User: "u"}
			page := statusPageAfter(t, summaryWithoutChats(t, "shop"), stream.Message{Data: e.AppendJSON(nil, "")})
			require.Equal(t, advised, strings.Contains(page, "bot.chats=true"))
		})
	}
}

func TestOnlyServicesWithWarningsComeBeforeTheKPIs(t *testing.T) {
	header, err := (&tracesummary.Summary{Receiver: "r", Service: "correct"}).Encode()
	require.NoError(t, err)
	page := statusPageAfter(t, stream.Message{Header: header}, summaryWithoutChats(t, "wrong"))
	require.Regexp(t, `(?s)Traces of service wrong.*<h2>Bots</h2>.*Traces of service correct`, page)
}

func TestStatusPageListsALimitedNumberOfServices(t *testing.T) {
	var messages []stream.Message
	for i := range maxListedServices + 2 {
		messages = append(messages, summaryWithoutChats(t, fmt.Sprint(i)))
	}
	page := statusPageAfter(t, messages...)
	require.Equal(t, maxListedServices, strings.Count(page, "Traces of service"))
	require.Contains(t, page, "Services that are not listed: 2.")
}

func TestKPIsThatTracesCannotSupportAreUnknown(t *testing.T) {
	const traced = mistakes.TraceSourcePrefix + "shop"
	uncountedTool := map[tracesummary.Check]tracesummary.Evidence{tracesummary.UncountedTool: {Failures: 1, Results: 1, Settled: true}}
	for name, c := range map[string]struct {
		source   string
		users    uint64
		evidence map[tracesummary.Check]tracesummary.Evidence
		want     string // chats, users and problems
	}{
		"user IDs":            {source: traced, users: 1, want: "1 1 None"},
		"tools without spans": {source: traced, users: 1, evidence: uncountedTool, want: "1 1 Traces"},
		"no user IDs":         {source: traced, want: "1 – None"},
		"chats as events":     {source: "/shop", want: "1 1 None"},
	} {
		t.Run(name, func(t *testing.T) {
			summary := tracesummary.Summary{
				Receiver: "r", Service: "shop", ChatMode: tracesummary.ChatsEnabled,
				Counts: tracesummary.Counts{Chats: 1, Users: c.users}, Evidence: c.evidence,
			}
			header, err := summary.Encode()
			require.NoError(t, err)
			messages := []stream.Message{{Header: header}}
			for _, kind := range []event.Kind{event.MessageUser, event.MessageBot, event.ChatEnded} {
				e := event.Event{Kind: kind, ID: kind.String(), Source: c.source, Bot: "shop", Channel: "web", Chat: "c-1", User: "u-1"}
				messages = append(messages, stream.Message{Data: e.AppendJSON(nil, "")})
			}
			page := statusPageAfter(t, messages...)
			row := regexp.MustCompile(`<td data-label="Chats">.*`).FindString(page)
			cells := strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(row, " "))
			require.Equal(t, c.want, strings.Join(cells, " "))
		})
	}
}

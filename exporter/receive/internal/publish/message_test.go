package publish

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// The keys of users and chats decide which exporter counts them, so they must never change.
func TestPartitionKey(t *testing.T) {
	const spans, hashOfOne = "/opentelemetry/shop", "6b86b273ff34fce1"
	for name, c := range map[string]struct {
		event event.Event
		want  string
	}{
		"user":                         {event.Event{ID: "e", Chat: "c", User: "1"}, hashOfOne},
		"chat":                         {event.Event{ID: "e", Chat: "1"}, hashOfOne},
		"chat that the ID starts with": {event.Event{Source: "/bots/shop", ID: "1/2", Chat: "1"}, hashOfOne},
		"span in a chat":               {event.Event{Source: spans, ID: "trace/span", Chat: "1"}, hashOfOne},
		"agent run of a user":          {event.Event{Source: spans, ID: "trace/span", Chat: "trace", User: "1"}, hashOfOne},
		"neither user nor chat":        {event.Event{ID: "1"}, "6b"},
		"start of an agent run":        {event.Event{Source: spans, ID: "1/span/start", Chat: "1"}, "6b"},
		"end of an agent run":          {event.Event{Source: spans, ID: "1/span", Chat: "1"}, "6b"},
	} {
		t.Run(name, func(t *testing.T) {
			c.event.Bot, c.event.Channel = "My Shop", "web"
			p := &Publisher{subject: "bot.events"}
			require.Equal(t, c.event.Subject(c.want), p.Message(&c.event, nil).Subject)
		})
	}
}

func TestEventsWithoutChatOrUserShareSubjects(t *testing.T) {
	p, subjects := &Publisher{}, map[string]bool{}
	for i := range 5000 {
		trace := fmt.Sprintf("%032x", i)
		for _, chat := range []string{"", trace} {
			subjects[p.Message(&event.Event{Source: "/opentelemetry/shop", ID: trace + "/span", Chat: chat}, nil).Subject] = true
		}
	}
	require.Len(t, subjects, 256)
}

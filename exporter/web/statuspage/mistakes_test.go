package statuspage

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestStatusPageShowsLikelyMistakesWithoutPersonalData(t *testing.T) {
	var list []stream.Message
	add := func(payload []byte) {
		list = append(list, stream.Message{Seq: uint64(len(list) + 1), Time: time.Now().UnixNano(), Data: payload})
	}
	send := func(source, kind, bot, data string) {
		add(fmt.Appendf(nil, `{"specversion":"1.0","id":"%d","source":%q,"type":"bot.%s","data":{"bot":%q,"channel":"web",%s}}`,
			len(list), source, kind, bot, data))
	}
	send("/b", "message.bot", "texts", `"chat":"c-1","message":"Your secret is safe"`)
	send("/b", "message.bot", "long", `"chat":"c-1","message":"`+strings.Repeat("secret ", 30)+`"`)
	send("/b", "message.user", "template", `"chat":"c-1","user":"secret-{{id}}","content":"secret"`)
	send("/b", "message.user", "rejected", `"conversation_id":"secret","user":"u-1"`)
	send("/b", "message.user", "extra", `"chat":"c-1","user":"u-1","user_id":"7"`) // needs no hint
	send("/b", "llm.called", "usage", `"provider":"p","model":"m","prompt_tokens":5`)
	send(mistakes.TraceSourcePrefix+"a", "message.user", "traced", `"chat":"c-1","user":"user"`)
	for i := range 30 {
		send("/b", "message.user", "guests", fmt.Sprintf(`"chat":"c-%d","user":"guest"`, i))
		send("/b", "message.user", "shared", fmt.Sprintf(`"chat":"c-%d","user":"secret-1"`, i))
		send("/b", "message.user", "loadtest", fmt.Sprintf(`"chat":"c-%d","user":"guest","env":"TEST"`, i))
	}
	letter, err := (&event.Reject{Reason: event.MissingField, Kind: event.MessageUser, Field: "data.user", ReceiverRejected: 2}).
		DeadLetter("/receive", "1")
	require.NoError(t, err)
	add(letter)

	text := run(t, Options{}, list...).page()
	text = html.UnescapeString(text)
	warnings := []string{
		"In events from bot texts, data.message looks like message text",
		"In rejected events, data.message is missing, too long or not a string; data.message is the ID of the message, not its text.",
		"In events from bot template, data.user contains a template that was not expanded",
		"In events from bot template, data.content is ignored, but NATS stores it",
		"In rejected events, data.conversation_id is unknown and ignored; did you mean chat?</p>",
		"In events from bot usage, data.prompt_tokens is unknown and ignored; did you mean input_tokens?</p>",
		"The value comes from the user ID in the bot's traces",
		`In events from bot guests, data.user is "guest", which looks like a placeholder`,
		"In events from bot shared, data.user has the same value in more chats than one person is likely to have",
		"the field must be named user, not user_id.",
	}
	for _, want := range warnings {
		require.Contains(t, text, want)
	}
	require.Equal(t, len(warnings), strings.Count(text, "Likely mistake."), text)
	require.NotContains(t, text, "secret")
}

func TestRowOfABotNamesItsRejectedEvents(t *testing.T) {
	var list []stream.Message
	add := func(payload []byte) {
		list = append(list, stream.Message{Seq: uint64(len(list) + 1), Time: time.Now().UnixNano(), Data: payload})
	}
	send := func(kind, bot, chat string) {
		add(fmt.Appendf(nil, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","data":{"bot":%q,"channel":"web","chat":%q,"user":"u"}}`,
			len(list), kind, bot, chat))
	}
	for _, bot := range []string{"healthy", "no-chat", "wrong-type", "over-http", "same-batch"} {
		send("message.user", bot, "c-1")
	}
	send("message.user", "no-chat", "")
	send("mesage.user", "wrong-type", "c-1")
	letter, err := (&event.Reject{Reason: event.UnknownType, ReceiverRejected: 1}).
		DeadLetter("/receive", "1", event.BotHash("over-http"), event.BotHash("same-batch"))
	require.NoError(t, err)
	add(letter)

	var marked []string
	for row := range strings.SplitSeq(run(t, Options{HasReport: true}, list...).page(), "<tr>") {
		if strings.Contains(row, ">Rejected events<") {
			marked = append(marked, regexp.MustCompile(`bot=([a-z-]+)`).FindStringSubmatch(row)[1])
		}
	}
	require.ElementsMatch(t, []string{"no-chat", "wrong-type", "over-http", "same-batch"}, marked)
}

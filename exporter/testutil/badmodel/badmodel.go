// Package badmodel generates the stream of bots whose model "small-2" begins to cause handovers. Only tests import it.
package badmodel

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
)

// Cause is the right answer for the incidents of the bots.
const Cause = `model "small-2"`

// Mapping reads the messages of [Bots] with OwnJSON.
const Mapping = `{chat: .session, type: .event, bot, channel, user, topic: .intent}
+ if .model then {provider: "acme", model} else {} end`

// Bots are called shop, shop-1, shop-2 and so on. Each has the channels web and app, and about 12 events in a chat.
type Bots struct {
	Count       int
	ChatsPerDay int  // of each bot
	OwnJSON     bool // only the first message of a chat names its bot, channel and user
	Messages    int  // generated so far

	chats uint64
}

// Week returns the messages of the last week. The model has been bad for the given time.
func (b *Bots) Week(bad time.Duration) iter.Seq[embedded.Message] {
	const day = 24 * time.Hour
	now := time.Now()
	return func(yield func(embedded.Message) bool) {
		for ago := 7 * day; ago > 0; ago -= day / time.Duration(b.Count*b.ChatsPerDay) {
			for _, m := range b.Chat(now.Add(-ago), ago < bad) {
				if !yield(m) {
					return
				}
			}
		}
	}
}

// Chat returns the messages of the next chat.
func (b *Bots) Chat(at time.Time, modelIsBad bool) (list []embedded.Message) {
	b.chats++
	random := rand.New(rand.NewPCG(b.chats, b.chats))
	oneOf := func(values ...string) string { return values[random.IntN(len(values))] }
	bot := "shop"
	if n := random.IntN(b.Count); n > 0 {
		bot = fmt.Sprint("shop-", n)
	}
	channel := oneOf("web", "app")
	topic := oneOf("orders", "returns", "billing")
	model := oneOf("large-1", "small-2")

	kinds := []event.Kind{event.ChatStarted}
	for range 3 + random.IntN(2) {
		kinds = append(kinds, event.MessageUser, event.LLMCalled, event.MessageBot)
	}
	if random.Float64() < 0.1 || modelIsBad && model == "small-2" {
		kinds = append(kinds, event.HandoverRequested)
	}
	for _, kind := range append(kinds, event.ChatEnded) {
		b.Messages++
		e := event.New(kind, "/"+bot, strconv.Itoa(b.Messages), at)
		e.Bot = bot
		e.Channel = channel
		e.Chat = fmt.Sprint("chat-", b.chats)
		e.User = fmt.Sprint("user-", b.chats)
		e.Message = e.ID
		e.Topic = topic
		e.Provider = "acme"
		e.Model = model
		list = append(list, embedded.Message{Subject: "bot.events." + bot + "." + channel, Stored: at, Data: b.encode(&e)})
	}
	return list
}

func (b *Bots) encode(e *event.Event) []byte {
	if !b.OwnJSON {
		return e.AppendJSON(nil, "")
	}
	text := fmt.Appendf(nil, `{"event":%q,"session":%q`, e.Kind, e.Chat)
	switch e.Kind {
	case event.ChatStarted:
		return fmt.Appendf(text, `,"bot":%q,"channel":%q,"user":%q}`, e.Bot, e.Channel, e.User)
	case event.LLMCalled:
		return fmt.Appendf(text, `,"model":%q}`, e.Model)
	default:
		return fmt.Appendf(text, `,"intent":%q}`, e.Topic)
	}
}

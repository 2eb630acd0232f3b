package event_test

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// A bot can publish the event with any NATS client. In production, use a UUID as the ID and the
// current time.
func ExampleNew() {
	e := event.New(event.MessageUser, "/bots/shop", "e-1", time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC))
	e.Bot, e.Channel, e.Chat, e.User = "shop", "web", "c-17", "ada@example.com"
	e.Input = event.InputVoice

	fmt.Println("subject:    ", e.Subject("7c9e"))
	fmt.Println("Nats-Msg-Id:", e.MessageID())
	fmt.Println(string(e.AppendJSON(nil, "")))
	// Output:
	// subject:     bot.events.shop.web.7c9e
	// Nats-Msg-Id: /bots/shop e-1
	// {"specversion":"1.0","id":"e-1","source":"/bots/shop","type":"bot.message.user","time":"2026-03-02T09:00:00Z","data":{"bot":"shop","channel":"web","chat":"c-17","user":"ada@example.com","input":"voice"}}
}

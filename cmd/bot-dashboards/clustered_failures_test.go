package main

import (
	"testing"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// calling makes each chat call a tool or an LLM n times. All calls fail in a share of the chats, and 2% fail in the others.
func calling(kind event.Kind, n int, share float64) func(*chats) {
	return func(c *chats) {
		c.more = func(b *scriptedBot, add func(event.Kind) *event.Event) {
			allFail := b.happens(share)
			for range n {
				call := add(kind)
				call.Tool, call.Provider, call.Model, call.Operation = "search", "openai", "gpt-5", event.OperationChat
				if allFail || b.happens(0.02) {
					call.Error = "timeout"
				}
			}
		}
	}
}

// retryLoop makes only the next chat fail 300 times.
func retryLoop(kind event.Kind) func(*chats) {
	isOver := false
	return func(c *chats) {
		usual := c.more
		c.more = func(b *scriptedBot, add func(event.Kind) *event.Event) {
			chat := chats{more: usual}
			if !isOver {
				calling(kind, 300, 1)(&chat)
			}
			isOver = true
			chat.more(b, add)
		}
	}
}

func TestAlertsOnClusteredFailures(t *testing.T) {
	cases := map[string]alertCase{}
	for alert, kind := range map[string]event.Kind{"BotToolErrorsHigh": event.ToolCalled, "BotModelErrorsHigh": event.LLMCalled} {
		healthy := phase{since(0), calling(kind, 10, 0)}
		cases[alert+" finds an expired credential"] = alertCase{
			alerts: alert, usual: chats{perHour: 25}, from: on(8, 8), until: on(8, 20),
			phases: []phase{healthy, {since(on(8, 10)), calling(kind, 10, 0.12)}},
			want:   []wantedAlert{{"warning " + alert + " learned", on(8, 10), on(8, 11), 0}},
		}
		for size, perHour := range map[string]float64{"small": 1, "large": 25} {
			cases[alert+" ignores a retry loop of a "+size+" bot"] = alertCase{
				alerts: alert, usual: chats{perHour: perHour}, from: on(3, 8), until: on(4, 0),
				phases: []phase{healthy, {since(on(3, 10)), retryLoop(kind)}},
			}
		}
	}
	checkAlertCases(t, cases)
}

package chats

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/input"
)

var requiredSignals = collectors.RequiredSignals(collectors.Catalog())

// noteSignals adds the bot and channel of an event to the senders of the signals that the event supplies.
func (r *Reader) noteSignals(f *session.Fact) {
	for _, s := range requiredSignals {
		for _, t := range s.Tallies {
			if t.OfEvent(f) > 0 && !r.Senders[s][collectors.Sender{Bot: f.Bot, Channel: f.Channel}] {
				r.Senders[s][collectors.Sender{Bot: strings.Clone(f.Bot), Channel: strings.Clone(f.Channel)}] = true
			}
		}
	}
}

// Lacks returns a signal that a measure requires and that the bot and channel with the given IDs lack, or nil.
func (r *Reader) Lacks(bot, channel uint32, m *Measure) *collectors.Signal {
	return r.Senders.Lacks(r.Values[bot].Name, r.Values[channel].Name, m.Requires)
}

// ExplainUnknownOutcomes returns the reason if the input is a chat log in which no chat can fail, and "" otherwise.
func ExplainUnknownOutcomes(in *input.Events) (string, error) {
	log := in.DescribeChatLog()
	if log == nil || !log.AlwaysAnswered || log.HasFallbacks {
		return "", nil
	}
	hasHandovers := false
	err := in.File.Log.Each(func(_ int, e *event.Event) error {
		hasHandovers = hasHandovers || e.Kind == event.HandoverRequested || e.Kind == event.MessageOperator
		return nil
	})
	if err != nil || hasHandovers {
		return "", err
	}
	return log.Explain(&collectors.Signal{HiddenBy: collectors.AlwaysAnswered}), nil
}

// ExplainDictatedKPI returns the reason if the layout of a chat log dictates the KPI with the given name, and "" otherwise.
func ExplainDictatedKPI(in *input.Events, kpi string) (string, error) {
	log := in.DescribeChatLog()
	switch kpi {
	case collectors.Containment.Name:
		if log != nil && !log.AlwaysAnswered && log.HasOnlyDialog() {
			return log.Explain(&collectors.Signal{HiddenBy: collectors.OnlyDialog}), nil
		}
		return ExplainUnknownOutcomes(in)
	case SingleMessageRate.Name, BotMessagesPerChat.Name, RepeatedRate.Name:
		if log != nil && log.RowsAreChats {
			return log.Explain(&collectors.Signal{Name: "chat IDs", Columns: []string{"chat"}, HiddenBy: collectors.RowsAreChats}), nil
		}
	}
	return "", nil
}

package chats

import (
	"github.com/bot-exporter/bot-exporter/cmd/internal/input"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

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

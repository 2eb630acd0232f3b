package report

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestReportShowsCSATWithAndWithoutAHumanAgent(t *testing.T) {
	vote := func(score uint8) event.Event {
		return event.Event{Kind: event.CSATSubmitted, Score: score, Scale: 5}
	}
	var l chatLog
	l.onChannel(logStart, "web", "a", vote(5))
	l.onChannel(logStart, "web", "b", vote(5), vote(3))
	l.onChannel(logStart, "web", "c", takeoverRequest, deskAcceptance, vote(1), vote(4))
	l.onChannel(logStart, "web", "d", takeoverRequest, deskAcceptance, vote(2))
	l.onChannel(logStart, "app", "e", vote(4))
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		requireValues(t, total, map[string]string{"CSAT score": "3.6", "CSAT without a human agent": "4", "CSAT with a human agent": "3"})
		requireValues(t, byChannel, map[string]string{"CSAT without a human agent|app": "4", "CSAT with a human agent|app": ""})
	})
}

func TestCSATIsNotSplitIfTheInputShowsNoHandovers(t *testing.T) {
	var l chatLog
	l.onChannel(logStart, "web", "a", surveyVote)
	page := render(t, l.report(t, func(*Events, *Options) {}).HTML)
	require.Contains(t, page, "CSAT score")
	require.NotContains(t, page, "Average CSAT rating of the chats that the bot had handled alone")
}

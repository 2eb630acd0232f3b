package session

import (
	"testing"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestCSATRatingIsForHumanAgentsAfterAHandover(t *testing.T) {
	handler := func(f *Fact) []string {
		switch {
		case f.Kind != event.CSATSubmitted:
			return nil
		case !f.FirstOfHandler:
			return []string{"same"}
		case f.CSATForAgent:
			return []string{"agent"}
		}
		return []string{"bot"}
	}
	checkScripts(t, Defaults(), handler, map[string]scriptCase{
		"no handover":              {"ask answer 1m csat3 end 1m csat2", "bot, same"},
		"open chat":                {"ask handover agent 1m csat2 csat3", "agent, same"},
		"closed chat":              {"ask handover agent end 72h csat2", "agent"},
		"missed request":           {"ask handover 24h csat2", "agent"},
		"ticket without a reply":   {"ask ticket end 72h csat2", "agent"},
		"only the help desk":       {"agent 24h csat2", "agent"},
		"before and after":         {"ask answer 1m csat2 handover agent 1m csat3 csat2", "bot, agent, same"},
		"next chat with the bot":   {"ask handover agent end csat2 24h ask answer end 1m csat3", "agent, bot"},
		"unrated earlier chat":     {"ask ticket end 24h ask answer end 1m csat3", "bot"},
		"handover in another chat": {"ask handover agent B: ask answer 1m csat3", "bot"},
	})
}

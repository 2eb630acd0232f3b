package session

import (
	"strings"
	"testing"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestChatsRatingsAndCallsGetTheFirstSegmentOfTheChat(t *testing.T) {
	describe := func(f *Fact) (list []string) {
		for i := range f.Closed {
			list = append(list, "closed="+f.Closed[i].Segment)
		}
		if name, ok := map[event.Kind]string{event.CSATSubmitted: "rating=", event.LLMCalled: "call="}[f.Kind]; ok {
			list = append(list, name+f.ChatSegment)
		}
		return list
	}
	cfg := Defaults()
	cfg.MaxMessages = 2
	long := strings.Repeat("x", 128)
	checkScripts(t, cfg, describe, map[string]scriptCase{
		"first segment":        {"ask answer/a 1m ask/b call csat3 end", "call=a, rating=a, closed=a"},
		"from a call":          {"ask call/a 1h", "call=a, closed=a"},
		"call without a chat":  {"call/a ask end", "call=, closed="},
		"separate chats":       {"answer B: ask/b C: ask/c B: end 1m csat3 A: end C: end", "closed=b, rating=b, closed=, closed=c"},
		"last moment":          {"ask/a end 167h59m csat3", "closed=a, rating=a"},
		"too late":             {"ask/a end 168h csat3", "closed=a, rating="},
		"ID reused":            {"ask/a end 1m ask end csat3", "closed=a, closed=, rating="},
		"ID reused by the bot": {"ask/a end 1m answer/b csat3 end csat3", "closed=a, rating=a, closed=b, rating=a"},
		"truncated":            {"ask/" + long + "y 1m end", "closed=" + long},
		"at the limit":         {"ask/a end B: ask/b end C: ask/c end A: csat3 B: csat3", "closed=a, closed=b, closed=c, rating=, rating=b"},
	})
}

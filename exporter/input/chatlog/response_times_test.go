package chatlog

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// exchanges builds a table in which each chat has a question, and an answer that follows after the given seconds.
func exchanges(delays ...int) string {
	var chats []string
	for i, delay := range delays {
		chats = append(chats, timedRows(3600*i, "user", 3600*i+delay, "bot"))
	}
	return withChatIDs(chats)
}

func TestResponseTimesAreKnownOnlyIfTheTableRecordsThem(t *testing.T) {
	times := func(n, delay int) []int { return slices.Repeat([]int{delay}, n) }
	for _, test := range []struct {
		name, table string
		want        bool
	}{
		{"a retry in a table of pairs", chatTable("question,answer", "a, a,a"), false},
		{"few response times", chatTable("question,answer,latency_ms", "a,a,900 a,a, a,a,"), false},
		{"mostly response times", chatTable("question,answer,latency_ms", "a,a,900 a,a,800 a,a,"), true},
		{"a retry with the time of its answer", withChatIDs([]string{timedRows(0, "user", 40, "user", 40, "bot")}), false},
		{
			"only human agents have their own times",
			withChatIDs([]string{timedRows(0, "user", 0, "bot", 9, "user", 50, "operator", 60, "user", 70, "operator")}), false,
		},
		{"a clock that rarely ticks in between", exchanges(append(times(19, 0), 1)...), false},
		{"a fast bot", exchanges(append(times(18, 0), 1)...), true},
		{"a fast bot and times in minutes", exchanges(0, 0, 60), false},
		{"a slow bot and times in minutes", exchanges(0, 120, 60), true},
	} {
		t.Run(test.name, func(t *testing.T) {
			log := readText(t, test.table)
			require.Equal(t, test.want, log.Summary.HasResponseTimes)
			isZero := strings.Contains(metricsOf(t, eventsOf(t, log)), `bot_response_seconds_sum{bot="bot",channel="web",sender="bot"} 0.0`+"\n")
			require.Equal(t, !test.want, isZero, "whether the response times add up to 0")
		})
	}
}

func TestEachBotHasItsOwnResponseTimes(t *testing.T) {
	log := readText(t, chatTable("bot,question,answer,latency_ms", "shop,a,a,900", "bank,a,, bank,a,a, bank,a,a,"))
	untimed := map[string]bool{}
	for _, e := range eventsOf(t, log) {
		if e.Kind == event.MessageBot {
			untimed[e.Bot] = e.Untimed
		}
	}
	require.Equal(t, map[string]bool{"shop": false, "bank": true}, untimed)
}

package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// handoverEvents returns ten chats as CloudEvents, one chat every hour. The events of a chat are a second apart.
func handoverEvents(kinds string) (lines []string) {
	for chat := range 10 {
		for i, kind := range strings.Fields(kinds) {
			at := time.Date(2026, 3, 9, chat, 0, i, 0, time.UTC).Format(time.RFC3339)
			lines = append(lines, fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":%q,`+
				`"data":{"bot":"shop","channel":"web","chat":"c%d","user":"u%[4]d"}}`+"\n", len(lines), kind, at, chat))
		}
	}
	return lines
}

func TestEventsWithoutAMappingAreCheckedForMiscountedHandovers(t *testing.T) {
	const warning = "shop: in 10 of 10 chats on web, the bot's reply arrived just after chat.ended"
	input := strings.Join(handoverEvents("message.user chat.ended message.bot"), "")
	for flags, want := range map[string]int{"": 1, "--explain": 1, "--format=json": 1, "--strict": 1, "--channel=sms": 0} {
		out := transcript(t, input, "- "+flags, "")
		require.Equal(t, want, strings.Count(out, warning), "%s: %s", flags, out)
		require.Contains(t, out, "exit code 0", flags)
	}
}

func TestOrderOfAFileIsNotBlamedOnTheHelpDesk(t *testing.T) {
	reversed := handoverEvents("message.user message.bot handover.requested message.user message.user message.user handover.accepted")
	slices.Reverse(reversed)
	byService := handoverEvents(strings.Repeat("message.user message.bot ", 5) + "handover.requested message.operator chat.ended")
	fromDesk := func(line string) int { return strings.Count(line, "message.operator") }
	slices.SortStableFunc(byService, func(a, b string) int { return fromDesk(a) - fromDesk(b) })
	for _, lines := range [][]string{reversed, byService} {
		out := transcript(t, strings.Join(lines, ""), "-", "")
		require.Contains(t, out, "sort the file by time")
		require.NotContains(t, out, "handovers")
	}
}

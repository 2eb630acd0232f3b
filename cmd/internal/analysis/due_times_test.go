package analysis

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// questions returns the lines of an unanswered chat with n user messages.
func questions(start time.Time, chat string, n int) string {
	const format = `{"specversion":"1.0","id":"%s-%d","source":"s","type":"bot.message.user","time":%q,` +
		`"data":{"bot":"shop","channel":"web","chat":%[1]q,"user":"ada"}}` + "\n"
	var lines strings.Builder
	for i := range n {
		fmt.Fprintf(&lines, format, chat, i, start.Add(time.Duration(i)*time.Second).Format(time.RFC3339))
	}
	return lines.String()
}

func TestReportsCountOutcomesAndDailyMessagesOnTheirOwnDay(t *testing.T) {
	thursday := time.Date(2026, 6, 4, 17, 0, 0, 0, time.UTC)
	events := questions(thursday, "a", 2) + questions(thursday.AddDate(0, 0, 1), "b", 3) + questions(thursday.AddDate(0, 0, 4), "c", 5)
	for name, input := range map[string]string{
		"stream": "--nats.url=" + analysistest.ServeEvents(t, events).URL(),
		"file":   testutil.TempFile(t, "events.ndjson", events),
	} {
		t.Run(name, func(t *testing.T) {
			for date, messages := range map[string]int{"2026-06-04": 2, "2026-06-05": 3, "2026-06-08": 5} {
				csv := commandtest.RunLine(t, commands["report"], fmt.Sprintf("report --format=csv --from=%s --to=%[1]s %s", date, input))
				assert.Regexp(t, fmt.Sprintf(`,Messages of a user on one day,\w+,%d\.0,`, messages), csv, date)
				assert.Regexp(t, `,Abandoned,\w+,1\.0,`, csv, date)
			}
		})
	}
}

func TestChatsOfAQuietStreamCloseOnceTheirTimeoutHasPassed(t *testing.T) {
	now := time.Now()
	events := questions(now.Add(-40*time.Minute), "over", 1) + questions(now.Add(-20*time.Minute), "open", 1)
	csv := commandtest.RunLine(t, commands["chats"], "chats --nats.url="+analysistest.ServeEvents(t, events).URL())
	assert.Regexp(t, `,over,.*,abandoned,`, csv)
	assert.NotRegexp(t, `,open,.*,abandoned,`, csv)
}

package daemon

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatscmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/reportcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdictcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/whycmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// The help desk of the bot "stopped" accepts only the first request, and the bot "partial" never reports its help desk.
// The bot "calm" hands over only its first chat.
func TestStoppedHelpDeskIsKnownAfterItsAcceptancesExpire(t *testing.T) {
	start := time.Now().UTC().Truncate(time.Hour).Add(-48 * time.Hour)
	var events strings.Builder
	chat := func(at time.Time, bot, kinds string) {
		for kind := range strings.FieldsSeq(kinds) {
			events.WriteString(analysistest.EventLine(at, fmt.Sprintf("/%s %[1]s web c%d", bot, at.Unix()), kind, ""))
		}
	}
	chat(start, "stopped", "message.user handover.requested handover.accepted chat.ended")
	chat(start, "calm", "message.user handover.requested chat.ended")
	for i := 1; i < 280; i++ {
		at := start.Add(time.Duration(i) * 10 * time.Minute)
		chat(at, "calm", "message.user message.bot chat.ended")
		for _, bot := range []string{"stopped", "partial"} {
			chat(at, bot, "message.user message.bot handover.requested chat.ended")
		}
	}
	url := analysistest.ServeEvents(t, events.String()).URL()
	server, storage := "--nats.url="+url, "--storage.path="+t.TempDir()
	address, stop := parseDaemon(t, server, storage).start(t)
	_, js := connect(t, url)
	require.NoError(t, js.PurgeStream(cli.DefaultStream, &nats.StreamPurgeRequest{Sequence: 8}))

	// The history is not precise enough for this period.
	from := "from=" + start.Add(30*time.Hour+7*time.Minute).Format(time.RFC3339)
	to := "to=" + start.Add(33*time.Hour+7*time.Minute).Format(time.RFC3339)
	rates := map[string]string{"stopped": `,Unanswered,ratio,1(\.0)?,`, "partial": `,Unanswered,ratio,,`}
	for bot, want := range rates {
		assert.Regexp(t, want, get(t, address+"/report?format=csv&bot="+bot+"&"+from+"&"+to), bot)
	}
	stop()

	run := func(command commandtest.Register, args ...string) string {
		output := commandtest.RunLine(t, command, strings.Join(append(args, server, "--"+from, "--"+to), " "))
		return strings.Join(strings.Fields(output), " ")
	}
	for bot, want := range rates {
		assert.Regexp(t, want, run(reportcmd.Command, "report --format=csv --bot="+bot, storage), bot)
	}
	for _, command := range []string{"why BotHandoverUnanswered", "why BotHandoverUnanswered --max-events=500"} {
		assert.Contains(t, run(whycmd.Command, command, "--bot=stopped", storage), "100% of")
		assert.Contains(t, run(whycmd.Command, command, "--bot=partial", storage), "This KPI is unknown")
	}
	const judge = "verdict --too-few=pass --format=json"
	assert.Contains(t, run(verdictcmd.Command, judge, storage), `"Handover rate of chats","old":0.66`, "two of the three bots hand over")
	assert.Regexp(t, `"handover_unanswered": ?true`, run(chatscmd.Command, "chats --format=json --bot=stopped", storage))
	assert.Contains(t, run(whycmd.Command, "why BotHandoverUnanswered"), report.ExpiredSignalAdvice)
	assert.Contains(t, run(chatscmd.Command, "chats"), report.ExpiredSignalAdvice)
	assert.NotContains(t, run(chatscmd.Command, "chats", storage), report.ExpiredSignalAdvice)
	assert.NotContains(t, run(chatscmd.Command, "chats --bot=calm"), report.ExpiredSignalAdvice)
	assert.Contains(t, run(reportcmd.Command, "report"), report.ExpiredSignalAdvice)
}

// The bot's only handover is on a day whose history file is gone, so only the counters know of it.
func TestReportsAskTheCountersForEarlierHandovers(t *testing.T) {
	var events strings.Builder
	events.WriteString(analysistest.EventLine(noonDaysAgo(40), "/a shop web c", "handover.requested", ""))
	events.WriteString(analysistest.EventLine(noonDaysAgo(40), "/a shop web c", "chat.ended", ""))
	for _, days := range []int{39, 30, 2, 1} {
		events.WriteString(analysistest.TurnLines(noonDaysAgo(days), "/a shop web c", "", ""))
	}
	dir := t.TempDir()
	flags := "--nats.url=" + analysistest.ServeEvents(t, events.String()).URL() + " --storage.path=" + dir
	_, stop := parseDaemon(t, strings.Fields(flags)...).start(t)
	stop()
	days, err := filepath.Glob(filepath.Join(cli.CheckpointDir(dir), "history", "*"))
	require.NoError(t, err)
	require.NoError(t, os.Remove(days[0]))
	address, _ := parseDaemon(t, strings.Fields(flags)...).start(t)

	const knownRate = `,Handover rate of chats,ratio,0`
	day := noonDaysAgo(2).Format(time.DateOnly)
	assert.Contains(t, get(t, address+"/report?format=csv&from="+day+"&to="+day), knownRate)
	assert.Contains(t, commandtest.RunLine(t, reportcmd.Command, "report --format=csv --from="+day+" --to="+day+" "+flags), knownRate)
}

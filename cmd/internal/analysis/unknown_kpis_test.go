package analysis

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
)

// helpDesks returns three days of requests. The help desk of "full" accepts all of them, "partial" never reports its help desk, and
// the help desk of "stopped" accepts only the first. On the third day, "partial" has three times as many requests.
func helpDesks() *analysistest.Script {
	var script analysistest.Script
	missed := []string{"message.user", "message.bot", "handover.requested", "chat.ended"}
	accepted := []string{"message.user", "message.bot", "handover.requested", "handover.accepted", "chat.ended"}
	script.Add(analysistest.ScriptStart, "stopped", accepted...)
	for i := range 300 {
		at := analysistest.ScriptStart.Add(time.Duration(i) * 24 * time.Hour / 100)
		script.Add(at, "full", accepted...)
		script.Add(at, "stopped", missed...)
		for range 1 + i/200*2 {
			script.Add(at, "partial", missed...)
		}
	}
	return &script
}

func TestWhyLeavesOutABotThatNeverReportsHumanAgents(t *testing.T) {
	why := func(args ...string) string {
		return commandtest.ScriptOutput(t, helpDesks(), commands["why"], append(args, "BotHandoverUnanswered", "--from=2025-12-03")...)
	}
	assert.Equal(t, "This KPI is unknown, because the input has no replies to handover requests (handover.accepted or "+
		"message.operator events).\n", why("--bot=partial"))
	assert.Contains(t, why("--bot=stopped"), "100% of 100 handover requests")
	assert.Contains(t, why(), "50% of 200 handover requests")
}

func TestChatsDoesNotCallAHandoverMissedIfTheBotNeverReportsHumanAgents(t *testing.T) {
	for bot, want := range map[string]string{"full": "false", "partial": "null", "stopped": "true"} {
		rows := commandtest.ScriptOutput(t, helpDesks(), commands["chats"], "--format=json", "--from=2025-12-03T23:40:00Z", "--bot="+bot)
		assert.Regexp(t, `"handover_unanswered": ?`+want, rows, bot)
	}
	rows := commandtest.ScriptOutput(t, helpDesks(), commands["chats"], "--from=2025-12-03T23:40:00Z", "--bot=partial")
	assert.Contains(t, rows, ",takeover,,", "the cell is empty in CSV")
}

func TestVerdictIncludesABotThatNeverHandsOver(t *testing.T) {
	script := helpDesks()
	for i := range 288 {
		script.Add(analysistest.ScriptStart.Add(time.Duration(i)*15*time.Minute), "plain", "message.user", "message.bot", "chat.ended")
	}
	out, _, _ := commandtest.RunScript(t, script, commands["verdict"], "--from=2025-12-03", "--format=json")
	type change struct {
		KPI      string
		Old, New float64
	}
	var total struct{ KPIs []change }
	assert.NoError(t, json.Unmarshal([]byte(out), &total))
	assert.Contains(t, total.KPIs, change{"Handover rate of chats", 495.0 / 590, 495.0 / 590})
	assert.NotContains(t, out, `"Unanswered"`)
}

// The bot "support" hands over a fifth of its chats until the third day. The bot "faq" has four times as many chats, and never hands over.
func TestWhyIncludesABotThatNeverHandsOver(t *testing.T) {
	var script analysistest.Script
	for i := range 3000 {
		at := analysistest.ScriptStart.Add(time.Duration(i) * 24 * time.Hour / 1000)
		switch {
		case i%5 != 0:
			script.Add(at, "faq", "message.user", "message.bot", "chat.ended")
		case i%25 == 0 && i < 2000:
			script.Add(at, "support", "message.user", "handover.requested", "chat.ended")
		default:
			script.Add(at, "support", "message.user", "message.bot", "chat.ended")
		}
	}
	why := func(args ...string) string { return commandtest.ScriptOutput(t, &script, commands["why"], args...) }
	assert.Contains(t, why("BotHandoverRateHigh", "--to=2025-12-02"), "Overall, 4% of 2001 chats had a handover.")
	fall := why("BotHandoverFell", "--from=2025-12-03")
	assert.Contains(t, fall, "100% of 1000 chats had no handover request, compared with 96% before.")
	assert.Contains(t, fall, `Likely cause: bot "support"`)
	assert.Contains(t, why("BotHandoverFell", "--bot=faq"), "This KPI is unknown, because the input has no handover requests")
}

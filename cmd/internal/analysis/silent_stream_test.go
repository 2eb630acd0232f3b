package analysis

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// serveUntil returns a function that runs a command on a stream without ticks. The stream has a chat every three minutes for four days.
func serveUntil(t *testing.T, end time.Time) func(command string) string {
	t.Helper()
	var events strings.Builder
	for at := end.Add(-96 * time.Hour); at.Before(end); at = at.Add(3 * time.Minute) {
		events.WriteString(analysistest.TurnLines(at, fmt.Sprint("/v1 shop web c", at.Unix()), "", ""))
	}
	url := analysistest.ServeEvents(t, events.String()).URL()
	return func(command string) string {
		return commandtest.RunLine(t, commands[strings.Fields(command)[0]], command+" --nats.url="+url)
	}
}

func TestDeadBotIsNoticedWithoutTicks(t *testing.T) {
	for name, silence := range testutil.SampleMap(1, map[string]time.Duration{"for hours": 13 * time.Hour, "for longer than time.max_jump": 30 * time.Hour}) {
		t.Run(name, func(t *testing.T) {
			died := time.Now().Add(-silence)
			run := serveUntil(t, died)
			from := suggest.TimeFlag("from", died.Add(time.Hour))
			for _, flags := range []string{"", from, "--max-events=2000", "--max-events=2000 " + from} {
				assert.Regexp(t, `100% of \d+ expected chats`, run("why BotTrafficStopped "+flags), flags)
			}
			assert.Contains(t, run("verdict --too-few=pass "+suggest.TimeFlag("from", died.Add(-time.Hour))), "exit code 3\n")
		})
	}
}

func TestVerdictDoesNotApproveAfterASilenceThatIsLongerThanTheHistory(t *testing.T) {
	died := time.Now().AddDate(0, 0, -10)
	run := serveUntil(t, died)
	command := "verdict --too-few=pass " + suggest.TimeFlag("from", died.Add(-4*time.Hour))
	assert.Contains(t, run(command), "exit code 1: no events have arrived since")
	assert.NotContains(t, run(command+" "+suggest.TimeFlag("to", died)), "exit code")
}

func TestVerdictDoesNotApproveACanaryOfADeadBot(t *testing.T) {
	died := time.Now().AddDate(0, 0, -4)
	for name, replaced := range map[string]bool{"both versions have died": false, "a third version has replaced them": true} {
		var events strings.Builder
		for at, i := died.Add(-48*time.Hour), 0; at.Before(time.Now()); at, i = at.Add(4*time.Minute), i+1 {
			if at.Before(died) {
				events.WriteString(analysistest.TurnLines(at, fmt.Sprintf("/v%d shop web c%d", 1+i%2, i), "", ""))
			} else if replaced {
				events.WriteString(analysistest.TurnLines(at, fmt.Sprint("/v3 shop web c", i), "", ""))
			}
		}
		url := analysistest.ServeEvents(t, events.String()).URL()
		command := "verdict --old=/v1 --new=/v2 --too-few=pass --nats.url=" + url
		output := commandtest.RunLine(t, commands["verdict"], command)
		if replaced {
			assert.NotContains(t, output, "exit code", name)
			continue
		}
		doubt := regexp.MustCompile(`(?s)No chat has started since (\S+),.*--to.*exit code`).FindStringSubmatch(output)
		require.NotNil(t, doubt, output)
		output = commandtest.RunLine(t, commands["verdict"], command+" --to="+doubt[1])
		assert.NotContains(t, output, "exit code", "the advice must work for a bot that was closed on a holiday")
	}
}

func TestWhyRefusesAStartAfterTheEndOfAFile(t *testing.T) {
	analysistest.EnterExampleDir(t)
	output := commandtest.RunLine(t, commands["why"], "why BotTrafficStopped release.ndjson --from=2025-12-04T09:00:00Z")
	assert.Contains(t, output, "exit code 2: no events in the selected period")
}

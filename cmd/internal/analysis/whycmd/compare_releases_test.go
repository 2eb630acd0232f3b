package whycmd

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
)

func TestWhyDoesNotBlameAVersionForTheHoursInWhichItRan(t *testing.T) {
	for name, isCanary := range map[string]bool{"full rollout": false, "canary": true} {
		t.Run(name, func(t *testing.T) {
			script := analysistest.ReleaseScript(func(c *analysistest.ScriptedChat) {
				isAfternoon := c.Number%600 >= 400
				isRouted := !isCanary || c.Number%2 == 0
				c.Attributes = `"botversion":"1",`
				if c.Released && isAfternoon && isRouted {
					c.Attributes = `"botversion":"2",`
				}
				if isAfternoon && c.Number%5 > 0 {
					c.Reply = `,"fallback":true`
				}
			})
			require.Contains(t, commandtest.ScriptOutput(t, script, Command, "Fallback rate", analysistest.ScriptedRelease), "No likely cause was found.")
		})
	}
}

func TestWhyExaminesACanaryThatHasNoPast(t *testing.T) {
	const start = "--from=2025-12-01T08:00:00Z"
	for name, c := range map[string]struct {
		fails func(c *analysistest.ScriptedChat, topic string) bool // in version 2
		cause string
	}{
		"one topic":  {func(_ *analysistest.ScriptedChat, topic string) bool { return topic == "billing" }, `Likely cause: topic "billing", version "2"`},
		"all topics": {func(c *analysistest.ScriptedChat, _ string) bool { return c.Chance(0.3) }, `Likely cause: version "2"`},
		"no fault":   {func(*analysistest.ScriptedChat, string) bool { return false }, "No likely cause was found."},
	} {
		t.Run(name, func(t *testing.T) {
			script := analysistest.ReleaseScript(func(chat *analysistest.ScriptedChat) {
				version := 1 + chat.Number%2
				topic := []string{"orders", "billing", "always hard"}[chat.Rand.IntN(3)]
				chat.Attributes = fmt.Sprintf(`"botversion":"%d",`, version)
				chat.Fields = fmt.Sprintf(`,"topic":%q`, topic)
				if topic == "always hard" && chat.Chance(0.5) || version == 2 && c.fails(chat, topic) {
					chat.Reply = `,"fallback":true`
				}
			})
			require.Contains(t, commandtest.ScriptOutput(t, script, Command, "Containment rate", start), c.cause+"\n")
		})
	}
}

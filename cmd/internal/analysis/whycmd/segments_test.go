package whycmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestWhyNamesTheBrokenTenant(t *testing.T) {
	for _, c := range testutil.Sample(1, []struct{ fault, alert, rate string }{
		{"silence", "BotChatsAbandoned", "were abandoned"},
		{"tool", "BotToolErrorsHigh", "failed"},
		{"silence", "BotSegmentUnhealthy", "were abandoned"},
		{"handover", "BotSegmentUnhealthy", "were escalated"},
	}) {
		t.Run(c.alert+" "+c.fault, func(t *testing.T) {
			script := analysistest.TenantScript(20, c.fault)
			out := commandtest.ScriptOutput(t, script, Command, c.alert)
			require.Regexp(t, `^Since 2025-12-02 1[123]:.*\n\nLikely cause: segment "tenant 7"\n.* `+c.rate, out)
			require.Equal(t, 1, strings.Count(out, "Likely cause"), out)
			require.Regexp(t, ` why `+c.alert+` --from=\S+ --segment='tenant 7' `, out)

			out = commandtest.ScriptOutput(t, script, Command, c.alert, "--bot=shop", "--segment= tenant \t7")
			require.Regexp(t, `^Only the chats of the segment "tenant 7" were analyzed.\nSince 2025-12-02 1[1-4]:\S+ UTC, [6-9]\d% .* `+c.rate, out)
		})
	}
}

func TestWhyNamesNoHealthyTenant(t *testing.T) {
	script := analysistest.TenantScript(200, "")
	for _, alert := range testutil.Sample(1, []string{"BotSegmentUnhealthy", "BotHandoverRateHigh", "BotToolErrorsHigh"}) {
		require.Contains(t, commandtest.ScriptOutput(t, script, Command, alert), "No likely cause was found.", alert)
	}
	out := commandtest.ScriptOutput(t, script, Command, "BotSegmentUnhealthy", "--segment=tenant 3")
	require.Regexp(t, `Overall, .* were abandoned`, out)
	require.Regexp(t, `Overall, .* were escalated`, out)
}

func TestSearchForASegmentRulesOutNoOtherCause(t *testing.T) {
	s := &analysistest.Script{IsSorted: true}
	for i := range 2000 {
		at, id := analysistest.ScriptStart.Add(time.Duration(i)*time.Minute), fmt.Sprint("c", i)
		s.Event(at, id, id, "message.user", fmt.Sprintf(`,"topic":"topic %d","segment":"tenant %d"`, i%3, i%20))
		s.Event(at, id, id, "message.bot", "")
		if i%31 == 0 || i > 1500 && i%3 == 0 {
			s.Event(at, id, id, "handover.requested", "")
		}
	}
	out := commandtest.ScriptOutput(t, s, Command, "BotSegmentUnhealthy")
	require.Contains(t, out, "The problem is not limited to one segment.")
	require.Contains(t, out, " why 'Chat handover rate' ")
	require.NotContains(t, out, "Check the bot itself")
	require.Contains(t, commandtest.ScriptOutput(t, s, Command, "Chat handover rate"), `Likely cause: topic "topic 0"`)
}

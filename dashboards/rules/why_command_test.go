package rules

import (
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
)

// The command is whole, and runs nothing that somebody sent as a name.
func TestWhyCommandOmitsUnsafeNames(t *testing.T) {
	for bot, flags := range map[string]string{"shop-2": " --bot=shop-2 --channel=web", "$(reboot)": " --channel=web"} {
		sample := promql.Sample{T: 300_000, Metric: labels.FromStrings("bot", bot, "channel", "web")}
		require.Equal(t, " To see what these chats have in common: bot-exporter why BotSilent"+flags+" --to=1970-01-01T00:05:00Z", history{}.expandAnnotation(t, (&Alert{Name: "BotSilent"}).whyCommand(), sample))
	}
}

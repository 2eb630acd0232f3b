package rules

import (
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
)

// The suggested command is complete, and never includes a name that could run as shell code.
func TestWhyCommandOmitsUnsafeNames(t *testing.T) {
	for bot, flags := range map[string]string{"shop-2": " --bot=shop-2 --channel=web", "$(reboot)": " --channel=web"} {
		t.Run(bot, func(t *testing.T) {
			sample := promql.Sample{T: 300_000, Metric: labels.FromStrings("bot", bot, "channel", "web")}
			require.Equal(t, " To find the cause, run: bot-exporter why BotSilent"+flags+" --to=1970-01-01T00:05:00Z", history{}.expandAnnotation(t, (&Alert{Name: "BotSilent", suggestsWhy: true}).whyCommand(), sample))
		})
	}
}

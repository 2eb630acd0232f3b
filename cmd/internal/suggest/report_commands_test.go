package suggest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestReportSuggestsOnlyWhyCommandsThatWork(t *testing.T) {
	from := time.Date(2026, 3, 9, 0, 0, 0, 0, time.FixedZone("CET", 3600))
	day := timetext.TimeRange{From: from, To: from.AddDate(0, 0, 1)}
	const rest = " --from=2026-03-08T23:00:00Z --to=2026-03-09T23:00:00Z --nats.stream=S"
	for name, c := range map[string]struct{ kpi, bot, channel, want string }{
		"plain names":          {"CSAT score", "shop", "", "bot-exporter why 'CSAT score' --bot=shop" + rest},
		"shell syntax":         {"CSAT score", `$(a) "b"`, "c;d", `bot-exporter why 'CSAT score' --bot='$(a) "b"' --channel='c;d'` + rest},
		"quote in the bot":     {"CSAT score", "a'b", "", ""},
		"backslash in channel": {"CSAT score", "shop", `a\`, ""},
		"unsupported KPI":      {"Unique users", "shop", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, Why([]string{"--nats.stream=S"})(c.kpi, report.Pair{Bot: c.bot, Channel: c.channel}, day))
		})
	}
}

package analysis

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/collectors"
)

// The verdict output must show each KPI in its unit, and the change of a ratio in percentage
// points. The closing advice must match the verdict.
func TestPrintVerdictFormatsKPIsAndAdvice(t *testing.T) {
	since := time.Date(2026, 3, 9, 8, 0, 0, 0, time.UTC)
	a := verdict.Result{
		Old: 7, New: 9, ChatsNeeded: 50, Shifts: []verdict.Shift{{Name: "topic a\u202eb", Old: 0.1, New: 0.25}},
		KPIs: []verdict.Change{
			{KPI: collectors.KPI{Unit: collectors.UnitRatio}, Name: "Containment", Old: 0.9, New: 0.8, Difference: -0.123, Margin: 0.045, Assessment: "worse"},
			{KPI: collectors.KPI{Unit: collectors.UnitSeconds}, Name: "Time", Old: 1, New: 2.5, Difference: 1.5, Margin: 0.25, Assessment: "no change seen"},
		},
	}
	const of, kpis = "9 chats since 2026-03-09T08:00:00Z, 7 ", "\n" +
		"Containment  90.0\u202f%  → 80.0\u202f%  -12.3 ± 4.5   worse\n" +
		"Time         1s      → 2.5s    +1.50 ± 0.25  no change seen\n" +
		"topic a\uFFFDb: 25 % of the chats, 10 % before; they are compared with their like\n"
	hours, versions := comparison{since: since, lag: 48 * time.Hour}, comparison{since: since, old: "/v1", new: "/v2"}
	const why = "it is worse; to see what chats that went wrong have in common: bot-exporter why Containment --from=2026-03-09T08:00:00Z"
	for _, c := range []struct {
		comparison
		verdict, bot, want string
	}{
		{hours, "worse", "shop", "in the same hours 2 days before" + kpis + why + " --bot=shop\n"},
		{hours, "worse", "$(reboot)", "in the same hours 2 days before" + kpis + why + "\n"},
		{versions, "too few chats", "shop", "of the old version" + kpis + "too few chats: ask again after 50 more\n"},
		{versions, "may stay", "", "of the old version" + kpis + "it may stay\n"},
	} {
		var out strings.Builder
		a.Verdict = c.verdict
		require.NoError(t, c.printVerdict(&out, &a, c.bot))
		require.Equal(t, of+c.want, out.String())
	}
}

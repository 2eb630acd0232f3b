package verdictcmd

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
)

func verdictText(t *testing.T, r verdict.Result, bot string) string {
	t.Helper()
	var out strings.Builder
	r.Since = time.Date(2026, 3, 9, 8, 0, 0, 0, time.UTC)
	require.NoError(t, printResult(&out, &r, bot, suggest.FollowUp{Program: "bot-exporter"}))
	return out.String()
}

// The verdict output must show each KPI in its unit, and the change of a ratio in percentage
// points. The closing advice must match the verdict.
func TestPrintVerdictFormatsKPIsAndAdvice(t *testing.T) {
	r := verdict.Result{
		Shifts: []verdict.Shift{{Name: "topic a\u202eb", Old: 0.1, New: 0.25}},
		Comparison: verdict.Comparison{Old: 7, New: 9, ChatsNeeded: 50, NotMeasured: []string{"CSAT score"}, KPIs: []verdict.Change{
			{KPI: collectors.Containment, Old: 0.9, New: 0.8, Difference: -0.123, Margin: 0.045, Assessment: "worse"},
			{KPI: collectors.KPI{Name: "Time", Unit: collectors.UnitSeconds}, Old: 1, New: 2.5, Difference: 1.5, Margin: 2, Assessment: "no change seen"},
		}},
	}
	const start, kpis = "Compared 9 chats since 2026-03-09T08:00:00Z with 7 chats ", `.

KPI               Old    New    Change    Margin of error  Tolerance  Result
Containment rate  90.0%  80.0%  -12.3 pp  ±4.5 pp          none       worse
Time              1s     2.5s   +1.5s     ±2s              none       not significant
Also checked, with their tolerances: Loss of a type of event (90%).
Not measured: CSAT score.

A change is significant if it is larger than its margin of error, and worse if it also exceeds its tolerance. "pp" means percentage points.

` + "Chats with topic a\uFFFDb went from 10% to 25% of all chats.\n"
	const why = "The old values are adjusted to the new mix of chats, unless that would hide a severe change.\n\n" +
		"Verdict: at least one KPI is significantly worse with the new release.\n" +
		"To look for the cause, run: bot-exporter why 'Containment rate' --from=2026-03-09T08:00:00Z"
	for _, c := range []struct {
		days               []int
		verdict, bot, want string
	}{
		{[]int{1, 2, 7}, "worse", "shop", "from the same hours 1, 2 and 7 days earlier" + kpis + why + " --bot=shop\n"},
		{[]int{1, 2}, "worse", "shop", "from the same hours on each of the previous 2 days" + kpis + why + " --bot=shop\n"},
		{[]int{1}, "worse", "$(reboot)", "from the same hours 1 day earlier" + kpis + why + " --bot='$(reboot)'\n"},
		{nil, "too few chats", "shop", "of the old release" + kpis + "\nVerdict: there are too few chats to judge the release. Try again after 50 more chats.\n"},
		{nil, "may stay", "", "of the old release" + kpis + "\nVerdict: no KPI is significantly worse, so you can keep the release.\n"},
	} {
		r.Verdict, r.BaselineDays = c.verdict, c.days
		require.Equal(t, start+c.want, verdictText(t, r, c.bot))
	}
}

func TestVerdictAdviceFitsTheBotAndTheKPI(t *testing.T) {
	worse := func(question string) verdict.Result {
		return verdict.Result{Comparison: verdict.Comparison{Verdict: verdict.Worse}, Bots: []verdict.BotResult{
			{Bot: "bank", Comparison: verdict.Comparison{Verdict: verdict.TooFewChats, Old: 2, New: 1}},
			{Bot: "shop", Comparison: verdict.Comparison{Verdict: verdict.Worse, KPIs: []verdict.Change{
				{KPI: collectors.Containment, Assessment: verdict.Better}, {KPI: collectors.KPI{Name: question}, Assessment: verdict.Worse},
			}}},
		}}
	}
	text := verdictText(t, worse("Tool error rate"), "")
	require.Contains(t, text, "Bot bank: too few chats (1 chat, 2 in the baseline)\n")
	require.Contains(t, text, "bot-exporter why 'Tool error rate' --from=2026-03-09T08:00:00Z --bot=shop\n")

	text = verdictText(t, verdict.Result{
		Comparison:    verdict.Comparison{Verdict: verdict.Worse},
		HasRejections: true,
		Rejections:    []verdict.Rejection{{Kind: "message.bot", Reason: "invalid_value", Expected: 2, New: 480}},
	}, "")
	require.Contains(t, text, "Rejected message.bot events rose from 2 to 480 (reason: invalid_value).\n"+
		"Rejected events have a tolerance of 2 times their earlier rate, and at least 0.002 per chat.\n\nVerdict: significantly more events")
}

func TestApprovalPointsOutAChangedEvaluationScore(t *testing.T) {
	score := verdict.Change{KPI: collectors.KPI{Name: "Score by evaluator: toxicity", Unit: collectors.UnitScore},
		Old: 0.05, New: 0.6, Difference: 0.55, Margin: 0.1, Assessment: verdict.Changed}
	steady := verdict.Comparison{Verdict: verdict.MayStay}
	changed := verdict.Comparison{Verdict: verdict.MayStay, KPIs: []verdict.Change{score}}
	for name, r := range map[string]verdict.Result{
		"the only bot":      {Comparison: changed},
		"one of two bots":   {Comparison: steady, Bots: []verdict.BotResult{{Bot: "bank", Comparison: steady}, {Bot: "shop", Comparison: changed}}},
		"all bots together": {Comparison: changed, Bots: []verdict.BotResult{{Bot: "bank", Comparison: steady}, {Bot: "shop", Comparison: steady}}},
	} {
		t.Run(name, func(t *testing.T) {
			text := verdictText(t, r, "")
			require.Regexp(t, `Score by evaluator: toxicity +0.05 +0.60 +\+0.55 +±0.10 +none +changed\n`, text)
			require.Contains(t, text, `Check the rows that say "changed" before you keep the release.`)
		})
	}
}

func TestToleranceMustBeAPercentage(t *testing.T) {
	var p percentage
	for text, want := range map[string]string{"25%": "25%", "0": "0%", "300%": "300%"} {
		require.NoError(t, p.Set(text))
		require.Equal(t, want, p.String())
	}
	for _, text := range []string{"0.25", "-1%", "NaN%", "Inf%", "%", ""} {
		require.ErrorContains(t, p.Set(text), "such as 25%", text)
	}
}

func TestVerdictNamesTheToleranceThatExcusesAChange(t *testing.T) {
	cost := verdict.Change{Old: 0.00001, New: 0.00004, Difference: 0.00003, Tolerance: 0.0001, Assessment: verdict.WithinTolerance}
	cost.Name, cost.Unit = "Cost per chat in EUR", collectors.UnitMoney
	r := verdict.Result{Comparison: verdict.Comparison{Verdict: verdict.MayStay, Old: 100, New: 100, KPIs: []verdict.Change{cost}}}
	require.Regexp(t, ` 0\.00010 +within tolerance\n`, verdictText(t, r, ""))
}

package rules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

const (
	handoverAlert = "BotHandoverRateHigh"
	learningDays  = 15
	onset         = learningDays * oneDay
	coarseStep    = 15 * time.Minute
)

// phase describes a bot's chats for some hours.
type phase struct {
	hours        int
	hourly, rate float64
}

// handoverBot returns the series of an exporter whose bot has the given number of chats an hour and handover rate
// until the onset, and then goes through the phases.
func handoverBot(t *testing.T, instance string, hourly, rate float64, phases ...phase) history {
	t.Helper()
	hours := slices.Repeat([]phase{{1, hourly, rate}}, learningDays*24)
	for _, p := range phases {
		hours = append(hours, slices.Repeat([]phase{p}, p.hours)...)
	}
	at := func(day, hour int) phase { return hours[min(24*day+hour, len(hours)-1)] }
	days := len(hours)/24 + 1
	chats := counterSeries(days, coarseStep, func(day, hour int) float64 { return at(day, hour).hourly })
	asked := counterSeries(days, coarseStep, func(day, hour int) float64 { return at(day, hour).hourly * at(day, hour).rate })
	var h history
	subject := fmt.Sprintf(`{job="j",instance=%q,bot="shop",channel="web"} `, instance)
	h.Load(t, coarseStep, "bot_chats_started_total"+subject+chats)
	h.Load(t, coarseStep, "bot_handover_chats_total"+subject+asked)
	return h.withBaselines(t, coarseStep, time.Duration(days)*oneDay)
}

func (h history) afterOnset(t *testing.T, config string, hours time.Duration) []promtest.Alert {
	t.Helper()
	return h.evaluateWithBothRulers(t, rulesNamed(t, handoverAlert, config), onset-time.Hour, onset+hours*time.Hour, coarseStep)
}

func kindsOf(alerts []promtest.Alert) string {
	var list []string
	for _, a := range alerts {
		list = append(list, a.Labels.Get("baseline")+a.Labels.Get("window")+" "+a.Labels.Get("severity"))
	}
	return strings.Join(list, ", ")
}

func hoursAfterOnset(at time.Time) float64 { return at.Sub(afterEpoch(onset)).Hours() }

func TestLearnedRuleIsOneComparison(t *testing.T) {
	const gauges = `(bot_incident_worsening_deviation\{[^{}]+\}\sor )?bot_baseline_deviation\{[^{}]+\}`
	const current = `max without \([a-z, ]+\) \(` + gauges + `\)`
	const comparison = `^\(` + current + `\sor last_over_time\(` + current + `\[6h:1m\]\)\) >= 1$`
	rules := slices.DeleteFunc(AlertRules(Defaults()), func(a *Alert) bool {
		return a.Labels[alertBaseline.Name] != learned
	})
	require.Len(t, rules, 14)
	for _, a := range rules {
		assert.Regexp(t, comparison, a.expr)
		awaitsLateEvents := a.Name == "BotEventsMissing" || a.Name == "BotTrafficStopped"
		assert.Equal(t, awaitsLateEvents, a.For > 0, a.Name)
	}
}

func TestIncidentStaysOpenWhileTheExporterIsAwayForHours(t *testing.T) {
	for away, want := range map[int]string{30: "warning resolved", 350: "warning resolved", 390: "warning resolved warning resolved"} {
		series := fmt.Sprintf(`bot_baseline_deviation{kpi="llm_errors"} 3x29 stale _x%d 3x29 0x30`, away)
		h := firingCase{interval: "1m", series: series}.history(t)
		assert.Equal(t, want, h.notifications(t, rulesNamed(t, llmErrors, "{}"), 0, Duration(away+75)*minute, minute), "%d minutes", away)
	}
}

func TestOutageDuringAnIncidentIsANewAlert(t *testing.T) {
	h := handoverBot(t, "a", 100, 0.1, phase{48, 100, 0.22}, phase{6, 100, 0.9}, phase{12, 100, 0.22})
	alerts := h.afterOnset(t, "{}", 66)
	require.Equal(t, "learned warning, learned warning", kindsOf(alerts))
	first, outage := alerts[0], alerts[1]
	assert.GreaterOrEqual(t, hoursAfterOnset(first.Until), 66.0, "the first alert continues")
	assert.Equal(t, "once", outage.Labels.Get("worsened"))
	assert.InDelta(t, 48.5, hoursAfterOnset(outage.From), 0.5)
	assert.InDelta(t, 55, hoursAfterOnset(outage.Until), 1)
	assert.Regexp(t, `: much worse now: \d+ of \d+ chats had a handover since Jan 18`, outage.Annotation(t, "summary", outage.From))
}

func TestLearnedRuleTakesTheMaximumOverReplicasAndPartitions(t *testing.T) {
	const series = `bot_baseline_deviation{kpi="fallback",instance="a"} %vx9; bot_baseline_deviation{kpi="fallback",instance="b"} %vx9`
	for _, c := range []struct {
		a, b           float64
		settings, want string
	}{
		{0.9, 0.9, "", ""},
		{0, 1, "", "warning"},
		{2, 2, "", "warning"},
		{1.4, 1.4, "sensitivity: low", ""},
		{1.5, 0, "sensitivity: low", "warning"},
	} {
		h := firingCase{interval: "1m", series: fmt.Sprintf(series, c.a, c.b)}.history(t)
		rules := rulesNamed(t, "BotFallbackRateHigh", forAllBots("BotFallbackRateHigh", c.settings))
		assert.Equal(t, c.want, h.notifications(t, rules, 0, 5*minute, minute), c)
	}
}

func TestExplainedIncidentFiresIfTheAlertIsCriticalOrItsCauseIsOff(t *testing.T) {
	const fallbacks, causeOff = "BotFallbackRateHigh", "{bot: b, alerts: {" + llmErrors + ": {disabled: true}}}"
	h := firingCase{interval: "1m", series: `bot_baseline_deviation{kpi="fallback"} 0x9; bot_incident_explained_deviation{kpi="fallback"} 3x9`}.history(t)
	for config, want := range map[string]string{
		"{}": "",
		forAllBots(fallbacks, "severity: critical"): "critical",
		forAllBots(llmErrors, "disabled: true"):     "warning",
		forAllBots(llmErrors, "severity: info"):     "warning",
		forAllBots(llmErrors, "sensitivity: off"):   "warning",
		forAllBots(llmErrors, "above: 0.9"):         "",
		forShop(llmErrors, "disabled: true"):        "",
		"overrides: [" + causeOff + "]":             "warning",
		"overrides: [{channel: c & d, alerts: {" + fallbacks + ": {severity: info}}}, " + causeOff + "]":           "info",
		forAllBots(llmErrors, "disabled: true") + strings.Replace("overrides: ["+causeOff+"]", "true", "false", 1): "",
	} {
		assert.Equal(t, want, h.notifications(t, rulesNamed(t, fallbacks, config), 0, 5*minute, minute), config)
	}
}

func TestSettingsDecideWhichRulesFire(t *testing.T) {
	for _, c := range testutil.Sample(3, []struct {
		usual, now     float64
		settings, want string
	}{
		{0.6, 0.6, "", ""},
		{0.28, 0.32, "", ""},
		{0.6, 0.9, "", "learned warning"},
		{0.1, 0.5, "", "learned warning"},
		{0.6, 0.6, "above: 0.3", "fixed warning"},
		{0.6, 0.6, "severity: critical", "fixed critical"},
		{0.6, 0.6, "severity: warning", ""},
		{0.6, 0.6, "severity: info", ""},
		{0.6, 0.6, "sensitivity: low", ""},
		{0.6, 0.6, "sensitivity: off", "1h warning, 1d warning"},
		{0.6, 0.9, "above: 0.4", "fixed warning, learned warning"},
		{0.1, 0.4, "above: 0.6", "learned warning"},
		{0.1, 0.4, "above: 0.6, sensitivity: off", ""},
		{0.05, 0.15, "severity: critical", "learned critical"},
		{0.05, 0.4, "severity: critical", "learned critical"},
		{0.05, 0.15, "severity: critical, sensitivity: off", ""},
		{0.05, 0.4, "severity: critical, sensitivity: off", "1h critical"},
	}) {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			h := handoverBot(t, "a", 400, c.usual, phase{8, 400, c.now})
			assert.Equal(t, c.want, kindsOf(h.afterOnset(t, forAllBots(handoverAlert, c.settings), 8)))
			assert.Equal(t, c.want, kindsOf(h.afterOnset(t, forShop(handoverAlert, c.settings), 8)), "in an override")
		})
	}
}

func TestIncidentOutlastsAQuietNightAndResolvesOnce(t *testing.T) {
	h := handoverBot(t, "a", 40, 0.1, phase{10, 40, 0.5}, phase{14, 0, 0}, phase{10, 40, 0.5}, phase{24, 40, 0.1}, phase{6, 40, 0.5})
	alerts := h.afterOnset(t, "{}", 64)
	require.Equal(t, "learned warning, learned warning", kindsOf(alerts), "the incident and its recurrence")
	assert.Greater(t, hoursAfterOnset(alerts[0].Until), 34.0)
	assert.Greater(t, hoursAfterOnset(alerts[1].From), 58.0)
}

func TestIncidentResolvesAfterAWeekWithoutObservations(t *testing.T) {
	alerts := handoverBot(t, "a", 40, 0.1, phase{4, 40, 0.5}, phase{180, 0, 0}).afterOnset(t, "{}", 180)
	require.Len(t, alerts, 1)
	assert.InDelta(t, 4+7*24, hoursAfterOnset(alerts[0].Until), 3)
}

func TestFixedThresholdFiresOnceWhileTheRateHoversAroundIt(t *testing.T) {
	hovering := slices.Repeat([]phase{{2, 400, 0.42}, {2, 400, 0.37}}, 4)
	h := handoverBot(t, "a", 400, 0.39, append(hovering, phase{8, 400, 0.2})...)
	alerts := h.afterOnset(t, forAllBots(handoverAlert, "above: 0.4"), 24)
	require.Equal(t, "fixed warning", kindsOf(alerts))
	assert.InDelta(t, 16+2, hoursAfterOnset(alerts[0].Until), 2)
}

func TestDefaultThresholdSkipsAHighBotWhileItsExporterIsDown(t *testing.T) {
	var h history
	const bot = `job="j",bot="b",channel="web"`
	for name, values := range map[string]string{
		`bot_handover_chats_total{` + bot + `}`:             "0+45x120 stale _x59 8145+45x60",
		`bot_chats_started_total{` + bot + `}`:              "0+100x120 stale _x59 18100+100x60",
		`bot_threshold_applies{` + bot + `,kpi="handover"}`: "0x120 stale _x59 0x60",
	} {
		h.Load(t, time.Minute, name+" "+values)
	}
	assert.Empty(t, h.evaluate(t, rulesNamed(t, handoverAlert, "{}"), time.Hour, 4*time.Hour, time.Minute))
	assert.NotEmpty(t, h.evaluate(t, rulesNamed(t, handoverAlert, forAllBots(handoverAlert, "above: 0.3")), time.Hour, 4*time.Hour, time.Minute))
}

func TestEveryAlertingRuleHasACommentWithItsCondition(t *testing.T) {
	files, err := allFiles()
	require.NoError(t, err)
	text := string(files[operatorFile])
	commented := regexp.MustCompile(`\n +# Fires if .*\.\n( +# .*\.\n){0,2} +- alert: `).FindAllString(text, -1)
	assert.Len(t, commented, strings.Count(text, "- alert: "))
}

func TestCriticalAlertResolvesWithinHoursAlthoughTheUsualRateIsNearItsThreshold(t *testing.T) {
	for rate, want := range map[float64]string{0.35: "fixed critical", 0.8: "learned critical"} {
		h := handoverBot(t, "a", 60, 0.27, phase{1, 60, rate}, phase{11, 60, 0.27})
		alerts := h.afterOnset(t, forAllBots(handoverAlert, "severity: critical"), 12)
		require.Contains(t, kindsOf(alerts), want)
		for _, a := range alerts {
			assert.Less(t, hoursAfterOnset(a.Until), 5.0, want)
		}
	}
}

func TestNewBotAlertsAboveTheDefaultThresholdIfItsRateWasLow(t *testing.T) {
	for age, kind := range map[int]string{6: "learned warning", 60: "fixed warning"} { // by age in hours
		for usual, want := range map[int]string{12: kind, 35: ""} {
			steps := 4 * age
			bot := firingCase{interval: "15m", series: fmt.Sprintf("bot_chats_started_total 0+100x%d; bot_handover_chats_total 0+%dx%d %d+33x12",
				steps+12, usual, steps-1, usual*steps)}
			until := time.Duration(age+3) * time.Hour
			h := bot.history(t).withBaselines(t, coarseStep, until)
			alerts := h.evaluateWithBothRulers(t, rulesNamed(t, handoverAlert, "{}"), 0, until, coarseStep)
			assert.Equal(t, want, kindsOf(alerts), "%d%% for %d hours", usual, age)
		}
	}
}

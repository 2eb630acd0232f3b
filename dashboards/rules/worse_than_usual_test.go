package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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

func TestSettingsDecideWhichRulesFire(t *testing.T) {
	for _, c := range []struct {
		usual, now     float64
		settings, want string
	}{
		{0.6, 0.6, "", ""},
		{0.28, 0.32, "", ""},
		{0.6, 0.9, "", "learned warning"},
		{0.1, 0.5, "", "learned warning"},
		{0.6, 0.6, "above: 0.3", "fixed warning"},
		{0.6, 0.6, "severity: warning", "fixed warning"},
		{0.6, 0.6, "sensitivity: low", ""},
		{0.6, 0.6, "sensitivity: off", "1h warning, 1d warning"},
		{0.6, 0.9, "above: 0.4, sensitivity: normal", "fixed warning, learned warning"},
		{0.05, 0.15, "severity: critical", "learned warning"},
		{0.05, 0.4, "severity: critical", "learned warning, fixed critical"},
		{0.05, 0.4, "severity: critical, sensitivity: normal", "learned critical"},
		{0.1, 0.16, "", "learned warning"},
		{0.1, 0.16, "sensitivity: low", ""},
	} {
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
	assert.InDelta(t, 34+2, hoursAfterOnset(alerts[0].Until), 2)
	assert.InDelta(t, 58+hoursAfterOnset(alerts[0].From), hoursAfterOnset(alerts[1].From), 0.1)
	assert.Equal(t, "Bot shop on web: 20 of 40 chats had a handover in the last 1h, where 4 are usual.",
		alerts[0].Annotation(t, "summary", afterEpoch(onset+5*time.Hour)))
}

func TestIncidentResolvesAfterAWeekWithoutObservations(t *testing.T) {
	alerts := handoverBot(t, "a", 40, 0.1, phase{4, 40, 0.5}, phase{180, 0, 0}).afterOnset(t, "{}", 180)
	require.Len(t, alerts, 1)
	assert.InDelta(t, 4+7*24, hoursAfterOnset(alerts[0].Until), 3)
}

func TestFixedThresholdFiresOnceWhileTheRateHoversAroundIt(t *testing.T) {
	hovering := slices.Repeat([]phase{{2, 400, 0.42}, {2, 400, 0.37}}, 4)
	h := handoverBot(t, "a", 400, 0.39, append(hovering, phase{8, 400, 0.2})...)
	alerts := h.afterOnset(t, forAllBots(handoverAlert, "above: 0.4, sensitivity: normal"), 24)
	require.Equal(t, "fixed warning", kindsOf(alerts))
	assert.InDelta(t, 16+2, hoursAfterOnset(alerts[0].Until), 2)
}

func TestReplicasDoNotDoubleTheEvidenceButPartitionsAddUp(t *testing.T) {
	one := handoverBot(t, "a", 20, 0.1, phase{12, 20, 0.28})
	two := history{slices.Concat(one.History, handoverBot(t, "b", 20, 0.1, phase{12, 20, 0.28}).History)}
	start := func(h history, config string) time.Time {
		alerts := h.afterOnset(t, config, 12)
		require.Len(t, alerts, 1)
		return alerts[0].From
	}
	assert.Equal(t, start(one, "{}"), start(two, "replica_labels: [instance]"))
	assert.Less(t, start(two, "{}"), start(one, "{}"))
}

// A replica that was set up during an incident considers it usual.
func TestReplicaWithAnotherProfileDoesNotHideAnIncident(t *testing.T) {
	incident := phase{4, 400, 0.6}
	h := history{slices.Concat(handoverBot(t, "a", 400, 0.1, incident).History, handoverBot(t, "b", 400, 0.6, incident).History)}
	assert.Equal(t, "learned warning", kindsOf(h.afterOnset(t, "replica_labels: [instance]", 4)))
}

func TestGrafanaRuleStartsWithThePrometheusRuleAndEndsSoon(t *testing.T) {
	for _, hourly := range []float64{8, 40, 4000} {
		h := handoverBot(t, "a", hourly, 0.125, phase{12, hourly, 0.5}, phase{96, hourly, 0.125})
		grafana := h.Over(t, rulesNamed(t, handoverAlert, "{}")[0].expr, afterEpoch(onset-oneDay), afterEpoch(onset+4*oneDay), coarseStep)
		require.Len(t, grafana, 1)
		points := grafana[0].Floats
		assert.WithinDuration(t, h.afterOnset(t, "{}", 12)[0].From, time.UnixMilli(points[0].T), 2*coarseStep)
		assert.InDelta(t, 12+12, hoursAfterOnset(time.UnixMilli(points[len(points)-1].T)), 12, "%v chats an hour", hourly)
	}
}

func TestEveryAlertingRuleHasAOneSentenceComment(t *testing.T) {
	files, err := filesWithBudget()
	require.NoError(t, err)
	lines := strings.Split(string(files[operatorFile]), "\n")
	for i, line := range lines {
		if strings.Contains(line, "- alert: ") {
			assert.Regexp(t, `^ +# Fires if .*\.$`, lines[i-1], line)
			assert.NotContains(t, lines[i-1], ". ", line)
		}
	}
}

func TestCriticalAlertResolvesWithinHoursAlthoughTheUsualRateIsNearItsThreshold(t *testing.T) {
	h := handoverBot(t, "a", 60, 0.27, phase{1, 60, 0.8}, phase{11, 60, 0.27})
	alerts := h.afterOnset(t, forAllBots(handoverAlert, "severity: critical"), 12)
	require.Contains(t, kindsOf(alerts), "fixed critical")
	for _, a := range alerts {
		if a.Labels.Get("severity") == critical {
			assert.Less(t, hoursAfterOnset(a.Until), 5.0)
		}
	}
}

func TestLLMErrorsExplainOnlyAChangeOfTheirOwnSize(t *testing.T) {
	for _, c := range []struct {
		errorRate float64
		config    string
		fires     bool
	}{
		{0.9, "{}", false},
		{0.08, "{}", true},
		{0.9, forAllBots("BotModelErrorsHigh", "severity: info"), true},
		{0.9, forAllBots(handoverAlert, "severity: critical, sensitivity: normal"), true},
	} {
		failed := func(day, hour int) float64 {
			if day == learningDays && hour < 3 {
				return 400 * c.errorRate
			}
			return 0
		}
		var calls history
		const series = `bot_llm_calls_total{job="j",instance="a",bot="shop",channel="web",error=%q} %s`
		calls.Load(t, coarseStep, fmt.Sprintf(series, "timeout", counterSeries(17, coarseStep, failed)))
		calls.Load(t, coarseStep, fmt.Sprintf(series, "", counterSeries(17, coarseStep, func(d, h int) float64 { return 400 - failed(d, h) })))
		h := handoverBot(t, "a", 100, 0.1, phase{1, 100, 0.1}, phase{2, 100, 0.6}, phase{30, 100, 0.1})
		h.History = slices.Concat(h.History, calls.withBaselines(t, coarseStep, 17*oneDay).History)

		rules := slices.Concat(rulesNamed(t, "BotModelErrorsHigh", c.config), rulesNamed(t, handoverAlert, c.config))
		alerts := h.evaluate(t, rules, onset, onset+30*time.Hour, coarseStep)
		require.Equal(t, "BotModelErrorsHigh", alerts[0].Name)
		assert.Equal(t, c.fires, slices.ContainsFunc(alerts, func(a promtest.Alert) bool { return a.Name == handoverAlert }), c)
	}
}

func TestDefaultThresholdAppliesToANewBotWhoseRateWasLow(t *testing.T) {
	for _, age := range []int{6, 60} { // in hours
		for usual, want := range map[int]string{12: "fixed warning", 35: ""} {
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

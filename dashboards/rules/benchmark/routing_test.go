package benchmark

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func TestThreeDaysOfBadAnswersSendFewNotifications(t *testing.T) {
	var alerts []promtest.Alert
	add := func(name, channel, worsened string, hours period) {
		set := labels.FromStrings("alertname", name, "channel", channel, "worsened", worsened, "severity", "warning", "baseline", "learned", "module", "m")
		alerts = append(alerts, promtest.Alert{Name: name, Labels: set, From: timeOf(hours.from * hour), Until: timeOf(hours.until * hour)})
		slices.SortStableFunc(alerts, func(a, b promtest.Alert) int { return a.From.Compare(b.From) })
	}
	for name, hours := range map[string][3]period{
		"BotEvaluationScoreDropped": {{2, 75}, {6, 82}, {23, 101}},
		"BotCSATDropped":            {{3, 76}, {9, 96}, {29, 146}},
		"BotNegativeFeedbackHigh":   {{5, 80}, {24, 103}, {52, 168}},
	} {
		for i, channel := range []string{"web", "app", "whatsapp"} {
			add(name, channel, "", hours[i])
		}
	}
	sent := notify(t, alerts, days(0, 8))
	assert.LessOrEqual(t, len(sent), 20, timeline(sent))

	add("BotHandoverRateHigh", "web", "", period{33, 40})
	add("BotCSATDropped", "web", "once", period{35, 40})
	sent = notify(t, alerts, days(0, 8))
	assert.True(t, sends(fired, "Handover", lasting(33*hour, 5))(sent), "an unrelated alert must not wait for the group")
	assert.True(t, sends(fired, "CSAT", lasting(35*hour, 5))(sent), "a worsening must not wait for the group")
}

func TestShortAlertInAnExistingGroupIsAnnounced(t *testing.T) {
	alert := func(name string, p period) promtest.Alert {
		set := labels.FromStrings("alertname", name, "channel", "web", "severity", "warning", "baseline", "learned", "module", "m")
		return promtest.Alert{Name: name, Labels: set, From: timeOf(p.from), Until: timeOf(p.until)}
	}
	for start := 1; start <= 2*hour; start++ {
		alerts := []promtest.Alert{alert("BotCSATDropped", days(0, 1)), alert("BotEvaluationScoreDropped", lasting(start, 40))}
		sent := notify(t, alerts, lasting(0, 4*hour))
		isAnnounced := slices.ContainsFunc(sent, func(n notification) bool { return n.added.hasName("Evaluation") && n.minute <= start+35 })
		require.True(t, isAnnounced, "alert from minute %d: %s", start, timeline(sent))
	}
}

func TestDocumentedSettingPagesForAnLLMOutage(t *testing.T) {
	testutil.Slow(t)
	manual, err := os.ReadFile("../../../deploy/docs/how-to/tune-alerts.md")
	require.NoError(t, err)
	setting := regexp.MustCompile(`BotModelErrorsHigh: \{severity: critical.*`).Find(manual)
	require.NotEmpty(t, setting)
	m := monitoring{rules: loadRules(t, "ModelErrors|Fallback|HandoverRate", string(setting)), scrapeInterval: 2, evaluationInterval: 2}
	night := lasting(tuesday+15*hour, 3*hour)
	watched := days(15, 17)
	history := m.scrape(t, simulateChats(newRandom(1, 2), 500, watched.until, with(during(night, llmOutage))))

	sent := notify(t, m.evaluate(t, history, watched).Alerts(), watched)
	pages := slices.DeleteFunc(sent, func(n notification) bool { return n.reason != fired || n.alert.Labels.Get("severity") != "critical" })
	require.Len(t, pages, 1)
	assert.True(t, night.contains(pages[0].minute), "the page must arrive during the outage: %s", timeline(pages))
}

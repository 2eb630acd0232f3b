package dashboards

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func loadHourly(t *testing.T, series ...string) (h promtest.History, end time.Time) {
	for _, s := range series {
		h.Load(t, time.Hour, s+"x48")
	}
	return h, time.Unix(0, 0).Add(2 * day)
}

// The channel "sms" reports no surveys, and "app" reports no ratings.
var surveysByChannel = []string{
	`bot_csat_offered_total{bot="shop",channel="web"} 0+10`, `bot_csat_score_count{bot="shop",channel="web"} 0+8`,
	`bot_csat_offered_total{bot="shop",channel="app"} 0+10`, `bot_csat_score_count{bot="shop",channel="app"} 0`,
	`bot_csat_offered_total{bot="shop",channel="sms"} 0`, `bot_csat_score_count{bot="shop",channel="sms"} 0+50`,
	`bot_fallbacks_total{bot="shop",channel="sms"} 0`,
}

func TestKPIsLeaveOutOnlyTheChannelsThatLackTheirEvents(t *testing.T) {
	users := func(channel, returning string) []string {
		return []string{
			`bot_users_cohort{bot="shop",window="7d",cohort="active",channel="` + channel + `"} 100`,
			`bot_users_cohort{bot="shop",window="7d",cohort="returning",channel="` + channel + `"} ` + returning,
		}
	}
	// The channel "sms" never sends the field fallback, and an earlier release counted "app".
	fallbacks := []string{
		`bot_messages_total{bot="shop",channel="web",sender="bot"} 0+90`, `bot_fallbacks_total{bot="shop",channel="web"} 0`,
		`bot_messages_total{bot="shop",channel="app",sender="bot"} 0+10`, `bot_fallbacks_total{bot="shop",channel="app"} 0+2`,
		`bot_messages_total{bot="shop",channel="sms",sender="bot"} 0+50`, `bot_fallbacks_total{bot="shop",channel="sms"} 0`,
		`bot_non_fallbacks_total{bot="shop",channel="web"} 0+90`, `bot_non_fallbacks_total{bot="shop",channel="sms"} 0`,
	}
	for name, c := range map[string]struct {
		kpi    collectors.KPI
		series []string
		want   float64
	}{
		"survey response rate": {collectors.ResponseRate, surveysByChannel, 0.8},
		"fallback rate":        {collectors.FallbackRate, fallbacks, 0.02},
		"returning rate": {collectors.ReturningRate, append(append(users("app", "40"), users("web", "0")...),
			`bot_user_ids_total{bot="shop",channel="app",id="present"} 1`, `bot_user_ids_total{bot="shop",channel="app",id="missing"} 1`,
			`bot_user_ids_total{bot="shop",channel="web",id="present"} 0`, `bot_user_ids_total{bot="shop",channel="web",id="missing"} 1`), 0.4},
		"returning rate of an earlier release": {collectors.ReturningRate, append(users("app", "40"), users("web", "0")...), 0.2},
	} {
		t.Run(name, func(t *testing.T) { assert.InDelta(t, c.want, dailyTotal(t, c.kpi, c.series), 1e-9) })
	}
}

// dailyTotal returns the value that a dashboard shows for a KPI of all channels.
func dailyTotal(t *testing.T, kpi collectors.KPI, series []string) float64 {
	t.Helper()
	h, end := loadHourly(t, series...)
	query, err := promql.Scope{HideUnknown: true, UserWindow: "7d"}.KPI(kpi, "1d", "").PromQL()
	require.NoError(t, err)
	result := h.At(t, query, end)
	require.Len(t, result, 1)
	return result[0].F
}

func TestSurveyResponseRateNeverExceeds100Percent(t *testing.T) {
	h, end := loadHourly(t,
		`bot_csat_offered_total{bot="shop",channel="web"} 0+10`, `bot_csat_score_count{bot="shop",channel="web"} 0+20`,
		`bot_csat_offered_total{bot="shop",channel="app"} 0+20`, `bot_csat_score_count{bot="shop",channel="app"} 0+21`)
	query, err := promql.Scope{HideUnknown: true}.KPI(collectors.ResponseRate, "1d", "", metric.Channel).PromQL()
	require.NoError(t, err)
	result := h.At(t, query, end)
	require.Len(t, result, 1)
	assert.Equal(t, "app", result[0].Metric.Get("channel"))
	assert.InDelta(t, 1, result[0].F, 1e-9)
}

func TestReportQueryLeavesOutExcludedChannels(t *testing.T) {
	h, end := loadHourly(t, surveysByChannel...)
	k := collectors.ResponseRate
	k.Excluded = []collectors.Sender{{Bot: "shop", Channel: "sms"}}
	for _, by := range [][]metric.Label{nil, {metric.Bot}} {
		query, err := promql.Scope{}.Report(k, day, "", by...)
		require.NoError(t, err)
		result := h.At(t, query, end)
		require.Len(t, result, 1)
		assert.InDelta(t, 0.4, result[0].F, 1e-9)
	}
}

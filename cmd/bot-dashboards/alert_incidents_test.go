package main

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// incident is a problem of one bot that makes an alerting rule fire. It lasts until the present.
type incident struct {
	rule    string        // the alert's key, followed by the rule's label window or baseline if it has one
	variant string        // distinguishes the incidents of one rule
	length  time.Duration // how long ago the problem began
	series  []growth
	// detected holds the labels of the gauges in which the exporter reports the incident, if it does.
	detected string

	// The chart shows the incident if the line named value ends above the reference, or below it.
	value, reference string
	below            bool

	budget float64 // the bot's monthly budget
}

// References that many incidents share.
const (
	thresholdLine = "threshold"
	lastWeekLine  = "last week"
	usualLine     = "usual"
	latestDot     = "last $smoothing"
	zeroLine      = "zero"
	ownStart      = "its own first point"
)

// growth is a series that grows by a fixed amount per hour, and by another amount during the incident.
type growth struct {
	series         string
	before, during float64
}

func steady(series string, hourly float64) growth { return growth{series, hourly, hourly} }

// slowdown returns a histogram whose observations move from the first bucket to the second.
func slowdown(name, labels string, hourly float64, fast, slow string) []growth {
	bucket := func(le string) string { return fmt.Sprintf("%s_bucket{%sle=%q}", name, labels, le) }
	return []growth{
		{bucket(fast), hourly, 0}, steady(bucket(slow), hourly), steady(bucket("+Inf"), hourly),
		steady(name+"_count{"+strings.TrimSuffix(labels, ",")+"}", hourly),
	}
}

const (
	startedChats    = "bot_chats_started_total"
	handoverChats   = "bot_handover_chats_total"
	messagesOfUsers = `bot_messages_total{sender="user"}`
	messagesOfBot   = `bot_messages_total{sender="bot"}`
	fallbackReplies = "bot_fallbacks_total"
	containedChats  = `bot_chats_outcome_total{outcome="contained"}`
	abandonedChats  = `bot_chats_outcome_total{outcome="abandoned"}`
	csatRatings     = "bot_csat_score_count"
	csatPoints      = "bot_csat_score_sum"
	goodToolCalls   = `bot_tool_calls_total{tool="search"}`
	badToolCalls    = `bot_tool_calls_total{tool="search",error="timeout"}`
	botReplies      = `bot_response_seconds_count{sender="bot"}`
	goodLLMCalls    = `bot_llm_calls_total{provider="openai",model="gpt-5"}`
	badLLMCalls     = `bot_llm_calls_total{provider="openai",model="gpt-5",error="timeout"}`
	llmCost         = `bot_llm_cost_total{provider="openai",model="gpt-5",currency="USD"}`
	llmMonthCost    = `bot_llm_month_cost{provider="openai",model="gpt-5",currency="USD"}`
)

func silence(window string, length time.Duration, messages float64) incident {
	return incident{rule: "BotSilent " + window, length: length, below: true, value: "bot replies", reference: "user messages",
		series: []growth{steady(messagesOfUsers, messages), steady(startedChats, messages/4), {botReplies, messages, 0}}}
}

func trafficStop(window string, length time.Duration, messages float64) incident {
	return incident{rule: "BotTrafficStopped " + window, length: length, below: true, value: incidentChannel, reference: lastWeekLine,
		series: []growth{
			{messagesOfUsers, messages, 0}, {"bot_silence_seconds", 0, 3600},
			steady(`bot_silence_usual_hourly_messages{onset="any"}`, messages/historyHours),
			steady(`bot_silence_usual_hourly_messages{onset="sudden"}`, messages/historyHours),
			steady(`bot_silence_usual_hourly_messages{onset="busy"}`, messages/historyHours),
		}}
}

// baselineCounters returns the counters from which charts draw the usual value of a KPI with n observations per hour.
func baselineCounters(labels string, n, usual float64) []growth {
	series := func(d *metric.Def) string { return d.Name + "{" + labels + "}" }
	return []growth{steady(series(collectors.BaselineObservations), n), steady(series(collectors.BaselineExpected), usual*n)}
}

// unusualIncidents returns incidents of various lengths for each rule that fires if a KPI is worse than usual.
func unusualIncidents() (list []incident) {
	for _, window := range []time.Duration{20 * time.Minute, 3 * time.Hour, 3 * oneDay} {
		for _, i := range unusualIn(window) {
			i.variant = model.Duration(window).String()
			i.length = cmp.Or(i.length, window*9/10)
			i.value = strings.ReplaceAll(cmp.Or(i.value, "rate"), "BOT", i.bot())
			i.reference = strings.ReplaceAll(cmp.Or(i.reference, usualLine), "BOT", i.bot())
			list = append(list, i)
		}
	}
	return list
}

// unusualIn returns incidents with so few observations that it takes about the given window to prove them.
// In the name of a line, BOT stands for the incident's bot.
func unusualIn(window time.Duration) []incident {
	n, few := 300/window.Hours(), 8/window.Hours() // events per hour
	// A rate rises from 3% to 19%, which is below all fixed thresholds.
	good := func(series string) growth { return growth{series, 0.97 * n, 0.81 * n} }
	bad := func(series string) growth { return growth{series, 0.03 * n, 0.19 * n} }
	rise := func(rule, kpi string, series ...growth) incident {
		labels := fmt.Sprintf("kpi=%q", kpi)
		return incident{rule: rule + " learned", detected: labels + `,direction="up"`, series: append(series, baselineCounters(labels, n, 0.03)...)}
	}
	// All calls fail, but they are too few for the fixed threshold.
	failure := func(rule, labels, good, bad, value, reference string) incident {
		return incident{rule: rule + " learned", detected: labels, value: latestDot + ", " + value, reference: "usual, " + reference,
			series: append(baselineCounters(labels, few, 0), growth{good, few, 0}, growth{bad, 0, few})}
	}
	feedback := rise("BotNegativeFeedbackHigh", "negative_feedback",
		good(`bot_feedback_total{rating="positive"}`), bad(`bot_feedback_total{rating="negative"}`),
		good(`bot_feedback_ratings{rating="positive"}`), bad(`bot_feedback_ratings{rating="negative"}`))
	feedback.below = true // the chart shows the positive rate
	segment := segmentIncident("learned", window*3/5, n)
	segment.reference = usualLine + ", abandoned"
	segment.detected = `kpi="segment_outcome",segment="acme & co",outcome="abandoned"`
	segment.series = append(segment.series, baselineCounters(segment.detected, n, 0.07)...)
	return []incident{
		rise("BotHandoverRateHigh", "handover", steady(startedChats, n), bad(handoverChats)),
		rise("BotFallbackRateHigh", "fallback", steady(messagesOfBot, n), bad(fallbackReplies)),
		rise("BotChatsAbandoned", "abandonment", good(containedChats), bad(abandonedChats)),
		{rule: "BotCSATDropped learned", detected: `kpi="csat"`, value: "CSAT score", below: true,
			series: append(baselineCounters(`kpi="csat"`, n, 4.2), steady(csatRatings, n), growth{csatPoints, 4.2 * n, 2.8 * n})},
		failure("BotModelErrorsHigh", `kpi="llm_errors"`, goodLLMCalls, badLLMCalls, "BOT openai gpt-5", "BOT"),
		failure("BotToolErrorsHigh", `kpi="tool_errors",tool="search"`, goodToolCalls, badToolCalls, "BOT search", "BOT search"),
		feedback, segment,
	}
}

// segmentIncident raises the abandonment rate of one of two segments from 7% to 30%.
func segmentIncident(window string, length time.Duration, chats float64) incident {
	series := func(segment, outcome string) string {
		return fmt.Sprintf("bot_segment_chats_total{segment=%q,outcome=%q}", segment, outcome)
	}
	return incident{rule: "BotSegmentUnhealthy " + window, length: length, value: "abandoned", reference: ownStart, series: []growth{
		{series("acme & co", "contained"), 0.93 * chats, 0.7 * chats}, {series("acme & co", "abandoned"), 0.07 * chats, 0.3 * chats},
		steady(series("globex", "contained"), 0.6*chats), steady(series("globex", "abandoned"), 0.4*chats),
	}}
}

// incidents has an entry for each rule of the KPI alerts. Most began only just long enough ago for
// the rule to fire, so a chart that omits the latest minutes does not show them.
var incidents = append(unusualIncidents(), []incident{
	{rule: "BotHandoverRateHigh fixed", variant: "1h", value: "rate", reference: thresholdLine, length: 40 * time.Minute, series: []growth{steady(startedChats, 120), {handoverChats, 12, 72}}},
	{rule: "BotHandoverRateHigh fixed", variant: "1d", value: latestDot, reference: thresholdLine, length: 12 * time.Hour, series: []growth{steady(startedChats, 3), {handoverChats, 0.3, 1.8}}},
	{rule: "BotHandoverFell learned", value: "rate", reference: lastWeekLine, length: 3 * time.Hour, below: true,
		detected: `kpi="handover",direction="down"`,
		series:   append(baselineCounters(`kpi="handover"`, 200, 0.12), steady(startedChats, 200), growth{handoverChats, 24, 0})},
	{rule: "BotHandoverWaitLong", value: "p75", reference: thresholdLine, length: 35 * time.Minute, series: slowdown("bot_handover_wait_seconds", "", 30, "300.0", "600.0")},
	{rule: "BotHandoverWaitingNow now", value: "longest wait", reference: thresholdLine, length: 35 * time.Minute, series: []growth{
		{"bot_handover_oldest_recent_wait_seconds", 0, 3600}, steady(`bot_handover_requests_total{via="takeover"}`, 30),
		{"bot_handover_wait_seconds_count", 30, 0},
	}},
	{rule: "BotHandoverUnanswered 1d", value: "missed", reference: "accepted", length: 16 * time.Hour, series: []growth{
		{"bot_handover_wait_seconds_count", 6, 1}, {"bot_handover_unanswered_total", 0.5, 6},
	}},

	silence("10m", 11*time.Minute, 300),
	silence("45m", 46*time.Minute, 30),
	silence("1d", 25*time.Hour, 0.5),
	{rule: "BotAnswersSlow", value: "p90", reference: thresholdLine, length: 20 * time.Minute, series: slowdown("bot_response_seconds", `sender="bot",`, 300, "2.5", "30.0")},
	{rule: "BotFallbackRateHigh fixed", variant: "1h", value: "rate", reference: thresholdLine, length: 30 * time.Minute, series: []growth{
		steady(messagesOfBot, 300), {fallbackReplies, 15, 200},
	}},
	{rule: "BotChatsAbandoned fixed", variant: "6h", value: "rate", reference: thresholdLine, length: 3 * time.Hour, series: []growth{
		{containedChats, 36, 12}, {abandonedChats, 4, 28},
	}},

	{rule: "BotNegativeFeedbackHigh fixed", variant: "1d", value: "rate", below: true, reference: thresholdLine, length: 14 * time.Hour, series: []growth{
		{`bot_feedback_ratings{rating="positive"}`, 8, 3}, {`bot_feedback_ratings{rating="negative"}`, 2, 7},
	}},
	{rule: "BotCSATLow", value: "CSAT score", reference: thresholdLine, length: 4 * oneDay, below: true, series: []growth{
		steady(csatRatings, 2), {csatPoints, 8, 6}, {"bot_csat_points", 8, 6},
	}},
	{rule: "BotCSATResponseCollapsed", value: "rate", reference: lastWeekLine, length: 17 * time.Hour, below: true, series: []growth{
		steady("bot_csat_offered_total", 20), {csatRatings, 8, 1},
	}},

	trafficStop("8m", 11*time.Minute, 900),
	trafficStop("50m", 53*time.Minute, 100),
	trafficStop("3h", 185*time.Minute, 20),
	trafficStop("3d", 4*oneDay, 0.5),

	{rule: "BotModelErrorsHigh fixed", variant: "15m", value: "botmodelerrorshigh-fixed-15m openai gpt-5", reference: thresholdLine, length: 9 * time.Minute, series: []growth{{goodLLMCalls, 600, 20}, {badLLMCalls, 6, 586}}},
	{rule: "BotModelErrorsHigh fixed", variant: "6h", value: latestDot + ", botmodelerrorshigh-fixed-6h openai gpt-5", reference: thresholdLine, length: 2 * time.Hour, series: []growth{{goodLLMCalls, 15, 9}, {badLLMCalls, 0.1, 6}}},
	{rule: "BotModelCostHigh", value: "USD", reference: "last week, USD", length: 5 * time.Hour, series: []growth{steady(goodLLMCalls, 60), {llmCost, 1, 10}}},
	{rule: "BotToolErrorsHigh fixed", variant: "1h", value: "bottoolerrorshigh-fixed-1h search", reference: thresholdLine, length: 30 * time.Minute, series: []growth{
		{goodToolCalls, 100, 20}, {badToolCalls, 1, 81},
	}},
	{rule: "BotBudgetRunningOut", budget: 500, value: "forecast, botbudgetrunningout USD", reference: "budget, botbudgetrunningout USD", series: []growth{
		steady(llmCost, 1), steady(llmMonthCost, 1),
	}},
	{rule: "BotBudgetRunningOut 7d", value: "unpriced calls", reference: zeroLine, length: 3 * oneDay, budget: 1e6, series: []growth{
		steady(goodLLMCalls, 60), {`bot_llm_unpriced_calls_total{provider="openai",model="gpt-5"}`, 0, 40},
	}},
	{rule: "BotBudgetExceeded", length: 10 * time.Minute, budget: 365, value: "latest, spent, botbudgetexceeded USD", reference: "budget, botbudgetexceeded USD", series: []growth{
		{llmCost, 1, 60}, {llmMonthCost, 1, 60},
	}},
	{rule: "BotBudgetRunningOut month", length: 3 * oneDay, budget: 500, value: "spent, EUR", reference: "budget, botbudgetrunningout-month USD", series: []growth{
		{`bot_llm_month_cost{provider="mistral",model="large",currency="EUR"}`, 0, 10},
	}},

	{rule: "BotBlocksAboveLastWeek last week", value: "rate", reference: lastWeekLine, length: 30 * time.Minute, series: []growth{
		steady(`bot_guardrail_checks_total{result="passed"}`, 200), {`bot_guardrail_checks_total{result="blocked"}`, 4, 120},
	}},
	{rule: "BotEvaluationScoreDropped learned", detected: `kpi="evaluation_score",evaluator="hallucination"`,
		length: 16 * time.Hour, value: "hallucination", reference: "hallucination, last week", series: []growth{
			steady(`bot_evaluation_score_count{evaluator="hallucination"}`, 10), {`bot_evaluation_score_sum{evaluator="hallucination"}`, 1, 4},
		}},
	{rule: "BotEventsLate", value: "p90", reference: thresholdLine, length: 40 * time.Minute, series: slowdown("bot_event_delay_seconds", "", 300, "60.0", "3600.0")},
}...)

// tunedIncidents has one entry for each rule that an alert has only if a user has changed its thresholds.
var tunedIncidents = []incident{
	{rule: "BotHandoverRateHigh 1h", value: "rate", reference: thresholdLine, length: 45 * time.Minute, series: []growth{steady(startedChats, 120), {handoverChats, 12, 72}}},
	{rule: "BotHandoverRateHigh 1d", value: "rate", reference: thresholdLine, length: 14 * time.Hour, series: []growth{steady(startedChats, 3), {handoverChats, 0.3, 1.8}}},
	{rule: "BotHandoverFell", value: "rate", reference: lastWeekLine, length: 95 * time.Minute, below: true, series: []growth{steady(startedChats, 200), {handoverChats, 24, 0}}},
	{rule: "BotHandoverRateAboveLastWeek last week", value: "rate", reference: lastWeekLine, length: 4 * time.Hour, series: []growth{steady(startedChats, 60), {handoverChats, 3, 15}}},
	segmentIncident("1h", 80*time.Minute, 400),
	segmentIncident("12h", 11*time.Hour, 30),
	segmentIncident("3d", 3*oneDay, 4),
	{rule: "BotCSATDropped", value: "CSAT score", reference: lastWeekLine, length: 5 * oneDay, below: true, series: []growth{steady(csatRatings, 2), {csatPoints, 9, 7.6}}},
	{rule: "BotEvaluationScoreDropped", value: "tone", reference: "tone, last week", length: 10 * time.Hour, below: true, series: []growth{
		steady(`bot_evaluation_score_count{evaluator="tone"}`, 10), {`bot_evaluation_score_sum{evaluator="tone"}`, 8, 5},
	}},
}

// incidentsEnd is the present for all incidents. Budget forecasts depend on the day of the month. The
// time is late in a step of every chart.
var incidentsEnd = time.Date(2026, 3, 18, 17, 58, 0, 0, time.UTC)

// historyHours is the length of the incidents' series.
const historyHours = 15 * 24

// incidentChannel is the channel that has the problem. Its name must be escaped in links.
const incidentChannel = "web & app"

func (i incident) name() string { return strings.TrimSpace(i.rule + " " + i.variant) }

// bot returns the name of the bot that has the incident.
func (i incident) bot() string { return strings.ReplaceAll(strings.ToLower(i.name()), " ", "-") }

// gauges returns the values that the exporter's gauges have once it has detected the incident.
func (i incident) gauges(end time.Time) map[string]float64 {
	if i.detected == "" {
		return nil
	}
	return map[string]float64{
		collectors.BaselineDeviation.Name + "{" + i.detected + "}": 2,
		collectors.IncidentStart.Name + "{" + i.detected + "}":     float64(end.Add(-i.length).Unix()),
	}
}

// writeIncidents writes the result of incidentSeries as a Prometheus block, and returns the data directory.
func writeIncidents(t *testing.T, all []incident, end time.Time) string {
	t.Helper()
	data := t.TempDir()
	incidentSeries(t, all, end).write(t, data)
	return data
}

// incidentSeries returns 15 days of history for the incidents. A bot without a budget also has a healthy
// channel with far more traffic, which hides the problem in a chart of the whole bot.
func incidentSeries(t *testing.T, all []incident, end time.Time) seriesSet {
	t.Helper()
	const length = historyHours * time.Hour
	set := seriesSet{}
	write := func(series, labels string, value func(ago time.Duration) float64) {
		name, own, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
		parsed, err := parser.NewParser(parser.Options{}).ParseMetric(name + `{job="bots",instance="a"` + labels + "," + own + "}")
		require.NoError(t, err)
		for ago := length; ago >= 0; ago -= time.Minute {
			if ago <= 3*time.Hour || ago%(3*time.Minute) == 0 { // older samples are sparser to save time
				set.add(parsed, end.Add(-ago), value(ago))
			}
		}
	}
	write("bot_exporter_ready", "", func(time.Duration) float64 { return 1 })
	for _, i := range all {
		list := i.series
		if !strings.Contains(fmt.Sprint(list), startedChats) { // the exporter exposes this counter for every bot
			list = append([]growth{steady(startedChats, 1)}, list...)
		}
		subject := fmt.Sprintf(",bot=%q,channel=%q", i.bot(), incidentChannel)
		for series, during := range i.gauges(end) {
			write(series, subject, func(ago time.Duration) float64 {
				if ago > i.length/2 {
					return 0
				}
				return during
			})
		}
		for _, g := range list {
			write(g.series, subject, func(ago time.Duration) float64 {
				return g.before*(length-max(ago, i.length)).Hours() + g.during*max(0, i.length-ago).Hours()
			})
			if i.budget == 0 {
				write(g.series, fmt.Sprintf(`,bot=%q,channel="voice"`, i.bot()), func(ago time.Duration) float64 {
					return 50 * g.before * (length - ago).Hours()
				})
			}
		}
	}
	return set
}

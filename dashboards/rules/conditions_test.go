package rules

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// condition is an independent Go implementation of an alert's condition. If an alert has several
// rules, label values after its name select one of them, as in "BotSilent 10m".
type condition struct {
	alert, interval string
	rates           string // quantities to simulate, each with its typical increase per interval: "chats 5, asked 1.5"
	series          string // maps series to quantities: "series=quantity" is a counter, "series:=quantity" a gauge
	holds           func(p *randomHistory) bool
}

const (
	day7      = "168h"
	handovers = "bot_chats_started_total=chats; bot_handover_chats_total=asked"
	calls     = `bot_llm_calls_total{error=""}=fine; bot_llm_calls_total{error="timeout"}=failed`
	silence   = `bot_messages_total{sender="user"}=asked; bot_chats_started_total=chats; bot_response_seconds_count{sender="bot"}=answered`
	ratings   = "bot_csat_score_count=two+five; bot_csat_score_sum=two+two+five+five+five+five+five"
	grades    = `bot_evaluation_score_sum{evaluator="e"}=good; bot_evaluation_score_count{evaluator="e"}=good+bad`
	messages  = `bot_messages_total{sender="user"}=written; bot_silence_seconds:=silence`
)

const segmentChats = `bot_segment_chats_total{segment="s",outcome="contained"}=good; bot_segment_chats_total{segment="s",outcome="escalated"}=asked; ` +
	`bot_segment_chats_total{segment="s",outcome="abandoned"}=left; bot_segment_chats_total{segment="s",outcome="unengaged"}=silent`

// segmentRose returns the condition of BotSegmentUnhealthy for one window.
func segmentRose(window, baselineEnd string) func(*randomHistory) bool {
	return func(p *randomHistory) bool {
		before := func(quantity string) float64 { return p.weekBefore(baselineEnd, quantity) }
		n := p.increase(window, "good") + p.increase(window, "asked") + p.increase(window, "left")
		return slices.ContainsFunc([]string{"asked", "left"}, func(quantity string) bool {
			baseline := (before(quantity) + 3) / (before("good") + before("asked") + before("left"))
			return math.Sqrt(p.increase(window, quantity)/n)-math.Sqrt(baseline) > math.Hypot(0.15, math.Sqrt(9/n))
		})
	}
}

// trafficStopped returns the condition of BotTrafficStopped for a window of less than a day.
func trafficStopped(window, interval, onset string, above float64) condition {
	length, _ := time.ParseDuration(window)
	rates := fmt.Sprintf("written 1, silence %v, usual %v", 2*length.Seconds(), 2*above)
	series := messages + fmt.Sprintf("; bot_silence_usual_hourly_messages{onset=%q}:=usual", onset)
	return condition{"BotTrafficStopped " + window, interval, rates, series, func(p *randomHistory) bool {
		// The latest sample at which the exporter was not behind decides.
		for at := *p; at.now >= p.now-p.samples("2h"); at.now-- {
			if at.gauge("silence") < length.Seconds() {
				return false
			}
			if written := p.sums["written"]; written[at.now] == written[at.now-p.samples(window)] {
				return at.gauge("usual") > above
			}
		}
		return false
	}}
}

var conditions = []condition{
	{"BotHandoverRateHigh 1h", "5m", "chats 5, asked 1.5", handovers, func(p *randomHistory) bool {
		return p.increase("1h", "asked")/p.increase("1h", "chats") > 0.3 && p.increase("1h", "chats") >= 50
	}},
	// The daily rule does not fire if the shorter windows show that the problem has ended.
	{"BotHandoverRateHigh 1d", "15m", "chats 0.7, asked 0.25", handovers, func(p *randomHistory) bool {
		return p.increase("24h", "asked")/p.increase("24h", "chats") > 0.3 && p.increase("24h", "chats") >= 50 && !(p.increase("6h", "asked")/p.increase("6h", "chats") <= 0.3) &&
			!(p.increase("1h", "asked")/p.increase("1h", "chats") <= 0.3 && p.increase("1h", "chats") >= 12.5)
	}},
	{"BotHandoverRateHigh last week", "30m", "chats 20, asked 5", handovers, func(p *randomHistory) bool {
		before := p.weekBefore("6h", "asked") / p.weekBefore("6h", "chats")
		return p.increase("6h", "asked")/p.increase("6h", "chats") > 1.5*before+0.05 && p.increase("6h", "chats") >= 200 && p.weekBefore("6h", "chats") >= 200 && 9*p.increase("1h", "asked") >= p.increase("6h", "asked")
	}},
	{"BotHandoverFell", "20m", "chats 40, asked 8", handovers, func(p *randomHistory) bool {
		usual := func(ago string) float64 {
			return p.increase("2h", "asked", ago) / p.increase("2h", "chats", ago) * p.increase("2h", "chats")
		}
		asked := p.increase("2h", "asked")
		return asked < 0.33*usual("24h") && usual("24h") >= 20 && !(asked >= 0.33*usual(day7)) && p.increase("2h", "asked", "24h") >= 20
	}},
	{"BotHandoverWaitLong", "5m", "soon 1.5, late 0.5", `bot_handover_wait_seconds_bucket{le="300"}=soon; bot_handover_wait_seconds_bucket{le="600"}=soon+late; ` +
		`bot_handover_wait_seconds_bucket{le="+Inf"}=soon+late; bot_handover_wait_seconds_count=soon+late`, func(p *randomHistory) bool {
		all := p.increase("1h", "soon") + p.increase("1h", "late")
		return p.increase("1h", "late")/all > 0.25 && all >= 20
	}},
	{"BotHandoverWaitLong now", "10m", "longest 900, asked 4, accepted 5", `bot_handover_oldest_recent_wait_seconds:=longest; ` +
		`bot_handover_requests_total{via="takeover"}=asked; bot_handover_wait_seconds_count=accepted`, func(p *randomHistory) bool {
		return p.gauge("longest") > 600 && p.increase("30m", "asked") >= 5 && p.increase("30m", "accepted") == 0 && p.increase("6h", "accepted") > 0 &&
			p.lowest("30m", "accepted", "3h", "1350m") >= 5 && p.lowest("30m", "accepted", "3h", "9990m") != 0
	}},
	{"BotHandoverUnanswered", "1h", "accepted 1.4, left 1.5", "bot_handover_wait_seconds_count=accepted; bot_handover_unanswered_total=left", func(p *randomHistory) bool {
		share := func(window string) float64 {
			return p.increase(window, "left") / (p.increase(window, "left") + p.increase(window, "accepted"))
		}
		return share("24h") > 0.5 && !(share("6h") <= 0.5) && p.increase("24h", "left")+p.increase("24h", "accepted") >= 50
	}},
	{"BotSilent 10m", "2m", "asked 5, chats 1, answered 1", silence, func(p *randomHistory) bool {
		return p.increase("10m", "asked") >= 20 && p.increase("10m", "chats") >= 3 && p.increase("10m", "answered") == 0 && p.increase("24h", "answered") > 0
	}},
	{"BotSilent 45m", "5m", "asked 2, chats 0.4, answered 1", silence, func(p *randomHistory) bool {
		return p.increase("45m", "asked") >= 15 && p.increase("45m", "chats") >= 3 && p.increase("45m", "answered") == 0 && p.increase("24h", "answered") > 0
	}},
	{"BotSilent 1d", "6h", "asked 1.5, chats 0.4, answered 1", silence, func(p *randomHistory) bool {
		return p.increase("24h", "asked") >= 5 && p.increase("24h", "chats") >= 1 && p.increase("24h", "answered") == 0 && p.increase(day7, "answered") > 0
	}},
	{"BotAnswersSlow", "2m", "soon 9, late 1", `bot_response_seconds_bucket{sender="bot",le="10"}=soon; bot_response_seconds_bucket{sender="bot",le="30"}=soon+late; ` +
		`bot_response_seconds_bucket{sender="bot",le="+Inf"}=soon+late; bot_response_seconds_count{sender="bot"}=soon+late`, func(p *randomHistory) bool {
		all := p.increase("10m", "soon") + p.increase("10m", "late")
		return p.increase("10m", "late")/all > 0.1 && all >= 30
	}},
	{"BotFallbackRateHigh", "5m", "answers 10, fallbacks 2", `bot_messages_total{sender="bot"}=answers; bot_fallbacks_total=fallbacks`, func(p *randomHistory) bool {
		return p.increase("1h", "fallbacks")/p.increase("1h", "answers") > 0.2 && p.increase("1h", "answers") >= 100
	}},
	{"BotChatsAbandoned", "15m", "good 2, abandoned 1, silent 3", `bot_chats_outcome_total{outcome="contained"}=good; bot_chats_outcome_total{outcome="abandoned"}=abandoned; ` +
		`bot_chats_outcome_total{outcome="unengaged"}=silent`, func(p *randomHistory) bool {
		all := func(window string) float64 { return p.increase(window, "good") + p.increase(window, "abandoned") }
		share := func(window string) float64 { return p.increase(window, "abandoned") / all(window) }
		return share("6h") > 0.3 && share("90m") > 0.3 && all("90m") >= 15 && all("6h") >= 60
	}},
	{"BotSegmentUnhealthy 1h", "15m", "good 40, asked 5, left 4, silent 9", segmentChats, segmentRose("1h", "24h")},
	{"BotSegmentUnhealthy 12h", "1h", "good 200, asked 40, left 30, silent 9", segmentChats, segmentRose("12h", "24h")},
	{"BotSegmentUnhealthy 3d", "1h", "good 12, asked 6, left 5, silent 9", segmentChats, segmentRose("72h", "72h")},
	{"BotNegativeFeedbackHigh", "1h", "good 2.6, bad 1.8, neither 2", `bot_feedback_ratings{rating="positive"}=good; bot_feedback_ratings{rating="negative"}=bad; bot_feedback_ratings{rating="neutral"}=neither`, func(p *randomHistory) bool {
		all := func(window string) float64 { return p.increase(window, "good") + p.increase(window, "bad") }
		return p.increase("24h", "bad")/all("24h") > 0.4 && !(p.increase("6h", "bad")/all("6h") <= 0.4) && all("24h") >= 100
	}},
	{"BotCSATLow", "12h", "two 2, five 2", ratings, func(p *randomHistory) bool {
		all := p.increase(day7, "two") + p.increase(day7, "five")
		return (2*p.increase(day7, "two")+5*p.increase(day7, "five"))/all < 3.5 && all >= 50
	}},
	{"BotCSATDropped", "1h", "two 0.7, five 0.7", ratings, func(p *randomHistory) bool {
		two, five := p.increase(day7, "two"), p.increase(day7, "five")
		twoBefore, fiveBefore := p.weekBefore(day7, "two"), p.weekBefore(day7, "five")
		drop := (2*twoBefore+5*fiveBefore)/(twoBefore+fiveBefore) - (2*two+5*five)/(two+five)
		return drop > 0.4 && two+five >= 200 && twoBefore+fiveBefore >= 200
	}},
	{"BotCSATResponseCollapsed", "1h", "offered 5, voted 1.5", "bot_csat_offered_total=offered; bot_csat_score_count=voted", func(p *randomHistory) bool {
		return p.increase("24h", "voted")/p.increase("24h", "offered") < 0.5*p.weekBefore("24h", "voted")/p.weekBefore("24h", "offered") && p.increase("24h", "offered") >= 100 && p.weekBefore("24h", "offered") >= 100
	}},
	trafficStopped("8m", "2m", "busy", 500),
	trafficStopped("50m", "10m", "sudden", 50),
	trafficStopped("3h", "30m", "any", 15),
	{"BotTrafficStopped 3d", "8h", "written 3, silence 300000", messages, func(p *randomHistory) bool {
		weekAgo, missing := p.over("24h", "written", "120h", "24h", day7), 0
		for i, n := range p.over("24h", "written", "120h", "24h", "0s") {
			if weekAgo[i] > 4 && n == 0 {
				missing++
			}
		}
		return missing >= 3 && p.gauge("silence") >= 3*86400 && p.gauge("silence") < 7*86400
	}},
	{"BotModelErrorsHigh 15m", "3m", "fine 14, failed 1.5", calls, func(p *randomHistory) bool {
		all := p.increase("15m", "fine") + p.increase("15m", "failed")
		return p.increase("15m", "failed")/all > 0.1 && all >= 50
	}},
	{"BotModelErrorsHigh 6h", "5m", "fine 0.9, failed 0.1", calls, func(p *randomHistory) bool {
		all := func(window string) float64 { return p.increase(window, "fine") + p.increase(window, "failed") }
		share := func(window string) float64 { return p.increase(window, "failed") / all(window) }
		return share("6h") > 0.1 && share("90m") > 0.1 && all("90m") >= 12.5 && !(share("15m") <= 0.1 && all("15m") >= 12.5) && all("6h") >= 50
	}},
	{"BotModelCostHigh", "1h", "cost 0.75, calls 5, chats 0.25", `bot_llm_cost_total{currency="USD"}=cost; bot_llm_calls_total=calls; bot_chats_started_total=chats`, func(p *randomHistory) bool {
		cost, part := p.increase("24h", "cost"), 1.0/7
		if chats := p.increase("24h", "chats"); chats > 0 { // the baseline scales with the number of chats
			part = max(part, chats/p.weekBefore("24h", "chats"))
		}
		return cost > 2*p.increase("24h", "cost", day7)+5 && cost > 2*p.weekBefore("24h", "cost")*part+5 && p.increase("24h", "calls") >= 100
	}},
	{"BotToolErrorsHigh", "5m", "fine 3, failed 0.8", `bot_tool_calls_total{tool="a",error=""}=fine; bot_tool_calls_total{tool="a",error="timeout"}=failed`, func(p *randomHistory) bool {
		all := p.increase("1h", "fine") + p.increase("1h", "failed")
		return p.increase("1h", "failed")/all > 0.2 && all >= 40
	}},
	{"BotBlocksAboveLastWeek", "5m", "fine 9, blocked 1.2", `bot_guardrail_checks_total{result="passed"}=fine; bot_guardrail_checks_total{result="blocked"}=blocked`, func(p *randomHistory) bool {
		all, before := p.increase("1h", "fine")+p.increase("1h", "blocked"), p.weekBefore("1h", "fine")+p.weekBefore("1h", "blocked")
		return p.increase("1h", "blocked")/all > 2*p.weekBefore("1h", "blocked")/before+0.05 && all >= 100 && before >= 100 &&
			12*p.increase("10m", "blocked") >= p.increase("1h", "blocked")
	}},
	{"BotEvaluationScoreDropped", "1h", "good 1.25, bad 1.25", grades, func(p *randomHistory) bool {
		all, before := p.increase("24h", "good")+p.increase("24h", "bad"), p.weekBefore("24h", "good")+p.weekBefore("24h", "bad")
		return p.increase("24h", "good")/all < p.weekBefore("24h", "good")/before-0.1 && all >= 50 && before >= 50
	}},
	{"BotEventsLate", "3m", "soon 5, late 0.6", `bot_event_delay_seconds_bucket{le="900"}=soon; bot_event_delay_seconds_bucket{le="3600"}=soon+late; ` +
		`bot_event_delay_seconds_bucket{le="+Inf"}=soon+late; bot_event_delay_seconds_count=soon+late`, func(p *randomHistory) bool {
		all := p.increase("15m", "soon") + p.increase("15m", "late")
		return p.increase("15m", "late")/all > 0.1 && all >= 20
	}},
	{"BotEventsAllRejected", "2m", "good 1, wrong 5", `bot_events_total{kind="custom"}=good; bot_events_rejected_total{kind=""}=wrong`, func(p *randomHistory) bool {
		return p.increase("10m", "wrong") > 20 && p.increase("10m", "good") == 0
	}},
	{"BotEventsRejectedHigh", "5m", "good 17, wrong 2", `bot_events_total{kind="custom"}=good; bot_events_rejected_total{kind="custom"}=wrong`, func(p *randomHistory) bool {
		return p.increase("30m", "wrong")/(p.increase("30m", "wrong")+p.increase("30m", "good")) > 0.1 && p.increase("30m", "wrong") >= 10
	}},
	{"BotEventsLost critical", "5m", "lost 9", "bot_events_lost_total=lost", func(p *randomHistory) bool { return p.increase("1h", "lost") > 100 }},
	{"BotEventsLost warning", "5m", "lost 9", "bot_events_lost_total=lost", func(p *randomHistory) bool { return p.increase("1h", "lost") > 0 && p.increase("1h", "lost") <= 100 }},
	{"BotExporterLagging", "3m", "lag 9000, applied 5", "bot_exporter_lag_messages:=lag; bot_exporter_applied_sequence=applied", func(p *randomHistory) bool {
		return p.gauge("lag") > 10_000 || p.gauge("lag") > 0 && p.increase("15m", "applied") == 0
	}},
	{"BotReceiverLagging", "5m", "lag 120", "bot_exporter_receive_span_lag_seconds:=lag", func(p *randomHistory) bool { return p.gauge("lag") > 120 }},
	{"BotCheckpointStale", "1m", "age 300", "bot_exporter_checkpoint_age_seconds:=age", func(p *randomHistory) bool { return p.gauge("age") > 300 }},
	{"BotReceiverDown low_storage", "1m", "used 0.8", "bot_exporter_embedded_storage_usage_ratio:=used", func(p *randomHistory) bool { return p.gauge("used") > 0.8 }},
	{"BotBrokerClockOff", "1m", "off 60", "bot_exporter_broker_clock_offset_seconds:=off", func(p *randomHistory) bool { return p.gauge("off") > 60 }},
	{"BotSeriesNearLimit", "1m", "used 90, limit 100", "bot_exporter_series:=used; bot_exporter_series_limit:=limit", func(p *randomHistory) bool { return p.gauge("used")/p.gauge("limit") > 0.9 }},
}

// random generates a history in which the rates change at random times, and the corresponding
// series.
func (l *condition) random(t *testing.T, samples int, rng *rand.Rand) (*randomHistory, history) {
	t.Helper()
	p := &randomHistory{t: t, interval: parseDuration(t, l.interval), sums: map[string][]float64{}}
	begins, pace := 0, []int{3, 10, 30}[rng.IntN(3)]
	if rng.IntN(3) == 0 { // a third of the histories model a new bot, whose traffic starts late
		begins = rng.IntN(samples)
	}
	for quantity := range strings.SplitSeq(l.rates, ", ") {
		var name string
		var often float64
		_, err := fmt.Sscan(quantity, &name, &often)
		require.NoError(t, err)
		sum, now := 1e6, often
		for i := range samples {
			if rng.IntN(pace) == 0 {
				now = often * []float64{0, 0, 0.3, 0.6, 0.8, 1, 1.25, 1.6, 3}[rng.IntN(9)]
			}
			if i >= begins {
				sum += now * (0.9 + 0.2*rng.Float64())
			}
			p.sums[name] = append(p.sums[name], sum)
		}
	}
	var h history
	for s := range strings.SplitSeq(l.series, "; ") {
		i, last := strings.LastIndex(s, "="), 0.0
		id, gauge := strings.CutSuffix(s[:i], ":")
		f := firingCase{interval: l.interval, series: id + " 0"}
		series := f.history(t).History[0]
		series.Floats = nil
		for at := range samples {
			v := 0.0
			for quantity := range strings.SplitSeq(s[i+1:], "+") {
				v += p.sums[quantity][at]
			}
			if gauge {
				v, last = v-last, v
			}
			series.Floats = append(series.Floats, promql.FPoint{T: int64(at) * p.interval.Milliseconds(), F: v})
		}
		h.History = append(h.History, series)
	}
	ready := firingCase{interval: l.interval, series: fmt.Sprintf("bot_exporter_ready 1x%d", samples)}
	h.History = append(h.History, ready.history(t).History...)
	return p, h
}

var lookbackPattern = regexp.MustCompile(`\[(\w+)|offset (\w+)`)

// compare evaluates the PromQL expression and the Go reference condition on a random history, and
// returns the times at which they disagree. It also counts in the given map how often the condition
// was true and how often it was false.
func (l *condition) compare(t *testing.T, expr string, sides map[bool]int, rng *rand.Rand) (mismatches []time.Duration) {
	t.Helper()
	back := map[byte]time.Duration{}
	for _, m := range lookbackPattern.FindAllStringSubmatch(expr, -1) {
		d, err := model.ParseDuration(m[1] + m[2])
		require.NoError(t, err)
		back[m[0][0]] = max(back[m[0][0]], time.Duration(d))
	}
	const samples = 150
	first := int((back['[']+back['o'])/parseDuration(t, l.interval)) + 1
	p, h := l.random(t, first+samples, rng)
	at := func(i int) time.Time { return time.Unix(0, 0).Add(time.Duration(i) * p.interval) }
	holds := map[int64]bool{}
	for _, s := range h.Over(t, expr, at(first), at(first+samples-1), p.interval) {
		for _, f := range s.Floats {
			holds[f.T] = true
		}
	}
	for p.now = first; p.now < first+samples; p.now++ {
		want := l.holds(p)
		sides[want]++
		if holds[at(p.now).UnixMilli()] != want {
			mismatches = append(mismatches, time.Duration(p.now)*p.interval)
		}
	}
	return mismatches
}

// The test compares each alert's PromQL with its reference condition, on random histories that fall
// on both sides of the thresholds.
func TestEveryAlertMatchesItsReferenceCondition(t *testing.T) {
	alerts, err := documentedRules(Defaults())
	require.NoError(t, err)
	conditions := slices.Concat(baselineConditions, conditions)
	for _, a := range alerts {
		r := a.prometheusRule(Defaults())
		r.Expr = a.expr
		if s, ok := a.Settings.(adaptiveSettings); ok {
			r.Labels["sensitivity"] = s.adaptive().Sensitivity
		}
		i := slices.IndexFunc(conditions, func(l condition) bool { return l.matches(r) })
		if i < 0 && a.Labels["budget"] == "" {
			// These three alerts need no reference condition, because they only count processes.
			if !slices.Contains([]string{"BotExporterDown", "BotReceiverDown", "BotCountedTwice"}, r.Alert) {
				assert.NotRegexp(t, `[<>]=? [0-9.]*[1-9]`, r.Expr, "%s %s has a threshold: add a reference implementation to conditions", r.Alert, r.Labels)
			}
		}
		if i < 0 {
			continue
		}
		t.Run(conditions[i].alert, func(t *testing.T) {
			sides, rng := map[bool]int{}, rand.New(rand.NewPCG(1, 1))
			for round := range 30 {
				mismatches := conditions[i].compare(t, r.Expr, sides, rng)
				require.Empty(t, mismatches, "PromQL and the reference disagree at these times in round %d (PCG seed 1, 1)", round)
				if round >= 5 && min(sides[true], sides[false]) >= 20 {
					return
				}
			}
			require.Fail(t, "the random histories rarely fall on both sides of the threshold", sides)
		})
	}
}

// matches reports whether the condition belongs to the rule.
func (l *condition) matches(r rule) bool {
	words := strings.Fields(l.alert)
	labelWords := strings.Fields(strings.Join(slices.Collect(maps.Values(r.Labels)), " "))
	for _, word := range words[1:] {
		if !slices.Contains(labelWords, word) {
			return false
		}
	}
	metric := l.series[:strings.IndexAny(l.series, "{:=")]
	return r.Alert == words[0] && strings.Contains(r.Expr, metric)
}

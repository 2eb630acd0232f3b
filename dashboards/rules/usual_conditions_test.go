package rules

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// referenceWindow restates the parameters of the rules on usual values for one window.
type referenceWindow struct {
	label, window                string
	period, sample, step, newest string // last week's periods, and how long ago the newest of them ended
	rateEvidence, scoreEvidence  float64
	scoreVariance                float64
}

var referenceWindows = []referenceWindow{
	{"30m", "30m", "2h", "5m", "30m", "166h", 40, 36, 0.11},
	{"3h", "3h", "6h", "15m", "1h", "164h", 32, 28, 0.11},
	{"1d", "24h", "48h", "2h", "6h", "144h", 24, 23, 0.04},
}

// lastWeek returns the value of f for each of last week's periods that has enough history before it.
// The function f gets the increase of a quantity in that period.
func (w referenceWindow) lastWeek(p *randomHistory, f func(increase func(string) float64) float64) (values []float64) {
	step := p.samples(w.step)
	for i := range 5 {
		then := *p
		then.now = ((p.now-p.samples(w.newest))/step - i) * step
		if then.now >= p.samples(w.period)+p.samples(w.window) {
			values = append(values, f(func(quantity string) float64 { return then.sampled(w.period, w.sample, quantity, "0s") }))
		}
	}
	return values
}

// rateRose returns the condition for a rate whose events are either "good" or "bad". A rate on calls
// has a lower limit for the daily rule, and resolves early.
func (w referenceWindow) rateRose(assumed float64, calls bool) func(*randomHistory) bool {
	return func(p *randomHistory) bool {
		usual := assumed
		earlier := w.lastWeek(p, func(increase func(string) float64) float64 {
			return (increase("bad") + 20*assumed) / (increase("bad") + increase("good") + 20)
		})
		if len(earlier) > 0 {
			usual = slices.Max(earlier)
		}
		bad := p.increase(w.window, "bad")
		all := bad + p.increase(w.window, "good")
		if w.label == "1d" && (all >= 2000 || calls && all >= 500) {
			return false
		}
		if w.label == "3h" && calls {
			recent := p.increase("1h", "bad") + p.increase("1h", "good")
			if recent > 30 && p.increase("1h", "bad")/recent < 0.04 {
				return false
			}
		}
		return bad >= 5 && bad/all > max(usual, 0.03)*(1.6+w.rateEvidence/bad)
	}
}

func (w referenceWindow) csatFell(p *randomHistory) bool {
	usual := slices.Min(w.lastWeek(p, func(increase func(string) float64) float64 {
		return (2*increase("two") + 5*increase("five") + 20*3.8) / (increase("two") + increase("five") + 20)
	}))
	two, five := p.increase(w.window, "two"), p.increase(w.window, "five")
	n := two + five
	if n < 5 || w.label == "1d" && n >= 2000 {
		return false
	}
	return (2*two+5*five)/n < usual-math.Sqrt(w.scoreVariance+w.scoreEvidence/n)
}

func segmentAboveUsual(window, baselineEnd string, factor float64) func(*randomHistory) bool {
	return func(p *randomHistory) bool {
		before := func(quantity string) float64 { return p.sampled("192h", "24h", quantity, baselineEnd) }
		return slices.ContainsFunc([]string{"asked", "left"}, func(quantity string) bool {
			usual := (before(quantity) + 3) / before("good")
			affected := p.increase(window, quantity)
			return affected >= 20 && affected/(p.increase(window, "good")+25) > max(usual, 0.05)*(factor+80/affected)
		})
	}
}

// usualConditions returns the reference conditions of the rules that compare with usual values.
func usualConditions() []condition {
	list := []condition{
		{"BotSegmentUnhealthy usual 30m", "10m", "good 80, asked 9, left 7, silent 9", segmentChats, segmentAboveUsual("30m", "24h", 2.5)},
		{"BotSegmentUnhealthy usual 2h", "30m", "good 60, asked 6, left 5, silent 9", segmentChats, segmentAboveUsual("2h", "24h", 2.5)},
		{"BotSegmentUnhealthy usual 8h", "1h", "good 30, asked 4, left 3, silent 9", segmentChats, segmentAboveUsual("8h", "24h", 2.5)},
		{"BotSegmentUnhealthy usual 3d", "4h", "good 30, asked 4, left 3, silent 9", segmentChats, segmentAboveUsual("72h", "72h", 2.2)},
	}
	for _, w := range referenceWindows {
		// rates spreads the given numbers of events over the window.
		rates := func(format string, first, second float64) string {
			window, _ := time.ParseDuration(w.window)
			sample, _ := time.ParseDuration(w.sample)
			share := sample.Seconds() / window.Seconds()
			return fmt.Sprintf(format, first*share, second*share)
		}
		for _, r := range []struct {
			alert, series string
			assumed       float64
		}{
			{"BotHandoverRateHigh", "bot_chats_started_total=good+bad; bot_handover_chats_total=bad", 0.19},
			{"BotFallbackRateHigh", `bot_messages_total{sender="bot"}=good+bad; bot_fallbacks_total=bad; bot_messages_total{sender="user"}=good`, 0.13},
			{"BotChatsAbandoned", `bot_chats_outcome_total{outcome="contained"}=good; bot_chats_outcome_total{outcome="abandoned"}=bad; ` +
				`bot_chats_outcome_total{outcome="unengaged"}=good`, 0.19},
			{"BotNegativeFeedbackHigh", `bot_feedback_total{rating="positive"}=good; bot_feedback_total{rating="negative"}=bad; ` +
				`bot_feedback_total{rating="neutral"}=good`, 0.25},
			{"BotModelErrorsHigh", `bot_llm_calls_total{error=""}=good; bot_llm_calls_total{error="timeout"}=bad`, 0.07},
			{"BotToolErrorsHigh", `bot_tool_calls_total{tool="a",error=""}=good; bot_tool_calls_total{tool="a",error="timeout"}=bad`, 0.13},
		} {
			calls, events := strings.Contains(r.series, "calls"), rates("good %f, bad %f", 1500, 120)
			if calls {
				events = rates("good %f, bad %f", 400, 20)
			}
			list = append(list, condition{r.alert + " usual " + w.label, w.sample, events, r.series, w.rateRose(r.assumed, calls)})
		}
		list = append(list, condition{"BotCSATDropped usual " + w.label, w.sample, rates("two %f, five %f", 20, 40), ratings, w.csatFell})
	}
	return list
}

package rules

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

type referenceWindow struct {
	length, step        string
	variance, tolerance float64
}

var referenceWindows = []referenceWindow{
	{"20m", "", 1.3, 1.2}, {"1h", "", 1.3, 1.2}, {"3h", "", 1, 1}, {"8h", "10m", 0.9, 1},
	{"24h", "30m", 0.7, 0.9}, {"72h", "1h", 0.4, 0.75}, {day7, "2h", 0.3, 0.75},
}

func (w referenceWindow) sum(p *randomHistory, quantity string) float64 {
	if w.step == "" {
		return p.increase(w.length, quantity)
	}
	return p.sampled(w.length, w.step, quantity, "0s")
}

// learnedReference describes the rule that fires if a KPI is worse than usual. The sign is -1 if a low value is bad.
type learnedReference struct {
	alert, kpi             string
	sign, spare, threshold float64
}

var learnedReferences = []learnedReference{
	{"BotHandoverRateHigh", "handover", 1, 3, 1},
	{"BotFallbackRateHigh", "fallback", 1, 3, 1},
	{"BotChatsAbandoned", "abandonment", 1, 3, 1},
	{"BotNegativeFeedbackHigh", "negative_feedback", 1, 3, 1},
	{"BotModelErrorsHigh", "llm_errors", 1, 3, 1},
	{"BotToolErrorsHigh", "tool_errors", 1, 3, 1},
	{"BotSegmentUnhealthy", "segment_outcome", 1, 9, 1.3},
	{"BotCSATDropped", "csat", -1, 5, 1},
}

func baselineCounters(matchers string) string {
	return fmt.Sprintf("bot_baseline_observed_total{%s}=observed; bot_baseline_observations_total{%[1]s}=size; "+
		"bot_baseline_expected_total{%[1]s}=expected; bot_baseline_variance_total{%[1]s}=variance; "+
		"bot_baseline_tolerance_total{%[1]s}=tolerance", matchers)
}

func (l learnedReference) deviation(p *randomHistory, w referenceWindow) float64 {
	chance := 4 * math.Sqrt(w.variance*w.sum(p, "variance"))
	badDay := w.tolerance * w.sum(p, "tolerance")
	return l.sign * (w.sum(p, "observed") - w.sum(p, "expected")) / (l.spare + math.Hypot(chance, badDay))
}

// condition returns the condition of the rule without state.
func (l learnedReference) condition() condition {
	const rates = "size 4, observed 3, expected 3, variance 1, tolerance 0.3"
	return condition{l.alert + " learned", "10m", rates, baselineCounters(fmt.Sprintf("kpi=%q", l.kpi)), func(p *randomHistory) bool {
		for i, w := range referenceWindows {
			size := w.sum(p, "size")
			applies := w.step == "" || size < 2000 && l.deviation(p, referenceWindows[i-1]) > 0.5
			if applies && size > 0 && l.deviation(p, w) > l.threshold {
				return true
			}
		}
		return false
	}}
}

func handoversFell(p *randomHistory) bool {
	isLow := func(p *randomHistory, w referenceWindow) bool {
		expected := w.sum(p, "expected")
		lowDay := expected / (expected + w.tolerance*w.sum(p, "tolerance"))
		return w.sum(p, "observed") < min(0.33, lowDay/2)*expected-3
	}
	usual := p.over("20m", "expected", "2h", "10m", "0s")
	steady := slices.Max(usual) < 5*slices.Min(usual) && p.increase("2h", "expected") >= 20
	earlier := *p
	earlier.now -= p.samples("100m")
	lasting := slices.ContainsFunc(referenceWindows[1:], func(w referenceWindow) bool { return isLow(p, w) && isLow(&earlier, w) })
	return lasting || steady && isLow(p, referenceWindow{"2h", "", 1, 1})
}

// fixedCondition holds if one of the named conditions holds, unless the baseline makes an exception.
func fixedCondition(alert, kpi, rates string, exception func(*randomHistory) bool, names ...string) condition {
	windows := slices.DeleteFunc(slices.Clone(conditions), func(c condition) bool { return !slices.Contains(names, c.alert) })
	first := windows[0]
	series := first.series + "; " + baselineCounters(fmt.Sprintf("kpi=%q", kpi))
	rates += ", size 10, observed 2, expected 1.5, variance 1, tolerance 1.5"
	return condition{alert + " fixed", "5m", rates, series, func(p *randomHistory) bool {
		return slices.ContainsFunc(windows, func(c condition) bool { return c.holds(p) }) && !exception(p)
	}}
}

// baselineConditions returns the conditions of the rules that have the label baseline. The fixed rules for tools
// and abandonment need none, because their conditions do not depend on the sensitivity.
func baselineConditions() []condition {
	lastHour, lastDay := referenceWindows[1], referenceWindows[4]
	usuallyHigh := func(p *randomHistory) bool {
		return slices.ContainsFunc([]referenceWindow{lastHour, lastDay}, func(w referenceWindow) bool {
			expected, size := w.sum(p, "expected"), w.sum(p, "size")
			return expected+w.tolerance*w.sum(p, "tolerance")/2 >= 0.24*size
		})
	}
	fewChats := func(w referenceWindow, rate float64) func(*randomHistory) bool {
		return func(p *randomHistory) bool { return w.sum(p, "observed") < rate*w.sum(p, "size") }
	}
	never := func(*randomHistory) bool { return false }
	list := []condition{
		{"BotHandoverFell learned", "10m", "size 9, observed 2, expected 3, variance 1, tolerance 2", baselineCounters(`kpi="handover"`), handoversFell},
		fixedCondition("BotHandoverRateHigh", "handover", "chats 5, asked 1.5", usuallyHigh, "BotHandoverRateHigh 1h", "BotHandoverRateHigh 1d"),
		fixedCondition("BotFallbackRateHigh", "fallback", "answers 10, fallbacks 2", fewChats(lastHour, 0.12), "BotFallbackRateHigh"),
		fixedCondition("BotNegativeFeedbackHigh", "negative_feedback", "good 0.3, bad 0.2, neither 1", fewChats(lastDay, 0.24), "BotNegativeFeedbackHigh"),
		fixedCondition("BotModelErrorsHigh", "llm_errors", "fine 14, failed 1.5", never, "BotModelErrorsHigh 15m", "BotModelErrorsHigh 6h"),
	}
	for _, l := range learnedReferences {
		list = append(list, l.condition())
	}
	return list
}

// Prometheus reads the recorded deviations instead of the expression that TestEveryAlertMatchesItsReferenceCondition checks.
func TestRecordedRulesStartWhenTheReferenceDoes(t *testing.T) {
	const first, samples = 1010, 1100
	for _, l := range learnedReferences {
		t.Run(l.alert, func(t *testing.T) {
			c, rng := l.condition(), rand.New(rand.NewPCG(1, 2))
			rules := rulesNamed(t, l.alert, forAllBots(l.alert, "for: 0s"))[:1]
			started := 0
			for round := range 8 {
				p, h := c.random(t, samples+1, rng)
				isWorse := func(w referenceWindow) bool { return l.deviation(p, w) > l.threshold }
				p.now = first
				for p.now < samples && !slices.ContainsFunc(referenceWindows, isWorse) {
					p.now++
				}
				got := samples
				if alerts := h.evaluate(t, rules, first*p.interval, samples*p.interval, p.interval); len(alerts) > 0 {
					got = int(alerts[0].From.Sub(afterEpoch(0)) / p.interval)
					started++
				}
				require.Equal(t, p.now, got, "first sample with an alert in round %d", round)
			}
			require.Greater(t, started, 2)
		})
	}
}

package scenarios

import (
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The test compares each rule's PromQL with its condition, on random histories that fall on both sides of the thresholds.
func TestEveryRuleMatchesItsCondition(t *testing.T) {
	const minRounds, maxRounds, minPerSide = 100, 200, 60
	const sampledRounds = 2
	for _, s := range scenarios {
		if s.condition == nil {
			continue
		}
		t.Run(s.name(), func(t *testing.T) {
			require.Positive(t, s.step, "a condition needs a step")
			expr, err := s.alert(t).Expr.PromQL()
			require.NoError(t, err)
			sides, rng := map[bool]int{}, rand.New(rand.NewPCG(1, 1))
			for round := 1; round <= maxRounds; round++ {
				mismatches := s.compare(t, expr, sides, rng)
				require.Empty(t, mismatches, "PromQL and the condition disagree at these times in round %d (PCG seed 1, 1)", round)
				if testutil.Sampling() && round >= sampledRounds && len(sides) == 2 {
					return
				}
				if round >= minRounds && min(sides[true], sides[false]) >= minPerSide {
					return
				}
			}
			require.Fail(t, "the random histories rarely fall on both sides of the threshold; move the inputs closer to it", sides)
		})
	}
}

// compare evaluates the PromQL expression and the condition on a random history, and returns the times
// at which they disagree. It also counts in sides how often the condition was true and false.
func (s scenario) compare(t *testing.T, expr string, sides map[bool]int, rng *rand.Rand) (mismatches []time.Duration) {
	t.Helper()
	const samples = 150
	first := int(lookback(t, expr)/s.step) + 1
	var times []time.Time
	for i := range first + samples {
		times = append(times, time.Unix(0, 0).Add(time.Duration(i)*s.step))
	}
	severity := min(1, 1.2*rng.Float64()) // in some rounds, an input that stops during the problem is never reported
	h := s.random(len(times), severity, rng)
	past := s.inputs.series(t, s.subject(t, brokenChannel), times, func(name string) []float64 { return h.values[name] })
	past = append(past, readyExporter(t, times)...)

	holds := map[int64]bool{}
	for _, series := range past.Over(t, expr, times[first], times[len(times)-1], s.step) {
		for _, point := range series.Floats {
			holds[point.T] = true
		}
	}
	for h.now = first; h.now < len(times); h.now++ {
		want := s.condition(h)
		sides[want]++
		if holds[times[h.now].UnixMilli()] != want {
			mismatches = append(mismatches, time.Duration(h.now)*s.step)
		}
	}
	return mismatches
}

// lookback returns the sum of an expression's longest range and its longest offset.
func lookback(t *testing.T, expr string) (sum time.Duration) {
	t.Helper()
	for _, pattern := range []string{`\[(\w+)`, `offset (\w+)`} {
		var longest model.Duration
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(expr, -1) {
			d, err := model.ParseDuration(m[1])
			require.NoError(t, err)
			longest = max(longest, d)
		}
		sum += time.Duration(longest)
	}
	return sum
}

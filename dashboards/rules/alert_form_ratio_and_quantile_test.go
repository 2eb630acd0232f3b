package rules

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestThresholdAtTheLastBucketBoundFires(t *testing.T) {
	a := rulesNamed(t, "BotAnswersSlow", "alerts: {BotAnswersSlow: {above: 1m}}")[0]
	for inTime, want := range map[int]int{85: 1, 95: 0} {
		series := fmt.Sprintf(`bot_response_seconds_bucket{sender="bot",le="60"} 0+%dx60; `+
			`bot_response_seconds_bucket{sender="bot",le="+Inf"} 0+100x60; bot_response_seconds_count{sender="bot"} 0+100x60`, inTime)
		h := firingCase{interval: "1m", series: series}.history(t)
		require.Len(t, h.At(t, a.expr, time.Unix(3600, 0)), want, "%d%% of the responses take up to a minute", inTime)
	}
}

func TestGuardrailThatNeverBlockedHasABaseline(t *testing.T) {
	const series = `bot_guardrail_checks_total{result="passed"} 0+40x600; bot_guardrail_checks_total{result="blocked"} _x596 30+30x4`
	h := firingCase{interval: "5m", series: series}.history(t)
	require.Len(t, h.At(t, rulesNamed(t, "BotBlocksAboveLastWeek", "{}")[0].expr, time.Unix(600*300, 0)), 1)
}

package rules

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"
)

func TestCauseNamesTheModelOnlyIfCallsReportIt(t *testing.T) {
	_, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	firing := promql.Sample{T: (2 * time.Hour).Milliseconds(), Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "web")}
	for _, model := range []string{"gpt-5", ""} {
		series := `{job="j",instance="a",bot="b",channel="web",currency="USD",error="timeout"`
		if model != "" {
			series += `,model="` + model + `"`
		}
		var past history
		for _, name := range []string{"bot_llm_calls_total", "bot_llm_unpriced_calls_total", "bot_llm_cost_total", "bot_llm_month_cost"} {
			past.Load(t, time.Minute, name+series+`} 0+10x120`)
			past.Load(t, time.Minute, name+strings.Replace(series, "USD", "EUR", 1)+`} 0+5x120`)
		}
		checked := 0
		for _, a := range alerts {
			if a.Module != "llm" || a.Cause == "" {
				continue
			}
			checked++
			if text := past.expandAnnotation(t, a.Cause, firing); model == "" {
				require.NotContains(t, text, "model", "%s %s", a.Name, a.Suffix)
			} else {
				require.Regexp(t, `^ \w.* model.* "?gpt-5"?\.`, text, "%s %s", a.Name, a.Suffix)
			}
		}
		require.Equal(t, 7, checked, "expected the rules on LLM errors, cost and budgets")
	}
}

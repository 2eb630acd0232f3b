package verdict

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestChangedEvaluatorsAreNamedWithoutFailingTheRelease(t *testing.T) {
	testutil.Slow(t)
	type rates = map[string]float64
	for name, c := range map[string]struct {
		old, now rates
		changed  []string
	}{
		"unchanged":      {rates{"tone": 0.5, "toxicity": 0}, rates{"tone": 0.5, "toxicity": 0}, nil},
		"rise":           {rates{"tone": 0.5, "toxicity": 0.05}, rates{"tone": 0.5, "toxicity": 0.3}, []string{"toxicity"}},
		"fall to zero":   {rates{"toxicity": 0.3}, rates{"toxicity": 0}, []string{"toxicity"}},
		"opposite moves": {rates{"tone": 0.8, "toxicity": 0.2}, rates{"tone": 0.5, "toxicity": 0.5}, []string{"tone", "toxicity"}},
		"another mix":    {rates{"tone": 0.9, "style": 0.9}, rates{"tone": 0.9, "toxicity": 0.1}, nil},
	} {
		for deployment, judge := range deployments {
			t.Run(name+"/"+deployment, func(t *testing.T) {
				t.Parallel()
				old, now := healthy(), healthy()
				old.passRates, now.passRates = c.old, c.now
				r := judge(t, old, now, defaultTolerances)
				var changed []string
				for _, k := range r.KPIs {
					if evaluator, ok := strings.CutPrefix(k.JSONKey, "Score by evaluator: "); ok {
						require.Equal(t, "changed", k.Assessment)
						require.InDelta(t, c.now[evaluator]-c.old[evaluator], k.Difference, 0.06)
						changed = append(changed, evaluator)
					}
				}
				require.Equal(t, c.changed, changed)
				require.Len(t, r.Doubts, len(c.changed), "each great change must be a doubt")
				require.Equal(t, map[bool]string{true: MayStay, false: TooFewChats}[c.changed == nil], r.Verdict, findings(r))
				_, err := json.Marshal(r)
				require.NoError(t, err, "all figures must be finite")
			})
		}
	}
}

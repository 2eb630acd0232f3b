package dashboards

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// The dashboards' significance test agrees with a two-proportion z-test, for both rare and common
// outcomes. Differences below two standard deviations are not significant, and differences above
// three are.
func TestSignificanceAgreesWithTwoProportionZTest(t *testing.T) {
	b := newBoard(Defaults(), chatsModule(), nil)
	for _, k := range []collectors.KPI{collectors.AbandonedChats, collectors.Containment, collectors.PositiveShare, collectors.FailedLLMCalls} {
		p := b.kpi(k)
		chance, err := b.noiseFactor(k).PromQL()
		require.NoError(t, err)
		for _, n := range []float64{30, 300, 5000, 100_000} {
			for _, more := range []float64{0.5, 1, 2} { // sample size of the earlier period divided by that of the current period
				text := chance
				for ago, is := range map[promql.Window]float64{"": n, compareOffset: n * more} {
					count, err := b.scope.Count(k.Denominator, sampledRange, ago).PromQL()
					require.NoError(t, err)
					text = strings.ReplaceAll(text, count, fmt.Sprintf("vector(%v)", is))
				}
				cases := promtest.History{}.At(t, text, time.Unix(0, 0))[0].F
				shares := []float64{0, 0.002, 0.004, 0.01, 0.012, 0.05, 0.1, 0.12, 0.3, 0.33, 0.5, 0.55, 0.8, 0.9, 0.95, 0.97, 0.99, 1}
				for _, before := range shares {
					for _, now := range shares {
						bad, all := n*(now+more*before), n*(1+more)
						if min(bad, all-bad) < 10 {
							continue // too few outcomes for a z-test
						}
						z := (now - before) / math.Sqrt(bad/all*(1-bad/all)*(1/n+1/n/more))
						change := applyCalculations(t, p.calc, map[string]float64{"Value #A": now, "Value #B": before, "Value #C": cases})["change"]
						if n*more >= collectors.MinSampleSize {
							require.InDelta(t, change, k.Significance(now, before, n, n*more), 1e-6*max(1, math.Abs(change)), "reports must compute the same value")
						}
						if math.Abs(z) < 2 && math.Abs(change) >= 1 || math.Abs(z) > 3 && change*math.Copysign(1, z) < 1 {
							t.Errorf("%s: %.3f of %v after %.3f of %v: change is %.2f, z %.1f", k.Name, now, n, before, n*more, change, z)
						}
					}
				}
			}
		}
	}
}

// applyCalculations emulates Grafana's calculateField transformations. It adds their results to
// values and returns that map.
func applyCalculations(t *testing.T, fields []object, values map[string]float64) map[string]float64 {
	t.Helper()
	value := func(name any) float64 {
		v, ok := values[name.(string)]
		if !ok {
			var err error
			v, err = strconv.ParseFloat(name.(string), 64)
			require.NoError(t, err)
		}
		return v
	}
	for _, f := range fields {
		if options, ok := f["reduce"].(object); ok {
			var list []float64
			for _, name := range options["include"].([]string) {
				if v := value(name); !math.IsNaN(v) {
					list = append(list, v)
				}
			}
			result := math.NaN()
			for i, v := range list {
				switch reducer := options["reducer"]; {
				case i == 0, reducer == "max" && v > result, reducer == "min" && v < result:
					result = v
				case reducer == "sum":
					result += v
				}
			}
			values[f["alias"].(string)] = result
			continue
		}
		options := f["binary"].(object)
		left, right := value(options["left"]), value(options["right"])
		values[f["alias"].(string)] = map[any]float64{"+": left + right, "-": left - right, "*": left * right, "/": left / right}[options["operator"]]
	}
	return values
}

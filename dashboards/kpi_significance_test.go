package dashboards

import (
	"math"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// The dashboards' significance test agrees with a two-proportion z-test, for both rare and common
// outcomes. Differences below two standard deviations are not significant, and differences above
// three are.
func TestSignificanceAgreesWithTwoProportionZTest(t *testing.T) {
	b := newBoard(Defaults(), chatsModule(), nil)
	for _, k := range []collectors.KPI{collectors.AbandonedChats, collectors.Containment, collectors.PositiveShare, collectors.FailedLLMCalls} {
		p := b.kpi(k)
		for _, n := range []float64{100, 300, 5000, 100_000} {
			for _, more := range []float64{0.5, 1, 2} { // sample size of the earlier period divided by that of the current period
				shares := []float64{0, 0.002, 0.004, 0.01, 0.012, 0.05, 0.1, 0.12, 0.3, 0.33, 0.5, 0.55, 0.8, 0.9, 0.95, 0.97, 0.99, 1}
				for _, before := range shares {
					for _, now := range shares {
						bad, all := n*(now+more*before), n*(1+more)
						if min(bad, all-bad) < 10 {
							continue // too few outcomes for a z-test
						}
						z := (now - before) / math.Sqrt(bad/all*(1-bad/all)*(1/n+1/n/more))
						lines := tileLines(t, p, map[string]float64{"Value #A": now, "Value #B": before, "Value #C": n, "Value #D": n * more})
						change := 0.0
						for title, sign := range map[string]float64{"change rise": 1, "change fall": -1, "not significant rise": 0, "not significant fall": 0} {
							if v, ok := lines[title]; ok {
								require.InDelta(t, 100*(now-before), v, 1e-9)
								change = sign
							}
						}
						require.Equal(t, now != before, len(lines) == 3, "a tile shows the value, one change and the earlier value: %v", lines)
						require.InDelta(t, math.Trunc(max(-1, min(1, k.Significance(now, before, n, n*more)))), change, 0, "reports must agree")
						if math.Abs(z) < 2 && math.Abs(change) >= 1 || math.Abs(z) > 3 && change*math.Copysign(1, z) < 1 {
							t.Errorf("%s: %.3f of %v after %.3f of %v: change is %.2f, z %.1f", k.Name, now, n, before, n*more, change, z)
						}
					}
				}
			}
		}
	}
}

// tileLines returns the lines that a tile or a table row shows for the given query results, by title.
func tileLines(t *testing.T, p *panel, results map[string]float64) map[string]float64 {
	t.Helper()
	values, lines := applyCalculations(t, p.calc, results), map[string]float64{}
	for i, name := range p.names {
		if v, ok := values[name]; ok && !math.IsNaN(v) && !math.IsInf(v, 0) {
			lines[p.titles[i]] = v
		}
	}
	return lines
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

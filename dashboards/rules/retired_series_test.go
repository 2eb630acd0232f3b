package rules

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// retirementHistory returns a series that grows steadily and an old series for each counter and
// histogram with a free-form label. The argument gives the samples of the old series.
func retirementHistory(t *testing.T, old string) (h history, defs []*metric.Def) {
	t.Helper()
	for _, m := range catalog() {
		for _, d := range m.Defs {
			if d.Type == metric.TypeGauge || !d.PerPair() {
				continue
			}
			suffixes := []string{"{"}
			if d.Type == metric.TypeHistogram {
				suffixes = []string{"_sum{", "_count{", `_bucket{le="1",`, `_bucket{le="+Inf",`}
			}
			own := slices.DeleteFunc(slices.Clone(d.Labels), func(l metric.Label) bool { return l.Name == "bot" || l.Name == "channel" })
			variants := map[string]string{"current": "0+100x600", "old": old}
			if slices.ContainsFunc(own, func(l metric.Label) bool { return l.Values == nil }) {
				defs = append(defs, d)
			} else {
				delete(variants, "old")
			}
			for value, samples := range variants {
				sets := []string{`job="j",instance="i",bot="b",channel="web"`}
				for _, l := range own {
					values := l.Values
					if l.Name == collectors.Currency.Name {
						values = []string{"USD"}
					} else if values == nil {
						values = []string{value}
					}
					var longer []string
					for _, set := range sets {
						for _, v := range values {
							longer = append(longer, fmt.Sprintf("%s,%s=%q", set, l.Name, v))
						}
					}
					sets = longer
				}
				for _, set := range sets {
					for _, suffix := range suffixes {
						h.Load(t, time.Hour/2, d.Name+suffix+set+"} "+samples)
					}
				}
			}
		}
	}
	return h, defs
}

// The exporter retires the series of a label value that has long been unused, and starts them again
// from 0 if the value returns. Every rule must give the same results as if the series had been kept.
func TestRetiredSeriesDoNotChangeTheResultsOfRules(t *testing.T) {
	records, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	queries := map[string]string{}
	for _, r := range records {
		if !strings.HasSuffix(r.Name, ":new") { // these rules exist to report a series that starts
			queries[r.Name] = r.Expr
		}
	}
	for _, a := range alerts {
		queries[a.Name+" "+a.Suffix] = a.expr
	}
	// The old series is retired on day 9, and returns two days later.
	kept, defs := retirementHistory(t, "1e6x528 1e6+1x71")
	retired, _ := retirementHistory(t, "1e6x432 stale _x95 0+1x71")
	results := func(h history, query string) map[string]float64 {
		values := map[string]float64{}
		for _, s := range h.Over(t, query, time.Unix(0, 0).Add(200*time.Hour), time.Unix(0, 0).Add(299*time.Hour), time.Hour) {
			for _, p := range s.Floats {
				if !math.IsNaN(p.F) {
					values[fmt.Sprint(s.Metric, " after ", time.Duration(p.T)*time.Millisecond)] = p.F
				}
			}
		}
		return values
	}
	compared := 0
	for name, query := range queries {
		if !slices.ContainsFunc(defs, func(d *metric.Def) bool { return strings.Contains(query, d.Name) }) {
			continue
		}
		want, got := results(kept, query), results(retired, query)
		for point := range got {
			_, ok := want[point]
			require.True(t, ok, "%s has an extra result for %s", name, point)
		}
		// A missing result stands for 0. Prometheus does not extrapolate a series to the time before it
		// returned, which makes a difference of up to one sample's growth.
		for point, value := range want {
			require.InDelta(t, value, got[point], 1+0.01*value, "%s for %s", name, point)
			compared++
		}
	}
	require.NotZero(t, compared, "expected rules that read free-form labels")
}

package main

import (
	"slices"
	"testing"
	"time"

	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// canRetire reports whether the exporter removes the series of a label's unused values.
func canRetire(l metric.Label) bool {
	return l.Limit > 0 && !slices.Contains([]string{"bot", "channel", "device", "browser"}, l.Name)
}

// retirableHistory returns series for every counter and histogram that has a retirable label. The
// label value "busy" always grows, and the value "idle" has the given samples.
func retirableHistory(t *testing.T, idle string) (past promtest.History) {
	t.Helper()
	for _, m := range collectors.Catalog() {
		for _, d := range m.Defs {
			if d.Type == metric.TypeGauge || !slices.ContainsFunc(d.Labels, canRetire) {
				continue
			}
			names := []string{d.Name + "{"}
			if d.Type == metric.TypeHistogram {
				names = []string{d.Name + "_sum{", d.Name + "_count{", d.Name + `_bucket{le="1.0",`, d.Name + `_bucket{le="+Inf",`}
			}
			for value, samples := range map[string]string{"busy": "0+10x400", "idle": idle} {
				sets := labelCombinations(d, func(l metric.Label) []string {
					switch {
					case l.None:
						return []string{value, ""}
					case canRetire(l):
						return []string{value}
					case l.Values == nil:
						return []string{"x"}
					}
					return l.Values
				})
				for _, name := range names {
					for _, labels := range sets {
						past.Load(t, 2*time.Minute, name+`job="x"`+labels+"} "+samples)
					}
				}
			}
		}
	}
	return past
}

// The exporter removes the series of an unused label value, and starts them from 0 if the value
// returns. Every panel must show what it would show if the series had stayed.
func TestRetiredSeriesDoNotChangePanels(t *testing.T) {
	testutil.Slow(t)
	kept := retirableHistory(t, "90000x300 90000+10x100")
	retired := retirableHistory(t, "90000x250 stale _x49 0+10x100")
	all, err := botTableDashboards()
	require.NoError(t, err)
	compared := 0
	for _, d := range all {
		for _, p := range d.Panels {
			if !slices.ContainsFunc(p.Metrics, func(m *metric.Def) bool { return slices.ContainsFunc(m.Labels, canRetire) }) {
				continue
			}
			for _, q := range p.Queries() {
				for _, scrape := range []time.Duration{260, 320, 360} { // after the removal, soon after the return, and later
					at := lastCompleteStep(q.Expr, time.Unix(0, 0).Add(scrape*2*time.Minute))
					want, got := valuesByLabels(kept.At(t, view.Fill(q.Expr), at)), valuesByLabels(retired.At(t, view.Fill(q.Expr), at))
					for series, v := range got {
						assert.Contains(t, want, series, "%s: %s: %s", d.Title, *p.Title, q.Expr)
						// A panel that samples a long range can miss the growth up to its first sample of the new series.
						assert.InDelta(t, want[series], v, 0.06*want[series], "%s: %s: %s: %s", d.Title, *p.Title, series, q.Expr)
						compared++
					}
				}
			}
		}
	}
	require.Greater(t, compared, 300)
}

func valuesByLabels(result prom.Vector) map[string]float64 {
	values := map[string]float64{}
	for _, s := range result {
		values[s.Metric.String()] = s.F
	}
	return values
}

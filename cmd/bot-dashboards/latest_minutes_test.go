package main

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// The servers hold two histories that differ only in their last three minutes. The last point of
// every chart must tell them apart, although Grafana rounds the end of the time range down.
func TestLastPointOfEveryChartIncludesTheLatestMinutes(t *testing.T) {
	// All steps begin at least four minutes before this time, so the difference is in the last step.
	end := time.Now().UTC().Truncate(24 * time.Hour).Add(-24*time.Hour + 17*time.Hour + 29*time.Minute + 30*time.Second)
	history := divergingHistories(t, end)
	t.Run("Prometheus", func(t *testing.T) {
		dir := t.TempDir()
		text, data := filepath.Join(dir, "history.txt"), filepath.Join(dir, "data")
		require.NoError(t, os.WriteFile(text, history, 0o600))
		proctest.Run(t, exec.Command(proctest.Tool(t, "PROMTOOL"), "tsdb", "create-blocks-from", "openmetrics", text, data))
		s := promServer{promserver.Start(t, promserver.Options{DataDir: data})}
		t.Run("default", func(t *testing.T) { assertLastPointsDiffer(t, s.api(t), end, false) })
		t.Run("anchored", func(t *testing.T) { assertLastPointsDiffer(t, s.api(t), end, true) })
	})
	t.Run("VictoriaMetrics", func(t *testing.T) {
		p := proctest.Start(t, exec.Command(proctest.Tool(t, "VICTORIA_METRICS"), "-storageDataPath="+t.TempDir(), "-httpListenAddr=127.0.0.1:0"))
		s := promServer{&proctest.Server{Process: p, Address: p.Find(regexp.MustCompile(`started server at http://([\d.:]+)`))}}
		for _, path := range []string{"/api/v1/import/prometheus", "/internal/force_flush"} {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL()+path, bytes.NewReader(history))
			require.NoError(t, err)
			status, body := proctest.Do(http.DefaultClient, req)
			require.Contains(t, []int{http.StatusOK, http.StatusNoContent}, status, body)
		}
		assertLastPointsDiffer(t, s.api(t), end, false)
	})
}

// budgetSelector matches the start of a recorded budget series. Panels do not apply the configured
// selector to these series, because the rules have applied it.
var budgetSelector = regexp.MustCompile(`budget:[\w:]+\{`)

func assertLastPointsDiffer(t *testing.T, api v1.API, end time.Time, anchored bool) {
	t.Helper()
	charts := chartsOf(t, anchored)
	require.Greater(t, len(charts), 25)
	for _, length := range []time.Duration{time.Hour, 24 * time.Hour, 7 * 24 * time.Hour, 30 * 24 * time.Hour} {
		for _, p := range charts {
			v, err := p.View(length, end)
			require.NoError(t, err)
			first, last := v.Points()
			lastPoints := func(history string) map[string]float64 {
				points := map[string]float64{}
				for _, q := range p.Queries() {
					expr := budgetSelector.ReplaceAllString(q.Expr, `${0}history="any",`)
					expr = v.Fill(strings.ReplaceAll(expr, `history="any"`, fmt.Sprintf("history=%q", history)))
					if *q.Instant { // the dot at the end of a trend
						for _, s := range instantQuery(t, api, expr, end) {
							points[*q.RefId+s.Metric.String()] = math.Round(1e9*s.F) / 1e9
						}
						continue
					}
					result, _, _, err := api.QueryRange(t.Context(), expr, v1.Range{Start: first, End: last, Step: v.Step})
					require.NoError(t, err, expr)
					for _, s := range result.(model.Matrix) {
						if point := s.Values[len(s.Values)-1]; point.Timestamp.Time().Equal(last) {
							delete(s.Metric, "history")
							points[*q.RefId+s.Metric.String()] = math.Round(1e9*float64(point.Value)) / 1e9
						}
					}
				}
				return points
			}
			changed := lastPoints("changed")
			if assert.NotEmpty(t, changed, "%s has no point in the last step of %s", *p.Title, length) {
				assert.NotEqual(t, lastPoints("steady"), changed, "%s omits the last minutes of %s", *p.Title, length)
			}
		}
	}
}

// chartsOf returns the panels that have range queries. The queries select the history "any".
func chartsOf(t *testing.T, anchored bool) (charts []dashboards.Panel) {
	t.Helper()
	cfg := dashboards.Defaults()
	cfg.Selector, cfg.Rules.Anchored = `history="any"`, anchored
	all, err := dashboards.All(cfg)
	require.NoError(t, err)
	for _, d := range all {
		for _, p := range d.Panels {
			if queries := p.Queries(); len(queries) > 0 && !*queries[0].Instant {
				charts = append(charts, p)
			}
		}
	}
	return charts
}

// divergingHistories returns the last 45 minutes of every metric that a chart reads, in the
// OpenMetrics format. Every series grows at its own pace. In the history "changed", it gets another
// pace for the last three minutes, and the exporter stops being ready.
func divergingHistories(t *testing.T, end time.Time) []byte {
	t.Helper()
	defs := []*metric.Def{self.BuildInfo}
	for _, p := range chartsOf(t, false) {
		for _, d := range p.Metrics {
			if !slices.Contains(defs, d) {
				defs = append(defs, d)
			}
		}
	}
	const minutes, changedMinutes = 45, 3
	var out bytes.Buffer
	write := func(d *metric.Def, suffix, labels string, pace, extra float64) {
		for history, extra := range map[string]float64{"steady": 0, "changed": extra} {
			for i := range minutes + 1 {
				change := extra * float64(max(0, i-minutes+changedMinutes))
				value := pace*float64(i) + change
				if d == self.Ready || d == self.Up {
					value = 1 - min(1, change)
				}
				fmt.Fprintf(&out, "%s%s{history=%q,job=\"bot-exporter\",instance=\"a:9850\"%s} %v %d\n", d.Name, suffix, history, labels, value,
					end.Add(time.Duration(i-minutes)*time.Minute-time.Second).Unix())
			}
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	for _, d := range defs {
		for _, labels := range labelSetsOf(d) {
			pace, extra := float64(20+random.IntN(20)), float64(1+random.IntN(40))
			if d == collectors.CSATPoints {
				pace *= 15 // an average of three points for the votes of all five scores
			}
			if d == collectors.CSATOffered {
				pace *= 20 // the response rate is unknown if there are more ratings than surveys
			}
			if d == collectors.ProactiveMessages { // they are a part of the bot's messages
				pace, extra = pace/10, extra/10
			}
			if d.Type != metric.TypeHistogram {
				write(d, "", labels, pace, extra)
				continue
			}
			for i, bound := range d.Buckets { // the extra observations are in the first bucket
				write(d, "_bucket", labels+fmt.Sprintf(",le=%q", formatBound(bound)), pace*float64(i+1), extra)
			}
			count := pace * float64(len(d.Buckets))
			write(d, "_bucket", labels+`,le="+Inf"`, count, extra)
			write(d, "_count", labels, count, extra)
			write(d, "_sum", labels, count/2, extra/8)
		}
	}
	return append(out.Bytes(), "# EOF\n"...)
}

// labelSetsOf returns the label sets of the series that the histories have for a metric.
func labelSetsOf(d *metric.Def) []string {
	return labelCombinations(d, func(l metric.Label) []string {
		switch {
		case l.Name == collectors.Error.Name:
			return []string{"", "timeout"}
		case l.Values == nil:
			return []string{"x"}
		}
		return l.Values
	})
}

// labelCombinations returns all combinations of the given values of a metric's labels, each with a
// leading comma. It leaves out the labels that Prometheus adds.
func labelCombinations(d *metric.Def, valuesOf func(metric.Label) []string) []string {
	sets := []string{""}
	for _, l := range d.Labels {
		if l.Name == promql.Job.Name || l.Name == promql.Instance.Name {
			continue
		}
		var longer []string
		for _, set := range sets {
			for _, v := range valuesOf(l) {
				longer = append(longer, fmt.Sprintf("%s,%s=%q", set, l.Name, v))
			}
		}
		sets = longer
	}
	return sets
}

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var quantileOfHistogram = regexp.MustCompile(`(?s)histogram_quantile\(.*?(bot_\w+)_bucket`)

// Every duration is longer than the last finite bound of its histogram.
func TestEveryPercentileInTheLastBucketIsMarkedAsALowerBound(t *testing.T) {
	var past promtest.History
	texts := map[string]string{}
	// This stands in for the handover module's histogram, so that the package still builds if the module is removed.
	wait := &metric.Def{Name: "bot_handover_wait_seconds", Buckets: []float64{3600}}
	for histogram, text := range map[*metric.Def]string{
		wait: "over 1 h", collectors.ResponseTime: "over 1 min", collectors.EventDelay: "over 24 h",
		collectors.LLMDuration: "over 81 s", collectors.LLMFirstChunk: "over 81 s", collectors.ToolDuration: "over 81 s",
	} {
		texts[histogram.Name] = text
		const subject = `bot="shop",channel="web",sender="bot"`
		past.Load(t, time.Minute, fmt.Sprintf(`%s_bucket{%s,le="%v"} 0x300`, histogram.Name, subject, slices.Max(histogram.Buckets)))
		past.Load(t, time.Minute, fmt.Sprintf(`%s_bucket{%s,le="+Inf"} 0+10x300`, histogram.Name, subject))
		past.Load(t, time.Minute, fmt.Sprintf(`%s_count{%s} 0+10x300`, histogram.Name, subject))
	}
	v := dashboards.View{Range: time.Hour, Step: 10 * time.Minute, Compare: time.Hour, End: time.Unix(0, 0).Add(5 * time.Hour)}
	boards, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)

	var panels []string
	for _, d := range boards {
		for i := range d.Panels {
			p := &d.Panels[i]
			for _, q := range p.Queries() {
				match := quantileOfHistogram.FindStringSubmatch(q.Expr)
				if match == nil {
					continue
				}
				panels = append(panels, *p.Title)
				t.Run(*p.Title+" "+*q.LegendFormat, func(t *testing.T) {
					require.Contains(t, texts, match[1])
					want := texts[match[1]]
					result := past.At(t, v.Fill(q.Expr), v.End)
					require.Len(t, result, 1)

					style := grafanatest.StyleOf(p, *q.RefId, *q.LegendFormat)
					assert.Contains(t, style.Format(result[0].F), want)
					assert.NotContains(t, style.Format(0.99*result[0].F), "over")
					assert.NotContains(t, style.Format(1.25*result[0].F), "over", "a higher tick of an axis must keep its number")
					assert.True(t, strings.HasPrefix(style.Format(nil), "–"), "a missing value must be a dash")
					if p.Type == "timeseries" {
						assert.Contains(t, *p.Description, want)
					}
				})
			}
		}
	}
	assert.Len(t, slices.Compact(panels), 8, "number of panels with percentiles")
}

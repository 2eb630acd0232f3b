package report

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The sum of 0.1, 0.2 and 0.3 depends on the order of the additions, and Go iterates over a map in random order.
func TestItemsWithEqualTotalsAreAlwaysSortedByName(t *testing.T) {
	result := &Result{}
	for channel, rate := range map[string]float64{"app": 0.1, "sms": 0.2, "web": 0.3} {
		for _, topic := range []string{"billing", "orders", "returns"} {
			result.put(cell{0, 1, joinLabels([]string{channel, topic})}, rate)
		}
	}
	b := builder{Report: &Report{result: result}, spans: []timetext.TimeRange{decemberRange(1, 2)}}
	b.query.By = []metric.Label{metric.Channel}
	b.query.KPIs = []collectors.KPI{{GroupBy: []metric.Label{{Name: "topic"}}}}
	for range 50 {
		var names []string
		for _, item := range b.items(0) {
			names = append(names, splitLabels(item.values, 1)[0])
		}
		require.Equal(t, []string{"billing", "orders", "returns"}, names)
	}
}

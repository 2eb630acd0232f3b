package catalog

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func TestSharedValuesAndBucketsAreListedOnce(t *testing.T) {
	hour := metric.OneOf("hour", "00", "01", "02", "03", "04", "05")
	modules := []*collectors.Module{
		{Name: "first", Defs: []*metric.Def{
			metric.Counter("a_total", "Counts a.", hour, metric.OneOf("way", "in", "out"), metric.FreeFormLabel("name", 7, "")),
			metric.Histogram("b_seconds", "Time of b.", []float64{0.5, 1, 20}, metric.OneOf("side", "in", "out")),
		}},
		{Name: "second", Defs: []*metric.Def{
			metric.Gauge("c", "Shows c.", metric.OneOf("way", "up"), metric.FreeFormLabel("key", 7, "")),
			metric.Histogram("d_seconds", "Time of d.", []float64{0.5, 1, 20}, hour),
		}},
	}
	const metrics = "## first\n\n" +
		"* `a_total{bot,channel,hour,way,name}`: Counts a.\n* `b_seconds{bot,channel,side}`, histogram: Time of b.\n\n" +
		"## second\n\n" +
		"* `c{bot,channel,way,key}`, gauge: Shows c.\n* `d_seconds{bot,channel,hour}`, histogram: Time of d.\n\n" +
		"## Label values\n\n"
	require.Equal(t, metrics+
		"* `bot`: up to 100 values by default\n* `channel`: up to 20 values by default\n* `hour`: `00` to `05`\n* `way` of `a_total`, `side`: `in` `out`\n"+
		"* `name`, `key`: up to 7 values by default\n* `way` of `c`: `up`\n\n## Buckets\n\n* `b_seconds`, `d_seconds`: 0.5 1 20\n", render(modules))
}

func TestManualListsTypeLabelsAndBucketsOfEachMetric(t *testing.T) {
	modules := []*collectors.Module{{Title: "First", Defs: []*metric.Def{
		metric.Histogram("b_seconds", "Time of b.", []float64{0.5, 1}, metric.OneOf("side", "in", "out"), metric.FreeFormLabel("name", 7, "")),
		metric.StreamCounter("c_total", "Counts __other__."),
	}}}
	require.Equal(t, "## First\n\n"+
		"### `b_seconds`\n\nTime of b.\n\n* Type: histogram\n"+
		"* Labels: `bot`, `channel`, `side` (`in` `out`), `name`\n* Buckets: 0.5 1\n\n"+
		"### `c_total`\n\nCounts `__other__`.\n\n* Type: counter\n\n", metricSections(modules))
}

func TestKeyTableListsOnlyRenamedKPIs(t *testing.T) {
	require.Contains(t, KPIKeys(), "\n| `Containment` | Containment rate |\n")
	require.NotContains(t, KPIKeys(), "CSAT score")
}

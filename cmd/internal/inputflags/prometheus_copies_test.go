package inputflags

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The rule is in package promsource, but this package gives it the queries that merge the targets.
func TestSourceCountsEachStreamOnceAtAnyTime(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	type target = promserver.Target
	during := promserver.NewTarget
	always := func(labels string, firstEvent int) target { return during(labels, firstEvent, -1, 73) }
	cases := map[string]struct {
		streams float64
		merged  string
		targets []target
	}{
		"Prometheus pair":     {1, `{replica="0"}, {replica="1"}`, []target{always(`replica="0"`, 5), always(`replica="1"`, 5)}},
		"younger replica":     {1, `{pod="a"}, {pod="b"}`, []target{always(`pod="a"`, 5), during(`pod="b"`, 6, 30, 73)}},
		"removed replica":     {1, `{pod="a"}, {pod="b"}`, []target{always(`pod="a"`, 5), during(`pod="b"`, 5, -1, 30)}},
		"new address":         {1, "", []target{during(`instance="a"`, 5, -1, 46), during(`instance="b"`, 5, 46, 73)}},
		"new node":            {1, `{node="a"}, {node="b"}`, []target{during(`node="a"`, 5, -1, 46), during(`node="b"`, 5, 46, 73)}},
		"overlapping jobs":    {1, `{job="new"}, {job="old"}`, []target{during(`job="old"`, 5, -1, 40), during(`job="new"`, 5, 30, 73)}},
		"other streams":       {2, "", []target{always(`job="a"`, 5), always(`job="b"`, 6)}},
		"unknown first event": {2, "", []target{always(`job="a"`, 0), always(`job="b"`, 0)}},
		"partitions":          {2, "", []target{always(`partition="0"`, 5), always(`partition="1"`, 5)}},
		"copies beside another stream": {2, `{node="$1"}, {node="a.c"}`, []target{
			always(`node="$1"`, 5), always(`node="a.c"`, 5), always(`node="abc"`, 6),
		}},
		"rolling restart": {1, `{pod="a"}, {pod="b"}, {pod="c"}, {pod="d"}`, []target{
			during(`pod="a"`, 5, -1, 30), during(`pod="b"`, 5, -1, 31), during(`pod="c"`, 5, 30, 73), during(`pod="d"`, 5, 31, 73),
		}},
		"alternating outages": {1, `{replica="0"}, {replica="1"}`, []target{
			during(`replica="0"`, 5, -1, 20), during(`replica="0"`, 5, 30, 73), during(`replica="1"`, 5, -1, 40), during(`replica="1"`, 5, 50, 73),
		}},
	}
	var page strings.Builder
	for name, c := range cases {
		for _, target := range c.targets {
			target.With("case", name).WriteExporter(&page)
		}
	}
	server := promserver.StartWithSamples(t, page.String())
	days := func(first, end int) timetext.TimeRange {
		return timetext.TimeRange{From: promserver.TargetStart.AddDate(0, 0, first), To: promserver.TargetStart.AddDate(0, 0, end)}
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			flags := PrometheusFlags{URL: server.URL(), Selector: fmt.Sprintf("case=%q", name)}
			source, err := flags.Source()
			require.NoError(t, err)
			read := func(spans ...timetext.TimeRange) *report.Result {
				kpis := []collectors.KPI{collectors.UserMessageCount, collectors.UniqueUsers}
				result, err := source.Read(t.Context(), &report.Query{Period: spans[0], Previous: days(-3, 0), KPIs: kpis, Spans: spans, UserWindow: "1d"})
				require.NoError(t, err)
				if c.merged == "" {
					assert.Empty(t, result.MergeNotes)
				} else {
					assert.Contains(t, strings.Join(result.MergeNotes, " "), "the same stream: "+c.merged)
				}
				return result
			}
			daily := 120 * c.streams
			messages := read(days(0, 3), days(0, 1), days(1, 2), days(2, 3)).Values[0][""]
			assert.InDeltaSlice(t, []float64{3 * daily, daily, daily, daily}, []float64(messages), c.streams)
			users := read(days(1, 2)).Values[1][""]
			assert.Equal(t, []float64{7 * c.streams}, []float64(users))
		})
	}
}

package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestMetricsCommandListsEveryMetric(t *testing.T) {
	code, out, _ := runCommand(t, "", "metrics")
	require.Equal(t, 0, code)
	for _, m := range collectors.Catalog() {
		for _, d := range m.Defs {
			require.Regexp(t, "(?m)^\\* `"+d.Name+"[`{]", out)
		}
	}
	require.Contains(t, out, "\n* `bot_exporter_ready`, gauge: ")
	require.Contains(t, out, "\n* `bot_csat_score`: 1 2 3 4 5\n")
}

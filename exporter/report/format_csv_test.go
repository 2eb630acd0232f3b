package report

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestCSVShowsADecimalPointInTheLinesThatImportersSample(t *testing.T) {
	count := Row{Module: "M", KPI: "K", Unit: collectors.UnitCount, Value: 7, Previous: 6}
	ratio := Row{Module: "M", KPI: "K", Unit: collectors.UnitRatio, Value: 1, Previous: 0.25}
	newRatio := ratio
	newRatio.Previous = math.NaN()
	counts := func(n int) []Row { return slices.Repeat([]Row{count}, n) }
	for name, c := range map[string]struct {
		rows        []Row
		first, last string
	}{
		"only counts":                      {counts(500), "count,7,6", "count,7,6"},
		"a ratio in the last sampled line": {append(counts(sampledLines-2), ratio), "count,7,6", "ratio,1.0,0.25"},
		"a ratio after the sampled lines":  {append(counts(sampledLines-1), ratio), "count,7.0,6.0", "ratio,1.0,0.25"},
		"a late ratio in one column": {slices.Concat(counts(1), []Row{newRatio}, counts(500), []Row{ratio}),
			"count,7.0,6.0", "ratio,1.0,0.25"},
		"a missing value": {[]Row{count, newRatio}, "count,7,6", "ratio,1.0,"},
	} {
		t.Run(name, func(t *testing.T) {
			lines := strings.Fields(render(t, (&Sheet{Compared: true, Rows: c.rows}).CSV))
			require.Equal(t, "M,K,"+c.first, lines[1])
			require.Equal(t, "M,K,"+c.last, lines[len(lines)-1])
		})
	}
}

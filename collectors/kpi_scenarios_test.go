package collectors

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// cases.txtar contains small scenarios, each with a list of events and the metric values that they
// must produce. The test checks those values, and also compares all metrics with the reference
// implementation.
func TestDefinitionCasesGiveExpectedMetrics(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/cases/cases.txtar")
	require.NoError(t, err)
	require.Greater(t, len(archive.Files), 2*20)
	for i := 0; i < len(archive.Files); i += 2 {
		events, want := archive.Files[i], archive.Files[i+1]
		name, _ := strings.CutSuffix(events.Name, ": events")
		t.Run(name, func(t *testing.T) {
			cfg := Defaults()
			cfg.Session.Windows = []time.Duration{24 * time.Hour}
			f := newReplayer(cfg)
			f.applyAll(lines(events.Data))
			have := series(f.set, f.set.Clock())
			for _, line := range bytes.Split(bytes.TrimSpace(want.Data), []byte("\n")) {
				id, value, _ := strings.Cut(string(line), "} ")
				if !strings.Contains(id, "{") {
					id, value, _ = strings.Cut(string(line), " ")
				}
				if name := metricOf.FindStringSubmatch(id)[2]; !slices.Contains(metricNames(func(*metric.Def) bool { return true }), name) {
					continue // skip metrics of a KPI module that was deleted from the repository
				}
				number, err := strconv.ParseFloat(value, 64)
				require.NoError(t, err, "%s", line)
				require.InDelta(t, number, total(have, id), 1e-9, "%s", line)
			}
			compare(t, reference.Compute(events.Data, optionsOf(cfg)), have)
		})
	}
}

// total sums the series that match id, which is a metric name with optional label filters. The
// closing brace is left out, as in `bot_messages_total{sender="user"`.
func total(series map[string]float64, id string) (sum float64) {
	name, labels, _ := strings.Cut(id, "{")
	for full, v := range series {
		seriesName, rest, _ := strings.Cut(full, "{")
		has := seriesName == name
		for _, label := range strings.Split(labels, ",") {
			has = has && strings.Contains(rest, label)
		}
		if has {
			sum += v
		}
	}
	return sum
}

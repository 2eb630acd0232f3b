package rules

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// An SLO's error budget must stay defined across periods without traffic. The test emulates Sloth,
// the SLO rule generator, which divides the error query by the total query and averages the ratio
// over the SLO period.
func TestSLOErrorRatiosSurviveQuietPeriods(t *testing.T) {
	b, err := os.ReadFile(deploy + "/prometheus/slo.yaml")
	require.NoError(t, err)
	var file struct {
		SLOs []struct {
			Name string `yaml:"name"`
			SLI  struct {
				Events struct {
					Errors string `yaml:"error_query"`
					Total  string `yaml:"total_query"`
				} `yaml:"events"`
			} `yaml:"sli"`
		} `yaml:"slos"`
	}
	require.NoError(t, yaml.Unmarshal(b, &file))
	require.Len(t, file.SLOs, 3)
	// These counters model 10%, 90% and 100% of the traffic. Each has 20 minutes without traffic.
	const tenth, rest, all = " 0+1x120 120x20 120+1x600", " 0+9x120 1080x20 1080+9x600", " 0+10x120 1200x20 1200+10x600"
	for _, bound := range []string{`"`, `.0"`} { // Prometheus 2 stores le="10", and Prometheus 3 stores le="10.0"
		var past promtest.History
		for _, series := range []string{
			`bot_response_seconds_count{sender="bot"}` + all, `bot_response_seconds_bucket{sender="bot",le="10` + bound + `}` + rest,
			`bot_chats_outcome_total{outcome="abandoned"}` + tenth, `bot_chats_outcome_total{outcome="contained"}` + rest,
			`bot_handover_wait_seconds_count` + rest, `bot_handover_wait_seconds_bucket{le="300` + bound + `}` + rest, `bot_handover_unanswered_total` + tenth,
		} {
			past.Load(t, time.Minute, series)
		}
		for _, o := range file.SLOs {
			ratio := strings.ReplaceAll(fmt.Sprintf("(%s) / (%s)", o.SLI.Events.Errors, o.SLI.Events.Total), "{{.window}}", "5m")
			errors := past.At(t, "avg_over_time(("+ratio+")[1d:1m])", time.Unix(0, 0).Add(12*time.Hour))
			require.Len(t, errors, 1, o.Name)
			require.InDelta(t, 0.1, errors[0].F, 0.005, o.Name)
		}
	}
}

package dashboards

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A release gets exactly one marker wherever it falls within a step, including the step in progress.
func TestEveryReleaseIsMarkedOnce(t *testing.T) {
	const minutes = 50
	expr, err := customModule().releases(promql.Dashboard()).PromQL()
	require.NoError(t, err)
	for _, step := range []time.Duration{time.Minute, 15 * time.Minute, 6 * time.Hour} {
		v := View{Range: minutes * time.Minute, Step: step, End: time.Unix(60*minutes, 0)}
		first, last := v.Points()
		for at := 2; at <= minutes; at++ { // the counter first appears as 0, one scrape before the release is counted
			var h promtest.History
			h.Load(t, time.Minute, fmt.Sprintf(`%s{bot="shop",%s="release"} _x%d 0 1x%d`, collectors.CustomEvents.Name, collectors.CustomKey.Name,
				at-1, minutes-at))
			markers := h.Over(t, v.Fill(expr), first, last, step)
			require.Len(t, markers, 1, "release in minute %d with steps of %s", at, step)
			require.Len(t, markers[0].Floats, 1, "release in minute %d with steps of %s", at, step)
			require.WithinDuration(t, time.Unix(60*int64(at), 0), time.UnixMilli(markers[0].Floats[0].T), step)
		}
	}
}

func TestReleaseIsMarkedOnEveryChannelOfItsBot(t *testing.T) {
	var h promtest.History
	for _, bot := range []string{"shop", "bank"} {
		h.Load(t, time.Minute, fmt.Sprintf(`%s{bot=%q,channel="web",%s="release"} 0x5 1x5`,
			collectors.CustomEvents.Name, bot, collectors.CustomKey.Name))
	}
	expr, err := customModule().releases(promql.Dashboard()).PromQL()
	require.NoError(t, err)
	expr = strings.NewReplacer("${bot:regex}", "shop", "${channel:regex}", "app").Replace(expr)

	markers := h.Over(t, View{Step: time.Minute}.Fill(expr), time.Unix(0, 0), time.Unix(600, 0), time.Minute)
	require.Len(t, markers, 1)
	require.Equal(t, "shop", markers[0].Metric.Get("bot"))
}

package dashboards

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func compareVariable(t *testing.T) dashboard.VariableModel {
	t.Helper()
	list := allDashboards(t)[0].Classic.Templating.List
	return list[slices.IndexFunc(list, func(v dashboard.VariableModel) bool { return v.Name == variableName(compareOffset) })]
}

// compareQuery returns the query for the options of "Compare with" in a time range of the given length.
func compareQuery(t *testing.T, length time.Duration) string {
	t.Helper()
	seconds := fmt.Sprint(int64(length.Seconds()))
	return strings.NewReplacer("query_result", "", "$__range_s", seconds, "$__range", seconds+"s").Replace(*compareVariable(t).Query.String)
}

func TestComparisonPeriodDoesNotOverlapTheRange(t *testing.T) {
	option := regexp.MustCompile(strings.Trim(*compareVariable(t).Regex, "/"))
	for length, days := range map[time.Duration]int{time.Minute: 7, day: 7, 7 * day: 7, 7*day + time.Hour: 7, 8 * day: 14, 30 * day: 35} {
		offsets := map[string]string{}
		for _, s := range (promtest.History{}).At(t, compareQuery(t, length), time.Unix(0, 0)) {
			m := option.FindStringSubmatch(s.Metric.String())
			require.NotNil(t, m, s.Metric)
			offsets[m[option.SubexpIndex("text")]] = m[option.SubexpIndex("value")]
		}
		weeks := fmt.Sprint(days/7, "w")
		assert.Equal(t, map[string]string{
			weeks + " earlier": weeks, "last week": "7d", "previous day": "1d", "previous period": "$__range",
		}, offsets)
		assert.Equal(t, weeks+" earlier", slices.Sorted(maps.Keys(offsets))[0], "Grafana falls back to the first option")
	}
}

func TestNoOfferedRangeEndsInTheFuture(t *testing.T) {
	for _, d := range allDashboards(t) {
		require.NotEmpty(t, d.Classic.Timepicker.QuickRanges, d.UID)
		for _, r := range d.Classic.Timepicker.QuickRanges {
			assert.Contains(t, []string{"now", "now-1d/d", "now-1w/w", "now-1M/M"}, r.To, r.Display)
		}
	}
}

func TestOnlyStatusPanelsIgnoreTheSelectedRange(t *testing.T) {
	var titles []string
	for _, p := range allDashboards(t)[0].Panels {
		if p.TimeFrom != nil {
			titles = append(titles, *p.Title)
		}
	}
	assert.Equal(t, []string{"Alert count", "Firing alerts", "Data freshness", "Bots and channels in the last hours"}, titles)
}

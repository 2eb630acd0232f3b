package dashboards

import (
	"fmt"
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

// offsetQuery returns the query of the hidden offset for a time range and a choice under "Compare with".
func offsetQuery(length time.Duration, value, text string) string {
	seconds := fmt.Sprint(int64(length.Seconds()))
	variables := strings.NewReplacer("query_result", "", "$__range_s", seconds, "$compare", value, "${compare:text}", text)
	return variables.Replace(*offsetVariable().Query.String)
}

// offsetFor returns the only option that Grafana finds in the result of offsetQuery.
func offsetFor(t *testing.T, length time.Duration, value, text string) *dashboard.VariableOption {
	t.Helper()
	result := promtest.History{}.At(t, offsetQuery(length, value, text), time.Unix(0, 0))
	require.Len(t, result, 1)
	pattern := regexp.MustCompile(strings.Trim(*offsetVariable().Regex, "/"))
	m := pattern.FindStringSubmatch(result[0].Metric.String())
	require.NotNil(t, m, result)
	return option(m[pattern.SubexpIndex("text")], m[pattern.SubexpIndex("value")])
}

func TestComparisonPeriodDoesNotOverlapTheRange(t *testing.T) {
	for length, weeks := range map[time.Duration]string{
		time.Minute: "1w", day: "1w", 7 * day: "1w", 7*day + time.Hour: "1w", 8 * day: "2w", 30 * day: "5w",
	} {
		assert.Equal(t, option(weeks+" earlier", weeks), offsetFor(t, length, autoCompare, "auto"))
	}
}

func TestComparisonPeriodOfALinkIsKept(t *testing.T) {
	for value, text := range map[string]string{"7d": "last week", "$__range": "previous period", "14d": "14d", "1w": "1w"} {
		assert.Equal(t, option(text, value), offsetFor(t, 30*day, value, text))
	}
	list := allDashboards(t)[0].Classic.Templating.List
	menu := list[slices.IndexFunc(list, func(v dashboard.VariableModel) bool { return v.Name == "compare" })]
	assert.Equal(t, dashboard.VariableTypeCustom, menu.Type, "a refresh resets a query variable")
	assert.Equal(t, "auto : 1w0d,last week : 7d,previous period : $__range", *menu.Query.String)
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
	assert.Equal(t, []string{"Firing alerts", "Alert count", "Data freshness", "Bots and channels in the last hours"}, titles)
}

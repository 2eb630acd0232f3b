package grafanatest

import (
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
)

// queryResult matches the query of a variable that takes its options from any PromQL expression.
var queryResult = regexp.MustCompile(`^query_result\((.+)\)$`)

// History evaluates instant queries.
type History interface {
	At(t testing.TB, expr string, at time.Time) prom.Vector
}

// TrailingWindow returns the window of a dashboard's trends, as Grafana derives it from the selected values of the variables.
// It returns 0 if the dashboard has no trends.
func TrailingWindow(t *testing.T, d dashboards.Dashboard, v dashboards.View, selected map[string]string, h History) time.Duration {
	t.Helper()
	values := map[string]string{}
	var query, pattern string
	for i := range d.Classic.Templating.List {
		switch variable := &d.Classic.Templating.List[i]; variable.Name {
		case "smoothing", "incident":
			values[variable.Name] = *variable.Current.Value.String
		case "trailing":
			query = *variable.Query.String
			pattern = strings.Trim(*variable.Regex, "/")
		}
	}
	if query == "" {
		return 0
	}
	maps.Copy(values, selected)
	expr := queryResult.FindStringSubmatch(query)
	require.NotNil(t, expr, query)
	// Grafana does not escape the value of a variable that allows only one value.
	filled := SelectValues(v, strings.ReplaceAll(expr[1], "$smoothing", "\x01"), values)
	result := h.At(t, strings.ReplaceAll(filled, "\x01", values["smoothing"]), v.End)
	require.Len(t, result, 1)
	found := regexp.MustCompile(pattern).FindStringSubmatch(result[0].Metric.String())
	require.NotNil(t, found, result)
	window, err := model.ParseDuration(found[1])
	require.NoError(t, err)
	return time.Duration(window)
}

package dashboards

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// View holds the values that Fill substitutes for Grafana's variables. Range is the length of the
// time range, and Step is the step of charts. Compare is how far back the comparison period lies,
// and defaults to a week.
type View struct{ Range, Step, Compare time.Duration }

var labelVariable = regexp.MustCompile(`\$[a-z_]+`)

// Fill expands the Grafana variables in a query. Variables that filter by a label are set to "All".
func (v View) Fill(expr string) string {
	seconds := func(d time.Duration) string { return fmt.Sprintf("%ds", int64(d/time.Second)) }
	compare := cmp.Or(v.Compare, 7*day)
	expr = strings.NewReplacer(
		"@ "+promql.Start+" offset "+string(compareOffset), "offset "+seconds(v.Range+compare), "@ "+promql.Start, "offset "+seconds(v.Range),
		string(userWindow), collectors.Window.Values[1], string(compareOffset), seconds(compare), "$__range", seconds(v.Range),
		"$__interval", seconds(v.Step),
	).Replace(expr)
	return labelVariable.ReplaceAllString(expr, ".*")
}

// Parse parses a PromQL expression as Prometheus does.
func Parse(expr string) (parser.Expr, error) {
	// Queries generated with the setting "anchored" need this Prometheus feature.
	return parser.NewParser(parser.Options{EnableExtendedRangeSelectors: true}).ParseExpr(expr)
}

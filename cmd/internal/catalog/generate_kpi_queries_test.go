package catalog

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// plainQuery returns a KPI's quotient for each bot over a day, without the checks that dashboards and reports add.
func plainQuery(t *testing.T, k collectors.KPI) string {
	t.Helper()
	by := k.GroupBy
	if k.Numerator.Series[0].Metric.PerPair() {
		by = append([]metric.Label{metric.Bot}, by...)
	}
	if k.Windowed() {
		k = k.Where(collectors.Window, "1d")
	}
	e := promql.Scope{}.Count(k.Numerator, "1d", "", by...)
	if len(k.Denominator.Series) > 0 {
		e = e.Div(promql.Scope{}.Count(k.Denominator, "1d", "", by...))
	}
	text, err := e.PromQL()
	require.NoError(t, err, k.Name)
	_, err = parser.NewParser(parser.Options{}).ParseExpr(text)
	require.NoError(t, err, k.Name)
	return text
}

func TestKPIQueryListIsCurrent(t *testing.T) {
	var kpis []collectors.KPI
	for _, m := range collectors.Catalog() {
		kpis = slices.Concat(kpis, m.KPIs, m.Headlines)
	}
	// No module lists these KPIs, because reports do not show them.
	kpis = append(kpis, collectors.NewUserRate, collectors.MessagesPerUserPerDay, collectors.ChatsWithoutRecontact,
		collectors.NegativeShare, collectors.Reviewable, collectors.RatedShare, collectors.SurveysShown, collectors.RejectedEvents,
		collectors.AverageEventDelay)
	// These KPIs exist only as columns of tables.
	escalated := collectors.All(collectors.ChatsOutcome).Is("outcome", session.Escalated)
	kpis = append(kpis,
		collectors.Ratio("Escalation rate", "", escalated, collectors.Containment.Denominator),
		collectors.Number("Input tokens", "", collectors.All(collectors.LLMInputTokens)),
		collectors.Number("Output tokens", "", collectors.All(collectors.LLMOutputTokens)))

	var queries []string
	for _, k := range kpis {
		queries = append(queries, fmt.Sprintf("# %s\n%s\n", k.Name, plainQuery(t, k)))
	}
	slices.Sort(queries)
	queries = slices.Compact(queries)
	golden.GeneratedSection(t, referenceDir+"kpis.md", "queries", "```promql\n"+strings.Join(queries, "\n")+"```\n")
}

package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// knownNames maps every metric that an expression may use to its labels. It includes the catalog,
// the exporter's own metrics and the recorded series. Keys of the form name{label} hold the values
// of enum labels.
func knownNames(t *testing.T) map[string][]string {
	t.Helper()
	known := map[string][]string{"up": {}, "ALERTS": {"alertname", "alertstate", "bot", "channel", "severity", "job", "module", "window", "baseline", "tool", "segment", "outcome"}}
	defs := append(slices.Concat(self.Defs(), []*metric.Def{collectors.IncidentCause, self.CauseSearches}, self.Embedded(), self.Receiver(), collectors.BaselineMetrics), self.ResidentMemory, self.MemoryLimit, self.CPU, self.StartTime)
	for _, m := range collectors.Catalog() {
		defs = append(defs, m.Defs...)
	}
	for _, d := range defs {
		for _, l := range d.Labels {
			for _, part := range []string{"", "_sum", "_count", "_bucket"} {
				known[d.Name+part+"{"+l.Name+"}"] = l.Values
			}
		}
		if d.Type == metric.TypeHistogram {
			known[d.Name+"_sum"], known[d.Name+"_count"] = d.LabelNames(), d.LabelNames()
			known[d.Name+"_bucket"] = append(d.LabelNames(), "le")
			continue
		}
		known[d.Name] = d.LabelNames()
	}
	records, _, err := Rules(Defaults())
	require.NoError(t, err)
	for _, r := range records {
		level, rest, _ := strings.Cut(r.Name, ":")
		require.NotContains(t, known, r.Name, "recorded twice")
		if seen, ok := strings.CutSuffix(rest, ":new"); ok { // a ":new" series has the same labels as its source metric
			known[r.Name] = known[seen]
			continue
		}
		known[r.Name] = strings.Split(level, "_")
	}
	return known
}

// targetLabels lists the labels that any series may have.
var targetLabels = []string{"cluster", "namespace", "job", "instance", "pod", "node", "partition", "__name__"}

// checkNames returns an error if an expression uses an unknown metric, label or enum value. Labels
// in grouping and matching clauses must belong to at least one of the expression's metrics.
func checkNames(expr string, known map[string][]string) error {
	parsed, err := parser.NewParser(parser.Options{}).ParseExpr(expr)
	if err != nil {
		return err
	}
	var metrics, listed []string
	labels := slices.Clone(targetLabels)
	parser.Inspect(parsed, func(n parser.Node, _ []parser.Node) error {
		switch n := n.(type) {
		case *parser.VectorSelector:
			if known[n.Name] == nil {
				metrics = append(metrics, n.Name)
			}
			labels = append(labels, known[n.Name]...)
			for _, m := range n.LabelMatchers {
				if !slices.Contains(known[n.Name], m.Name) && !slices.Contains(targetLabels, m.Name) {
					listed = append(listed, n.Name+"{"+m.Name+"}")
				} else if values := known[n.Name+"{"+m.Name+"}"]; len(values) > 0 && !slices.ContainsFunc(values, m.Matches) {
					listed = append(listed, n.Name+"{"+m.String()+"}")
				}
			}
		case *parser.AggregateExpr:
			listed = append(listed, n.Grouping...)
		case *parser.BinaryExpr:
			if n.VectorMatching != nil {
				listed = append(append(listed, n.VectorMatching.MatchingLabels...), n.VectorMatching.Include...)
			}
		}
		return nil
	})
	listed = slices.DeleteFunc(listed, func(l string) bool { return slices.Contains(labels, l) })
	if len(metrics)+len(listed) > 0 {
		return fmt.Errorf("no metric %q, no label %q", metrics, listed)
	}
	return nil
}

func TestExpressionsUseOnlyKnownMetricsAndLabels(t *testing.T) {
	known := knownNames(t)
	records, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	for _, r := range records {
		require.NoError(t, checkNames(r.Expr, known), r.Name)
	}
	for _, a := range alerts {
		require.NoError(t, checkNames(a.expr, known), a.Name)
	}
	require.NotEmpty(t, records)
}

func TestCheckNamesFindsUnknownMetricsAndLabels(t *testing.T) {
	known := map[string][]string{"a": {"x"}, "b_total": {"y"}, "b_total{y}": {"one", "two"}, "job:c:sum": {"job"}}
	for expr, want := range map[string]string{
		`sum by (x) (rate(a{x="y"}[5m] offset 1h)) / on (job) group_left (y) b_total > 1e3`: "",
		`a and ignoring (x) job:c:sum`: "",
		`sum(d)`:                       `no metric ["d"], no label []`,
		`a{x="1",z!~"2|3"}`:            `no metric [], no label ["a{z}"]`,
		`b_total{y=~"one|three"}`:      "",
		`b_total{y="on"}`:              `no metric [], no label ["b_total{y=\"on\"}"]`,
		`sum by (z) (a)`:               `no metric [], no label ["z"]`,
		`a / on (z) b_total`:           `no metric [], no label ["z"]`,
	} {
		t.Run(expr, func(t *testing.T) {
			err := checkNames(expr, known)
			if want == "" {
				require.NoError(t, err, expr)
			} else {
				require.EqualError(t, err, want, expr)
			}
		})
	}
}

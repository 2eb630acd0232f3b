package main

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var unusualNames = []string{
	`27" monitors`, "O'Neil", "the `help` command", `C:\new\"`, "a.*(b|c)+[d]^{2}?", "$bot & co, 50% #1", "104857", "015", "1e3",
}

// queriesOf returns the queries of a dashboard's panels, annotations and variables.
func queriesOf(d dashboards.Dashboard) (list []string) {
	for _, p := range d.Panels {
		for _, q := range p.Queries() {
			list = append(list, q.Expr)
		}
	}
	for _, a := range d.Classic.Annotations.List {
		list = append(list, *a.Expr)
	}
	for _, v := range d.Classic.Templating.List {
		if m := grafanatest.LabelValues.FindStringSubmatch(*v.Query.String); m != nil {
			list = append(list, m[1])
		}
	}
	return list
}

// matchersOf returns a query's regular expression matchers for a label.
func matchersOf(t *testing.T, expr, label string) (list []*labels.Matcher) {
	t.Helper()
	parsed, err := dashboards.Parse(expr)
	require.NoError(t, err, expr)
	for _, matchers := range parser.ExtractSelectors(parsed) {
		for _, m := range matchers {
			if m.Name == label && m.Type == labels.MatchRegexp {
				list = append(list, m)
			}
		}
	}
	return list
}

// Grafana has no variable format that is safe for both double quotes and backticks, so each variable has
// one of them that it cannot select. Such a name must break nothing while "All" is selected.
func TestEveryVariableSelectsUnusualNames(t *testing.T) {
	all, err := botTableDashboards()
	require.NoError(t, err)
	for _, d := range all {
		for _, v := range d.Classic.Templating.List {
			if v.Multi == nil {
				continue
			}
			require.Equal(t, new(".*"), v.AllValue, "%s: All of $%s must not put names into queries", d.UID, v.Name)
			unsupported := "`"
			if v.Name == promql.Job.Name || v.Name == promql.Instance.Name { // these come from Prometheus's configuration
				unsupported = `"`
			}
			checked := 0
			names := unusualNames
			if testing.Short() { // one name that contains all others
				names = []string{strings.ReplaceAll(strings.Join(names, " "), unsupported, "")}
			}
			for _, name := range names {
				if strings.Contains(name, unsupported) {
					continue
				}
				for _, expr := range queriesOf(d) {
					selected := grafanatest.SelectValues(view, expr, map[string]string{v.Name: name})
					if selected == view.Fill(expr) {
						continue
					}
					exact := slices.ContainsFunc(matchersOf(t, selected, v.Name), func(m *labels.Matcher) bool {
						return m.Matches(name) && !m.Matches("ab")
					})
					require.True(t, exact, "%s: %s does not select only %s", d.UID, selected, name)
					checked++
				}
			}
			assert.Positive(t, checked, "%s: no query uses $%s", d.UID, v.Name)
		}
	}
}

var linkVariable = regexp.MustCompile(`var-\w+=([^&]*)`)

// Every query of a table returns one series, in which all labels have the same name.
func TestEveryKeyColumnShowsAndLinksUnusualNames(t *testing.T) {
	all, err := botTableDashboards()
	require.NoError(t, err)
	cells, links := 0, 0
	for _, d := range all {
		for i := range d.Panels {
			p := &d.Panels[i]
			if p.Type != "table" || strings.Contains(*p.Title, "heatmap") { // the heatmap has only weekdays and hours
				continue
			}
			for _, name := range unusualNames {
				s := grafanatest.Renderer{T: t, Board: d}
				table := s.TableOf(p, func(expr string) prom.Vector { return seriesNamed(t, expr, name) })
				require.Len(t, table.Rows, 1, "%s: %s", d.UID, *p.Title)
				for _, column := range table.Columns {
					style := grafanatest.StyleOf(p, "", column)
					if table.Rows[0][column] == name && !style.Hidden && column != "Runbook" {
						require.Equal(t, name, style.Format(name), "%s: %s: %s", d.UID, *p.Title, column)
						cells++
					}
					for _, link := range style.Links {
						for _, m := range linkVariable.FindAllStringSubmatch(s.ResolveLink(p, link, column, table.Rows[0]), -1) {
							selected, err := url.QueryUnescape(m[1])
							require.NoError(t, err)
							require.Equal(t, name, selected, "%s: %s: link of %s", d.UID, *p.Title, column)
							links++
						}
					}
				}
			}
		}
	}
	assert.Greater(t, min(cells, links), 50*len(unusualNames))
}

// seriesNamed returns a series with the labels by which a query groups its result.
func seriesNamed(t *testing.T, expr, name string) prom.Vector {
	t.Helper()
	parsed, err := dashboards.Parse(view.Fill(expr))
	require.NoError(t, err)
	var outermost *parser.AggregateExpr
	parser.Inspect(parsed, func(n parser.Node, _ []parser.Node) error {
		if a, ok := n.(*parser.AggregateExpr); ok && outermost == nil {
			outermost = a
		}
		return nil
	})
	series := labels.NewBuilder(labels.EmptyLabels())
	for _, label := range outermost.Grouping {
		if label != model.BucketLabel {
			series.Set(label, name)
		}
	}
	return prom.Vector{{Metric: series.Labels(), F: 1}}
}

package rules

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Unlike Prometheus, vmalert and Thanos Ruler add their external labels to ALERTS and to recorded series. These series
// can therefore have a cluster label that the scraped series lack. A query that joins both kinds has to allow for that.

var cluster = metric.Label{Name: "cluster"}

func isCluster(l metric.Label) bool { return l.Name == cluster.Name }

func (b *builder) keepsCluster() bool { return slices.ContainsFunc(b.scope.Installation, isCluster) }

// asScraped removes an external cluster label from a query on the output of rules, so that it matches scraped series.
func (b *builder) asScraped(output promql.Expr) promql.Expr {
	if !b.keepsCluster() {
		return output
	}
	exporters := b.scope.Of(self.Ready).EachOver("last_over_time", day.window())
	external := output.Unless(exporters, cluster)
	unlabeled := external.Blank(cluster).And(exporters, b.perInstallation()...)
	return unlabeled.OrIgnoring(cluster, output)
}

// unlessScraped keeps the output of rules that has no match among the scraped series.
func (b *builder) unlessScraped(output promql.Expr, scraped promql.Selector, on ...metric.Label) promql.Expr {
	output = output.Unless(scraped.Each(), on...)
	if !b.keepsCluster() {
		return output
	}
	otherLabels := slices.DeleteFunc(slices.Clone(on), isCluster)
	return output.Unless(scraped.Is(cluster, "").Each(), otherLabels...)
}

// scrapedCluster is a template expression for an alert's cluster. It is empty if no exporter has that label.
var scrapedCluster = fmt.Sprintf("(or (and (query (printf `%s{cluster=%%q}` $labels.cluster)) $labels.cluster) ``)", self.Ready.Name)

package rules

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// checkReplicaLabels replaces each entry of replica_labels by the label names that it contains, and drops entries that PromQL cannot parse.
func (c *Config) checkReplicaLabels(w *Warnings) {
	if len(c.Replicas) == 0 {
		return
	}
	var labels []string
	for i, entry := range c.Replicas {
		setting := fmt.Sprintf("rules.replica_labels[%d]", i)
		names := labelNames(entry)
		switch {
		case len(names) == 0:
			w.Add(setting, entry, "it is ignored because it is not a label name; use a name such as node")
		case len(names) > 1:
			w.Add(setting, entry, "it is read as several labels; give each label its own list entry")
		}
		if slices.ContainsFunc(names, separatesKPIs) {
			w.Add(setting, entry, "series that differ in this label are merged as replicas, so results lose the label and may be too low; "+
				"list only target labels that differ between replicas, such as node")
		}
		labels = append(labels, names...)
	}
	if len(labels) == 0 {
		labels = []string{promql.Instance.Name} // an empty list would add up the replicas instead of merging them
	}
	c.Replicas = labels
}

// separatesKPIs reports whether a label distinguishes series that hold different data, such as bot
// or partition. Using it as a replica label would wrongly merge those series.
func separatesKPIs(label string) bool {
	names := []string{promql.Job.Name, promql.LE.Name, promql.Partition.Name}
	for _, module := range catalog() {
		for _, def := range module.Defs {
			names = append(names, def.LabelNames()...)
		}
	}
	return slices.Contains(names, label)
}

// labelNames returns the names in a PromQL label list, or nil if the list is invalid. Names that need quotes are returned with quotes.
func labelNames(list string) []string {
	expr, err := parser.NewParser(parser.Options{}).ParseExpr("max without (" + list + ") (up)")
	aggregation, ok := expr.(*parser.AggregateExpr)
	if err != nil || !ok {
		return nil
	}
	names := slices.Clone(aggregation.Grouping)
	for i, name := range names {
		if !model.LegacyValidation.IsValidLabelName(name) {
			names[i] = strconv.Quote(name)
		}
	}
	return names
}

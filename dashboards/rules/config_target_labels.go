package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// scope returns the scope of all queries.
func (c Config) scope() promql.Scope {
	scope := promql.Scope{Replicas: c.ReplicaLabels(), Installation: c.InstallationLabels(), Anchored: c.Anchored}
	if s := strings.TrimSpace(c.Selector); s != "" {
		scope.Target = []string{s}
	}
	return scope
}

// InstallationLabels returns the target labels that alerts keep. The last one is always job.
func (c Config) InstallationLabels() []metric.Label { return append(c.labelsBesideJob(), promql.Job) }

func (c Config) labelsBesideJob() (list []metric.Label) {
	for i, name := range c.Installation {
		isRepeated := slices.Contains(c.Installation[:i], name)
		if name != promql.Job.Name && !isRepeated && !slices.Contains(c.ReplicaLabels(), name) {
			list = append(list, metric.Label{Name: name})
		}
	}
	return list
}

// validateInstallation rejects the labels that cannot identify an installation.
func (c Config) validateInstallation() error {
	ofRules := append(alertSeries.LabelNames(), collectors.BaselineKPI.Name, BudgetName.Name, "module", "override", "state", "value")
	for i, name := range c.Installation {
		isTaken := name != promql.Job.Name && separatesKPIs(name) || slices.Contains(ofRules, name)
		isValid := model.LegacyValidation.IsValidLabelName(name) && name != model.MetricNameLabel
		if isTaken || !isValid {
			return fmt.Errorf("installation_labels[%d] is %q; expected a target label that the metrics and alerts do not use, such as env", i, name)
		}
	}
	return nil
}

// installationText returns a template that names an alert's installation. Otherwise, the notifications from staging
// and production would have the same text.
func (c Config) installationText() (text string) {
	for _, l := range c.labelsBesideJob() {
		title := strings.ToUpper(l.Name[:1]) + l.Name[1:]
		text += fmt.Sprintf(`{{ with $labels.%s }} %s: {{ . }}.{{ end }}`, l.Name, title)
	}
	return text
}

// ReplicaLabels returns the target labels in which replicas differ, or nil if all exporters are
// summed.
func (c Config) ReplicaLabels() []string {
	if len(c.Replicas) == 0 {
		return nil
	}
	labels := []string{"instance", "pod"}
	for _, l := range c.Replicas {
		if !slices.Contains(labels, l) {
			labels = append(labels, l)
		}
	}
	return labels
}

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

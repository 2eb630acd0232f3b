package catalog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Metrics returns the manual's list of all metrics. Unlike [Write], it gives each metric its own
// heading, followed by the metric's label values and buckets.
func Metrics() string { return metricSections(allModules()) }

// manyLabels is the length from which a list of labels appears only once in each module.
const manyLabels = 4

func metricSections(modules []*collectors.Module) string {
	var b strings.Builder
	for _, m := range modules {
		fmt.Fprintf(&b, "## %s\n\n", m.Title)
		firstWith := map[string]string{} // metric names by their list of labels
		for _, d := range m.Defs {
			help := strings.ReplaceAll(d.Help, metric.Other, "`"+metric.Other+"`") // Markdown would render it in bold
			fmt.Fprintf(&b, "### `%s`\n\n%s\n\n* Type: %s\n", d.Name, help, d.Type)
			labels := describeLabels(d.Labels)
			if first := firstWith[labels]; first != "" && len(d.Labels) >= manyLabels {
				fmt.Fprintf(&b, "* Labels: same as [`%s`](#%[1]s)\n", first)
			} else if labels != "" {
				fmt.Fprintf(&b, "* Labels: %s\n", labels)
				firstWith[labels] = d.Name
			}
			if len(d.Buckets) > 0 {
				fmt.Fprintf(&b, "* Buckets: %s\n", formatBuckets(d.Buckets))
			}
			b.WriteString("\n")
		}
	}
	return b.String()
}

// describeLabels lists labels with their values. It omits their limits, which the configuration reference states.
func describeLabels(labels []metric.Label) string {
	list := make([]string, len(labels))
	for i, l := range labels {
		list[i] = "`" + l.Name + "`"
		if values := describeValues(l); values != "" && l.Limit == 0 {
			list[i] += " (" + values + ")"
		}
	}
	return strings.Join(list, ", ")
}

// KPIKeys returns a Markdown table of the KPIs whose key in CSV and JSON output differs from their
// display name.
func KPIKeys() string {
	var rows []string
	for _, m := range collectors.Catalog() {
		kpis := slices.Concat(m.KPIs, m.Headlines)
		for i := range kpis {
			k := &kpis[i]
			if row := fmt.Sprintf("| `%s` | %s |\n", k.Key(), k.Name); k.Key() != k.Name && !slices.Contains(rows, row) {
				rows = append(rows, row)
			}
		}
	}
	return "| Key | Display name |\n| --- | --- |\n" + strings.Join(rows, "")
}

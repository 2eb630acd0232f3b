// Package catalog renders the metric reference in Markdown, for the command line and for the
// manual. It is generated from the metric definitions, so that the reference cannot differ from
// what the exporter exposes.
package catalog

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// Write writes the full reference. It lists the KPI metrics by module, then the process and
// receiver metrics, and finally each distinct list of label values and bucket bounds.
func Write(w io.Writer) error {
	_, err := io.WriteString(w, render(allModules()))
	return err
}

// allModules returns the KPI modules, followed by the baselines and the metrics of the process, the embedded server and the receiver.
func allModules() []*collectors.Module {
	return append(collectors.Catalog(), &collectors.Module{Name: "baselines", Title: "Baselines", Defs: collectors.BaselineMetrics},
		&collectors.Module{Name: "process", Title: "Exporter process", Defs: append(self.Defs(), collectors.IncidentCause, self.CauseSearches)},
		&collectors.Module{Name: "embedded", Title: "Embedded NATS server", Defs: self.Embedded()},
		&collectors.Module{Name: "receiver", Title: "Receiver", Defs: self.Receiver()})
}

func render(modules []*collectors.Module) string {
	var b strings.Builder
	values := nameGroups{names: map[string][]string{}}
	buckets := nameGroups{names: map[string][]string{}}
	ambiguous := ambiguousLabels(modules)
	for _, m := range modules {
		fmt.Fprintf(&b, "## %s\n\n", m.Name)
		for _, d := range m.Defs {
			var names []string
			for _, l := range d.Labels {
				names = append(names, l.Name)
				name := "`" + l.Name + "`"
				if ambiguous[l.Name] {
					name += " of `" + d.Name + "`"
				}
				values.add(describeValues(l), name)
			}
			buckets.add(formatBuckets(d.Buckets), "`"+d.Name+"`")
			name := d.Name
			kind := ""
			if len(names) > 0 {
				name += "{" + strings.Join(names, ",") + "}"
			}
			if d.Type != metric.TypeCounter {
				kind = ", " + d.Type.String()
			}
			fmt.Fprintf(&b, "* `%s`%s: %s\n", name, kind, d.Help)
		}
		b.WriteString("\n")
	}
	b.WriteString("## Label values\n\n" + values.String())
	b.WriteString("\n## Buckets\n\n" + buckets.String())
	return b.String()
}

// ambiguousLabels returns the names of the labels whose values differ between metrics.
func ambiguousLabels(modules []*collectors.Module) map[string]bool {
	found := map[string]string{}
	ambiguous := map[string]bool{}
	for i := range modules {
		for _, d := range modules[i].Defs {
			for _, l := range d.Labels {
				text, ok := found[l.Name]
				if ok && text != describeValues(l) {
					ambiguous[l.Name] = true
				}
				found[l.Name] = describeValues(l)
			}
		}
	}
	return ambiguous
}

// describeValues describes the values that a label can have. It returns "" if they are
// unrestricted.
func describeValues(l metric.Label) string {
	const maxListedNumbers = 4
	switch {
	case l.Limit > 0:
		return fmt.Sprintf("up to %d values by default", l.Limit)
	case len(l.Values) > maxListedNumbers && l.Values[0] < "2": // Numeric values, such as hours, are shown as a range.
		return fmt.Sprintf("`%s` to `%s`", l.Values[0], l.Values[len(l.Values)-1])
	case len(l.Values) > 0:
		return "`" + strings.Join(l.Values, "` `") + "`"
	}
	return ""
}

func formatBuckets(list []float64) string {
	var out []string
	for _, v := range list {
		out = append(out, strconv.FormatFloat(v, 'g', -1, 64))
	}
	return strings.Join(out, " ")
}

// nameGroups collects label or metric names that have the same description, so that each
// description is printed only once. Descriptions keep the order in which they were first added.
type nameGroups struct {
	texts []string
	names map[string][]string
}

func (g *nameGroups) add(text, name string) {
	if text == "" || slices.Contains(g.names[text], name) {
		return
	}
	if g.names[text] == nil {
		g.texts = append(g.texts, text)
	}
	g.names[text] = append(g.names[text], name)
}

func (g *nameGroups) String() string {
	var b strings.Builder
	for _, text := range g.texts {
		fmt.Fprintf(&b, "* %s: %s\n", strings.Join(g.names[text], ", "), text)
	}
	return b.String()
}

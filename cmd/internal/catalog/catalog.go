// Package catalog describes all metrics in Markdown.
package catalog

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// Write writes all metrics in Markdown: the KPIs by module, then those of the process and of the receiver. Values of labels and bounds
// of buckets follow, each list once.
func Write(w io.Writer) error {
	modules := append(collectors.Catalogue(), &collectors.Module{Name: "process", Defs: self.Defs()},
		&collectors.Module{Name: "receiver", Defs: self.Receiver()})
	_, err := io.WriteString(w, of(modules, true))
	return err
}

// WriteKPIs writes the part for people who write queries: the KPIs, without the bounds of buckets, without limits, which are
// settings, and without the values of fields of events, which have a page.
func WriteKPIs(w io.Writer) error {
	_, err := io.WriteString(w, of(collectors.Catalogue(), false))
	return err
}

func of(modules []*collectors.Module, limits bool) string {
	var b strings.Builder
	values, buckets := lists{names: map[string][]string{}}, lists{names: map[string][]string{}}
	various := various(modules)
	for _, m := range modules {
		fmt.Fprintf(&b, "## %s\n\n", m.Name)
		for _, d := range m.Defs {
			var names []string
			for _, l := range d.Labels {
				names = append(names, l.Name)
				name := "`" + l.Name + "`"
				if various[l.Name] {
					name += " of `" + d.Name + "`"
				}
				if limits || l.Limit == 0 && !ofField(l) {
					values.add(allowed(l), name)
				}
			}
			buckets.add(numbers(d.Buckets), "`"+d.Name+"`")
			name, kind := d.Name, ""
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
	b.WriteString("## Values of labels\n\n" + values.String())
	if limits {
		b.WriteString("\n## Buckets\n\n" + buckets.String())
	}
	return b.String()
}

// ofField reports whether the page on the fields of events has the values.
func ofField(l metric.Label) bool {
	return slices.ContainsFunc(event.Fields(), func(f event.Field) bool { return f.Name == l.Name && slices.Equal(f.Values, l.Values) })
}

// various finds the labels that have other values on other metrics.
func various(modules []*collectors.Module) map[string]bool {
	found, various := map[string]string{}, map[string]bool{}
	for i := range modules {
		for _, d := range modules[i].Defs {
			for _, l := range d.Labels {
				text, ok := found[l.Name]
				various[l.Name] = various[l.Name] || ok && text != allowed(l)
				found[l.Name] = allowed(l)
			}
		}
	}
	return various
}

// allowed says which values a label can have; nothing where any.
func allowed(l metric.Label) string {
	switch {
	case l.Limit > 0:
		return fmt.Sprintf("the first %d", l.Limit)
	case len(l.Values) > 4 && l.Values[0] < "2": // numbers in a row
		return fmt.Sprintf("`%s` to `%s`", l.Values[0], l.Values[len(l.Values)-1])
	case len(l.Values) > 0:
		return "`" + strings.Join(l.Values, "` `") + "`"
	}
	return ""
}

func numbers(list []float64) string {
	var out []string
	for _, v := range list {
		out = append(out, strconv.FormatFloat(v, 'g', -1, 64))
	}
	return strings.Join(out, " ")
}

// lists are names by what they have in common, in the order in which that came.
type lists struct {
	texts []string
	names map[string][]string
}

func (l *lists) add(text, name string) {
	if text == "" || slices.Contains(l.names[text], name) {
		return
	}
	if l.names[text] == nil {
		l.texts = append(l.texts, text)
	}
	l.names[text] = append(l.names[text], name)
}

func (l *lists) String() string {
	var b strings.Builder
	for _, text := range l.texts {
		fmt.Fprintf(&b, "* %s: %s\n", strings.Join(l.names[text], ", "), text)
	}
	return b.String()
}

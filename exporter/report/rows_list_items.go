package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// item is one entry of a KPI that is a list, such as one topic in "Chats by topic". It is
// identified by its values for the labels in KPI.GroupBy.
type item struct {
	values  string
	groups  []string // the bots or channels in which the item occurs, encoded by joinLabels
	total   float64
	current bool // the item has a value in the current period
}

// items returns the entries of a KPI that is a list, omitting entries without data. Free-form
// entries, such as topics, are sorted with the largest total first, and are omitted if they are counts
// whose total for the period is zero. Entries from a fixed set of values keep the order in which the
// labels declare them.
func (b *builder) items(kpi int) []item {
	k := &b.query.KPIs[kpi]
	by := len(b.query.By)
	all := map[string]*item{}
	for _, group := range b.result.Values.groups(kpi) {
		numbers := b.result.Values[kpi][group]
		numbers = numbers[:min(len(numbers), 2*len(b.spans))] // without the chart
		if !slices.ContainsFunc(numbers, isKnown) {
			continue
		}
		labels := splitLabels(group, by+len(k.GroupBy))
		values := joinLabels(labels[by:])
		if all[values] == nil {
			all[values] = &item{values: values}
		}
		i := all[values]
		i.groups = append(i.groups, joinLabels(labels[:by]))
		for span, v := range numbers {
			if span >= len(b.spans) && isKnown(v) {
				i.total += v
				i.current = true
			}
		}
	}
	var list []item
	for _, i := range all {
		hasRatio := i.current && k.Denominator.Series != nil
		if i.total > 0 || !k.FreeForm() || hasRatio {
			list = append(list, *i)
		}
	}
	slices.SortFunc(list, func(x, y item) int {
		if !k.FreeForm() {
			return compareInLabelOrder(k.GroupBy, x.values, y.values)
		}
		return cmp.Or(cmp.Compare(y.total, x.total), strings.Compare(x.values, y.values))
	})
	return list
}

// compareInLabelOrder compares two items by the order in which the labels declare their values.
func compareInLabelOrder(labels []metric.Label, a, b string) int {
	x := splitLabels(a, len(labels))
	y := splitLabels(b, len(labels))
	for i := range labels {
		if order := slices.Index(labels[i].Values, x[i]) - slices.Index(labels[i].Values, y[i]); order != 0 {
			return order
		}
	}
	return strings.Compare(a, b)
}

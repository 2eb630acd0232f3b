package report

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// droppedNamesWarnings names the labels that have exceeded a cardinality limit in the period.
func (p *plan) droppedNamesWarnings() []string {
	labels := p.main.overflowedLabels(len(p.main.spans)) // The spans of the previous period come first.
	if p.tables.result != nil {
		labels = append(labels, p.tables.overflowedLabels(0)...)
	}
	if labels == nil {
		return nil
	}
	slices.Sort(labels)
	return []string{fmt.Sprintf("Some %s names were dropped, because there were too many. They are counted under \"(all others)\", so a "+
		"frequent name can be missing from its list. Send fewer names, or raise the limits.* settings.",
		joinWords(slices.Compact(labels), "and"))}
}

// overflowedLabels returns the labels for which something was counted under metric.Other in the period that begins with
// the given span of the query.
func (b *builder) overflowedLabels(firstSpan int) (labels []string) {
	by := len(b.query.By)
	for kpi, groups := range b.result.Values {
		k := &b.query.KPIs[kpi]
		if !k.FreeForm() {
			continue
		}
		for group := range groups {
			isCounted := false
			for span := range b.spans {
				isCounted = isCounted || b.result.Values.at(cell{kpi, firstSpan + span, group}) > 0
			}
			for i, value := range splitLabels(group, by+len(k.GroupBy))[by:] {
				if isCounted && value == metric.Other {
					labels = append(labels, k.GroupBy[i].Name)
				}
			}
		}
	}
	return labels
}

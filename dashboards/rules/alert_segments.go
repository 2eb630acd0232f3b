package rules

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// segmentOutcome is the label that tells a segment's two rates apart.
var segmentOutcome = collectors.SegmentChats.Label("outcome")

// segmentUnhealthy adds the rule for BotSegmentUnhealthy, which covers both rates.
func (sel selection) segmentUnhealthy(Unusual) {
	const (
		rate = `the {{ if eq $labels.outcome "abandoned" }}abandonment{{ else }}escalation{{ end }} rate`
		verb = `{{ if eq $labels.outcome "abandoned" }}were abandoned{{ else }}had a handover{{ end }}`
	)
	incident := incidentAlert{
		baseline: collectors.SegmentBaseline, prefix: "Segment {{ $labels.segment }} of " + botChannelText + ": ",
		problem: rate + " is higher than usual", sample: "engaged chats " + verb,
	}
	a := incident.rule(sel, Alert{
		Meaning:   "One segment (a customer, plan or region) has far more handovers or abandoned chats than usual.",
		Dashboard: slices.Concat(perBot, []metric.Label{collectors.Segment}),
	})
	a.Threshold = strings.Replace(a.Threshold, rate, "a segment's escalation or abandonment rate", 1)
	sel.addAlert(a)
}

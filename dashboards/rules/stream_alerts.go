package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
)

// streamAlerts returns the alerts on rejected events, lost events and label overflow.
func streamAlerts() []alertSpec {
	rejected := collectors.RejectedEvents
	return []alertSpec{
		alert("BotEventsAllRejected", Count{
			Common: Common{Severity: critical, For: 10 * minute}, Window: 10 * minute, Above: 20,
		}, func(sel selection, s Count) {
			sel.recordLimit(rejected, 0, 0, 0)
			sel.addAlert(Alert{
				KeepFiring: sel.cfg.KeepFiring,
				Expr: sel.count(rejected.Numerator, s.Window, 0).Where(">", s.Above).
					Unless(sel.count(collectors.All(collectors.Events), s.Window, 0).Where(">", 0)),
				Summary: "{{ $labels.job }} rejected all {{ $value | printf \"%.0f\" }} messages: events arrive, but none is counted.",
				Description: "In the last {window:words}, {{ $labels.job }} rejected {{ $value | printf \"%.0f\" }} messages and applied none. The " +
					"limit is {above}.",
				Meaning:   "Every message on the stream is rejected.",
				Threshold: "more than {above} rejected and none applied in {window}",
			})
		}),
		alert("BotEventsRejectedHigh", Share{
			Common: Common{Severity: warning, For: 5 * minute}, Windows: []Duration{30 * minute}, Above: 0.1, MinCount: 10,
		}, shareAlert{
			kpi: rejected, minCountOf: rejected.Numerator, per: collectors.Events.Labels[:1], // group by event kind
			subject: "{{ with index $labels \"kind\" }}kind {{ . }}{{ else }}no known kind{{ end }} in {{ $labels.job }}",
			rate:    "Share of rejected events", parts: "cannot be counted", wholes: "events",
			summary: "a producer sends them in a wrong form", meaning: "Part of the events of one kind are rejected.",
		}.high),
		alert("BotEventsLost", Loss{
			Common: Common{Severity: critical}, Window: hour, Above: 0, Many: 100,
		}, func(sel selection, s Loss) {
			lost := sel.count(collectors.All(collectors.EventsLost), s.Window, 0)
			a := Alert{
				Expr:    lost.Where(">", max(s.Many, s.Above)),
				Summary: "{{ $labels.job }} lost {{ $value | printf \"%.0f\" }} messages: the stream dropped them before they were counted.",
				Description: "In the last {window:words}, the stream dropped {{ $value | printf \"%.0f\" }} messages before {{ $labels.job }} read " +
					"them. KPIs are too low by that number, for good.",
				Meaning:   "The stream dropped messages that the exporter had not read.",
				Threshold: "more than {many} in {window}",
			}
			sel.addAlert(a)
			s.Severity = lowerSeverity(s.Severity)
			a.Suffix, a.Settings = "few", s
			a.Expr = lost.Where(">", s.Above).Where("<=", s.Many)
			a.Threshold = "more than {above}"
			if s.Above < s.Many {
				sel.addAlert(a)
			}
		}),
		singleRule("BotLabelOverflow", Count{
			Common: Common{Severity: info}, Window: day, Above: 0,
		}, countAbove(collectors.All(collectors.LabelOverflow), collectors.LabelOverflow.Labels...), Alert{
			Suffix: "label",
			Summary: "{{ $value | printf \"%.0f\" }} increments of {{ $labels.metric }} went to __other__: label {{ $labels.label }} has reached " +
				"its limit.",
			Description: "In the last {window:words}, {{ $value | printf \"%.0f\" }} increments of {{ $labels.metric }} had a new value of the " +
				"label {{ $labels.label }}, beyond its limit. Totals are exact; the breakdown lacks the newest values.",
			Meaning:   "A label has reached its limit, so new values are counted together.",
			Threshold: "more than {above} increments beyond the limit of a label in {window}",
		}).namedAs("BotSeriesNearLimit"),
	}
}

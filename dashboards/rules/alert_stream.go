package rules

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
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
				Summary: "Job {{ $labels.job }}: the exporter rejected all {{ $value | printf \"%.0f\" }} messages in the last " +
					"{window:words}, so no events are being counted.",
				Description: "Messages are arriving on the NATS stream, but none of them is a valid event. " +
					"The threshold is {above} rejected messages.",
				Meaning:   "The exporter rejects every message on the NATS stream, so no events are counted.",
				Threshold: "the exporter rejected more than {above} messages in the last {window} and counted no events",
			})
		}),
		alert("BotEventsRejectedHigh", rejectionDefaults(), shareAlert{
			kpi: rejected, minOfParts: true, per: []metric.Label{eventKind}, orElse: rejectedWithoutKind, refine: addRareRejections,
			prefix: "Job {{ $labels.job }}, {{ with index $labels \"kind\" }}event type {{ . }}{{ else }}unknown event type{{ end }}: ",
			rate:   "rejection rate", wholes: "events of this type", counted: "rejected events",
			parts: "were rejected as invalid and are missing from the KPIs",
			meaning: "The exporter rejects a high percentage of the events of one type, because they are invalid. Malformed messages, " +
				"dead letters and events of unknown type count as one type, if they are more than 0.1% of all events.",
		}.high),
		alert("BotEventsLost", Loss{
			Common: Common{Severity: critical}, Window: hour, Above: 0, Many: 100,
		}, func(sel selection, s Loss) {
			lost := sel.count(collectors.All(collectors.EventsLost), s.Window, 0)
			a := Alert{
				Expr: lost.Where(">", max(s.Many, s.Above)),
				Summary: "Job {{ $labels.job }}: the NATS stream deleted messages before the exporter read them " +
					"({{ $value | printf \"%.0f\" }} in the last {window:words}).",
				Description: "The events in the deleted messages cannot be counted, so the KPIs for this " +
					"period will stay too low.",
				Meaning: "The NATS stream deleted messages before the exporter read them. Their events are permanently missing " +
					"from the KPIs.",
				Threshold: "the number of messages lost in the last {window} is above {many}",
			}
			sel.addAlert(a)
			s.Common = lowered(s.Common)
			a.Suffix = "few"
			a.Settings = s
			a.Expr = lost.Where(">", s.Above).Where("<=", s.Many)
			a.Threshold = "the number of messages lost in the last {window} is above {above}, but not above {many}"
			if s.Above < 1 { // The size of a possible loss is unknown, so it cannot be compared with a higher threshold.
				addPossibleLoss(sel, &a)
			}
			if s.Above < s.Many {
				sel.addAlert(a)
			}
		}),
		singleRule("BotLabelOverflow", Count{
			Common: Common{Severity: info}, Window: day, Above: 0,
		}, countAbove(collectors.All(collectors.LabelOverflow), collectors.LabelOverflow.Labels...), Alert{
			Suffix: "label",
			Summary: "Job {{ $labels.job }}: label {{ $labels.label }} of {{ $labels.metric }} has reached its cardinality " +
				"limit, so new values get no series of their own.",
			Description: "The number of updates to {{ $labels.metric }} that exceeded the limit " +
				"in the last {window:words} is {{ $value | printf \"%.0f\" }}. Totals are still exact, but breakdowns and alerts by " +
				"this label miss the newest values.",
			Meaning:   "A label has reached its cardinality limit, so new label values are counted together as `__other__`.",
			Threshold: "label values were replaced by `__other__` more than {above} times in the last {window}",
		}).namedAs("BotSeriesNearLimit"),
	}
}

// addPossibleLoss extends a rule of BotEventsLost to exporters that read only some subjects, and so cannot count lost messages.
func addPossibleLoss(sel selection, a *Alert) {
	setting := self.Advice.Label("setting")
	advice := sel.scope.Of(self.Advice).Is(setting, self.AdviceSubjectFilter).EachOver("last_over_time", scrapeGapTolerance.window())
	a.Expr = a.Expr.Or(advice.Max(sel.perInstallation(setting)...).Where(">", 0))
	a.Summary = "Job {{ $labels.job }}: the NATS stream deleted messages before the exporter read them " +
		"({{ if index $labels \"setting\" }}possibly only on other subjects{{ else }}{{ $value | printf \"%.0f\" }} " +
		"in the last {window:words}{{ end }})."
	a.Threshold += ". It also fires after a possible loss behind a subject filter"
}

var eventKind = collectors.Events.Label("kind")

// strayShare is the number of messages of unknown type that is tolerated for each valid event.
const strayShare = 0.001

func rejectionDefaults() Share {
	return Share{Common: Common{Severity: warning, For: 5 * minute}, Windows: []Duration{30 * minute}, Above: 0.1, MinCount: 10}
}

// rejectedWithoutKind returns the number of rejected messages whose event type is unknown. No valid event has that type, so
// their rejection rate is 100%. They are left out if they are only strays among the valid events.
func rejectedWithoutKind(sel selection, w Duration) promql.Expr {
	s, _ := sel.settings.(Share)
	tolerated := strayShare
	// A lower threshold must not make a warning less sensitive.
	if above := rejectionDefaults().Above; s.Above > above || s.Above < above && s.Severity == critical {
		tolerated = round(s.Above / max(1-s.Above, strayShare)) // The threshold is a share of all messages.
	}
	strays := promql.Number(tolerated).Mul(sel.count(collectors.All(collectors.Events), w, 0))
	return sel.count(collectors.RejectedEvents.Numerator, w, 0, eventKind).CompareOn(">", strays, sel.perInstallation()...)
}

// addRareRejections extends a rule to messages of unknown type that are too rare for its window, such as a renamed handover. It adds
// up only a few messages of each window that is below the minimum count, so that the alert does not outlast a burst.
func addRareRejections(sel selection, a *Alert, s Share) {
	const period, maxPerWindow = 12 * hour, 2
	defaults := rejectionDefaults()
	isLessSensitive := s.Above > defaults.Above || s.MinCount > defaults.MinCount
	if isLessSensitive || s.Severity == critical || !slices.Equal(s.Windows, defaults.Windows) {
		return
	}
	w := a.period.window()
	rejected := sel.scope.Of(collectors.EventsRejected).Is(eventKind, "").Increase(w).Sum(sel.perInstallation()...)
	total := rejected.Where("<", defaults.MinCount).Func("clamp_max", maxPerWindow).Over("sum_over_time", period.window(), w)
	strays := promql.Number(strayShare).Mul(sel.count(collectors.All(collectors.Events), period, 0))
	// Their rejection rate is 100%. In VictoriaMetrics, sgn would also give a result if the comparisons have none.
	a.Expr = a.Expr.Or(total.Where(">=", defaults.MinCount).Compare(">", strays).Func("clamp_max", 1))
	a.comment = "The last part finds rare messages of unknown type, and leaves out bursts."
	a.Threshold += ". Rare messages of unknown type are counted over " + period.String()
	// Without an event type, the texts cannot tell which period has fired.
	const ifKind = `{{ if index $labels "kind" }}`
	last := " the last " + a.period.words()
	a.Summary = strings.Replace(a.Summary, " in"+last, ifKind+" in"+last+"{{ end }}", 1)
	a.Description = strings.Replace(a.Description, "In"+last, ifKind+"In"+last+"{{ else }}Recently{{ end }}", 1)
}

// spanAlerts returns the alerts on the span stream, from which receivers derive chats. Their
// dashboard links have no job filter, because the dashboard lists only exporter jobs.
func spanAlerts() []alertSpec {
	return []alertSpec{
		// Every receiver measures the lag of the whole span stream, even if it is not the active reader.
		singleRule("BotReceiverLagging", Age{
			Common: Common{Severity: warning, For: 10 * minute}, Above: 2 * minute,
		}, func(sel selection, s Age) promql.Expr {
			return sel.last(self.SpanLag).Max(sel.perInstallation()...).Where(">", s.Above.seconds())
		}, Alert{
			Dashboard: []metric.Label{},
			Summary: "Job {{ $labels.job }}: the oldest unprocessed span is {{ $value | humanizeDuration }} old " +
				"(threshold {above:amount}), so chats from traces are counted late.",
			Description: "The receivers have stored spans in NATS, but the receiver that derives chats from them " +
				"is overloaded or stuck. If the span stream deletes these spans before they are processed, their chats are lost.",
			Meaning:   "The receivers have a backlog of spans, so the chats that are derived from traces are counted late.",
			Threshold: "the oldest span that no receiver has processed was stored more than {above} ago",
		}),
		singleRule("BotReceiverLostSpans", Count{
			Common: Common{Severity: warning}, Window: hour, Above: 0,
		}, func(sel selection, s Count) promql.Expr {
			return sel.increaseFromZero(self.LostSpans, s.Window).Sum(sel.perInstallation()...).Where(">", s.Above)
		}, Alert{
			Dashboard: []metric.Label{},
			Summary:   "Job {{ $labels.job }}: accepted spans were lost, so chats from traces are missing from the KPIs.",
			Description: "The receivers lost messages from the span stream (about {{ $value | printf \"%.0f\" }} " +
				"in the last {window:words}). Each message can hold several spans. The KPIs for this period will stay too low.",
			Meaning: "The span stream deleted spans before a receiver processed them, or the spans were unreadable. Their chats are " +
				"permanently missing from the KPIs.",
			Threshold: "a job's receivers lost more than {above} spans in the last {window}",
		}),
	}
}

// increaseFromZero returns each process's total increase of a counter that starts at 0 with the
// process. PromQL's increase misses whatever is counted before the first scrape, so the result is
// the counter's whole value if the process started within the window.
func (sel selection) increaseFromZero(d *metric.Def, w Duration) promql.Expr {
	perProcess := func(function string) promql.Expr {
		return sel.scope.Of(d).EachOver(function, w.window()).Without("sum", d.Labels...)
	}
	started := sel.scope.Of(self.StartTime).EachOver("last_over_time", w.window()).
		Compare(">", promql.Time().Sub(promql.Number(w.seconds())))
	return perProcess("last_over_time").Where(">", 0).And(started).Or(perProcess("increase"))
}

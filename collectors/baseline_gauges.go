package collectors

import "github.com/bot-exporter/bot-exporter/collectors/metric"

// Gauges for the alerting rules. Like the [BaselineCounters], they belong to no module.
var (
	Direction = metric.OneOf("direction", Up, Down)
	Worsened  = metric.OneOf("worsened", "once", "twice")

	BaselineDeviation = subjectGauge("bot_baseline_deviation",
		"How far a KPI is from its usual value, as a multiple of what chance and an ordinary bad day explain. It stays at 1 or more "+
			"for as long as an incident lasts, unless another KPI's incident explains it.", Direction)
	IncidentExplained = subjectGauge("bot_incident_explained_deviation",
		"Deviation of an open incident that another KPI's incident explains, such as an LLM outage. Otherwise 0.", Direction)
	IncidentWorsening = subjectGauge("bot_incident_worsening_deviation",
		"1 or more while an open incident is much worse than it was before, and otherwise 0. That can happen twice in an incident.", Worsened)
	IncidentStart = subjectGauge("bot_incident_start_timestamp_seconds",
		"Estimated Unix time at which the open incident began or became much worse, or 0 if there is none.", Direction)
	IncidentRecovery = subjectGauge("bot_incident_recovery_start_timestamp_seconds",
		"Unix time since which the KPI of an open incident has probably been usual again, or 0 if it has not.", Direction)
	IncidentObservations = subjectGauge("bot_incident_observations",
		"Number of observations, such as chats or ratings, since the open incident began.", Direction)
	IncidentObserved = subjectGauge("bot_incident_observed",
		"Sum of the observed values since the open incident began, such as the number of chats with a handover.", Direction)
	IncidentExpected = subjectGauge("bot_incident_expected",
		"Sum of the values that were usual for the observations since the open incident began.", Direction)

	BaselineLearning = subjectGauge("bot_baseline_learning",
		"1 if a KPI has too few observations to have a usual value, and otherwise 0. Tools, segments and evaluators have no series.")
	RecentRate = subjectGauge("bot_recent_rate",
		"A KPI's rate since its last significant change, over at most a week, without an incident that is over. For acceptances, it is "+
			"the share of the latest requests in office hours that were accepted. A period without observations does not change it.")
	ThresholdApplies = subjectGauge("bot_threshold_applies",
		"1 if a KPI's default threshold applies, and 0 if it does not, for example during an incident.")

	SilenceOnset = metric.OneOf("onset", AnyOnset, SuddenOnset, BusyOnset)
	Silence      = metric.Gauge("bot_silence_seconds", "Time since the latest user message.")
	SilenceUsual = metric.Gauge("bot_silence_usual_hourly_messages",
		"Number of user messages that the busiest hour since the latest message usually has at least. The onset 'sudden' "+
			"counts only the hours that had traffic earlier in the day, unlike a public holiday. The onset 'busy' also counts only "+
			"the first 10 minutes.", SilenceOnset)

	alertGauges = []*metric.Def{
		BaselineDeviation, BaselineLearning, IncidentStart, IncidentObservations, IncidentObserved, IncidentExpected, IncidentExplained,
		IncidentWorsening, IncidentRecovery, RecentRate, ThresholdApplies, Silence, SilenceUsual,
	}
)

// The likely cause of an incident. The search for causes exports it, so it is not part of a [Set].
var (
	Cause         = metric.Label{Name: "cause"}
	CauseKPI      = KPILabel(func(b *Baseline) bool { return b.FindsCause })
	IncidentCause = metric.Gauge("bot_incident_cause_info",
		"Always 1. The label cause describes the likely cause of an open incident in which a KPI got worse. Its wording can change. "+
			"The label is empty if no single cause stands out.",
		CauseKPI, Direction, Cause)
)

// Values of the labels direction and onset.
const (
	Up          = "up"
	Down        = "down"
	AnyOnset    = "any"
	SuddenOnset = "sudden"
	BusyOnset   = "busy"
)

// subjectGauge defines a gauge for each subject of a baseline.
func subjectGauge(name, help string, more ...metric.Label) *metric.Def {
	kpi := KPILabel(func(*Baseline) bool { return true })
	labels := []metric.Label{kpi, Tool.OrNone(), Segment.OrNone(), baselineOutcome, Evaluator.OrNone()}
	return metric.Gauge(name, help, append(labels, more...)...)
}

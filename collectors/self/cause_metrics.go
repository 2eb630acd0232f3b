package self

import "github.com/bot-exporter/bot-exporter/collectors/metric"

// Metrics of the search for the causes of incidents.
var (
	Cause         = metric.Label{Name: "cause"}
	CauseKPI      = metric.OneOf("kpi", "handover", "csat", "fallback", "abandonment", "negative_feedback")
	IncidentCause = metric.Gauge("bot_incident_cause_info",
		"Always 1. The label cause describes the likely cause of an open incident in which a KPI got worse. Its wording can change. "+
			"The label is empty if no single cause stands out.",
		CauseKPI, metric.OneOf("direction", "up", "down"), Cause)
	CauseSearches = metric.StreamCounter("bot_exporter_cause_searches_total",
		"Number of searches for the cause of an incident. A search that fails or reaches a limit affects neither counting nor alerts.",
		metric.OneOf("result", "success", "error", "time_limit", "event_limit", "memory_limit"))
)

// Causes returns the definitions of the metrics of the search for causes.
func Causes() []*metric.Def { return []*metric.Def{IncidentCause, CauseSearches} }

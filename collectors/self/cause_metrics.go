package self

import "github.com/bot-exporter/bot-exporter/collectors/metric"

// CauseSearches counts the searches for the causes of incidents.
var CauseSearches = metric.StreamCounter("bot_exporter_cause_searches_total",
	"Number of searches for the cause of an incident. A search that fails or reaches a limit affects neither counting nor alerts.",
	metric.OneOf("result", "success", "error", "time_limit", "event_limit", "memory_limit"))

// Package self defines the metrics that describe the exporter process itself. Unlike KPIs, they are
// not derived from the stream, so the exporter stores their values in Prometheus client library
// collectors and does not checkpoint them. Dashboards and rules refer to these definitions instead
// of spelling out metric names.
package self

import "github.com/bot-exporter/bot-exporter/collectors/metric"

// Metrics of the exporter process.
var (
	BuildInfo = gauge("bot_exporter_build_info",
		"Always 1. The labels show the exporter's version and build details.",
		metric.Label{Name: "version"}, metric.Label{Name: "revision"}, metric.Label{Name: "branch"},
		metric.Label{Name: "goversion"}, metric.Label{Name: "goos"}, metric.Label{Name: "goarch"}, metric.Label{Name: "tags"})
	Ready = gauge("bot_exporter_ready",
		"1 if the exporter has caught up with the stream and its KPI metrics are complete, otherwise 0.")
	Connected = gauge("bot_exporter_nats_connected",
		"1 if the exporter is connected to NATS, otherwise 0.")
	Lag = gauge("bot_exporter_lag_messages",
		"Number of messages in the stream that the exporter has not processed yet.")
	AppliedSequence = gauge("bot_exporter_applied_sequence",
		"Stream sequence number of the last processed message.")
	FirstEvent = gauge("bot_exporter_first_event_timestamp_seconds",
		"Unix time at which NATS stored the first message that the exporter processed. The KPI metrics cover the time since "+
			"then.")
	LastEvent = gauge("bot_exporter_last_event_timestamp_seconds",
		"Unix time at which NATS stored the last event that the exporter processed.")
	ReplayMessagesLeft = gauge("bot_exporter_replay_remaining_messages",
		"Number of messages that the exporter must still process before it exposes the KPI metrics.")
	ReplayRate = gauge("bot_exporter_replay_rate",
		"Number of messages processed per second while the exporter catches up with the stream.")
	ReplaySecondsLeft = gauge("bot_exporter_replay_left_seconds",
		"Estimated time until the exporter has caught up with the stream.")
	Mismatch = gauge("bot_exporter_stream_mismatch",
		"1 if the stream does not match the exporter's checkpoint (its saved state). The field label shows which property "+
			"differs.",
		metric.OneOf("field", "created", "last_sequence", "anchor", "subjects"))
	Epoch = gauge("bot_exporter_stream_epoch",
		"Number of times that the exporter continued after the stream was replaced or had lost its newest messages.")
	BrokerLost = metric.StreamCounter("bot_exporter_broker_lost_messages_total",
		"Number of messages that NATS lost after the exporter had counted them.")
	Redelivered = metric.StreamCounter("bot_exporter_redelivered_messages_total",
		"Number of messages that NATS delivered again. Each message is still counted only once.")
	Partitions = gauge("bot_exporter_partitions",
		"Number of partitions across which the events are split, or 0 if partitioning is not used.")
	Misplaced = metric.StreamCounter("bot_exporter_misplaced_events_total",
		"Number of events that this exporter counted although they belong to a different partition.")
	CheckpointAge = gauge("bot_exporter_checkpoint_age_seconds",
		"Time since the exporter's state was last known to be fully saved in a checkpoint.")
	CheckpointDuration = gauge("bot_exporter_checkpoint_duration_seconds",
		"Time taken to write the last checkpoint.")
	CheckpointSize = gauge("bot_exporter_checkpoint_size_bytes",
		"Size of the last checkpoint.")
	CheckpointFailures = metric.StreamCounter("bot_exporter_checkpoint_failures_total",
		"Number of failed attempts to write a checkpoint.")
	CheckpointRejected = metric.StreamCounter("bot_exporter_checkpoint_rejected_total",
		"Number of checkpoint files that were rejected at startup because they were damaged, by reason.",
		metric.OneOf("reason", "unreadable", "truncated", "magic", "checksum", "malformed"))
	WatermarkFailures = metric.StreamCounter("bot_exporter_mark_failures_total",
		"Number of failed writes to the file that records the last scraped stream position. If this file is out of date, "+
			"counters may decrease after a crash.")
	ConfigReloaded = gauge("bot_exporter_config_last_reload_successful",
		"1 if the last configuration reload succeeded, otherwise 0.")
	ConfigReloadTime = gauge("bot_exporter_config_last_reload_success_timestamp_seconds",
		"Unix time of the last successful configuration reload.")
	ApplyDuration = histogram("bot_exporter_fold_duration_seconds",
		"Time taken to process one batch of stream messages.",
		1e-5, 1e-4, 5e-4, 1e-3, 5e-3, 1e-2, 5e-2, 0.1, 1)
	ScrapeDuration = histogram("bot_exporter_scrape_duration_seconds",
		"Time taken to copy the KPI metrics for one scrape.",
		1e-4, 5e-4, 1e-3, 5e-3, 1e-2, 5e-2, 0.1, 0.5, 1)
	BrokerClock = gauge("bot_exporter_broker_clock_offset_seconds",
		"Offset between the NATS server's clock and the exporter's clock. A positive value means that NATS is ahead.")
	StalledUntil = gauge("bot_exporter_clock_stalled_until_timestamp_seconds",
		"Unix time until which idle timeouts, day changes and rolling windows are paused because the NATS clock was ahead when "+
			"earlier messages were stored. The value is 0 if they are not paused.")
	OriginLag = gauge("bot_exporter_stream_origin_lag_messages",
		"Number of messages that a mirror or sourced stream has not yet copied from its upstream streams.")
	Series = gauge("bot_exporter_series",
		"Total number of series in all KPI metrics. Each histogram bucket counts as a series.")
	TimeZone = gauge("bot_exporter_time_zone_info",
		"Always 1. Both labels show the time zone that is used for the KPIs.",
		metric.Label{Name: "zone"}, metric.Label{Name: "time_zone"}) // duplicated because a cloud's "zone" target label can override ours
	TimeZoneOffset = gauge("bot_exporter_time_zone_offset_seconds",
		"Current offset from UTC of the time zone that is used for the KPIs. The alerting rules use it for holidays.")
	SeriesLimit = gauge("bot_exporter_series_limit",
		"Configured limit on the total number of series in all KPI metrics (limits.series).")
	Advice = gauge("bot_exporter_stream_advice",
		"1 for each stream or NATS server setting that risks losing messages. The label stream is set only for a list of streams.",
		metric.Label{Name: "setting"}, metric.Label{Name: "stream"})
	Digest = gauge("bot_exporter_state_digest",
		"Hash of the exporter's state, used to compare replicas. A hash is calculated every 65,536 messages and stored in one "+
			"of 16 rotating slots. Replicas with the same basis label (same stream, settings and pseudonymization key) should have "+
			"the same hash at the same sequence number.",
		metric.Label{Name: "basis"}, metric.Label{Name: "slot"})
	DigestSequence = gauge("bot_exporter_state_digest_sequence",
		"Stream sequence number at which the state digest in this slot was calculated.",
		metric.Label{Name: "basis"}, metric.Label{Name: "slot"})
)

// Metrics that the Prometheus client library exposes. They are declared here only so that
// dashboards and rules can refer to them.
var (
	ResidentMemory = gauge("process_resident_memory_bytes", "Resident memory size in bytes.")
	MemoryLimit    = gauge("go_gc_gomemlimit_bytes", "Go runtime memory limit configured by the user.")
	CPU            = metric.StreamCounter("process_cpu_seconds_total", "Total user and system CPU time spent in seconds.")
	OpenFiles      = gauge("process_open_fds", "Number of open file descriptors.")
	MaxFiles       = gauge("process_max_fds", "Maximum number of open file descriptors.")
	StartTime      = gauge("process_start_time_seconds", "Start time of the process since unix epoch in seconds.")
	Goroutines     = gauge("go_goroutines", "Number of goroutines that currently exist.")
)

// Up is the series that Prometheus records for each scrape target.
var Up = gauge("up", "1 if the last scrape of the target succeeded, otherwise 0.")

// Defs returns the definitions of the exporter's own metrics.
func Defs() []*metric.Def {
	return []*metric.Def{
		BuildInfo, Ready, Connected, Lag, AppliedSequence, FirstEvent, LastEvent, ReplayMessagesLeft, ReplayRate, ReplaySecondsLeft,
		Mismatch, Epoch, BrokerLost, Redelivered, Partitions, Misplaced,
		CheckpointAge, CheckpointDuration, CheckpointSize, CheckpointFailures, CheckpointRejected, WatermarkFailures,
		ConfigReloaded, ConfigReloadTime, ApplyDuration, ScrapeDuration, BrokerClock, StalledUntil, OriginLag, TimeZone,
		TimeZoneOffset, Series, SeriesLimit, Advice, Digest, DigestSequence,
	}
}

// External returns the metrics that dashboards and rules use but that the client library or
// Prometheus defines.
func External() []*metric.Def {
	return []*metric.Def{ResidentMemory, MemoryLimit, CPU, OpenFiles, MaxFiles, StartTime, Goroutines, Up}
}

func gauge(name, help string, labels ...metric.Label) *metric.Def {
	return &metric.Def{Name: name, Help: help, Type: metric.TypeGauge, Labels: labels}
}

func histogram(name, help string, buckets ...float64) *metric.Def {
	return &metric.Def{Name: name, Help: help, Type: metric.TypeHistogram, Buckets: buckets}
}

// These values of the label setting of Advice raise alerts.
const (
	AdviceSubjectFilter = "subject_filter" // messages may have been lost behind a subject filter
	AdviceWaiting       = "waiting"        // all counting waits for one stream of a list
	AdviceClock         = "clock"          // the clock of one stream of a list differs from the others
)

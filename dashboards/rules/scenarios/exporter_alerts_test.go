package scenarios

// exporterScenarios has the scenarios for the alerts on the exporter, its stream and its receivers.
var exporterScenarios = []scenario{
	// Stream
	{
		rule: "BotEventsAllRejected", lasts: 25 * minute, step: 2 * minute,
		inputs: inputs{
			"valid":    counter(`bot_events_total{kind="custom"}`, 30, 0),
			"rejected": counter(`bot_events_rejected_total{reason="unknown_type"}`, 0, 240),
		},
		condition: func(h randomHistory) bool {
			return h.increase(10*minute, "rejected") > 20 && h.increase(10*minute, "valid") == 0
		},
	},
	{
		rule: "BotEventsRejectedHigh 30m", lasts: 30 * minute, step: 5 * minute,
		inputs: inputs{
			"valid":    counter(`bot_events_total{kind="custom"}`, 200, 200),
			"rejected": counter(`bot_events_rejected_total{kind="custom"}`, 0, 48),
		},
		condition: func(h randomHistory) bool {
			return h.share(30*minute, "rejected", "valid") > 0.1 && h.increase(30*minute, "rejected") >= 10
		},
	},
	{
		rule: "BotEventsRejectedHigh 30m", variant: "unknown type", lasts: 30 * minute, step: 5 * minute,
		inputs: inputs{
			"valid":    counter(`bot_events_total{kind="custom"}`, 20_000, 20_000),
			"rejected": counter(`bot_events_rejected_total{reason="unknown_type"}`, 0, 60),
		},
		condition: func(h randomHistory) bool {
			rejected := h.increase(30*minute, "rejected")
			var rare float64
			for _, count := range h.increases(30*minute, "rejected", 12*hour, 30*minute) {
				if count < 10 {
					rare += min(count, 2)
				}
			}
			return rejected >= 10 && rejected > 0.001*h.increase(30*minute, "valid") || rare >= 10 && rare > 0.001*h.increase(12*hour, "valid")
		},
	},
	{
		rule: "BotEventsLost", lasts: 45 * minute, step: 5 * minute,
		inputs:    inputs{"lost": counter("bot_events_lost_total", 0, 200)},
		condition: func(h randomHistory) bool { return h.increase(hour, "lost") > 100 },
	},
	{
		rule: "BotEventsLost few", lasts: 3 * minute, step: 5 * minute,
		inputs:    inputs{"lost": counter("bot_events_lost_total", 0, 200)},
		condition: func(h randomHistory) bool { return h.increase(hour, "lost") > 0 && h.increase(hour, "lost") <= 100 },
	},
	{
		rule: "BotLabelOverflow label", lasts: hour,
		inputs: inputs{"replaced": counter(`bot_label_overflow_total{metric="bot_tool_calls_total",label="tool"}`, 0, 7)},
	},

	// Exporter
	{rule: "BotExporterDown", lasts: 20 * minute, inputs: inputs{"ready": gauge(ready, 1, absent)}},
	{rule: "BotExporterNotReady", lasts: 20 * minute, inputs: inputs{"ready": gauge(ready, 1, 0)}},
	{
		rule: "BotPartitionMissing", lasts: 15 * minute,
		inputs: inputs{
			"first":      gauge(ready+`{partition="0"}`, 1, 1),
			"second":     gauge(ready+`{partition="1"}`, 1, 0),
			"partitions": gauge(`bot_exporter_partitions{partition="0"}`, 2, 2),
		},
	},
	{
		rule: "BotPartitionsMixed", lasts: 15 * minute,
		inputs: inputs{
			"first":  gauge(`bot_exporter_partitions{partition="0"}`, 4, 4),
			"second": gauge(`bot_exporter_partitions{partition="1"}`, 4, 2),
		},
	},
	{rule: "BotEventsMisplaced", lasts: 3 * minute, inputs: inputs{"misplaced": counter("bot_exporter_misplaced_events_total", 0, 60)}},
	{
		rule: "BotCountedTwice", lasts: 10 * minute,
		inputs: inputs{
			"first":   gauge("bot_exporter_first_event_timestamp_seconds", 1e9, 1e9),
			"replica": gauge(`bot_exporter_first_event_timestamp_seconds{node="b"}`, absent, 1e9),
		},
	},
	{rule: "BotCountedAnew", lasts: 3 * minute, inputs: inputs{"first event": gauge("bot_exporter_first_event_timestamp_seconds", 1e9, 1.1e9)}},
	{rule: "BotStreamIdentityBroken", lasts: 3 * minute, inputs: inputs{"mismatch": gauge(`bot_exporter_stream_mismatch{field="created"}`, 0, 1)}},
	{rule: "BotBrokerLostMessages", lasts: 3 * minute, inputs: inputs{"lost": counter("bot_exporter_broker_lost_messages_total", 0, 240)}},
	{
		rule: "BotExporterLagging", lasts: 15 * minute, step: 3 * minute,
		inputs: inputs{
			"lag":     gauge("bot_exporter_lag_messages", 0, 18_000),
			"applied": counter("bot_exporter_applied_sequence", 100, 100),
		},
		condition: func(h randomHistory) bool {
			return h.value("lag") > 10_000 || h.value("lag") > 0 && h.increase(15*minute, "applied") == 0
		},
	},
	{
		rule: "BotCheckpointStale", lasts: 12 * minute, step: minute,
		inputs:    inputs{"age": gauge("bot_exporter_checkpoint_age_seconds", 60, 600)},
		condition: func(h randomHistory) bool { return h.value("age") > 300 },
	},
	{
		rule: "BotReplicasDiverged", lasts: 8 * minute,
		inputs: inputs{
			"first digest":    gauge(`bot_exporter_state_digest{basis="x",slot="1"}`, 1, 2),
			"second digest":   gauge(`bot_exporter_state_digest{basis="x",slot="1",instance="b"}`, 1, 3),
			"first sequence":  gauge(`bot_exporter_state_digest_sequence{basis="x",slot="1"}`, 65536, 131072),
			"second sequence": gauge(`bot_exporter_state_digest_sequence{basis="x",slot="1",instance="b"}`, 65536, 131072),
		},
	},
	{
		rule: "BotReplicasDiverged streams", lasts: 8 * minute,
		inputs: inputs{
			"first":  gauge("bot_exporter_first_event_timestamp_seconds", 1e9, 1e9),
			"second": gauge(`bot_exporter_first_event_timestamp_seconds{instance="b"}`, 1e9, 1.1e9),
		},
	},
	{rule: "BotConfigReloadFailed", lasts: 10 * minute, inputs: inputs{"reloaded": gauge("bot_exporter_config_last_reload_successful", 1, 0)}},
	{
		rule: "BotBrokerClockOff", lasts: 15 * minute, step: minute,
		inputs:    inputs{"offset": gauge("bot_exporter_broker_clock_offset_seconds", 0, 120)},
		condition: func(h randomHistory) bool { return h.value("offset") > 60 },
	},
	{
		rule: "BotBrokerClockOff stalled", lasts: minute,
		inputs: inputs{"until": gauge("bot_exporter_clock_stalled_until_timestamp_seconds", 0, float64(now.Add(2*hour).Unix()))},
	},
	{rule: "BotStreamUnread", lasts: 10 * minute, inputs: inputs{"advice": gauge(`bot_exporter_stream_advice{setting="subjects"}`, 0, 1)}},
	{
		rule: "BotStreamUnread", variant: "waiting", lasts: 10 * minute,
		inputs: inputs{"advice": gauge(`bot_exporter_stream_advice{setting="waiting",stream="DESK"}`, 0, 1)},
	},
	{
		rule: "BotStreamUnread", variant: "clock", lasts: 10 * minute,
		inputs: inputs{"advice": gauge(`bot_exporter_stream_advice{setting="clock",stream="SURVEY"}`, 0, 1)},
	},
	{
		rule: "BotSeriesNearLimit", lasts: 20 * minute, step: minute,
		inputs:    inputs{"used": gauge("bot_exporter_series", 80, 95), "limit": gauge("bot_exporter_series_limit", 100, 100)},
		condition: func(h randomHistory) bool { return h.value("used")/h.value("limit") > 0.9 },
	},
	{
		rule: "BotSeriesNearLimit histograms", lasts: 25 * minute,
		inputs: inputs{"questions": counter("bot_questions_total", 60, 60), "classic": gauge("bot_response_seconds_count", 1, absent)},
	},
	{
		rule: "BotSeriesNearLimit gauges", lasts: 25 * minute,
		inputs: inputs{
			"messages":  counter(userMessages, 60, 60),
			"silence":   gauge("bot_silence_seconds", 0, absent),
			"deviation": gauge("bot_baseline_deviation", 0, 0),
		},
	},

	// Receivers
	{
		rule: "BotReceiverDown", lasts: 20 * minute,
		inputs: inputs{"received": gauge("bot_exporter_receive_events_total", 0, absent), "exporter": gauge(ready, absent, absent)},
	},
	{
		rule: "BotReceiverDown storage", lasts: 10 * minute, step: minute,
		inputs:    inputs{"used": gauge("bot_exporter_embedded_storage_usage_ratio", 0.9, 0.97)},
		condition: func(h randomHistory) bool { return h.value("used") > 0.95 },
	},
	{
		rule: "BotReceiverLagging", lasts: 15 * minute, step: 5 * minute,
		inputs:    inputs{"lag": gauge("bot_exporter_receive_span_lag_seconds", 5, 240)},
		condition: func(h randomHistory) bool { return h.value("lag") > 120 },
	},
	{rule: "BotReceiverLostSpans", lasts: 3 * minute, inputs: inputs{"lost": counter(`bot_exporter_receive_lost_spans_total{reason="dropped"}`, 0, 140)}},
}

package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the stream module, which accounts for every message in the stream, so that no message
// is dropped without being counted.
var (
	Events = metric.StreamCounter("bot_events_total",
		"Number of events that were counted in the metrics, by event type.",
		metric.EnumLabel[event.Kind]("kind"))
	EventsRejected = metric.StreamCounter("bot_events_rejected_total",
		"Number of invalid events that the exporter or a receiver rejected, by the first problem found and by event type.",
		metric.EnumLabel[event.Reason]("reason"), metric.Label{Name: "kind"})
	EventsDuplicate = metric.StreamCounter("bot_events_duplicate_total",
		"Number of events that were skipped because an event with the same source and id had already been counted.")
	EventsIgnored = metric.StreamCounter("bot_events_ignored_total",
		"Number of test and staging events, messages for which the mapping yielded nothing, and help desk or survey events of unknown "+
			"chats, by reason.",
		metric.EnumLabel[ignoreReason]("reason"))
	EventsWaiting = metric.StreamGauge("bot_events_waiting",
		"Number of help desk or survey events that wait for their chat. They are counted when it arrives, or ignored after seven days.")
	EventsClamped = metric.StreamCounter("bot_events_clamped_total",
		"Number of events whose timestamp was too far in the past or future. They were counted at the time when NATS stored "+
			"them.",
		metric.EnumLabel[session.Clamp]("direction"))
	ClockDoubted = metric.StreamCounter("bot_events_clock_doubted_total",
		"Number of stream messages whose NATS timestamp was ignored because it jumped ahead by more than time.max_jump.")
	EventDelay = metric.Histogram("bot_event_delay_seconds",
		"Time from an event's timestamp until NATS stored the event. Transcripts of whole conversations are left out.",
		[]float64{0.1, 1, 10, 60, 300, 1800, 3600, 21600, 86400})
	LastEvent = metric.Gauge("bot_last_event_timestamp_seconds",
		"Unix time at which NATS stored the latest counted event for this bot and channel.")
	EventsLost = metric.StreamCounter("bot_events_lost_total",
		"Number of messages that were removed from the stream before the exporter read them.")
	LabelOverflow = metric.StreamCounter("bot_label_overflow_total",
		"Number of increments that were counted under __other__ because a cardinality limit was reached. The metric label is '*' "+
			"if all metrics are affected, and 'bot_baseline_deviation' for observations that found no room for a baseline.",
		metric.Label{Name: "metric"}, metric.Label{Name: "label"})
)

// KPIs of the stream.
var (
	RejectedEvents = Ratio("Rejection rate",
		"Rejected events as a percentage of all counted and rejected events. An event is rejected if it is invalid.",
		All(EventsRejected),
		All(Events).And(All(EventsRejected))).formerly("Rejected")
	CountedEvents = Number("Events counted",
		"Number of valid events that were included in the metrics.",
		All(Events))
	RejectedMessages = Number("Rejected messages",
		"Number of events that were not counted because they were invalid.",
		All(EventsRejected))
	DuplicateEvents = Number("Duplicate events",
		"Number of events that were skipped because an event with the same source and ID had already been counted.",
		All(EventsDuplicate)).formerly("Duplicates")
	LostMessages = Number("Lost messages",
		"Number of messages that were removed from the NATS stream before the exporter read them.",
		All(EventsLost))
	AverageEventDelay = Mean("Average event delay",
		"Average time from an event's timestamp until NATS stored the event.",
		UnitSeconds, All(EventDelay)).formerly("Average delay of events")
)

// ignoreReason is the reason why a valid message was not counted.
type ignoreReason uint8

const (
	ignoredTest        ignoreReason = iota + 1 // a test, or staging beside production
	ignoredMapping                             // the mapping yielded nothing
	ignoredUnknownChat                         // see event.Event.Stray
)

// Reasons in EventsIgnored.
const (
	IgnoredByMapping   = "mapping" // the mapping yielded nothing
	IgnoredUnknownChat = "unknown_chat"
	IgnoredTest        = "test"
)

func (i ignoreReason) String() string {
	return [...]string{"", IgnoredTest, IgnoredByMapping, IgnoredUnknownChat, ""}[min(i, 4)]
}

// streamCounters holds the stream metrics that the Set updates directly. Most of them count
// messages that never reach the modules, such as rejected and duplicate events.
type streamCounters struct {
	rejected   *metric.SparseCounterVec
	duplicates *metric.CounterVec
	ignored    *metric.CounterVec1[ignoreReason]
	doubted    *metric.CounterVec
	lost       *metric.CounterVec
	last       *metric.TimestampGaugeVec
}

func newStreamCounters(pairs *metric.Pairs) streamCounters {
	rejected := metric.NewSparseCounterVec(EventsRejected, pairs)
	for _, reason := range EventsRejected.Label("reason").Values {
		rejected.Row(reason, event.None.String())
	}
	return streamCounters{
		rejected:   rejected,
		duplicates: metric.NewCounterVec(EventsDuplicate, pairs),
		ignored:    metric.NewCounterVec1[ignoreReason](EventsIgnored, pairs),
		doubted:    metric.NewCounterVec(ClockDoubted, pairs),
		lost:       metric.NewCounterVec(EventsLost, pairs),
		last:       metric.NewTimestampGaugeVec(LastEvent, pairs),
	}
}

const streamModule = "stream"

func newStream(d deps) *Module {
	s := d.stream
	events := metric.NewCounterVec1[event.Kind](Events, d.pairs)
	clamped := metric.NewCounterVec1[session.Clamp](EventsClamped, d.pairs)
	delay := metric.NewHistogramVec(EventDelay, d.pairs)
	ignored := s.ignored.Part(ignoredTest) // the rest is saved in ignoredSection
	d.sessions.OnDroppedStrays(func() { s.ignored.Inc(0, ignoredUnknownChat) })
	waiting := metric.NewGaugeFunc(EventsWaiting, d.pairs, func(dst []float64, _ int64) []float64 {
		return append(dst, float64(d.sessions.WaitingStrays()))
	})
	return &Module{
		Name: streamModule, Title: "Stream",
		families: []metric.Family{events, s.rejected, s.duplicates, ignored, waiting, clamped, s.doubted, delay, s.last, s.lost, d.overflow},
		kinds:    event.Kinds(),
		count: func(f *session.Fact) {
			events.Inc(0, f.Kind)
			if f.Kind != event.None {
				s.last.Observe(f.Pair, f.Stored)
			}
			clamped.Inc(0, f.Clamped)
			if f.HasTime && f.Clamped == session.Unclamped && !f.InTranscript {
				delay.ObserveNanos(f.Pair, max(0, f.Stored-f.At))
			}
		},
		// KPIs is empty because these metrics describe the exporter rather than a bot.
		Headlines: []KPI{CountedEvents, RejectedMessages, DuplicateEvents, LostMessages},
	}
}

// HasValidEvents reports whether any event has been counted, or ignored as a test.
func (s *Set) HasValidEvents() bool {
	return s.pairs.Len() > 0 || s.stream.ignored.Value(0, ignoredTest) > 0
}

// WaitingEvents returns the value of EventsWaiting.
func (s *Set) WaitingEvents() uint64 { return s.sessions.WaitingStrays() }

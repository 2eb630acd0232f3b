package report

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The indexes of the KPIs in Query.Events.
const (
	countedEvents = iota
	rejectedEvents
	clampedEvents
	lostMessages
)

// maxClampedShare is the share of events with an implausible time above which a report warns. A few devices always have
// a wrong clock.
const maxClampedShare = 0.02

// eventsQuery returns Query.Events. Its counters have no bot or channel, so it ignores the report's filter.
func eventsQuery(period timetext.TimeRange) *Query {
	return &Query{Spans: []timetext.TimeRange{period}, KPIs: []collectors.KPI{
		countedEvents:  collectors.CountedEvents,
		rejectedEvents: collectors.RejectedMessages,
		clampedEvents:  collectors.Number("", "", collectors.All(collectors.EventsClamped)),
		lostMessages:   collectors.LostMessages,
	}}
}

func (r *Report) eventCount(kpi int) float64 {
	if r.result.Events == nil {
		return 0
	}
	return zeroIfUnknown(r.result.Events.Values.at(cell{kpi: kpi}))
}

// rejectedEventsNote warns about the events that an exporter has rejected. For a replay, Events.Notes has such a warning,
// with the command that checks the same input.
func (r *Report) rejectedEventsNote() string {
	rejected := r.eventCount(rejectedEvents)
	isFromExporter := r.result.fromHistory || r.result.Estimated
	if rejected == 0 || !isFromExporter {
		return ""
	}
	return fmt.Sprintf("Rejected events are missing from the report (%s in this period). The exporter's status page shows why they "+
		"were rejected.", formatInteger(rejected))
}

// lostMessagesNote also covers the losses that are too brief to leave a gap in the history.
func (r *Report) lostMessagesNote() string {
	lost := r.eventCount(lostMessages)
	if lost == 0 {
		return ""
	}
	return fmt.Sprintf("Messages were removed from the stream before they were counted (%s in this period), so the totals can be too low.",
		formatInteger(lost))
}

func (r *Report) clampedEventsNote() string {
	clamped := r.eventCount(clampedEvents)
	counted := r.eventCount(countedEvents)
	if clamped <= maxClampedShare*counted {
		return ""
	}
	return fmt.Sprintf("Events were counted at the time when NATS stored them, because their timestamps were too far from that time "+
		"(%s of %s in this period). Their chats can belong to other days, and their durations can be wrong. This happens if a bot's "+
		"clock is wrong, or if old events are published or copied to the stream.", formatInteger(clamped), formatInteger(counted))
}

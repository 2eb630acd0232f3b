package stream

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func day(n int) time.Time { return time.Date(2027, 1, n, 0, 0, 0, 0, time.UTC) }

// replacedDesk is a list in which NEW_DESK took over from OLD_DESK on day 10, and which has lacked SURVEY since day 20.
func replacedDesk() *Cursor {
	accepted := KindsOf(event.HandoverAccepted)
	return &Cursor{
		Parts:   []Part{{Stream: "BOT", Kinds: KindsOf(event.MessageUser)}, {Stream: "NEW_DESK", Kinds: accepted}},
		Removed: []Part{{Stream: "OLD_DESK", Kinds: accepted}, {Stream: "SURVEY", Kinds: KindsOf(event.CSATSubmitted)}},
		Gaps: []Gap{
			{Stream: "NEW_DESK", Until: day(10).UnixNano()},
			{Stream: "OLD_DESK", From: day(10).UnixNano(), Until: Ongoing},
			{Stream: "SURVEY", From: day(20).UnixNano(), Until: Ongoing},
		},
	}
}

func TestEventsAreLackingOnlyIfNoStreamCoversThem(t *testing.T) {
	for name, c := range map[string]struct {
		kind      event.Kind
		from, to  int
		isLacking bool
	}{
		"across the replacement": {event.HandoverAccepted, 5, 15, false},
		"before the removal":     {event.CSATSubmitted, 5, 20, false},
		"within the tolerance":   {event.CSATSubmitted, 5, 21, false},
		"after the removal":      {event.CSATSubmitted, 5, 22, true},
		"of another stream":      {event.MessageUser, 5, 25, false},
		"of no stream":           {event.LLMCalled, 5, 25, false},
	} {
		gap := replacedDesk().GapFor(KindsOf(c.kind), timetext.TimeRange{From: day(c.from), To: day(c.to)}, 24*time.Hour)
		assert.Equal(t, c.isLacking, gap != nil, name)
	}
}

func TestRemovedStreamIsNamedUnlessAnotherHasReplacedIt(t *testing.T) {
	assert.Equal(t, []string{"Stream SURVEY has not been counted since 2027-01-20 00:00 UTC, so the KPIs of that time lack its events."},
		replacedDesk().HistoryWarnings(timetext.TimeRange{From: day(25)}, time.UTC))
}

package spanlog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func turnSpans(t *testing.T, replacements ...string) []*span.Span {
	t.Helper()
	spans, err := span.ReadAll([]byte(strings.NewReplacer(replacements...).Replace(receivetest.TurnTrace("shop"))), true)
	require.NoError(t, err)
	return spans
}

func TestTurnGetsItsPathAndCostAndIsReportedUnlessReplayed(t *testing.T) {
	r := newReceiver(receivetest.Start(t))
	var outcomes []*traces.Outcome
	var unreadable, evictionReports int
	r.store.host.Translated = func(o *traces.Outcome) { outcomes = append(outcomes, o) }
	r.store.host.Unreadable = func() { unreadable++ }
	r.store.host.Evicted = func(turns.Evictions) { evictionReports++ }
	r.store.host.AddCost = func(*event.Event, []byte, span.PricingDetails) []byte { return []byte("priced") }
	require.NoError(t, r.store.Append(t.Context(), turnSpans(t), span.Path{Bot: "bank", Channel: "sms"}))
	stored := r.Messages(spanStream)[0]
	stored.Time = time.Now().Add(-turns.GracePeriod).UnixNano()
	garbage := stream.Message{Seq: 2, Time: time.Now().UnixNano(), Subject: stored.Subject, Data: []byte("not spans")}

	var out output
	for _, done := range []uint64{1, 2} { // the second pass is a replay
		a := newTurnAssembler(r.store)
		a.add(&stored, &out, done)
		a.add(&garbage, &out, done)
	}

	require.Len(t, out.events, receivetest.EventsPerTurn)
	ofUser := r.store.host.Publisher.Message(&event.Event{Bot: "bank", Channel: "sms", User: "u-1"}, nil)
	for _, e := range out.events {
		require.Equal(t, ofUser.Subject, e.value.Subject)
		require.Equal(t, "priced", string(e.value.Data))
	}
	require.Len(t, outcomes, 1)
	require.Len(t, outcomes[0].Steps, 2)
	require.Len(t, outcomes[0].Turns, 1)
	require.True(t, outcomes[0].Events[0].Priced)
	require.Equal(t, 1, unreadable)
	require.Equal(t, 1, evictionReports)
	require.Equal(t, Status{Unreadable: 1}, r.store.Status())
}

func TestOnlyTurnsBeyondMaxPastAreShifted(t *testing.T) {
	r := newReceiver(receivetest.Start(t))
	hourAgo := time.Now().Add(-time.Hour).UnixNano()
	spans := turnSpans(t, `"startTimeUnixNano"`, fmt.Sprintf(`"startTimeUnixNano": "%d", "unused1"`, hourAgo),
		`"endTimeUnixNano"`, fmt.Sprintf(`"endTimeUnixNano": "%d", "unused2"`, hourAgo))
	var at int64
	r.store.host.AddCost = func(e *event.Event, payload []byte, _ span.PricingDetails) []byte {
		at = e.Time
		return payload
	}
	for maxPast, shifted := range map[time.Duration]bool{0: false, time.Minute: true, 2 * time.Hour: false} {
		r.store.MaxPast = maxPast
		a := newTurnAssembler(r.store)
		a.chats.Add(spans, span.Path{}, 0)
		a.flush(1, &output{})
		require.Equal(t, shifted, at > hourAgo, maxPast)
	}
}

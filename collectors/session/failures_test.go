package session

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestFailuresAreBoundedAndForgotten(t *testing.T) {
	start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for name, forget := range testutil.SampleMap(1, map[string]func(*State){
		"after the feedback window": func(s *State) { s.Advance(start.Add(s.cfg.FeedbackWindow).UnixNano()) },
		"with the key":              func(s *State) { s.Rekey([16]byte{1}) },
	}) {
		t.Run(name, func(t *testing.T) {
			s := New(Defaults(), metric.NewPairs(1, 1))
			s.Advance(start.UnixNano())
			e := event.Event{Kind: event.LLMCalled}
			for i := range maxFailureRecords + 1 {
				e.Chat = strconv.Itoa(i)
				s.AddFailure(s.reset(&e), "", 1, 0)
			}
			require.Equal(t, maxFailureRecords, s.failures.chats.Len())
			require.Equal(t, maxFailureRecords, s.failures.counts.Len())
			forget(s)
			require.Zero(t, s.failures.chats.Len()+s.failures.counts.Len())
		})
	}
}

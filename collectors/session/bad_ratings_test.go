package session

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// stateWithReportRecords returns a State whose only user has had a contained chat, and has then asked for a human agent
// in the part of a UTC hour that is after midnight in India.
func stateWithReportRecords(t *testing.T) *State {
	t.Helper()
	cfg := Defaults()
	cfg.Location, cfg.Retention = time.FixedZone("IST", 330*60), 30*day
	s, at := New(cfg, metric.NewPairs(1, 1)), time.Date(2026, 3, 2, 18, 40, 0, 0, time.UTC).UnixNano()
	for i, kind := range []event.Kind{event.MessageUser, event.MessageBot, event.ChatEnded, event.HandoverRequested} {
		s.Advance(at)
		s.Apply(&event.Event{Kind: kind, Bot: "shop", Channel: "web", Chat: strconv.Itoa(i / 3), User: "ada"}, at)
	}
	require.Equal(t, []int{1, 1, 1}, reportRecords(s))
	return s
}

func reportRecords(s *State) []int {
	return []int{s.handled.chats.Len(), s.handled.byPerson.Len(), s.users.pastMidnight.Len()}
}

func TestEraseRemovesTheLinkFromAPersonToAHandledChat(t *testing.T) {
	s := stateWithReportRecords(t)
	s.Eraser().Erase("shop", "web", "ada")
	require.Equal(t, []int{1, 0, 0}, reportRecords(s))
}

func TestRekeyRemovesTheRecordsForReports(t *testing.T) {
	s := stateWithReportRecords(t)
	s.Rekey([16]byte{1})
	require.Equal(t, []int{0, 0, 0}, reportRecords(s))
}

func TestRecordsForReportsExpire(t *testing.T) {
	s := stateWithReportRecords(t)
	start := s.Clock()
	for _, c := range []struct {
		after time.Duration
		want  []int
	}{{3 * day, []int{1, 1, 1}}, {5 * day, []int{1, 0, 1}}, {8 * day, []int{0, 0, 1}}, {31 * day, []int{0, 0, 0}}} {
		for range s.users.known.Shards() { // each message scans one shard
			s.Advance(start + int64(c.after))
		}
		require.Equal(t, c.want, reportRecords(s), c.after)
	}
}

package session

import (
	"fmt"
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
	return []int{s.handled.chats.Len(), s.handled.byPerson.Len(), s.users.dates.Len()}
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

// The expected values give each change and the minute to which it belongs.
func TestBadRatingsOfHandledChatsAreReportedForTheirOriginalTime(t *testing.T) {
	describe := func(f *Fact) (list []string) {
		for _, r := range f.BadRatings {
			text := fmt.Sprintf("%+d at %.0f", r.Chats, time.Duration(r.At-minuteAt(0)).Minutes())
			if r.CameBack {
				text += " back"
			}
			if r.Pair != 1 {
				text += " for another bot"
			}
			list = append(list, text)
		}
		return list
	}
	checkScripts(t, Defaults(), describe, map[string]scriptCase{
		"thumbs down":                    {"ask answer down 1m end", "+1 at 1"},
		"resolved":                       {"ask answer csat2 1m resolve", "+1 at 1"},
		"neutral":                        {"ask answer down other-up csat3 end", ""},
		"abandoned":                      {"ask down end csat2", ""},
		"rated after the end":            {"ask answer 1m end 1m down csat2", "+1 at 1"},
		"CSAT raised":                    {"ask answer end csat2 1m csat3", "+1 at 0, -1 at 0"},
		"withdrawn":                      {"ask answer down end 1m withdraw", "+1 at 0, -1 at 0"},
		"changed after the end":          {"ask answer end up 1m down other-up", "+1 at 0, -1 at 0"},
		"rated in an earlier chat":       {"ask answer up end 1m bob-asks answer other-up end down", ""},
		"last moment":                    {"ask answer end 167h59m down", "+1 at 0"},
		"too late":                       {"ask answer end 168h down", ""},
		"ID reused":                      {"ask answer end 1h ask end down", ""},
		"ID reused by an open chat":      {"ask answer end 1h ask down csat2", ""},
		"rated after a postscript":       {"ask answer end 1m ask 1s csat2", "+1 at 0"},
		"ID reused only by the bot":      {"ask answer end 1m answer csat2 1h csat3", "+1 at 0, -1 at 0"},
		"rated, then back":               {"ask answer down end 5m B: ask", "+1 at 0, +1 at 5 back"},
		"back, then rated":               {"ask answer end 5m B: ask 1m A: down up", "+1 at 0, +1 at 5 back, -1 at 0, -1 at 5 back"},
		"back before the timeout":        {"ask answer down 5m B: ask 26m", "+1 at 31, +1 at 31 back"},
		"reopened, then back":            {"ask answer down end 1h open end 1h ask", "+1 at 0, +1 at 120 back"},
		"reopened, then rated":           {"ask answer end 1h open end down csat2", ""},
		"back too late":                  {"ask answer down end 72h B: ask", "+1 at 0"},
		"back after another user's chat": {"ask answer end 1m bob-asks answer down end 1m B: ask", "+1 at 1"},
	})
	cfg := Defaults()
	cfg.MaxMessages = 1
	checkScripts(t, cfg, describe, map[string]scriptCase{
		"at the limit":           {"ask answer end 1m B: bob-asks answer end down A: down", "+1 at 0"},
		"ID reused at the limit": {"ask answer end 1m bob-asks answer end down", ""},
	})
	cfg = Defaults()
	cfg.FeedbackWindow = time.Hour
	checkScripts(t, cfg, describe, map[string]scriptCase{
		"back after the feedback window": {"ask answer down end 71h B: ask", "+1 at 0, +1 at 4260 back"},
	})
}

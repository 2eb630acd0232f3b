package check

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/sharedid"
)

// sharedIDHints reports IDs that unrelated users, chats or messages share, as the status page does.
// It reports each problem once per bot.
type sharedIDHints struct {
	includeTest bool // the setting events.include_test
	detector    sharedid.Detector
	reported    map[string]sharedid.Problems // keyed by bot
}

// check returns a hint for each problem that a valid event reveals for the first time.
func (s *sharedIDHints) check(e *event.Event, stored int64) (hints []lint.Finding) {
	if e.IsTest() && !s.includeTest { // load tests often use one user ID for all chats
		return nil
	}
	problems := s.detector.Observe(e, stored) &^ s.reported[e.Bot]
	for _, p := range sharedid.All {
		if problems&p == 0 || p.ExplainedBy(lint.AppendBadIDs(nil, e)) {
			continue
		}
		if s.reported == nil {
			s.reported = map[string]sharedid.Problems{}
		}
		s.reported[strings.Clone(e.Bot)] |= p
		hints = append(hints, p.Finding())
	}
	return hints
}

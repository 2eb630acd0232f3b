package simulate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Incident is a period of abnormal behavior that affects all bots.
type Incident struct {
	Kind   string // one of the kinds that IncidentHelp lists
	Start  time.Time
	Length time.Duration
}

// Kinds of incidents.
const (
	silentBot   = "silent-bot"   // users get no replies, but greetings and proactive messages continue
	noHandover  = "no-handover"  // handover requests are never sent
	slowAnswers = "slow-answers" // replies take 15 times as long
	noTraffic   = "no-traffic"   // all events are lost
	wrongVotes  = "wrong-votes"  // survey scores are above the maximum of their scale, and so invalid
	holiday     = "holiday"      // traffic is low and no human agents are on duty
)

var incidents = []string{silentBot, noHandover, slowAnswers, noTraffic, wrongVotes, holiday}

// holidayLoad is the traffic on a public holiday relative to a normal day.
const holidayLoad = 0.1

// Incidents is the value of the repeatable --incident flag.
type Incidents []Incident

// IncidentHelp is the help text of the --incident flag.
const IncidentHelp = "Simulate an incident that affects all bots, in the form KIND@START/DURATION, such as " +
	"silent-bot@2026-01-08T10:00:00Z/2h. START is in simulated time. Can be repeated. The kinds are silent-bot (bots do not reply), " +
	"no-handover (no handover requests are sent), slow-answers (replies take 15 times as long), no-traffic (all events are lost), " +
	"wrong-votes (CSAT ratings exceed their scale) and holiday (traffic drops to 10% and no human agents are on duty)."

// Set parses an incident in the form kind@start/length and appends it.
func (l *Incidents) Set(text string) error {
	kind, when, _ := strings.Cut(text, "@")
	start, length, _ := strings.Cut(when, "/")
	at, startErr := time.Parse(time.RFC3339, start)
	d, lengthErr := time.ParseDuration(length)
	if !slices.Contains(incidents, kind) || startErr != nil || lengthErr != nil || d <= 0 {
		return fmt.Errorf("invalid --incident %q: expected KIND@START/DURATION, such as %s@2026-01-08T10:00:00Z/2h; valid kinds are %s", text,
			silentBot, strings.Join(incidents, ", "))
	}
	*l = append(*l, Incident{kind, at, d})
	return nil
}

func (l *Incidents) String() string { return "" }

// IsCumulative lets the flag be repeated.
func (l *Incidents) IsCumulative() bool { return true }

// during reports whether an incident of the given kind is in progress.
func (s *Simulator) during(kind string) bool {
	return slices.ContainsFunc(s.cfg.Incidents, func(i Incident) bool {
		since := s.now - i.Start.UnixNano()
		return i.Kind == kind && 0 <= since && since < int64(i.Length)
	})
}

// applyIncidents modifies the current event according to the incidents in progress, and reports
// whether the event is lost.
func (s *Simulator) applyIncidents() bool {
	if len(s.cfg.Incidents) == 0 {
		return false
	}
	if s.e.Kind == event.CSATSubmitted && s.during(wrongVotes) {
		s.e.Score += s.e.Scale
	}
	if s.during(noTraffic) {
		return true
	}
	return s.e.Kind == event.MessageBot && !s.e.Proactive && s.during(silentBot)
}

// unanswered schedules the next step of a user who got no reply. The user writes again if turns
// remain, and otherwise leaves.
func (s *Simulator) unanswered(c *chat) int64 {
	c.replyFailed = true
	if c.turn < c.turns {
		return s.then(c, stepUserMessage, s.wait(30, 0.8))
	}
	return s.leave(c, s.wait(45, 0.8))
}

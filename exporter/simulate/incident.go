package simulate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Incident is something out of the ordinary on all bots for a while.
type Incident struct {
	Kind   string // one of those below
	Start  time.Time
	Length time.Duration
}

// Kinds of incidents.
const (
	silentBot   = "silent-bot"   // users get no answer; greetings and proactive messages go on
	noHandover  = "no-handover"  // whoever asks for a human is not heard
	slowAnswers = "slow-answers" // each takes 15 times as long
	noTraffic   = "no-traffic"   // all events are lost
	wrongVotes  = "wrong-votes"  // beyond their scale
	holiday     = "holiday"      // few people write, and no operator is there
)

var incidents = []string{silentBot, noHandover, slowAnswers, noTraffic, wrongVotes, holiday}

// onHoliday is the share of people who write on a public holiday.
const onHoliday = 0.1

// Incidents is the value of a flag that may be given more than once.
type Incidents []Incident

// IncidentHelp is the help of that flag.
const IncidentHelp = "Something that goes wrong on all bots for a while of simulated time, such as silent-bot@2026-01-08T10:00:00Z/2h; " +
	"repeatable. " +
	"silent-bot: no answers. no-handover: nobody can ask for a human. slow-answers: 15 times as slow. no-traffic: all events are lost. " +
	"wrong-votes: beyond their scale. holiday: one in ten writes, and no operator is there."

// Set adds an incident.
func (l *Incidents) Set(text string) error {
	kind, when, _ := strings.Cut(text, "@")
	start, length, _ := strings.Cut(when, "/")
	at, wrong := time.Parse(time.RFC3339, start)
	d, bad := time.ParseDuration(length)
	if !slices.Contains(incidents, kind) || wrong != nil || bad != nil || d <= 0 {
		return fmt.Errorf("--incident=%s must be a kind, a start and a length, such as %s@2026-01-08T10:00:00Z/2h; kinds are %s", text,
			silentBot, strings.Join(incidents, ", "))
	}
	*l = append(*l, Incident{kind, at, d})
	return nil
}

func (l *Incidents) String() string { return "" }

// IsCumulative lets the flag be repeated.
func (l *Incidents) IsCumulative() bool { return true }

// during reports whether an incident of this kind is under way.
func (s *Simulator) during(kind string) bool {
	return slices.ContainsFunc(s.cfg.Incidents, func(i Incident) bool {
		since := s.now - i.Start.UnixNano()
		return i.Kind == kind && 0 <= since && since < int64(i.Length)
	})
}

// spoilt does to the current event what incidents do, and reports whether it is lost.
func (s *Simulator) spoilt() bool {
	if len(s.cfg.Incidents) == 0 {
		return false
	}
	if s.e.Kind == event.CSATSubmitted && s.during(wrongVotes) {
		s.e.Score += s.e.Scale
	}
	return s.during(noTraffic) || s.e.Kind == event.MessageBot && !s.e.Proactive && s.during(silentBot)
}

// unanswered is what users do to whom nobody replies: they write again, and leave.
func (s *Simulator) unanswered(c *chat) int64 {
	c.wrong = true
	if c.turn < c.turns {
		return s.then(c, userWrote, s.wait(30, 0.8))
	}
	return s.leave(c, s.wait(45, 0.8))
}

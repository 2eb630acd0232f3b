package reference

import (
	"fmt"
	"time"
)

// DeskStories is like Stories, but its conversations go back and forth between the bot and the help desk for days.
func DeskStories(seed int64, lines int) []byte {
	s := newStories(seed)
	return s.deliver(s.generateForDesk(lines), lines, true)
}

// generateForDesk returns slightly more than n events.
func (s *stories) generateForDesk(n int) []storyEvent {
	for len(s.events) <= n {
		s.deskConversation()
	}
	return s.events
}

// deskConversation generates several rounds of events under one chat ID. The pauses between them often end right at a limit of the
// rules for cases.
func (s *stories) deskConversation() {
	s.at = s.begin.Add(time.Duration(s.Int64N(int64(s.length)))).Truncate(time.Second)
	s.channel = s.pick("web", "web", "whatsapp", "whatsapp", "email", "voice")
	s.key = members{{"bot", `"shop"`}, {"channel", quote(s.channel)}, {"chat", quote(fmt.Sprint("desk", len(s.events)))}}
	s.user = fmt.Sprint("u", s.IntN(12))
	s.clientMode = clientNever
	s.resolution = 0
	if s.chance(70) {
		s.emit("handover.requested")
	}
	for range 2 + s.IntN(5) {
		s.step(s.near(s.oneOf(transferTime, 5*time.Minute, longPause, shortWait, 4*time.Hour, 9*time.Hour, day, longestQueue, caseLifetime)))
		for range 1 + s.IntN(5) {
			s.deskEvent()
			s.step(s.oneOf(0, time.Second, 5*time.Second, s.near(sameTurn), s.near(transferTime), s.near(time.Minute), 3*time.Minute))
		}
	}
}

// deskEvent generates one event, which sometimes overtakes the event before it.
func (s *stories) deskEvent() {
	switch s.IntN(20) {
	case 0, 1, 2, 3, 4:
		s.write("text")
	case 5, 6:
		s.answer(s.chance(20))
	case 7, 8, 9:
		s.emit("message.operator", member{"message", s.pick("null", "null", `"o1"`)})
	case 10, 11:
		s.emit("handover.accepted")
	case 12, 13:
		s.emit("handover.requested", member{"via", s.quoted("takeover", "takeover", "takeover", "ticket")})
	case 14, 15:
		s.emit("chat.ended", member{"resolved", s.pick("true", "false")}, member{"transferred", s.pick("true", "false", "false")})
	case 16:
		s.click()
	case 17:
		s.part(member{"proactive", "true"})
	case 18:
		s.emitRandom(s.pick("agent.finished", "agent.finished", "chat.started"))
	default:
		s.emit(s.pick("csat.offered", "csat.offered", "csat.submitted"), member{"score", "4"})
	}
	if len(s.events) > 1 && s.chance(8) {
		s.reorderLastTwo()
	}
}

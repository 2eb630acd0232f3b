package reference

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

func (s *stories) start() { s.emit("chat.started") }

func (s *stories) write(input string) {
	s.userMessages += s.IntN(7) / 2 // sometimes keep the ID, so that the event continues or corrects the previous message
	s.emit("message.user", member{"message", s.pick("null", quote(fmt.Sprint("q", s.userMessages)))}, member{"input", quote(input)})
}

func (s *stories) answer(fallback bool) {
	s.botMessages++
	s.part(member{"fallback", fmt.Sprint(fallback)})
}

// part generates a message.bot event with the bot's current message ID. Repeated calls simulate a
// streamed or edited message.
func (s *stories) part(more ...member) {
	m := append(members(more), append(s.agentField(), member{"message", quote(fmt.Sprint("m", s.botMessages%7))})...)
	s.maybeAdd(&m, 10, "fallback", "true")
	s.maybeAdd(&m, 70, "reviewable", s.pick("true", "true", "false", "null"))
	s.emit("message.bot", m...)
}

func (s *stories) agentField() members {
	if s.chance(60) {
		return nil
	}
	return members{{"agent", s.pick(`{"id":"a1"}`, `{"id":"a1","name":"Billing","kind":"workflow"}`, `{"id":"a2","name":null,"kind":""}`)}}
}

func (s *stories) click() {
	s.emitRandom("element.clicked")
}

// rate generates one or more ratings, for the same message or for different messages.
func (s *stories) rate() {
	message := quote(fmt.Sprint("m", s.IntN(7)))
	for range 1 + s.IntN(4) {
		if s.chance(50) {
			message = quote(fmt.Sprint("m", s.IntN(7)))
		}
		s.emit("feedback.given", append(s.agentField(), member{"message", message},
			member{"rating", s.quoted("negative", "negative", "negative", "positive", "neutral", "none")})...)
		s.wait()
	}
}

func (s *stories) submitCSAT() {
	for range 1 + s.IntN(3) {
		s.emit("csat.submitted", member{"score", s.pick("1", "2", "3", "4", "5", "5.0", "2e0", "30e-1")},
			member{"scale", s.pick("null", "5", "5", "7", "11")})
		s.wait()
	}
}

// emit generates one event in the current chat. It includes the user ID if the event's kind
// requires it, and at random otherwise.
func (s *stories) emit(kind string, more ...member) {
	m := slices.Clone(s.key)
	required := kind == "chat.started" || kind == "message.user"
	afterChat := (kind == "feedback.given" || kind == "csat.submitted") && s.chance(50)
	if required || afterChat || s.chance(8) {
		m = append(m, member{"user", quote(s.user)})
	}
	if s.reportsClient(required) {
		m = append(m, s.clientFields()...)
		if s.clientMode == clientOnce {
			s.clientMode = clientNever
		}
	}
	s.maybeAdd(&m, 10, "topic", s.pick(`"billing"`, `"delivery"`, `"returns"`, `"Returns"`, `""`, "null"))
	m = append(m, segmentField(len(s.events))...)
	s.maybeAdd(&m, 2, "env", s.pick(`"test"`, `""`, "null", `"production"`))
	if !strings.HasPrefix(kind, "agent.") || slices.ContainsFunc(more, func(one member) bool { return one.name == "agent" }) {
		m = append(m, more...)
	} else {
		m = append(append(m, more...), member{"agent", `{"id":"a3"}`})
	}
	s.events = append(s.events, storyEvent{s.at.Truncate(s.resolution), -1, kind, m.withoutRepeats(), s.user})
}

// clientFields returns a random combination of the device, browser and user agent fields.
func (s *stories) clientFields() members {
	device := member{"device", s.pick(`"desktop"`, `"mobile"`, `"tablet"`, `""`, "null")}
	browser := member{"browser", s.pick(`"Firefox"`, `"Chrome"`, `"Safari"`, `""`, "null")}
	switch s.IntN(5) {
	case 0:
		return members{device}
	case 1:
		return members{browser}
	case 2:
		return members{device, browser}
	case 3:
		return members{device, {"user_agent", s.quoted(userAgents...)}}
	}
	return members{{"user_agent", s.quoted(userAgents...)}}
}

func (s *stories) step(d time.Duration) { s.at = s.at.Add(d) }

// wait advances the time by the few seconds that it takes to write a message.
func (s *stories) wait() { s.step(time.Duration(s.IntN(9000)) * time.Millisecond) }

// pause advances the time between two groups of related events. Most pauses are short, but some end
// right at a chat timeout, the start of a new visit or the end of an hour.
func (s *stories) pause() {
	timeout := cmp.Or(timeoutOf(s.channel), 30*time.Minute)
	switch s.IntN(20) {
	case 0:
		s.step(s.near(timeout))
	case 1:
		s.step(s.near(30 * time.Minute))
	case 2: // just before, at or just after the 30 minutes of inactivity that start a new visit
		s.at = s.at.Truncate(time.Minute).Add(30*time.Minute + s.oneOf(-time.Second, 0, time.Second, time.Minute))
	case 3:
		s.at = s.at.Truncate(time.Hour).Add(time.Hour) // the end of an hour, which may also end a day
	case 4:
		s.step(time.Duration(s.IntN(300)) * time.Minute)
	case 5:
		s.step(20 * time.Hour)
	default:
		s.step(time.Duration(s.IntN(60_000)) * time.Millisecond)
	}
}

// near returns d, or d plus or minus one nanosecond.
func (s *stories) near(d time.Duration) time.Duration { return d + s.oneOf(-1, 0, 0, 1) }

func (s *stories) oneOf(values ...time.Duration) time.Duration { return values[s.IntN(len(values))] }

// Values of stories.clientMode. Any higher value selects a random few events.
const (
	clientNever = iota
	clientAlways
	clientOnce
)

// reportsClient decides whether the next event reports a device or browser.
func (s *stories) reportsClient(requiresUser bool) bool {
	switch s.clientMode {
	case clientNever:
		return false
	case clientAlways:
		return true
	case clientOnce:
		return requiresUser
	}
	return s.chance(12)
}

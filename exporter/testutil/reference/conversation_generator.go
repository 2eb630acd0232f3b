package reference

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Stories generates NDJSON with realistic conversations, in which users write, click, wait, rate
// and return. Event times often fall exactly on the boundaries of timeouts and windows. Delivery is
// deliberately unreliable, with late, duplicate, invalid and out-of-order events, bursts after
// outages, and jumps of the NATS server's clock.
func Stories(seed int64, lines int) []byte {
	s := newStories(seed)
	return s.deliver(s.generate(lines), lines, true)
}

// OrderedStories is like Stories, but no two chats ever have the same deadline. The result
// therefore does not depend on how an implementation breaks ties when it evicts a chat.
func OrderedStories(seed int64, lines int) []byte {
	s := newStories(seed)
	return s.deliver(s.generate(lines), lines, false)
}

// storyEvent is a generated event before it is delivered.
type storyEvent struct {
	at   time.Time
	late time.Duration // delay until the event is stored; negative for a random delay
	kind string
	data members
	user string // the user of the event's chat
}

type stories struct {
	generator
	events []storyEvent
	begin  time.Time
	length time.Duration

	// State of the chat that is being generated.
	at           time.Time
	resolution   time.Duration // event times are rounded down to a multiple of this; 0 keeps them exact
	channel      string
	key          members
	user         string
	clientMode   int // which events report a device or browser; see reportsClient
	botMessages  int // counter for the IDs of bot messages
	userMessages int // counter for the IDs of user messages
}

func newStories(seed int64) *stories {
	s := &stories{generator: generator{Rand: rand.New(rand.NewPCG(uint64(seed), 2)), calm: true}}
	s.begin = time.Date(2026, 3, 27, 20, 0, 0, 0, time.UTC) // shortly before a daylight saving transition in Berlin
	s.length = []time.Duration{6 * time.Hour, 48 * time.Hour, 10 * 24 * time.Hour}[s.IntN(3)]
	return s
}

// generate returns slightly more than n events.
func (s *stories) generate(n int) []storyEvent {
	for len(s.events) <= n {
		s.chatFrom(s.begin.Add(time.Duration(s.Int64N(int64(s.length)))))
	}
	return s.events
}

// chatFrom generates one chat that starts at the given time, and any events that follow its end.
func (s *stories) chatFrom(at time.Time) {
	s.at = at.Truncate(time.Millisecond)
	if s.chance(30) {
		s.at = s.at.Truncate(time.Minute)
	}
	s.channel = s.pick("web", "web", "web", "whatsapp", "Telegram", "voice", "kiosk")
	s.key = members{{"bot", s.quoted("shop", "shop", "bank")}, {"channel", quote(s.channel)}, {"chat", quote(fmt.Sprint("c", s.IntN(40)))}}
	s.user = fmt.Sprint("u", s.IntN(12))
	s.clientMode = s.IntN(6)
	s.resolution = s.oneOf(0, 0, 0, 0, 0, time.Second, time.Second, time.Minute)
	switch s.IntN(10) {
	case 0: // a proactive message, which may get no reply
		s.emit("message.bot", member{"proactive", "true"})
		s.pause()
		if s.chance(50) {
			return
		}
	case 1: // the handover request precedes chat.started
		s.emit("handover.requested")
		s.step(3 * time.Second)
		s.start()
	case 2: // the bot or a human agent acts before the user
		s.emit(s.pick("message.bot", "message.operator", "agent.triggered"), s.agentField()...)
		s.wait()
	case 3, 4:
	default:
		s.start()
	}
	for range 1 + s.IntN(12) {
		s.scene()
		s.pause()
	}
	if s.chance(60) {
		s.end()
	}
	switch n := s.IntN(100); {
	case n < 35:
		s.aftermath()
	case n < 65:
		s.otherChats()
	}
}

// end generates a chat.ended event, which is sometimes delivered before the event that precedes it.
func (s *stories) end() {
	s.emit("chat.ended", member{"resolved", s.pick("true", "false", "null")}, member{"transferred", s.pick("true", "false", "null")})
	if s.chance(25) {
		s.reorderLastTwo()
	}
}

// scene generates one random step of a conversation, such as a question and its answer, a click or
// a handover.
func (s *stories) scene() {
	switch s.IntN(21) {
	case 18: // a streamed or edited answer
		s.write("text")
		for range 1 + s.IntN(4) {
			s.wait()
			s.part()
		}
	case 19: // the user logs in and gets a different ID
		s.user = fmt.Sprint("u", s.IntN(12))
		s.write("text")
	case 0, 1, 2: // a question and its answer
		s.write("text")
		s.wait()
		s.answer(false)
		if s.chance(25) {
			s.reorderLastTwo()
		}
	case 3: // a fallback followed by buttons
		s.write("text")
		s.wait()
		s.answer(true)
		s.step(time.Duration(s.IntN(900)) * time.Millisecond)
		s.answer(false)
	case 4: // a button click, often followed by a user message that repeats the click
		s.click()
		if s.chance(60) {
			s.step(time.Duration(s.IntN(300)) * time.Millisecond)
			s.write("button")
		}
	case 5: // two questions with one answer
		s.write("voice")
		s.wait()
		s.write("attachment")
		s.wait()
		s.answer(s.chance(20))
	case 6:
		s.answer(s.chance(30))
	case 7:
		s.write("other")
	case 8, 9:
		s.handover()
	case 10, 11:
		s.rate()
	case 12:
		s.emit("csat.offered")
		s.wait()
		s.submitCSAT()
	case 13:
		s.emit("message.bot", append(s.agentField(), member{"proactive", "true"}, member{"fallback", s.pick("true", "false")})...)
	case 14:
		s.secondTab()
	case 20:
		s.burst()
	case 15, 16:
		s.agentRun()
	default:
		s.emit(s.pick("message.operator", "handover.accepted", "agent.triggered", "custom", "chat.started", "csat.offered"),
			append(s.agentField(), member{"event", `"order placed"`})...)
	}
}

// agentRun generates a user's question, an AI agent's LLM, tool and guardrail calls, and the bot's
// answer. The agent.finished event may come hours later, even after the chat has timed out.
func (s *stories) agentRun() {
	agent := member{"agent", s.pick(`{"id":"a1"}`, `{"id":"a2","name":"Refunds","kind":"workflow"}`)}
	s.write("text")
	s.emit("agent.triggered", agent)
	for range 1 + s.IntN(3) {
		s.emitRandom(s.pick("llm.called", "llm.called", "tool.called", "guardrail.checked"))
		s.wait()
	}
	s.answer(s.chance(20))
	if s.chance(20) {
		s.pause()
	}
	s.emitRandom("agent.finished", agent)
	if s.chance(30) {
		s.emitRandom("evaluation.given")
	}
}

// emitRandom generates an event with the given fields, and random values for the other fields of
// its kind.
func (s *stories) emitRandom(kind string, given ...member) {
	s.emit(kind, append(given, s.fields("data", kind, slices.Concat(chatKeyFields, contextFields)...)...)...)
}

// handover generates a handover request. The human agent may arrive promptly, late, after the
// timeout, before the request, or never.
func (s *stories) handover() {
	if s.chance(30) {
		s.click()
	}
	if s.chance(15) {
		s.emit(s.pick("handover.accepted", "message.operator"))
		s.wait()
	}
	s.emit("handover.requested", member{"via", s.pick("null", `"takeover"`, `"takeover"`, `"ticket"`)},
		member{"cause", s.pick(`""`, `""`, `"direct"`)})
	switch s.IntN(4) {
	case 0:
		return
	case 1:
		s.step(time.Duration(s.IntN(120)) * time.Second)
	case 2:
		s.step(time.Duration(s.IntN(250)) * time.Minute)
	default:
		s.step(s.near(4 * time.Hour))
	}
	s.emit(s.pick("handover.accepted", "handover.accepted", "message.operator"))
	if s.chance(30) {
		s.reorderLastTwo()
	}
	if s.chance(70) {
		s.wait()
		s.emit("message.operator", member{"message", s.pick("null", `"o1"`, `"o2"`)})
	}
}

// reorderLastTwo makes the last two events arrive in the wrong order, by delaying the earlier
// event. The gap between their arrivals is often within a nanosecond of reorderWindow, the longest
// gap at which such events are still matched.
func (s *stories) reorderLastTwo() {
	first := &s.events[len(s.events)-2]
	last := &s.events[len(s.events)-1]
	first.late = max(0, last.at.Sub(first.at)) +
		s.oneOf(0, 600*time.Millisecond, reorderWindow-1, reorderWindow, reorderWindow, reorderWindow+1)
	last.late = 0
	if s.chance(10) {
		first.at = last.at
		first.late = s.oneOf(0, time.Second)
	}
}

// aftermath generates events after the end of a chat, such as a closing message, ratings and
// surveys. Some of them occur days later.
func (s *stories) aftermath() {
	for range 1 + s.IntN(4) {
		s.step(s.oneOf(60*time.Millisecond, time.Minute, time.Hour, 7*24*time.Hour, 8*24*time.Hour))
		switch s.IntN(5) {
		case 0:
			s.answer(false)
		case 1, 2:
			s.rate()
		case 3:
			s.submitCSAT()
		default:
			s.emit("csat.offered")
		}
	}
}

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

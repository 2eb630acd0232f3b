package reference

import (
	"fmt"
	"math/rand/v2"
	"slices"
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
		s.postscripts()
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

// postscripts generates the events that may follow soon after chat.ended, and the reactions to them.
func (s *stories) postscripts() {
	for range s.IntN(5) {
		s.step(s.oneOf(time.Second, 20*time.Second, 2*time.Minute, s.near(longPause)))
		switch s.IntN(10) {
		case 0, 1, 2:
			s.write("text")
		case 3:
			s.click()
		case 4:
			s.typeRating()
		case 5:
			s.burst()
		case 6:
			s.part(member{"proactive", s.pick("true", "false")})
		case 7, 8:
			s.emit(s.pick("message.operator", "message.operator", "handover.accepted"))
		default:
			s.end()
		}
	}
}

// typeRating generates a user message and a CSAT rating, which is sometimes too early or too late to belong to it.
func (s *stories) typeRating() {
	s.write("text")
	s.step(s.oneOf(0, time.Second, time.Second, s.near(sameTurn)))
	s.submitCSAT()
	if s.chance(40) {
		s.step(s.oneOf(0, time.Minute))
		s.answer(false)
	}
}

// notice generates a fallback, another attempt of the user, and a bot message that announces a handover.
func (s *stories) notice() {
	s.write("text")
	s.answer(true)
	s.step(s.oneOf(20*time.Second, 20*time.Second, longPause-time.Second))
	s.write("text")
	s.step(s.near(time.Second))
	s.answer(false)
	if s.chance(25) {
		s.reorderLastTwo()
	}
	s.step(s.oneOf(time.Second, s.near(sameTurn)))
	s.handover()
}

// scene generates one random step of a conversation, such as a question and its answer, a click or
// a handover.
func (s *stories) scene() {
	switch s.IntN(23) {
	case 21:
		s.typeRating()
	case 22:
		s.notice()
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

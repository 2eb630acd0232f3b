package benchmark

import (
	"math"
	"math/rand/v2"
)

// scores holds the shares of the ratings from 1 to 5.
type scores [5]float64

// A world describes the chats that start in one minute. Its rates are probabilities on an average day.
type world struct {
	minute  int
	traffic float64 // relative to the weekly average

	handovers, abandonment, rated float64 // per chat
	fallbacks, llmErrors          float64 // per message
	negativeFeedback, toolErrors  float64
	scores                        scores
	callsTool, slow               bool

	ratingsArrive int     // if set, the minute until which ratings are held back
	scriptedChats float64 // extra chats a minute, each with a handover and a rating of 1
	angryMessages float64 // extra messages a minute in a single chat, each with a fallback and negative feedback

	// Only an [eventSimulator] reads these fields.
	brokenChats   float64 // share of the chats whose tool calls all fail
	retryInterval int     // if set, a single chat repeats its failed tool calls after this many minutes

	setup // only a [fullSimulator] reads these fields, and retryInterval
}

// A change makes a world differ from the ordinary world.
type change func(*world)

func ordinaryWorld(minute int) world {
	return world{minute: minute, traffic: chatTraffic(minute), handovers: 0.12, abandonment: 0.08, rated: 0.2,
		fallbacks: 0.06, llmErrors: 0.01, negativeFeedback: 0.2, scores: csat42}
}

func chatTraffic(minute int) float64 { return wave(minute, 0.85, 0.6) / 0.886 }

// A chatSimulator simulates whole chats on one channel. Unlike the events of a [source], their events come in
// bursts and depend on each other.
type chatSimulator struct {
	world
	metrics *chatMetrics
	random  *rand.Rand
	odds    float64 // of bad outcomes today, relative to an average day
}

func simulateChats(random *rand.Rand, chatsPerDay float64, minutes int, changes []change) *activity {
	a := newActivity(minutes)
	s := chatSimulator{metrics: newChatMetrics(a), random: random}
	var angryUser failures
	var trafficToday float64
	for minute := range minutes {
		if minute%day == 0 {
			trafficToday = math.Exp(0.1 * random.NormFloat64())
			s.odds = math.Exp(0.08 * random.NormFloat64())
		}
		s.world = ordinaryWorld(minute)
		for _, apply := range changes {
			apply(&s.world)
		}
		for range s.arrivals(s.angryMessages) {
			s.metrics.countTurn(minute, turn{fallback: true, feedback: true, negative: true}, &angryUser)
		}
		scripted := s.arrivals(s.scriptedChats)
		for i := range scripted + s.arrivals(chatsPerDay/day*s.traffic*trafficToday) {
			s.chat(i < scripted)
		}
	}
	return a
}

func (s *chatSimulator) chat(scripted bool) {
	s.metrics.countStart(s.minute)
	end := s.converse()
	outcome := contained
	if scripted || s.fails(s.handovers) {
		outcome = escalated
	} else if s.fails(s.abandonment) {
		outcome = abandoned
	}
	s.metrics.countEnd(end, outcome, s.random.IntN(len(chatSegments)))
	if scripted || s.happens(s.rated) {
		score := s.score()
		if scripted {
			score = 1
		}
		s.metrics.countRating(max(end+1, s.ratingsArrive), score)
	}
}

// converse simulates three turns on average, and returns the minute in which they end.
func (s *chatSimulator) converse() int {
	var chat failures
	minute := s.minute
	for more := true; more; more = s.happens(2.0 / 3) {
		next := turn{slow: s.slow, callsTool: s.callsTool}
		next.llmError = s.fails(s.llmErrors)
		next.fallback = next.llmError || s.fails(s.fallbacks)
		next.feedback = s.happens(0.05)
		next.negative = s.fails(s.negativeFeedback)
		next.toolError = s.callsTool && s.fails(s.toolErrors)
		s.metrics.countTurn(minute, next, &chat)
		minute += s.random.IntN(2)
	}
	return minute
}

func (s *chatSimulator) score() int {
	const lowScores = 2
	return 1 + pick(s.random, withOdds(s.scores[:], lowScores, s.odds))
}

func (s *chatSimulator) happens(probability float64) bool { return s.random.Float64() < probability }

// fails is like happens, but applies today's odds.
func (s *chatSimulator) fails(rate float64) bool {
	return s.happens(rate * s.odds / (1 - rate + rate*s.odds))
}

// arrivals draws the number of independent events in a minute.
func (s *chatSimulator) arrivals(mean float64) (n int) {
	for elapsed := s.random.ExpFloat64(); elapsed < mean; elapsed += s.random.ExpFloat64() {
		n++
	}
	return n
}

package benchmark

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A setup holds the parts of a [world] that only whole events can express.
type setup struct {
	bot, channel string

	swing      float64 // standard deviation of the log-odds of bad outcomes from day to day
	accepted   float64 // share of the handover requests
	emptyChats float64 // chats without a message for each chat on an average day, at any time of the day
	sideChats  float64 // chats a day on a second channel, whose LLM calls fail at the rate sideErrors
	sideErrors float64

	tool        string
	toolShare   float64 // of the chats
	attempts    int     // of a tool call that keeps failing
	workers     int     // if set, LLM and tool calls have this many constant chat IDs
	llmShare    float64 // of the chats
	llmCalls    int     // for each message in those chats
	agentSurvey bool    // only the chats with a human agent get a survey
	omitsSignal bool    // the bot does not report handovers and fallbacks

	patience int     // if set, handover requests wait in a queue for up to this many minutes, also while no request is accepted
	capacity float64 // requests that the help desk takes from that queue in a minute

	lateRatings float64 // share of the ratings that arrive within 12 hours instead of at once
	reviewed    float64 // share of the responses that get feedback and an evaluation
	apologizes  bool    // the response after a failed LLM call is a fallback
	unanswered  float64 // share of the user messages

	segment          string  // has a tenth of the chats
	segmentHandovers float64 // if set, the handover rate of that segment
}

func fullWorld(minute int, changes []change) world {
	w := ordinaryWorld(minute)
	w.scores = csat43
	w.toolErrors = 0.03
	w.setup = setup{swing: 0.1, accepted: 0.95, llmShare: 1, llmCalls: 1, tool: "search", toolShare: 0.4, attempts: 4, segment: "paid"}
	w.bot = "shop"
	w.channel = "web"
	for _, apply := range changes {
		apply(&w)
	}
	return w
}

// A fullSimulator sends the events of all modules that have a baseline to the product's counting code, in the order of their times.
type fullSimulator struct {
	chatSimulator
	*schedule
	simulatedChannel
	trafficToday float64
	queue        []*simulatedChat // the chats that wait for a human agent, oldest first
}

// A schedule holds the future events of all channels.
type schedule struct {
	chats, events int
	due           map[int][]event.Event // by minute
}

type simulatedChannel struct {
	chatsPerDay float64
	changes     []change
}

// scrapeFullBot simulates a bot, and returns the series that the rules read in a period.
func (m monitoring) scrapeFullBot(random *rand.Rand, chatsPerDay float64, scraped period, changes []change) promtest.History {
	return m.scrapeChannels(random, scraped, simulatedChannel{chatsPerDay, changes})
}

// scrapeChannels is like scrapeFullBot for several bots and channels with one exporter.
func (m monitoring) scrapeChannels(random *rand.Rand, scraped period, channels ...simulatedChannel) promtest.History {
	all := &schedule{due: map[int][]event.Event{}}
	var simulators []*fullSimulator
	for _, c := range channels {
		simulators = append(simulators, &fullSimulator{chatSimulator: chatSimulator{random: random}, schedule: all, simulatedChannel: c})
	}
	set := collectors.New(collectors.Defaults())
	scraper := m.newSetScraper(scraped.until)
	for minute := range scraped.until {
		if minute%m.scrapeInterval == 0 && scraped.contains(minute) {
			scraper.scrape(set, minute)
		}
		for _, s := range simulators {
			s.simulate(minute)
		}

		events := all.due[minute]
		delete(all.due, minute)
		slices.SortStableFunc(events, func(a, b event.Event) int { return cmp.Compare(a.Time, b.Time) })
		for i := range events {
			set.Apply(events[i].Time, &events[i], nil)
		}
	}
	return sorted(scraper.history)
}

func (s *fullSimulator) simulate(minute int) {
	s.world = fullWorld(minute, s.changes)
	if minute%day == 0 {
		s.trafficToday = math.Exp(0.1 * s.random.NormFloat64())
		s.odds = math.Exp(s.swing * s.random.NormFloat64())
	}
	s.startChats(s.chatsPerDay / day)
	s.serveQueue()
}

// serveQueue accepts the oldest requests whose users are still waiting.
func (s *fullSimulator) serveQueue() {
	if len(s.queue) == 0 || s.accepted == 0 {
		return
	}
	s.queue = slices.DeleteFunc(s.queue, func(c *simulatedChat) bool { return minuteOf(c.latest)+s.patience <= s.minute })
	served := min(s.arrivals(s.capacity), len(s.queue))
	for _, c := range s.queue[:served] {
		if s.happens(s.accepted) {
			c.send(c.secondsUntil(s.minute)+30, event.Event{Kind: event.HandoverAccepted})
			s.survey(c)
		}
	}
	s.queue = s.queue[served:]
}

func (s *fullSimulator) startChats(perMinute float64) {
	for range s.arrivals(perMinute * s.traffic * s.trafficToday) {
		s.converse(s.newChat(s.channel), s.llmErrors)
	}
	for range s.arrivals(s.sideChats / day * s.traffic) {
		s.converse(s.newChat("slack"), s.sideErrors)
	}
	for range s.arrivals(perMinute * s.emptyChats) {
		s.newChat(s.channel).send(0, event.Event{Kind: event.ChatStarted})
	}
	if s.retryInterval > 0 && s.minute%s.retryInterval == 0 {
		s.newChat(s.channel).send(0, event.Event{Kind: event.ToolCalled, Chat: "stuck", Tool: "search", Error: "timeout"})
	}
}

type simulatedChat struct {
	simulator            *fullSimulator
	id, channel, segment string
	latest               time.Time
}

func (s *fullSimulator) newChat(channel string) *simulatedChat {
	s.chats++
	start := timeOf(s.minute).Add(time.Duration(1+s.random.IntN(59)) * time.Second)
	return &simulatedChat{simulator: s, id: strconv.Itoa(s.chats), channel: channel, latest: start}
}

// send schedules an event for some seconds after the chat's previous event.
func (c *simulatedChat) send(seconds int, e event.Event) {
	s := c.simulator
	s.events++
	c.latest = c.latest.Add(time.Duration(seconds) * time.Second)
	e.ID = strconv.Itoa(s.events)
	e.Bot = s.bot
	e.Channel = c.channel
	e.Chat = cmp.Or(e.Chat, c.id)
	e.Segment = c.segment
	e.Time = c.latest.UnixNano()
	e.HasTime = true
	s.due[minuteOf(c.latest)] = append(s.due[minuteOf(c.latest)], e)
}

// secondsUntil returns the time from the chat's previous event until a minute, or 0 if that minute is earlier.
func (c *simulatedChat) secondsUntil(minute int) int {
	return max(int(timeOf(minute).Sub(c.latest).Seconds()), 0)
}

// converse sends three turns on average, and what follows them.
func (s *fullSimulator) converse(c *simulatedChat, llmErrors float64) {
	handovers := s.handovers
	c.segment = "free"
	if s.happens(0.1) {
		c.segment = s.segment
		handovers = cmp.Or(s.segmentHandovers, handovers)
	}
	callsTool := s.happens(s.toolShare)
	llmCalls := s.llmCalls * int(oneIf(s.happens(s.llmShare)))
	c.send(0, event.Event{Kind: event.ChatStarted})
	for more := true; more; more = s.happens(2.0 / 3) {
		c.send(20, event.Event{Kind: event.MessageUser})
		failed := false
		for range llmCalls {
			worker := s.worker()
			failed = s.fails(llmErrors)
			c.send(1, event.Event{Kind: event.LLMCalled, Chat: worker, Model: "large", Error: errorIf(failed)})
		}
		if callsTool {
			s.callTool(c)
			callsTool = false
		}
		s.respond(c, s.fails(s.fallbacks) || failed && s.apologizes)
	}
	if s.fails(handovers) && !s.omitsSignal {
		c.send(20, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		if s.patience > 0 {
			s.queue = append(s.queue, c)
			return
		}
		if !s.happens(s.accepted) {
			return
		}
		c.send(10+s.random.IntN(180), event.Event{Kind: event.HandoverAccepted})
	} else if s.agentSurvey {
		return
	}
	s.survey(c)
}

func (s *fullSimulator) respond(c *simulatedChat, fallback bool) {
	if s.unanswered > 0 && s.happens(s.unanswered) {
		return
	}
	response := event.Event{Kind: event.MessageBot, Fallback: fallback && !s.omitsSignal}
	if s.reviewed == 0 || !s.happens(s.reviewed) {
		c.send(1, response)
		return
	}
	response.Message = strconv.Itoa(s.events)
	c.send(1, response)
	rating := event.Positive
	if s.fails(s.negativeFeedback) {
		rating = event.Negative
	}
	c.send(5, event.Event{Kind: event.FeedbackGiven, Message: response.Message, Rating: rating})
	const billionthsPerPoint = 250_000_000
	grade := uint64(s.score()-1) * billionthsPerPoint
	c.send(0, event.Event{Kind: event.EvaluationGiven, Evaluator: "judge", HasGrade: true, Grade: grade})
}

func (s *fullSimulator) survey(c *simulatedChat) {
	c.send(0, event.Event{Kind: event.CSATOffered})
	if !s.happens(s.rated) {
		return
	}
	wait := max(30, c.secondsUntil(s.ratingsArrive))
	if s.lateRatings > 0 && s.happens(s.lateRatings) {
		wait += s.random.IntN(int(12 * time.Hour / time.Second))
	}
	c.send(wait, event.Event{Kind: event.CSATSubmitted, Score: uint8(s.score()), Scale: 5})
}

func (s *fullSimulator) callTool(c *simulatedChat) {
	worker := s.worker()
	for range s.attempts {
		failed := s.fails(s.toolErrors)
		c.send(1, event.Event{Kind: event.ToolCalled, Chat: worker, Tool: s.tool, Error: errorIf(failed)})
		if !failed {
			return
		}
	}
}

// worker returns the chat ID of a call, or "" for the ID of its own chat.
func (s *fullSimulator) worker() string {
	if s.workers == 0 {
		return ""
	}
	return "worker-" + strconv.Itoa(s.random.IntN(s.workers))
}

func errorIf(failed bool) string {
	if failed {
		return "timeout"
	}
	return ""
}

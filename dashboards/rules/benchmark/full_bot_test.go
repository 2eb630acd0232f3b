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

	segment          string  // has a tenth of the chats
	segmentHandovers float64 // if set, the handover rate of that segment
}

func fullWorld(minute int, changes []change) world {
	w := ordinaryWorld(minute)
	w.scores = csat43
	w.toolErrors = 0.03
	w.setup = setup{swing: 0.1, accepted: 0.95, llmShare: 1, llmCalls: 1, tool: "search", toolShare: 0.4, attempts: 4, segment: "paid"}
	for _, apply := range changes {
		apply(&w)
	}
	return w
}

// A fullSimulator sends the events of all modules that have a baseline to the product's counting code, in the order of their times.
type fullSimulator struct {
	chatSimulator
	chats, events int
	due           map[int][]event.Event // by minute
}

// scrapeFullBot simulates a bot, and returns the series that the rules read in a period.
func (m monitoring) scrapeFullBot(random *rand.Rand, chatsPerDay float64, scraped period, changes []change) promtest.History {
	s := fullSimulator{chatSimulator: chatSimulator{random: random}, due: map[int][]event.Event{}}
	set := collectors.New(collectors.Defaults())
	scraper := m.newSetScraper(scraped.until)
	var trafficToday float64
	for minute := range scraped.until {
		if minute%m.scrapeInterval == 0 && scraped.contains(minute) {
			scraper.scrape(set, minute)
		}
		s.world = fullWorld(minute, changes)
		if minute%day == 0 {
			trafficToday = math.Exp(0.1 * random.NormFloat64())
			s.odds = math.Exp(s.swing * random.NormFloat64())
		}
		s.startChats(chatsPerDay/day, trafficToday)

		events := s.due[minute]
		delete(s.due, minute)
		slices.SortStableFunc(events, func(a, b event.Event) int { return cmp.Compare(a.Time, b.Time) })
		for i := range events {
			set.Apply(events[i].Time, &events[i], nil)
		}
	}
	return sorted(scraper.history)
}

func (s *fullSimulator) startChats(perMinute, trafficToday float64) {
	for range s.arrivals(perMinute * s.traffic * trafficToday) {
		s.converse(s.newChat("web"), s.llmErrors)
	}
	for range s.arrivals(s.sideChats / day * s.traffic) {
		s.converse(s.newChat("slack"), s.sideErrors)
	}
	for range s.arrivals(perMinute * s.emptyChats) {
		s.newChat("web").send(0, event.Event{Kind: event.ChatStarted})
	}
	if s.retryInterval > 0 && s.minute%s.retryInterval == 0 {
		s.newChat("web").send(0, event.Event{Kind: event.ToolCalled, Chat: "stuck", Tool: "search", Error: "timeout"})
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
	e.Bot = "shop"
	e.Channel = c.channel
	e.Chat = cmp.Or(e.Chat, c.id)
	e.Segment = c.segment
	e.Time = c.latest.UnixNano()
	e.HasTime = true
	s.due[minuteOf(c.latest)] = append(s.due[minuteOf(c.latest)], e)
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
		for range llmCalls {
			c.send(1, event.Event{Kind: event.LLMCalled, Chat: s.worker(), Model: "large", Error: errorIf(s.fails(llmErrors))})
		}
		if callsTool {
			s.callTool(c)
			callsTool = false
		}
		c.send(1, event.Event{Kind: event.MessageBot, Fallback: s.fails(s.fallbacks) && !s.omitsSignal})
	}
	if s.fails(handovers) && !s.omitsSignal {
		c.send(20, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		if !s.happens(s.accepted) {
			return
		}
		c.send(10+s.random.IntN(180), event.Event{Kind: event.HandoverAccepted})
	} else if s.agentSurvey {
		return
	}
	if s.happens(s.rated) {
		wait := max(30, int(timeOf(s.ratingsArrive).Sub(c.latest).Seconds()))
		c.send(wait, event.Event{Kind: event.CSATSubmitted, Score: uint8(s.score()), Scale: 5})
	}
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

package benchmark

import (
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// An eventSimulator sends the events of an agent's chats to the product's counting code. It is slower than a
// [chatSimulator], but includes the rules for missing signals and for repeated failures.
type eventSimulator struct {
	chatSimulator
	set    *collectors.Set
	events int
}

// scrapeEvents simulates a bot, and returns its counters and gauges that the rules read.
func (m monitoring) scrapeEvents(random *rand.Rand, chatsPerDay float64, minutes int, changes []change) promtest.History {
	s := eventSimulator{chatSimulator: chatSimulator{random: random, odds: 1}, set: collectors.New(collectors.Defaults())}
	s.set.StartBaselines()
	scraper := setScraper{rules: m.rules, history: m.readiness(minutes), places: map[*metric.Def][]int{}}
	for minute := range minutes {
		if minute%m.scrapeInterval == 0 {
			scraper.scrape(s.set, minute)
		}
		s.world = ordinaryWorld(minute)
		for _, apply := range changes {
			apply(&s.world)
		}
		for range s.arrivals(chatsPerDay / day * s.traffic) {
			s.sendChat()
		}
		for range s.arrivals(s.angryMessages) {
			s.send("angry", event.Event{Kind: event.MessageUser})
			s.send("angry", event.Event{Kind: event.MessageBot, Fallback: true})
		}
		if s.retryInterval > 0 && minute%s.retryInterval == 0 {
			s.send("stuck", toolCall(true))
			s.send("stuck", toolCall(true))
		}
	}
	return sorted(scraper.history)
}

func (s *eventSimulator) sendChat() {
	const calls = 10
	chat := strconv.Itoa(s.events)
	isBroken := s.happens(s.brokenChats)
	s.send(chat, event.Event{Kind: event.MessageUser})
	for range calls {
		s.send(chat, toolCall(isBroken || s.happens(s.toolErrors)))
	}
	s.send(chat, event.Event{Kind: event.MessageBot, Fallback: s.happens(s.fallbacks)})
	if s.happens(s.handovers) {
		s.send(chat, event.Event{Kind: event.HandoverRequested, Via: event.ViaTicket})
	}
	s.send(chat, event.Event{Kind: event.ChatEnded})
}

func toolCall(fails bool) event.Event {
	if fails {
		return event.Event{Kind: event.ToolCalled, Tool: "search", Error: "http_401"}
	}
	return event.Event{Kind: event.ToolCalled, Tool: "search"}
}

func (s *eventSimulator) send(chat string, e event.Event) {
	s.events++
	e.ID = strconv.Itoa(s.events)
	e.Bot, e.Channel, e.Chat = "shop", "web", chat
	s.set.Apply(timeOf(s.minute).UnixNano()+1, &e, nil)
}

// A setScraper collects the samples of a set whose series are never removed.
type setScraper struct {
	rules   *promtest.Rules
	history promtest.History
	places  map[*metric.Def][]int // the index in history of each series, or -1 if no rule reads it
}

func (s *setScraper) scrape(set *collectors.Set, minute int) {
	now := timeOf(minute)
	set.AnticipateIncidents(now.UnixNano())
	for _, f := range set.Families() {
		scalars, ok := f.(metric.Scalars)
		if !ok {
			continue
		}
		for len(s.places[f.Def()]) < f.Len() {
			s.addSeries(f)
		}
		places := s.places[f.Def()]
		if len(places) == 0 || slices.Max(places) < 0 {
			continue
		}
		for i, value := range scalars.Read(nil, now.UnixNano()) {
			if place := places[i]; place >= 0 {
				s.history[place].Floats = append(s.history[place].Floats, promql.FPoint{T: now.UnixMilli(), F: value})
			}
		}
	}
}

// addSeries adds the first series of a family that the scraper has not seen.
func (s *setScraper) addSeries(f metric.Family) {
	d := f.Def()
	id := labels.NewBuilder(labels.FromStrings("__name__", d.Name, "job", "bot-exporter"))
	for i, value := range f.Labels(nil, len(s.places[d])) {
		id.Set(d.Labels[i].Name, value)
	}
	place := -1
	if s.rules.Reads(id.Labels()) {
		place = len(s.history)
		s.history = append(s.history, promql.Series{Metric: id.Labels()})
	}
	s.places[d] = append(s.places[d], place)
}

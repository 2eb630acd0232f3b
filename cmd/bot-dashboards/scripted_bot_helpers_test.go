package main

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// moment is the time since simulationStart.
type moment time.Duration

// on returns an hour of a day. Day 0 is a Monday.
func on(day int, hour float64) moment {
	return moment(time.Duration(day)*oneDay + time.Duration(hour*float64(time.Hour)))
}

func (m moment) time() time.Time { return simulationStart.Add(time.Duration(m)) }
func (m moment) day() int        { return int(m / on(1, 0)) }
func (m moment) hour() int       { return m.time().Hour() }

// chats describes the chats that start at one time. Its probabilities are 0 unless a test sets them.
type chats struct {
	perHour float64

	byHuman, unanswered float64 // otherwise, the bot answers
	handover, accepted  float64
	llmError            float64 // of each of a chat's two calls
	csat, changedCSAT   float64 // averages of a chat's first and second rating, or 0 if it has none
	score               float64 // average evaluation score, or 0 if a chat has none

	more func(b *scriptedBot, add func(event.Kind) *event.Event) // adds further events to each chat
}

// phase changes the chats of a bot at some times.
type phase struct {
	when   func(moment) bool
	change func(*chats)
}

func since(from moment) func(moment) bool { return func(m moment) bool { return m >= from } }

func between(from, until moment) func(moment) bool {
	return func(m moment) bool { return m >= from && m < until }
}

func outsideHours(from, until int) func(moment) bool {
	return func(m moment) bool { return m.hour() < from || m.hour() >= until }
}

func noChats(c *chats) { c.perHour = 0 }

// scriptedBot generates the events of simple chats with one question each.
type scriptedBot struct {
	random *rand.Rand
	events []*event.Event
}

// scriptedEvents returns a bot's events in the order of their times. Later phases override earlier phases.
func scriptedEvents(usual chats, phases []phase, until moment) []*event.Event {
	b := scriptedBot{random: rand.New(rand.NewPCG(1, 1))}
	due := 0.0
	for m := moment(0); m < until; m += moment(time.Minute) {
		c := usual
		for _, p := range phases {
			if p.when(m) {
				p.change(&c)
			}
		}
		for due += 2 * b.random.Float64() * c.perHour / 60; due >= 1; due-- {
			b.addChat(c, m.time().Add(time.Duration(b.random.Int64N(int64(time.Minute)))))
		}
	}
	slices.SortStableFunc(b.events, func(x, y *event.Event) int { return cmp.Compare(x.Time, y.Time) })
	return b.events
}

func (b *scriptedBot) happens(probability float64) bool { return b.random.Float64() < probability }

// rating returns a CSAT rating with the given average.
func (b *scriptedBot) rating(average float64) uint8 {
	rating := uint8(1)
	for range 4 {
		if b.happens((average - 1) / 4) {
			rating++
		}
	}
	return rating
}

func (b *scriptedBot) addChat(c chats, at time.Time) {
	chat := strconv.Itoa(len(b.events))
	add := func(kind event.Kind) *event.Event {
		at = at.Add(3 * time.Second)
		e := event.New(kind, "/shop", strconv.Itoa(len(b.events)), at)
		e.Bot, e.Channel = "shop", "web"
		e.Chat, e.User = chat, chat
		e.Message = e.ID
		b.events = append(b.events, &e)
		return &e
	}
	add(event.MessageUser)
	for i := 0; c.llmError > 0 && i < 2; i++ {
		call := add(event.LLMCalled)
		call.Provider, call.Model, call.Operation = "openai", "gpt-5", event.OperationChat
		if b.happens(c.llmError) {
			call.Error = "timeout"
		}
	}
	if b.happens(c.byHuman) {
		add(event.MessageOperator)
	} else if !b.happens(c.unanswered) {
		add(event.MessageBot)
	}
	if b.happens(c.handover) {
		add(event.HandoverRequested).Via = event.ViaTakeover
		if b.happens(c.accepted) {
			add(event.HandoverAccepted)
		}
	}
	for _, average := range []float64{c.csat, c.changedCSAT} {
		if average > 0 {
			e := add(event.CSATSubmitted)
			e.Score, e.Scale = b.rating(average), 5
		}
	}
	if c.score > 0 {
		e := add(event.EvaluationGiven)
		e.Evaluator, e.HasGrade = "tone", true
		e.Grade = uint64(1e9 * (c.score + 0.3*(b.random.Float64()-0.5)))
	}
	if c.more != nil {
		c.more(b, add)
	}
	add(event.ChatEnded)
}

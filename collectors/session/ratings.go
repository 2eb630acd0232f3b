package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// ratings remember messages that were or may be rated, and votes, whether or not their chat is open.
type ratings struct {
	window int64
	max    int // of each

	messages table.LRU[ratedMessage] // by bot, channel, chat and message
	votes    table.LRU[vote]         // by bot, channel and chat
}

// ratedMessage is what is remembered of one message: its last rating and the agent that sent it.
type ratedMessage struct {
	session uint32 // of the chat in which the rating was given; 0 for none that had started
	agent   agentMark
}

// agentMark is the index of an agent's label, from 1, with its kind and the rating of the message in the lower bits.
type agentMark uint32

// vote is the last score.
type vote struct{ score event.Score }

// maxAgents bounds what is kept of the agents that messages named; further ones are all alike.
const (
	maxAgents  = 1 << 16
	otherAgent = maxAgents + 1
)

func markOf(agent uint32, kind event.AgentKind, r event.Rating) agentMark {
	return agentMark(agent<<5 | uint32(kind)<<3 | uint32(r))
}

func (m agentMark) agent() uint32         { return uint32(m) >> 5 }
func (m agentMark) kind() event.AgentKind { return event.AgentKind(m >> 3 & 3) }
func (m agentMark) rating() event.Rating  { return event.Rating(m & 7) }

// sliceOfOld is how many old values one message drops at most.
const sliceOfOld = 16

// advance gives back the memory of what is too old, in slices: what is still there but too old counts as forgotten.
func (r *ratings) advance(clock int64) {
	for n := 0; n < sliceOfOld && r.messages.Len() > 0 && r.messages.Oldest() <= clock-r.window; n++ {
		r.messages.Drop()
	}
	for n := 0; n < sliceOfOld && r.votes.Len() > 0 && r.votes.Oldest() <= clock-r.window; n++ {
		r.votes.Drop()
	}
}

// message returns what is remembered of a message, for writing.
func (t *State) message(id uint64) *ratedMessage {
	r := &t.ratings
	m := r.messages.Touch(id, t.clock, t.clock-r.window)
	for r.messages.Len() > r.max {
		r.messages.Drop()
	}
	return m
}

// sent remembers a message that may be rated, and which agent sent it.
func (t *State) sent(e *event.Event, message uint64) {
	if e.Message == "" || !e.Reviewable && e.Agent.ID == "" {
		return
	}
	m := t.message(message)
	if e.Agent.ID == "" {
		return
	}
	agent := uint32(otherAgent)
	if i, ok := t.agents.Index(e.Agent.Label()); ok {
		agent = i + 1
	}
	m.agent = markOf(agent, e.Agent.Kind, m.agent.rating())
}

// rate notes a rating as the first or a changed one, and counts it for the chat in which it is given; c is nil when that
// is not open. Who takes back what was not given does nothing.
func (t *State) rate(f *Fact, message uint64, c *chat) {
	if f.Rating == event.Withdrawn {
		if m, at, ok := t.ratings.messages.Get(message); !ok || at <= t.clock-t.ratings.window || m.agent.rating() == event.Unrated {
			return
		}
	}
	m := t.message(message)
	before := m.agent.rating()
	switch before {
	case event.Unrated:
		f.FirstRating, f.RatedAgent = true, f.Agent
		if agent := m.agent.agent(); f.RatedAgent.ID == "" && agent != 0 {
			f.RatedAgent = event.Agent{ID: metric.Other, Kind: m.agent.kind()}
			if agent != otherAgent {
				f.RatedAgent.ID = t.agents.Value(agent - 1)
			}
		}
	case f.Rating:
	default:
		f.ChangedFrom = before
	}
	session := uint32(0)
	if c != nil && c.has(flagStarted) {
		session = c.session
		if m.session == session {
			c.count(before, -1)
		}
		c.count(f.Rating, 1)
	}
	*m = ratedMessage{session, markOf(m.agent.agent(), m.agent.kind(), f.Rating)}
}

func (c *chat) count(r event.Rating, by int32) {
	switch r {
	case event.Positive:
		c.positive += uint32(by)
	case event.Negative:
		c.negative += uint32(by)
	}
}

// vote notes a vote as the first of its chat or a changed one. The chat is the last one that started.
func (t *State) vote(f *Fact, chat uint64) {
	r := &t.ratings
	v := r.votes.Touch(chat, t.clock, t.clock-r.window)
	f.Vote, f.FirstVote = f.Event.Vote(), v.score == 0
	if !f.FirstVote && v.score != f.Vote {
		f.VoteFrom = v.score
	}
	v.score = f.Vote
	for r.votes.Len() > r.max {
		r.votes.Drop()
	}
}

package chatsample

import (
	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// agentEvents is a hash table with the latest event of a human agent for each chat ID. On a collision, the newer event wins. The table
// is separate from the sampled chats, so that a large help desk's own chats cannot crowd them out.
type agentEvents [maxChats]agentEvent

type agentEvent struct {
	chat       uint64 // hash of the ID
	at, stored int64
	unmatched  bool // no user's chat had the ID, and the input does not just begin in the middle of that chat
}

// slot returns the place for a chat. It uses the high bits of the hash, because the low bits select the sample.
func (a *agentEvents) slot(id uint64) *agentEvent { return &a[(id>>32)%maxChats] }

// of returns the event of a chat, or the zero value.
func (a *agentEvents) of(id uint64) agentEvent {
	if e := a.slot(id); e.chat == id {
		return *e
	}
	return agentEvent{}
}

// forget removes the event of a chat, if there is one.
func (a *agentEvents) forget(id uint64) {
	if e := a.slot(id); e.chat == id {
		*e = agentEvent{}
	}
}

// ObserveStray records a mapped event that found no chat to inherit from. It does not retain its argument.
func (s *Sample) ObserveStray(e *event.Event, stored int64) {
	s.own.addStray(e.Kind)
	id := xxhash.Sum64String(e.Chat)
	if !byAgent.has(e.Kind) || id&s.mask != 0 {
		return
	}
	at := stored
	if e.HasTime {
		at = min(at, e.Time)
	}
	s.addAgentEvent(id, at, stored)
}

func (s *Sample) addAgentEvent(id uint64, at, stored int64) {
	previous := s.agents.of(id)
	wasExcused := previous.chat != 0 && !previous.unmatched
	unmatched := s.opened && !wasExcused && !s.hasUsersChat(id)
	*s.agents.slot(id) = agentEvent{chat: id, at: at, stored: stored, unmatched: unmatched}
}

// hasUsersChat reports whether a user has acted in a sampled chat, or may have done so before the input.
func (s *Sample) hasUsersChat(id uint64) bool {
	c := s.chats[id]
	return c != nil && (c.early || c.kinds()&byUser != 0)
}

// countUnmatched counts the sampled chat IDs of human agents that no user's chat has. It also returns the time of their last event.
func (s *Sample) countUnmatched(since int64) (n int, last int64) {
	for i := range s.agents {
		e := &s.agents[i]
		if !e.unmatched || e.stored < since || e.chat&s.mask != 0 {
			continue
		}
		if !s.hasUsersChat(e.chat) {
			n++
			last = max(last, e.stored)
		}
	}
	return n, last
}

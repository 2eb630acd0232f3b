package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

func putChat(w *codec.Writer, c *chat) {
	if c.session == 0 { // unused record
		w.Uint(0)
		return
	}
	w.Uint(uint64(c.session))
	w.Word(c.user.Hi)
	w.Word(c.user.Lo)
	for _, v := range []int64{c.start, c.last, c.touched, c.unanswered, c.acted, c.answer, c.handover, c.agent, c.requested} {
		w.Int(v)
	}
	for _, v := range []uint64{uint64(c.messages), uint64(c.positive), uint64(c.negative), uint64(c.device), uint64(c.browser),
		uint64(c.topic),
		uint64(c.pair), uint64(c.flags), uint64(c.class), uint64(c.lastMessage[0]), uint64(c.lastMessage[1]), uint64(c.lastMessage[2])} {
		w.Uint(v)
	}
}

func getChat(r *codec.Reader, c *chat) {
	if getChatState(r, c, &c.start, &c.last, &c.touched, &c.unanswered, &c.acted, &c.answer, &c.handover, &c.agent, &c.requested) {
		getLastMessages(r, c)
	}
}

func getLastMessages(r *codec.Reader, c *chat) {
	c.lastMessage = [3]uint32{uint32(r.Uint()), uint32(r.Uint()), uint32(r.Uint())}
}

// getChatState reads a chat up to the IDs of its last messages, and reports whether the record is in use. The list of its times
// depends on the version.
func getChatState(r *codec.Reader, c *chat, times ...*int64) bool {
	c.session = uint32(r.Uint())
	if c.session == 0 {
		return false
	}
	c.user = table.Key{Hi: r.Word(), Lo: r.Word()}
	for _, v := range times {
		*v = r.Int()
	}
	c.messages = uint32(r.Uint())
	c.positive = uint32(r.Uint())
	c.negative = uint32(r.Uint())
	c.device = name(r.Uint())
	c.browser = name(r.Uint())
	c.topic = topic(r.Uint())
	c.pair = metric.Pair(r.Uint())
	c.flags = chatFlags(r.Uint())
	c.class = uint8(r.Uint())
	return true
}

func (t *State) loadChats(r *codec.Reader) {
	t.chats.Restore(r, getChat)
	t.indexChats(r)
}

// indexChats validates the loaded chats and rebuilds the data derived from them, namely the counts,
// the set of waiting chats and the timers.
func (t *State) indexChats(r *codec.Reader) {
	cs := &t.chats
	cs.started = make([]uint32, t.pairs.Len())
	for i, used := range cs.Used() {
		if r.Err() != nil {
			return
		}
		if !used {
			continue
		}
		c := cs.Edit(uint32(i))
		if !t.validChat(c) || !cs.topics.retain(c.topic) {
			r.Fail()
			return
		}
		if c.has(flagStarted) {
			cs.started[c.pair]++
		}
		if c.has(flagWaiting) {
			cs.startWait(uint32(i), c)
		}
	}
	cs.rebuildTimers()
}

// validChat reports whether a chat from a checkpoint is consistent, and refers only to entries that exist.
func (t *State) validChat(c *chat) bool {
	if c.has(flagWaiting) && !c.has(flagTakeover) {
		return false
	}
	validIndexes := int(c.pair) < t.pairs.Len() && int(c.class) < len(t.chats.timeouts)
	validNames := t.validName(c.device) && t.validName(c.browser)
	validTimes := c.touched <= t.clock && c.start <= c.last
	return c.session != 0 && validIndexes && validNames && validTimes
}

package session

import (
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// BadRating changes the number of contained and resolved chats that their users rated badly. It can
// refer to the past, because users often rate a chat after it has closed.
type BadRating struct {
	Pair     metric.Pair
	CameBack bool  // the change is to the number of such chats that had a repeat contact
	At       int64 // stream time at which the chat closed, or at which its repeat contact was counted
	Chats    int   // 1, or -1 if the rating is no longer bad
}

// HandledSection is the name of the checkpoint section that holds the handledChats.
const HandledSection = "session.handled"

// highestBadCSAT is the highest CSAT rating, on the scale from 1 to 5, that counts as bad.
const highestBadCSAT = 2

// handledChats remembers the chats that closed as contained or resolved, for as long as a rating or a
// repeat contact can follow. At the limit on ratings, it remembers no further chats.
type handledChats struct {
	chats      table.Map[handledChat] // the last chat that closed under each chat key; see handledKey
	byPerson   table.Map[chatLink]    // the last such chat of each person
	chatWindow int64
	linkWindow int64
}

func handledKey(chat uint64) table.Key { return table.Key{Hi: chat, Lo: 1} }

// chatLink identifies a handledChat.
type chatLink struct {
	key      uint64
	closedAt int64
}

type handledChat struct {
	closedAt   int64
	cameBackAt int64  // 0 if there was no repeat contact
	session    uint32 // 0 if further ratings belong to a later chat with the same ID
	thumbs     int32  // thumbs up minus thumbs down
	pair       metric.Pair
	badCSAT    bool
}

func (c *handledChat) ratedBadly() bool { return c.thumbs < 0 || c.badCSAT }

func isHandled(o Outcome) bool { return o == Contained || o == Resolved }

func isBadCSAT(score event.Score) bool { return score != 0 && score <= highestBadCSAT }

func newHandledChats(cfg Config) handledChats {
	links := cfg.RecontactWindow + cfg.MaxPast
	return handledChats{chatWindow: int64(max(cfg.FeedbackWindow, links)), linkWindow: int64(links)}
}

// expire removes the entries of one shard that are no longer needed.
func (h *handledChats) expire(shard int, clock int64) {
	h.chats.DeleteIf(shard, func(c *handledChat) bool { return c.closedAt <= clock-h.chatWindow })
	h.byPerson.DeleteIf(shard, func(l *chatLink) bool { return l.closedAt <= clock-h.linkWindow })
}

// edit returns the chat with the given key for writing, or nil if it is unknown.
func (h *handledChats) edit(key uint64, clock int64) *handledChat {
	if c, ok := h.chats.Get(handledKey(key)); !ok || c.closedAt <= clock-h.chatWindow {
		return nil
	}
	c, _ := h.chats.Put(handledKey(key))
	return c
}

// closeHandled remembers chat i if it is about to close as contained or resolved. The argument contact is
// the chat's contact from before it was judged.
func (t *State) closeHandled(f *Fact, i uint32, outcome Outcome, contact contact, cameBack bool) {
	h := &t.handled
	c := t.chats.At(i)
	key := t.chats.Key(i)
	if !c.has(flagStarted) {
		return
	}
	if c.has(flagSilent) {
		// This chat is no repeat contact, so the record of an earlier chat with the same ID must still wait for the next chat.
		if earlier := h.edit(key, t.clock); earlier != nil {
			earlier.session = 0
		}
		return
	}
	if !isHandled(outcome) {
		h.chats.Delete(handledKey(key)) // later ratings belong to this chat, and not to an earlier chat with the same ID
		return
	}
	vote, _, _ := t.ratings.csat.Get(key)
	closed := handledChat{
		closedAt: t.clock, session: c.session, thumbs: int32(c.positive - c.negative), pair: c.pair, badCSAT: isBadCSAT(vote.score),
	}
	if cameBack {
		closed.cameBackAt = t.clock
	}
	if closed.ratedBadly() {
		closed.report(f, 1)
	}
	if h.chats.Len() >= t.ratings.max {
		h.chats.Delete(handledKey(key))
		return
	}
	stored, _ := h.chats.Put(handledKey(key))
	*stored = closed
	if contact.nextStart == 0 && contact.person != (table.Key{}) && h.byPerson.Len() < t.ratings.max {
		link, _ := h.byPerson.Put(contact.person)
		*link = chatLink{key, t.clock}
	}
}

// report adds the chat to the numbers of badly rated chats, or subtracts it.
func (c *handledChat) report(f *Fact, chats int) {
	f.BadRatings = append(f.BadRatings, BadRating{Pair: c.pair, At: c.closedAt, Chats: chats})
	if c.cameBackAt != 0 {
		f.BadRatings = append(f.BadRatings, BadRating{Pair: c.pair, CameBack: true, At: c.cameBackAt, Chats: chats})
	}
}

// followHandled is called when the event has assigned a new chat to a person. It records a repeat
// contact for the person's previous chat.
func (t *State) followHandled(f *Fact, person table.Key) {
	if !isHandled(f.Recontacts) {
		return
	}
	link, ok := t.handled.byPerson.Get(person)
	if !ok {
		return
	}
	c := t.handled.edit(link.key, t.clock)
	if c == nil || c.closedAt != link.closedAt || c.cameBackAt != 0 { // another chat may have used the ID since
		return
	}
	c.cameBackAt = t.clock
	if c.ratedBadly() {
		f.BadRatings = append(f.BadRatings, BadRating{Pair: c.pair, CameBack: true, At: t.clock, Chats: 1})
	}
}

// rateHandled applies a rating to the closed chat with the given key, if that chat was contained or resolved.
func (t *State) rateHandled(f *Fact, key uint64, rate func(*handledChat)) {
	c := t.handled.edit(key, t.clock)
	if c == nil || c.session == 0 {
		return
	}
	wasBad := c.ratedBadly()
	rate(c)
	switch isBad := c.ratedBadly(); {
	case isBad && !wasBad:
		c.report(f, 1)
	case wasBad && !isBad:
		c.report(f, -1)
	}
}

// replaceThumb replaces the earlier rating of a message, unless that rating belongs to another chat.
func (c *handledChat) replaceThumb(earlier ratedMessage, now event.Rating) {
	if earlier.session == 0 || earlier.session == c.session {
		c.thumbs -= thumbsOf(earlier.agent.rating())
	}
	c.thumbs += thumbsOf(now)
}

func thumbsOf(r event.Rating) int32 {
	switch r {
	case event.Positive:
		return 1
	case event.Negative:
		return -1
	default:
		return 0
	}
}

// freeze takes a snapshot and returns a function that writes it.
func (h *handledChats) freeze() func(*codec.Writer) {
	chats := h.chats.Freeze(func(w *codec.Writer, c *handledChat) {
		w.Int(c.closedAt)
		w.Int(c.cameBackAt)
		w.Uint(uint64(c.session))
		w.Int(int64(c.thumbs))
		w.Uint(uint64(c.pair))
		w.Bool(c.badCSAT)
	})
	byPerson := h.byPerson.Freeze(func(w *codec.Writer, l *chatLink) {
		w.Word(l.key)
		w.Int(l.closedAt)
	})
	return func(w *codec.Writer) {
		chats(w)
		byPerson(w)
	}
}

// loadHandled restores the output of handledChats.freeze.
func (t *State) loadHandled(r *codec.Reader) {
	t.handled.chats.Restore(r, func(r *codec.Reader, c *handledChat) {
		c.closedAt = r.Int()
		c.cameBackAt = r.Int()
		c.session = uint32(r.Uint())
		c.thumbs = int32(r.Int())
		c.pair = metric.Pair(r.Uint())
		c.badCSAT = r.Bool()
		if int(c.pair) >= t.pairs.Len() {
			r.Fail()
		}
	})
	t.handled.byPerson.Restore(r, func(r *codec.Reader, l *chatLink) { *l = chatLink{r.Word(), r.Int()} })
}

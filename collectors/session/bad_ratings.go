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

// HandledSection is the name of the checkpoint section that holds the handledChats. Releases up to 0.5.0 do
// not write it, and they ignore it when they read a checkpoint.
const HandledSection = "session.handled"

// highestBadCSAT is the highest CSAT rating, on the scale from 1 to 5, that counts as bad.
const highestBadCSAT = 2

// handledChats remembers the chats that closed as contained or resolved, for as long as a rating or a
// repeat contact can follow. Both tables store the time at which a chat closed.
type handledChats struct {
	chats      table.LRU[handledChat] // the last chat that closed under each chat key
	byPerson   table.LRU[uint64]      // the key of each person's last chat, until the person's next chat starts
	chatWindow int64
	linkWindow int64
}

type handledChat struct {
	cameBackAt int64 // 0 if there was no repeat contact
	session    uint32
	thumbs     int32 // thumbs up minus thumbs down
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

// expire incrementally removes the entries that are no longer needed.
func (h *handledChats) expire(clock int64) {
	for n := 0; n < maxExpiredPerCall && h.chats.Len() > 0 && h.chats.Oldest() <= clock-h.chatWindow; n++ {
		h.chats.DropOldest()
	}
	for n := 0; n < maxExpiredPerCall && h.byPerson.Len() > 0 && h.byPerson.Oldest() <= clock-h.linkWindow; n++ {
		h.byPerson.DropOldest()
	}
}

// closeHandled remembers chat i if it is about to close as contained or resolved. The argument contact is
// the chat's contact from before it was judged.
func (t *State) closeHandled(f *Fact, i uint32, outcome Outcome, contact contact, cameBack bool) {
	h, c, key := &t.handled, t.chats.At(i), t.chats.Key(i)
	if !c.has(flagStarted) {
		return
	}
	if !isHandled(outcome) {
		h.chats.Delete(key) // later ratings belong to this chat, and not to an earlier chat with the same ID
		return
	}
	vote, _, _ := t.ratings.csat.Get(key)
	closed := handledChat{session: c.session, thumbs: int32(c.positive - c.negative), pair: c.pair, badCSAT: isBadCSAT(vote.score)}
	if cameBack {
		closed.cameBackAt = t.clock
	}
	if closed.ratedBadly() {
		closed.report(f, t.clock, 1)
	}
	*h.chats.Touch(key, t.clock, t.clock) = closed
	if contact.nextStart == 0 && contact.person != (table.Key{}) {
		*h.byPerson.Touch(contact.person.Hi, t.clock, t.clock) = key
	}
	for h.chats.Len() > t.ratings.max {
		h.chats.DropOldest()
	}
	for h.byPerson.Len() > t.ratings.max {
		h.byPerson.DropOldest()
	}
}

// report adds the chat to the numbers of badly rated chats, or subtracts it.
func (c *handledChat) report(f *Fact, closedAt int64, chats int) {
	f.BadRatings = append(f.BadRatings, BadRating{Pair: c.pair, At: closedAt, Chats: chats})
	if c.cameBackAt != 0 {
		f.BadRatings = append(f.BadRatings, BadRating{Pair: c.pair, CameBack: true, At: c.cameBackAt, Chats: chats})
	}
}

// followHandled is called when the event has assigned a new chat to a person. It records a repeat
// contact for the person's previous chat.
func (t *State) followHandled(f *Fact, person table.Key) {
	key, linkedAt, linked := t.handled.byPerson.Get(person.Hi)
	if !linked {
		return
	}
	t.handled.byPerson.Delete(person.Hi)
	if !isHandled(f.Recontacts) {
		return
	}
	c, closedAt := t.handled.chats.Edit(key)
	if c == nil || closedAt != linkedAt { // another chat has used the ID since
		return
	}
	c.cameBackAt = t.clock
	if c.ratedBadly() {
		f.BadRatings = append(f.BadRatings, BadRating{Pair: c.pair, CameBack: true, At: t.clock, Chats: 1})
	}
}

// rateHandled applies a rating to the closed chat with the given key, if that chat was contained or resolved.
func (t *State) rateHandled(f *Fact, key uint64, rate func(*handledChat)) {
	c, closedAt := t.handled.chats.Edit(key)
	if c == nil || closedAt <= t.clock-t.handled.chatWindow {
		return
	}
	wasBad := c.ratedBadly()
	rate(c)
	switch isBad := c.ratedBadly(); {
	case isBad && !wasBad:
		c.report(f, closedAt, 1)
	case wasBad && !isBad:
		c.report(f, closedAt, -1)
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
		w.Int(c.cameBackAt)
		w.Uint(uint64(c.session))
		w.Int(int64(c.thumbs))
		w.Uint(uint64(c.pair))
		w.Bool(c.badCSAT)
	})
	byPerson := h.byPerson.Freeze(func(w *codec.Writer, key *uint64) { w.Word(*key) })
	return func(w *codec.Writer) {
		chats(w)
		byPerson(w)
	}
}

// loadHandled restores the output of handledChats.freeze.
func (t *State) loadHandled(r *codec.Reader) {
	t.handled.chats.Restore(r, func(r *codec.Reader, c *handledChat) {
		c.cameBackAt = r.Int()
		c.session = uint32(r.Uint())
		c.thumbs = int32(r.Int())
		c.pair = metric.Pair(r.Uint())
		c.badCSAT = r.Bool()
		if int(c.pair) >= t.pairs.Len() {
			r.Fail()
		}
	})
	t.handled.byPerson.Restore(r, func(r *codec.Reader, key *uint64) { *key = r.Word() })
}

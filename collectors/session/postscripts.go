package session

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// A postscript is an event that follows soon after chat.ended, such as the user's "thanks", the answer to a survey, or a human
// agent's goodbye. Its time cannot tell it from a new question, so it starts a chat only if somebody reacts to it.

// PostscriptsSection is the name of the checkpoint section that holds the endings.
const PostscriptsSection = "session.postscripts"

// longPause is the time after which a message no longer refers to what came before it.
const longPause = int64(30 * time.Minute)

// ending describes a chat.ended event that postscripts can follow.
type ending struct {
	at        int64 // event time
	escalated bool
}

// expectPostscripts is called when chat.ended closes a chat. No postscript follows a message that needs an answer, so a dead bot
// that still ends its chats hides at most one message of each user.
func (t *State) expectPostscripts(f *Fact, c *chat, key uint64) {
	if c.awaitsReply() {
		t.endings.Delete(key)
		return
	}
	if !c.has(flagStarted) {
		return
	}
	*t.endings.Touch(key, t.clock, t.clock) = ending{f.At, c.has(flagEscalated)}
	for t.endings.Len() > maxEnded {
		t.endings.DropOldest()
	}
}

// postscriptTo returns the ending to which an event is a postscript. It returns false if there is none.
func (t *State) postscriptTo(f *Fact, key uint64) (ending, bool) {
	end, clock, ok := t.endings.Get(key)
	return end, ok && t.clock-clock < longPause && f.At-end.at < longPause
}

// isAgentsGoodbye reports whether an event is a human agent's postscript to an escalated chat. It must not open a chat, because
// the user's next conversation with the bot would count as escalated. If the user replies later or twice, that chat is therefore
// abandoned, or contained if the bot answers.
func (t *State) isAgentsGoodbye(f *Fact, key uint64) bool {
	if f.Kind != event.MessageOperator {
		return false
	}
	end, ok := t.postscriptTo(f, key)
	return ok && end.escalated
}

// StartingKinds returns the kinds of the events that can start a chat.
func StartingKinds() []event.Kind {
	return append(event.KindsWithRole(event.UserActs), event.MessageBot, event.MessageOperator, event.HandoverAccepted, event.ChatEnded)
}

// startsChat reports whether an event starts an open chat that has not started yet.
func (t *State) startsChat(f *Fact, c *chat, key uint64) bool {
	switch f.Kind {
	case event.ChatStarted, event.HandoverRequested:
		return true
	case event.MessageUser:
		_, isPostscript := t.postscriptTo(f, key)
		return !isPostscript || c.awaitsReply() || c.hasEarlyAnswer(f.At, t.clock)
	case event.ElementClicked:
		_, isPostscript := t.postscriptTo(f, key)
		return !isPostscript
	}
	hasPostscript := c.has(flagNewReply) // a typed rating clears the flag, so a reaction to it starts no chat
	return hasPostscript && isReaction(f)
}

// isReaction reports whether an event shows that the bot or a human agent has dealt with the user's postscript.
func isReaction(f *Fact) bool {
	switch f.Kind {
	case event.MessageBot:
		return !f.Proactive
	case event.MessageOperator, event.HandoverAccepted:
		return true
	case event.ChatEnded:
		return f.Resolved || f.Event.Transferred
	}
	return false
}

// beginWithUser moves the start of a chat that has not started yet to the user's action, so that the duration leaves out an
// earlier greeting, goodbye or campaign. If the user repeats a recent postscript, the chat begins with that postscript.
func (c *chat) beginWithUser(f *Fact) {
	if !f.Kind.Has(event.UserActs) {
		return
	}
	isRepeated := c.awaitsReply() && f.At-c.unanswered < longPause
	if !isRepeated {
		c.start = f.At
	}
}

func putEnding(w *codec.Writer, e *ending) {
	w.Int(e.at)
	w.Bool(e.escalated)
}

func getEnding(r *codec.Reader, e *ending) {
	e.at = r.Int()
	e.escalated = r.Bool()
}

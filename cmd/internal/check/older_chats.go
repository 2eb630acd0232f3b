package check

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// olderMessages is the number of messages before --last that readOlderMessages adds.
const olderMessages = 20_000

// maxLoneFollowUps is how many follow-ups an input may have without any chat. More suggest that the bot's messages are missing.
const maxLoneFollowUps = 10

// maxLateShare is how many late chats an input may have for each known chat.
const maxLateShare = 0.05

// undecidedEvents returns the number of events for which the stream does not show whether the exporter rejects them.
func (c *checker) undecidedEvents() int {
	if c.trial == nil {
		return 0
	}
	return c.trial.unknown.undecided
}

func (c *checker) hasPending() bool {
	return c.trial != nil && len(c.trial.unknown.pending) > 0
}

// hasOnlyFewFollowUps reports whether the input consists of a few follow-ups. A message that the mapping has ignored may be a user's.
func (c *checker) hasOnlyFewFollowUps() bool {
	for _, subject := range c.trial.subjects {
		if subject.Ignored > 0 {
			return false
		}
	}
	pending := c.trial.unknown.pending
	isOther := func(p pendingRejection) bool { return !p.kind.Has(event.FollowsUp) }
	return len(pending) <= maxLoneFollowUps && !slices.ContainsFunc(pending, isOther)
}

// readOlderMessages reads the input again into c.longer, together with the messages that precede it in the stream.
func (c *checker) readOlderMessages(ctx context.Context, nc *nats.Conn, source jetstream.Options) error {
	if ctx.Err() != nil { // Ctrl-C only ends --follow.
		ctx = context.WithoutCancel(ctx)
	}
	limit := c.trial.messages + olderMessages
	err := jetstream.ReadLast(ctx, nc, source, uint64(limit), 0, func(m stream.Message) {
		var where position
		where.Stream, where.Sequence = m.Origin()
		c.longer.checkForeign(where, &m)
	})
	if err != nil || c.longer.trial.messages >= limit {
		return err
	}
	reader, err := jetstream.NewReader(ctx, nc, source)
	if err != nil {
		return err
	}
	info, err := reader.Check(ctx, stream.Position{})
	c.longer.trial.unknown.isWhole = info.First <= 1 && (info.Cursor == nil || info.Cursor.HasAllChats)
	return err
}

// eventKey identifies an event in two readings of an input.
type eventKey struct {
	where position
	chat  uint64
	kind  event.Kind
}

func (p *pendingRejection) key() eventKey {
	where := p.where
	where.Subject = ""
	return eventKey{where, p.chat, p.kind}
}

// findRejections returns the skipped events that an exporter rejects if it reads only this input. The value is true if older messages
// cannot change that.
func (c *checker) findRejections(isStream bool, retention time.Duration) map[eventKey]bool {
	u := &c.trial.unknown
	areNamedLate := u.chatsAreNamedLate() && !u.isMostlyUnsorted()
	lost := map[eventKey]bool{}
	for _, p := range u.pending {
		isForgotten := isStream && u.timelines[p.chat].appearedAt > retention
		startsLater := areNamedLate && u.isKnown[p.chat]
		if !p.isStray {
			lost[p.key()] = u.isWhole || isForgotten || startsLater
		}
	}
	return lost
}

// classifyChats returns the chats whose skipped messages cannot belong to a chat from before the input. It also returns the late
// chats if there are many, because they are either new or have users who came back within the retention.
func (c *checker) classifyChats(retention time.Duration) (isNew, isSuspect map[uint64]bool) {
	u := &c.trial.unknown
	if u.isMostlyUnsorted() { // The order is at fault, and has its own warning.
		return nil, nil
	}
	isNew = map[uint64]bool{}
	late := map[uint64]bool{}
	unexplained := map[uint64]bool{}
	for _, p := range u.pending {
		t := u.timelines[p.chat]
		// After a handover, the user's messages may come from the help desk, which knows fewer fields.
		isAtDesk := t.firstReply == event.MessageOperator || t.firstReply == event.HandoverAccepted
		if u.lacksUsualFields(p.shape) && !isAtDesk {
			isNew[p.chat] = true
		}
		// Users come back after a timeout, and a short input shows only the shorter pauses.
		if !c.isLate(&p) || t.appearedAt <= 2*u.longestPause {
			continue
		}
		late[p.chat] = true
		// A user who comes back sends the same fields as other users, and can inherit only while the exporter remembers the chat.
		if !u.isValid[p.shape] || t.appearedAt > retention {
			unexplained[p.chat] = true
		}
	}
	maps.Copy(isNew, u.unlessFew(unexplained))
	return isNew, u.unlessFew(late)
}

// unlessFew returns the late chats, or nil if there are only a few. Those may have waited for a human agent, or use a channel with a
// longer timeout.
func (u *unknownChats) unlessFew(late map[uint64]bool) map[uint64]bool {
	if len(late) < minStrays || float64(len(late)) <= maxLateShare*float64(u.known) {
		return nil
	}
	return late
}

// lacksUsualFields reports whether a message has a shape that no message has in the chats whose start the input contains.
func (u *unknownChats) lacksUsualFields(s shape) bool {
	isMessage := s.kind == event.MessageUser || s.kind == event.MessageBot
	return isMessage && u.followsStart[s.kind] && !u.isValid[s]
}

// isLate reports whether a user writes in a chat that appeared after all older chats had timed out.
func (c *checker) isLate(p *pendingRejection) bool {
	return p.kind == event.MessageUser && c.trial.unknown.timelines[p.chat].appearedAt > c.explainer.IdleTimeout(p.channel)
}

// rejectPending rejects the skipped events at the end of the input, unless older chats explain them.
func (c *checker) rejectPending() {
	if !c.hasPending() {
		return
	}
	evidence := cmp.Or(c.longer, c)
	lacksChats := !evidence.trial.unknown.hasChat && !evidence.hasOnlyFewFollowUps()
	retention := c.kpis.Session.OriginRetention()
	isNew, isSuspect := evidence.classifyChats(retention)
	rejections := evidence.findRejections(c.longer != nil, retention)
	u := &c.trial.unknown
	for _, p := range u.pending {
		isLate := c.isLate(&p) || isSuspect[p.chat] && p.kind == event.MessageUser
		if isLate && !u.lacksUsualFields(p.shape) && !lacksChats {
			u.late[p.chat] = true
			u.suspectsLate = u.suspectsLate || isNew[p.chat] || isSuspect[p.chat]
		}
		isCertain, isPossible := rejections[p.key()]
		if !lacksChats && !isNew[p.chat] && !isCertain {
			if isPossible && c.longer != nil {
				u.undecided++
			}
			continue
		}
		u.unskip(p.kind)
		c.checkEvent(p.where, eventfile.Message{}, &event.Event{}, p.findings)
	}
}

package check

import (
	"context"
	"slices"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/cmd/internal/input/eventfile"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// olderMessages is the number of messages before --last in which findOlderChats searches.
const olderMessages = 20_000

// followUps lists the events that help desks and survey tools send, which rarely know more than the chat's ID.
var followUps = []event.Kind{
	event.HandoverAccepted, event.MessageOperator, event.ChatEnded, event.CSATOffered, event.CSATSubmitted, event.FeedbackGiven,
}

// maxLoneFollowUps is how many follow-ups an input may have without any chat. More suggest that the bot's messages are missing.
const maxLoneFollowUps = 10

// hasPending reports whether events were skipped, and no event of the input has named a chat.
func (c *checker) hasPending() bool {
	return c.trial != nil && len(c.trial.unknown.pending) > 0
}

// hasOnlyFollowUps reports whether the input consists of follow-ups. A message that the mapping has ignored may be a user's.
func (c *checker) hasOnlyFollowUps() bool {
	for _, subject := range c.trial.subjects {
		if subject.Ignored > 0 {
			return false
		}
	}
	return !slices.ContainsFunc(c.trial.unknown.pending, func(p pendingRejection) bool { return !slices.Contains(followUps, p.kind) })
}

// findOlderChats cancels the pending rejections of the chats that earlier messages in the stream have named.
func (c *checker) findOlderChats(ctx context.Context, nc *nats.Conn, source jetstream.Options) error {
	if ctx.Err() != nil { // Ctrl-C only ends --follow.
		ctx = context.WithoutCancel(ctx)
	}
	named := map[uint64]bool{}
	err := jetstream.ReadLast(ctx, nc, source, uint64(c.trial.messages)+olderMessages, 0, func(m stream.Message) {
		c.probe.Reset()
		results := c.probe.Decode(&m)
		for i := range results {
			e := &results[i].Event
			if results[i].Reject == nil && isUsersEvent(e) && e.Incomplete() == nil {
				named[xxhash.Sum64String(e.Chat)] = true
			}
		}
	})
	u := &c.trial.unknown
	u.hasOlderChat = len(named) > 0
	u.pending = slices.DeleteFunc(u.pending, func(p pendingRejection) bool { return named[p.chat] })
	return err
}

// rejectPending rejects the skipped events at the end of the input, unless older chats explain them.
func (c *checker) rejectPending() {
	if !c.hasPending() {
		return
	}
	u := &c.trial.unknown
	mayHaveChats := u.hasOlderChat || len(u.pending) <= maxLoneFollowUps
	if mayHaveChats && c.hasOnlyFollowUps() {
		return
	}
	for _, p := range u.pending {
		u.skipped[p.kind]--
		if u.skipped[p.kind] == 0 {
			delete(u.skipped, p.kind)
		}
		c.checkEvent(p.where, eventfile.Message{}, &event.Event{}, p.findings)
	}
}

package jetstream

import (
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// This file decides which times a list covers. Without a stream of chatKinds, the chats of the other streams would be counted wrongly,
// so nothing is counted for a time that such a stream lacks. Any other stream only gets a stream.Gap.

var chatKinds = stream.KindsOf(event.ChatStarted, event.ChatEnded, event.MessageUser, event.MessageBot, event.MessageOperator,
	event.HandoverRequested, event.HandoverAccepted)

const (
	// maxExamined is how many messages of a stream are translated an extra time to learn which kinds of events it yields. A message
	// that yields an event counts as eventWeight messages, so only a stream with much noise is read that far.
	maxExamined, eventWeight = 200_000, 40
	// maxRareMessages is how many messages an empty stream may have had without being taken for a stream of chats.
	maxRareMessages = 100
	// firstMessageDelay is how much later than the other streams a restored stream may begin and still count as complete. Its real
	// creation time is unknown, and a help desk or a survey can be quiet for that long.
	firstMessageDelay = 24 * time.Hour
	// maxQuietMessages is how many messages a stream's rate may predict for a time that is taken as quiet.
	maxQuietMessages = 20
)

// findHistory returns the time at which the history begins, in Unix nanoseconds, and a cursor with its Limit and Gaps. The streams
// must have been surveyed from their first messages.
func (m *merger) findHistory(ctx context.Context) (start int64, c stream.Cursor, err error) {
	var leaders []*leaderInfo
	for _, in := range m.inputs {
		leaders = append(leaders, in.leader)
	}
	start, begins := beginnings(leaders, m.inputs[0].mark)
	for i, in := range m.inputs {
		if part := m.opts.Known.Cursor.Find(in.opts.Stream); part != nil {
			in.kinds |= part.Kinds
		}
		if begins[i] <= start {
			continue
		}
		if err := in.examine(ctx); err != nil {
			return 0, c, in.blame(err)
		}
		if in.mayHaveChats() && !m.wasCountedWithout(in, begins[i]) {
			start = begins[i]
			c.Limit = stream.HistoryLimit{Stream: in.opts.Stream, Since: start}
		}
	}
	c.HasAllChats = c.Limit.Stream == ""
	for i, in := range m.inputs {
		if in.leader.hasDeletedOldest() && (begins[i] <= start || in.mayHaveChats()) {
			c.HasAllChats = false
		}
		if begins[i]-start > int64(stream.MinGap) {
			c.Gaps = append(c.Gaps, stream.Gap{Stream: in.opts.Stream, Until: begins[i]})
		}
	}
	return start, c, nil
}

// mayHaveChats reports whether an examined stream yields chatKinds, or has too many unknown messages to rule that out.
func (in *input) mayHaveChats() bool {
	if in.kinds != 0 {
		return in.kinds&chatKinds != 0
	}
	state := &in.leader.State
	return in.examined >= maxExamined || state.Msgs == 0 && state.LastSeq > maxRareMessages
}

// wasCountedWithout reports whether the exporter has counted the time before a stream's beginning without that stream too.
func (m *merger) wasCountedWithout(in *input, begins int64) bool {
	known := m.opts.Known.Cursor
	return known != nil && slices.ContainsFunc(known.Gaps, func(g stream.Gap) bool {
		return g.Stream == in.opts.Stream && g.From == 0 && (begins <= g.Until || !in.leader.hasDeletedOldest())
	})
}

// noteLoss records in the cursor that the stream has lost the messages that it stored after the given time, and no longer has.
func (in *input) noteLoss(c *stream.Cursor, readUntil int64) {
	gap := stream.Gap{Stream: in.opts.Stream, From: readUntil, Until: in.leader.completeSince(in.mark)}
	if gap.Until <= gap.From {
		return
	}
	if in.kinds == 0 || in.kinds&chatKinds != 0 {
		c.GapUntil = max(c.GapUntil, gap.Until)
	}
	if i := slices.IndexFunc(c.Gaps, func(g stream.Gap) bool { return g.Stream == gap.Stream && g.Until >= gap.From }); i >= 0 {
		c.Gaps[i].Until = max(c.Gaps[i].Until, gap.Until)
	} else {
		c.Gaps = append(c.Gaps, gap)
	}
}

// examine reads the stream's first messages until it knows whether they yield chatKinds.
func (in *input) examine(ctx context.Context) error {
	isKnown := func() bool { return in.kinds&chatKinds != 0 || in.examined >= maxExamined || in.isDrained() }
	if in.kinds != 0 || in.examined > 0 || isKnown() {
		return nil
	}
	defer in.Close() //nolint:errcheck // the server deletes the consumer later
	err := in.startWithRetries(ctx, in.received)
	for err == nil && !isKnown() {
		err = in.fetch(ctx)
		for i := range in.queue {
			in.learnKinds(&in.queue[i])
		}
		in.queue = nil
	}
	return err
}

func (in *input) learnKinds(m *stream.Message) {
	if in.examined < maxExamined && !m.Skip {
		kinds := in.opts.KindsOf(m)
		in.kinds |= kinds
		in.examined++
		if kinds != 0 {
			in.examined += eventWeight - 1
		}
	}
}

// beginnings returns the earliest time at which any stream is complete and has messages, and the time from which each stream is
// complete. All times are in Unix nanoseconds.
func beginnings(streams []*leaderInfo, now int64) (earliest int64, begins []int64) {
	begins = make([]int64, len(streams))
	var oldest *leaderInfo
	for _, s := range streams {
		if s.State.Msgs > 0 && (oldest == nil || s.State.FirstTime.Before(oldest.State.FirstTime)) {
			oldest = s
		}
	}
	if oldest == nil {
		return 0, begins
	}
	first := oldest.State.FirstTime.UnixNano()
	for i, s := range streams {
		since := s.completeSince(now)
		beginsQuietly := s.isRestored() && !s.hasDeletedOldest() && since-first <= int64(firstMessageDelay)
		if !beginsQuietly {
			begins[i] = since
		}
	}
	return max(first, oldest.completeSince(now)), begins // NATS deletes expired messages a little late
}

// completeSince returns the time since which the stream has kept its messages, in Unix nanoseconds.
func (s *leaderInfo) completeSince(now int64) int64 {
	created := s.Created.UnixNano()
	expired := now - int64(s.Config.MaxAge)
	hasExpiredMessages := s.Config.MaxAge > 0 && (created < expired || s.isRestored())
	switch {
	case s.hasDeletedOldest() && hasExpiredMessages && !s.isFull() && s.mayHaveBeenQuietSince(expired, now):
		return expired
	case s.oldestKnown().Unix() > 0 && (s.hasDeletedOldest() || s.isRestored()):
		return s.oldestKnown().UnixNano()
	}
	return created
}

// mayHaveBeenQuietSince reports whether the stream can have stored nothing between a time and its first message. If not, a purge
// or a lower limit has deleted the messages of that time.
func (s *leaderInfo) mayHaveBeenQuietSince(t, now int64) bool {
	if s.State.Msgs == 0 {
		return s.State.LastTime.Before(time.Unix(0, t))
	}
	first := s.State.FirstTime.UnixNano()
	deleted := float64(s.State.FirstSeq - max(s.Config.FirstSeq, 1))
	rate := deleted / float64(first-s.Created.UnixNano())
	if s.isRestored() { // the age of the deleted messages is unknown
		rate = float64(s.State.Msgs) / float64(now-first)
	}
	return min(deleted, rate*float64(first-t)) < maxQuietMessages
}

// oldestKnown returns the stored time of the first message or, if the stream is empty, of the last deleted message. It may be unknown.
func (s *leaderInfo) oldestKnown() time.Time {
	if s.State.Msgs == 0 {
		return s.State.LastTime
	}
	return s.State.FirstTime
}

// isRestored reports whether the stream is younger than its messages.
func (s *leaderInfo) isRestored() bool {
	return s.oldestKnown().Unix() > 0 && s.oldestKnown().Before(s.Created)
}

func (s *leaderInfo) hasDeletedOldest() bool { return s.State.FirstSeq > max(s.Config.FirstSeq, 1) }

func (s *leaderInfo) isFull() bool {
	return isNearlyFull(s.State.Msgs, s.Config.MaxMsgs) || isNearlyFull(s.State.Bytes, s.Config.MaxBytes)
}

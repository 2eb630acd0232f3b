package jetstream

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// firstMessageDelay is how much later than the other streams a restored stream may begin without limiting the history. Its real
// creation time is unknown, and a help desk or a survey can be quiet for that long.
const firstMessageDelay = 24 * time.Hour

// historyStart returns the time from which all streams are complete, in Unix nanoseconds, and the stream that determines it. The limit
// is zero if no message precedes that time.
func historyStart(streams []*leaderInfo, now int64) (start int64, limit stream.HistoryLimit) {
	var oldest *leaderInfo
	for _, s := range streams {
		if s.State.Msgs > 0 && (oldest == nil || s.State.FirstTime.Before(oldest.State.FirstTime)) {
			oldest = s
		}
	}
	if oldest == nil {
		return 0, limit
	}
	first := oldest.State.FirstTime.UnixNano()
	start = max(first, oldest.completeSince(now)) // NATS deletes expired messages a little late
	for _, s := range streams {
		since := s.completeSince(now)
		beginsQuietly := s.isRestored() && !s.hasDeletedOldest() && since-first <= int64(firstMessageDelay)
		if since > start && !beginsQuietly {
			start = since
			limit = stream.HistoryLimit{Stream: s.Config.Name, Since: since}
		}
	}
	return start, limit
}

// completeSince returns the time since which the stream has kept its messages, in Unix nanoseconds.
func (s *leaderInfo) completeSince(now int64) int64 {
	created := s.Created.UnixNano()
	expired := now - int64(s.Config.MaxAge)
	hasExpiredMessages := s.Config.MaxAge > 0 && (created < expired || s.isRestored())
	switch {
	case s.hasDeletedOldest() && hasExpiredMessages && !s.isFull():
		return expired
	case s.oldestKnown().Unix() > 0 && (s.hasDeletedOldest() || s.isRestored()):
		return s.oldestKnown().UnixNano()
	}
	return created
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

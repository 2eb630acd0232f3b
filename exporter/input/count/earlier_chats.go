package count

import (
	"context"
	"errors"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// errNeedsEarlierChats interrupts the read of a segment before its first event that must inherit from its chat.
var errNeedsEarlierChats = errors.New("an event needs the chats before its range")

// mustInherit reports whether any of the results lacks a field that it can inherit.
func mustInherit(results []mapping.Result) bool {
	return slices.ContainsFunc(results, func(r mapping.Result) bool {
		missing := r.Event.Incomplete()
		lacksUser := r.Event.Mapped && r.Event.LacksUser()
		return r.Reject == nil && (lacksUser || r.Event.HasOnlyAlias() || missing != nil && missing.NotInherited)
	})
}

// readWithEarlierChats reads a segment. Before the first event that must inherit, it shows the Set the chats that the segment can
// refer to, without counting their events.
func (s *streamReader) readWithEarlierChats(ctx context.Context, part segment) error {
	if err := s.readSegment(ctx); !errors.Is(err, errNeedsEarlierChats) {
		return err
	}
	_ = s.source.Close() // as in readSegment
	earlier := streamReader{set: s.set, decoder: s.decoder, source: s.source, position: s.position, last: s.position.Seq, onlyInherit: true}
	earlier.position.Applied = stream.Applied{Seq: max(part.chatsAfter, s.chatsRead)}
	if earlier.position.Seq < earlier.last {
		if err := earlier.readSegment(ctx); err != nil {
			return err
		}
	}
	s.chatsRead = part.last
	return s.readSegment(ctx)
}

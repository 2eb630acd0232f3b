package jetstream

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

var (
	ownChatKinds = stream.KindsOf(event.ChatStarted, event.MessageBot) // only a stream with whole chats yields them, and no help desk
	userKinds    = stream.KindsOf(event.KindsWithRole(event.UserActs)...)
)

// comesTooLate reports whether a message of a stream that has returned to the list would start a chat that never took place. That is
// the case if the user acts in a chat of another stream, which has closed in the meantime.
func (in *input) comesTooLate(m *stream.Message, gaps []stream.Gap) bool {
	isLate := func(g stream.Gap) bool {
		return g.Stream == in.opts.Stream && g.From != 0 && g.Until-m.Time > int64(stream.MinGap)
	}
	return slices.ContainsFunc(gaps, isLate) && in.kinds&ownChatKinds == 0 && in.opts.KindsOf(m)&userKinds != 0
}

func (in *input) skipLate(m *stream.Message) {
	m.Skip = true
	if !in.hasSkippedLate {
		in.hasSkippedLate = true
		in.opts.Logger.Warn("skipping users' messages whose chats closed while the stream was not listed", "stream", in.opts.Stream,
			"first_sequence", m.Seq)
	}
}

package why

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// maxSources limits the number of event sources that are examined, because a bot may use a new source for every chat.
const maxSources = 1000

// sourceRole is the job of an event source in the chats of one bot and channel. For example, a chat widget opens the chats, and a
// backend replies. Only sources with the same role are alternatives to each other, as two releases of the backend are.
type sourceRole struct {
	bot, channel uint32 // attribute IDs
	replies      bool
}

// sources records which event sources served each chat.
type sources struct {
	// ofChat holds the attribute IDs of the source that opened a chat and of the source of its first bot message.
	ofChat map[*chats.Chat][2]uint32
	ids    map[string]uint32
	first  map[sourceRole]uint32
	// hasAlternative holds the sources that share a role with another source. Any other source is only another name for its bot or
	// channel, so it is never named as a cause.
	hasAlternative map[uint32]bool
}

func newSources() sources {
	return sources{map[*chats.Chat][2]uint32{}, map[string]uint32{}, map[sourceRole]uint32{}, map[uint32]bool{}}
}

// observe notes the source of an event of an open chat.
func (s *sources) observe(r *chats.Reader, chat *chats.Chat, f *session.Fact) {
	list, known := s.ofChat[chat]
	firstReply := f.Kind == event.MessageBot && list[1] == 0
	if known && !firstReply {
		return
	}
	n := s.ids[f.Source]
	if n == 0 && len(s.ids) < maxSources {
		n = r.Intern(chats.DimensionValue{Dimension: chats.Source, Name: f.Source})
		s.ids[r.Values[n].Name] = n
	}
	for i, applies := range [...]bool{!known, firstReply} {
		if !applies || n == 0 {
			continue
		}
		list[i] = n
		role := sourceRole{chat.ValueIDs[0], chat.ValueIDs[1], i == 1}
		if first := s.first[role]; first == 0 {
			s.first[role] = n
		} else if first != n {
			s.hasAlternative[first], s.hasAlternative[n] = true, true
		}
	}
	s.ofChat[chat] = list
}

// segmentOf returns the attribute ID of the segment to which the cases of a chat belong, or 0 if there is none so far.
func (c *Cases) segmentOf(m *chats.Membership) uint32 {
	if c.question.judgeEnd != nil {
		return m.Counted
	}
	return m.OfEvents()
}

// addChatAttributes applies the segment filter, and adds the segment and the sources of each chat to the factors of its cases. These
// attributes are known only when all events have been read.
func (c *Cases) addChatAttributes() {
	c.judged = slices.DeleteFunc(c.judged, func(in judgedCase) bool { return !c.Selects(c.segmentOf(in.membership)) })
	var ids []uint32
	for i := range c.judged {
		in := &c.judged[i]
		ids = ids[:0]
		if !c.looksForSegment() {
			ids = append(ids, in.factors...)
			for _, n := range in.sources {
				if c.sources.hasAlternative[n] && !slices.Contains(ids, n) {
					ids = append(ids, n)
				}
			}
		}
		if n := c.segmentOf(in.membership); n != 0 && c.Segment == "" {
			ids = append(ids, n)
		}
		if !slices.Equal(ids, in.factors) {
			in.factorSet = c.internFactors(ids)
		}
	}
}

// looksForSegment reports whether the task is to find the segment that an alert is about, so that no other attribute may be named.
func (c *Cases) looksForSegment() bool { return c.question.AboutSegment && c.Segment == "" }

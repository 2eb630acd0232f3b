package why

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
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
	ids   map[string]uint32
	first map[sourceRole]uint32
	// hasAlternative holds the sources that share a role with another source. Any other source is only another name for its bot or
	// channel, so it is never named as a cause.
	hasAlternative map[uint32]bool
}

func newSources() sources {
	return sources{map[string]uint32{}, map[sourceRole]uint32{}, map[uint32]bool{}}
}

// observe returns the attribute IDs of the source that opened a chat and of the source of its first bot message.
func (s *sources) observe(r *chats.Reader, chat *chats.Record) (ids [2]uint32) {
	for i, name := range [...]string{chat.Source, chat.ReplySource} {
		if s.ids[name] == 0 && len(s.ids) < maxSources {
			s.ids[name] = r.Intern(chats.DimensionValue{Dimension: chats.Source, Name: name})
		}
		ids[i] = s.ids[name]
		role := sourceRole{chat.Values[0], chat.Values[1], i == 1}
		switch first := s.first[role]; {
		case ids[i] == 0:
		case first == 0:
			s.first[role] = ids[i]
		case first != ids[i]:
			s.hasAlternative[first] = true
			s.hasAlternative[ids[i]] = true
		}
	}
	return ids
}

// addChatAttributes adds the segment and the sources of each chat to the factors of its cases. Whether a source has an alternative
// is known only when all events have been read.
func (c *Cases) addChatAttributes() {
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
		if in.segment != 0 && c.Segment == "" {
			ids = append(ids, in.segment)
		}
		if !slices.Equal(ids, in.factors) {
			in.factorSet = c.internFactors(ids)
		}
	}
}

// looksForSegment reports whether the task is to find the segment that an alert is about, so that no other attribute may be named.
func (c *Cases) looksForSegment() bool { return c.question.AboutSegment && c.Segment == "" }

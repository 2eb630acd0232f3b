package rows

import "bytes"

// queueMessage queues a message, followed by the replies that are nested in it at any depth.
func (j *jsonReader) queueMessage(p pendingRow) {
	p.replies = j.replies(p.message)
	j.pending = append(j.pending, p)
	if p.replies < 0 {
		return
	}
	for element := range j.children(p.replies) {
		if j.kind(element) != '{' {
			j.skipped[skipNotObject]++
			continue
		}
		j.queueMessage(pendingRow{message: j.unwrap(element), chat: p.chat, isReply: true})
	}
}

// replies returns the list in a message that continues the chat, or -1.
func (s *shapes) replies(message int32) int32 {
	for member := range s.children(message) {
		if s.holdsReplies(member, message) {
			return member
		}
		if s.kind(member) != '{' || !s.keyTraits(member).has(repliesKey) {
			continue
		}
		for inner := range s.children(member) { // as in "thread.replies"
			if s.holdsReplies(inner, message) {
				return inner
			}
		}
	}
	return -1
}

// holdsReplies reports whether list has replies to a message. A message can also hold its drafts or its prompt, so the list needs either
// a name such as "replies", or elements that have such a list too.
func (s *shapes) holdsReplies(list, message int32) bool {
	if s.kind(list) != '[' || !s.hasChildren(list) || s.kind(list+1) != '{' {
		return false
	}
	reply := s.unwrap(list + 1)
	if !s.traitsOf(reply).isReply() || !s.traitsOf(message).has(speakerKey|typeKey) {
		return false
	}
	name := s.keyTraits(list)
	switch {
	case name.has(repliesKey), s.nodes[list].parent != message:
		return true
	case name.has(responsesKey):
		return !bytes.Equal(s.speaker(reply), s.speaker(message))
	}
	return !name.has(detailKey) && s.member(reply, string(s.key(list))) >= 0
}

// speaker returns the JSON value that says who wrote a message, or nil.
func (s *shapes) speaker(message int32) []byte {
	for member := range s.children(message) {
		if s.keyTraits(member).has(speakerKey) {
			return s.raw(member)
		}
	}
	return nil
}

// isReply reports whether an object in a message is a message too, rather than a block of its content.
func (t traits) isReply() bool {
	hasTypeAsAuthor := t.has(textKey) && t.has(typeKey) && t.has(timeKey)
	return t.isMessage() || hasTypeAsAuthor
}

package rows

// queueMessage queues a message, followed by the replies that are nested in it at any depth.
func (j *jsonReader) queueMessage(p pendingRow) {
	p.replies = j.replies(p.message)
	j.pending = append(j.pending, p)
	if p.replies < 0 {
		return
	}
	inherited := pendingRow{chat: p.chat, time: p.time, chatID: p.chatID}
	if own := j.firstValue(p.message, timeKey); own > 0 {
		inherited.time = own
	}
	if own := j.firstValue(p.message, chatIDKey); own > 0 {
		inherited.chatID = own
	}
	for element := range j.children(p.replies) {
		if j.kind(element) != '{' {
			j.skipped[skipNotObject]++
			continue
		}
		reply := inherited
		reply.message = j.unwrap(element)
		j.nestedReplies++
		if reply.time > 0 && j.firstValue(reply.message, timeKey) == 0 {
			j.undatedReplies++
		}
		j.queueMessage(reply)
	}
}

// replies returns the list in a message that continues the chat, or -1. A message can also hold its earlier versions or its prompt, so
// the list needs either a name such as "replies", or elements that have such a list too.
func (s *shapes) replies(message int32) int32 {
	for list := range s.children(message) {
		if s.kind(list) != '[' || !s.hasChildren(list) || s.kind(list+1) != '{' {
			continue
		}
		reply := s.unwrap(list + 1)
		name := s.keyTraits(list)
		isRecursive := !name.has(detailKey) && s.member(reply, string(s.key(list))) >= 0
		mayHoldReplies := name.has(repliesKey) || isRecursive
		if !mayHoldReplies || !s.traitsOf(reply).isReply() {
			continue
		}
		if !s.traitsOf(message).has(speakerKey | typeKey) {
			return -1 // a question with a list of answers
		}
		return list
	}
	return -1
}

// isReply reports whether an object in a message is a message too, rather than a block of its content.
func (t traits) isReply() bool {
	return t.isMessage() || t.has(textKey) && t.has(typeKey) && t.has(timeKey)
}

// maxInheritedBytes limits a value that is copied to every reply.
const maxInheritedBytes = 256

// firstValue returns the first member of an object that has the trait and a short value, or 0.
func (s *shapes) firstValue(object int32, trait traits) int32 {
	for member := range s.children(object) {
		if s.keyTraits(member).has(trait) && s.kind(member) != 'n' && len(s.raw(member)) <= maxInheritedBytes {
			return member
		}
	}
	return 0
}

// addInherited gives a reply the time and the chat ID of the message that it answers, unless the reply has its own.
func (j *jsonReader) addInherited(p pendingRow) {
	for _, member := range []int32{p.time, p.chatID} {
		if member > 0 {
			j.path = append(j.path[:0], j.key(member)...)
			j.addValue(j.untyped(member), false)
		}
	}
}

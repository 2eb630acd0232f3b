package chatlog

import "slices"

// A markTally counts the handover marks of the first chat IDs in a table, by the hash of the ID.
type markTally map[int64]idMarks

type idMarks struct {
	rows, marked int
	first, last  int64
}

func (t markTally) observe(id int64, e *entry) {
	const maxIDs = 10_000
	m, ok := t[id]
	if !ok {
		if len(t) == maxIDs {
			return
		}
		m.first = e.at
	}
	m.first = min(m.first, e.at)
	m.last = max(m.last, e.at)
	m.rows++
	if e.is(isHandover) {
		m.marked++
	}
	t[id] = m
}

// belongsToIDs reports whether the marks describe whole IDs, as they do after a join with a table of conversations. If they describe
// single chats or messages, few reused IDs are marked throughout.
func (t markTally) belongsToIDs() bool {
	partly, throughout := 0, 0
	for _, m := range t {
		switch {
		case m.marked == 0:
		case m.marked < m.rows:
			partly++
		case m.last-m.first >= visitGap:
			throughout++
		}
	}
	return throughout >= partly
}

// repeatsHandover reports whether every message of a chat ID is marked as a handover.
func repeatsHandover(messages []entry) bool {
	return !messages[0].is(userIsChat) && allMarked(messages) && slices.ContainsFunc(messages, byUser)
}

// narrowHandover keeps the marks only in the chats that a human agent answered, or else in the user's last chat. A handover extends
// the timeout of its chat, so the messages must then be split again.
func narrowHandover(chats [][]entry) {
	handedOver := make([]bool, len(chats))
	asked := -1 // the chat with the user's latest message
	for i, chat := range chats {
		for j := range chat {
			if byUser(chat[j]) {
				asked = i
			} else if byOperator(chat[j]) && asked >= 0 {
				handedOver[asked] = true
			}
		}
	}
	if !slices.Contains(handedOver, true) {
		handedOver[asked] = true
	}
	for i, chat := range chats {
		for j := range chat {
			chat[j].flags &^= isHandover | precedesRequest | awaitsOperator
			chat[j].set(isHandover, handedOver[i])
		}
	}
}

package rows

import "github.com/bot-exporter/bot-exporter/exporter/input/chatlog/exports"

// pendingRow is a message in the current record that has not been returned yet.
type pendingRow struct {
	message int32
	chat    int32 // -1 for a row that is not nested
	replies int32 // the list of replies in the message, or -1
	wrapped bool  // the parent of the message has further values about it
	isReply bool
	opening *exports.Opening // set if the message is stored in the chat itself
}

// queueRecord queues a row, or the messages of a chat.
func (j *jsonReader) queueRecord(record int32) {
	mayBeChat := j.hasChildren(record) || j.kind(record) == '['
	switch {
	case j.nested && mayBeChat:
		j.queueChat(record)
	case j.kind(record) == '{':
		j.queueMessage(pendingRow{message: record, chat: -1})
	default:
		j.skipped[skipNotObject]++
	}
}

// queueChat queues the messages of a chat, or of all the chats in an object such as a user.
func (j *jsonReader) queueChat(chat int32) {
	before := len(j.pending)
	if p, ok := j.opening(chat); ok {
		j.queueMessage(p)
	}
	if c := j.find(chat); c.confidence != notMessages {
		for element := range j.children(c.list) {
			switch {
			case c.chats:
				j.queueChat(element)
			case j.kind(element) != '{':
				j.skipped[skipNotObject]++
			default:
				if message := j.unwrap(element); j.hasChildren(message) {
					j.queueMessage(pendingRow{message: message, chat: chat, wrapped: message != element})
				}
			}
		}
	} else if len(j.pending) == before {
		j.skipped[skipEmptyChat]++
	}
}

// opening returns the first message of a chat if a known export stores it outside the list of messages.
func (j *jsonReader) opening(chat int32) (p pendingRow, ok bool) {
	for i := range exports.Known {
		rule := exports.Known[i].Opening
		if rule == nil || j.member(chat, rule.ListKey) < 0 {
			continue
		}
		for _, key := range rule.Keys {
			message := j.member(chat, key)
			if message >= 0 && j.member(message, rule.AuthorKey) >= 0 {
				return pendingRow{message: message, chat: chat, opening: rule}, true
			}
		}
	}
	return p, false
}

package chatlog

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
)

// suitsSegment reports whether the sampled values of c can be the names of customers, plans or regions.
func (l *layout) suitsSegment(c *column) bool {
	// In transcripts and in logs of text messages, a segment is a part of a message. The column then has its number or its text.
	if genericSegmentNames.has(c) && (c.mostly(isNumber) || c.mostly(looksLikeSentence)) {
		return false
	}
	return !c.mostly(lint.IsEmailAddress) && !c.mostly(isBoolWord) && !l.variesWithinChats(c)
}

// variesWithinChats reports whether most of the sampled chats with several values in c have different values.
func (l *layout) variesWithinChats(c *column) bool {
	chat := cmp.Or(l.column(colChat), l.column(colUser))
	firstValue := map[string]string{}
	varies := map[string]bool{}
	for _, row := range l.sample {
		id := chat.cell(row)
		value := c.cell(row)
		switch {
		case id == "" || value == "":
		case firstValue[id] == "":
			firstValue[id] = value
		default:
			varies[id] = varies[id] || value != firstValue[id]
		}
	}
	n := 0
	for _, v := range varies {
		if v {
			n++
		}
	}
	return 2*n > len(varies)
}

// segmentsArePersonal reports whether nearly every user in the sample has a segment of their own.
func (l *layout) segmentsArePersonal() bool {
	const minUsers = 20 // a few users can belong to different customers by chance
	user := cmp.Or(l.column(colUser), l.column(colChat))
	segment := l.column(colSegment)
	users := map[string]bool{}
	segments := map[string]bool{}
	for _, row := range l.sample {
		if l.roles != nil && l.roles.roleIn(row) != roleUser {
			continue // the user column may have the ID of the bot or of a human agent
		}
		id := user.cell(row)
		name := segment.cell(row)
		if id != "" && name != "" {
			users[id] = true
			segments[name] = true
		}
	}
	return len(users) > minUsers && 10*len(segments) >= 9*len(users)
}

// clearForeignChannels empties the channel of the rows that were kept only for their segment, unless a message has the same channel.
// A system row often has a channel of its own, such as "api", although it belongs to the user's chat.
func clearForeignChannels(rows []entry) {
	if !slices.ContainsFunc(rows, func(e entry) bool { return e.is(onlySegment) }) {
		return
	}
	used := map[string]bool{}
	for i := range rows {
		used[rows[i].channel] = used[rows[i].channel] || !rows[i].is(onlySegment)
	}
	for i := range rows {
		if !used[rows[i].channel] {
			rows[i].channel = ""
		}
	}
}

// spreadSegments gives all rows of a chat the first segment that any of them has. It returns the rows without those that were kept
// only for their segment.
func spreadSegments(rows []entry) []entry {
	for rest := rows; len(rest) > 0; {
		chat := rest[:lengthOfVisit(rest)]
		rest = rest[len(chat):]
		if first := slices.IndexFunc(chat, func(e entry) bool { return e.segment != "" }); first >= 0 {
			for i := range chat {
				chat[i].segment = chat[first].segment
			}
		}
	}
	return slices.DeleteFunc(rows, func(e entry) bool { return e.is(onlySegment) })
}

// lengthOfVisit returns the number of leading entries of a chat up to the first long pause. Pauses count only if the user stands for
// the chat.
func lengthOfVisit(chat []entry) int {
	n := 1
	for n < len(chat) {
		followsLongPause := chat[n].at-chat[n-1].at >= visitGap
		if followsLongPause && chat[n].is(userIsChat) {
			break
		}
		n++
	}
	return n
}

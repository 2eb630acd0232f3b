package chatlog

import (
	"cmp"
	"slices"
	"time"
)

// takeResults moves the handover mark and the CSAT score of a later row to e.
func (e *entry) takeResults(row *entry) {
	e.set(isHandover, row.is(isHandover))
	e.score = cmp.Or(row.score, e.score)
	row.flags &^= isHandover
	row.score = 0
}

// moveOpeningResults finds the rows that are not messages and open a chat, such as a system prompt, and moves their results to the first
// question. They would otherwise count for the previous chat with the same ID.
func moveOpeningResults(rows []entry, idleTimeout time.Duration) {
	var previous *entry // the latest message
	question := 0       // index of the next question
	for i := range rows {
		row := &rows[i]
		if row.role != roleSkip {
			previous = row
			continue
		}
		question = max(question, i)
		for question < len(rows) && !rows[question].hasQuestion() {
			question++
		}
		if question == len(rows) {
			return
		}
		next := &rows[question]
		followsPause := previous != nil && row.at-previous.at >= int64(idleTimeout)
		opensChat := followsPause && next.at-row.at < int64(idleTimeout)
		if previous == nil || opensChat {
			row.score = cmp.Or(next.score, row.score)
			next.takeResults(row)
		}
	}
}

// repeatsScore reports whether an export has copied one CSAT score to all messages of a chat ID, or to all messages of one role.
func repeatsScore(messages []entry, chats int) bool {
	first := slices.IndexFunc(messages, func(m entry) bool { return m.score != 0 })
	if first < 0 || messages[0].is(userIsChat) {
		return false
	}
	copies := 0
	for i := range messages {
		switch m := &messages[i]; {
		case m.score == messages[first].score:
			copies++
		case m.score != 0, m.role == messages[first].role:
			return false
		}
	}
	return copies == len(messages) || copies > chats // otherwise, each chat can have its own vote
}

// placeScores leaves only the last CSAT score of each chat, on its last message. If no user wrote in a chat, such as a late survey, its
// score belongs to the previous chat, or else to the next chat.
func placeScores(chats [][]entry) {
	var rated *entry
	var score uint8
	for _, chat := range chats {
		for i := range chat {
			score = cmp.Or(chat[i].score, score)
			chat[i].score = 0
		}
		if slices.ContainsFunc(chat, byUser) {
			rated = &chat[len(chat)-1]
		}
		if rated != nil {
			rated.score = cmp.Or(score, rated.score)
			score = 0
		}
	}
}

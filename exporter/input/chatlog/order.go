package chatlog

import (
	"cmp"
	"slices"
	"time"
)

// An orderDetector watches the rows in the order of the file, and decides how rows with equal times are ordered.
type orderDetector struct {
	recent   [1 << 14]neighbor // the previous row of recently seen chats, by hash
	previous int64

	rows, roleChanges int
	previousRole      role

	file, chat trend // of the times in the file and within chats
	positions  trend // up if the position and the time move in the same direction

	answers                    int
	questionFirst, answerFirst int // neighboring rows of a chat with equal times
	startWithAnswer            int // chats that start with an answer, minus those that start with a question
}

type neighbor struct {
	chat, at, position int64
	role               role
	hasPosition        bool
}

type trend struct{ up, down int }

func (t *trend) add(sign int) {
	if sign > 0 {
		t.up++
	} else if sign < 0 {
		t.down++
	}
}

func (d *orderDetector) observe(chat int64, e *entry) {
	if d.previous != 0 {
		d.file.add(cmp.Compare(e.at, d.previous))
	}
	d.previous = e.at
	d.rows++
	if e.role != d.previousRole {
		d.roleChanges++
	}
	d.previousRole = e.role
	isAnswer := e.role == roleBot || e.role == roleOperator
	if isAnswer {
		d.answers++
	}
	last := &d.recent[chat&int64(len(d.recent)-1)]
	step := cmp.Compare(e.at, last.at)
	switch {
	case last.chat != chat && isAnswer:
		d.startWithAnswer++
	case last.chat != chat && e.role == roleUser:
		d.startWithAnswer--
	case last.chat != chat:
	case isJustBefore(e.role, e.at, last.role, last.at), isJustBefore(last.role, last.at, e.role, e.at):
		// The times may be inexact, so they say nothing about the order of the file.
	case step != 0:
		d.chat.add(step)
		if last.hasPosition && e.is(hasPosition) {
			d.positions.add(step * cmp.Compare(e.position, last.position))
		}
	case last.role == roleUser && isAnswer:
		d.questionFirst++
	case last.role != roleUser && e.role == roleUser:
		d.answerFirst++
	}
	*last = neighbor{chat, e.at, e.position, e.role, e.is(hasPosition)}
}

// reversed reports whether rows with equal times are listed in the reverse order of the conversation.
func (d *orderDetector) reversed(nested bool) bool {
	if d.chat == (trend{}) {
		// The chats may be listed newest first while their messages are not.
		return !nested && d.file.down > 4*d.file.up && d.startWithAnswer >= 0
	}
	// A stable sort by descending time leaves each question ahead of its answer.
	stablySorted := d.questionFirst > d.answerFirst && 2*d.questionFirst > d.answers
	return d.chat.down > 2*d.chat.up && !stablySorted
}

// direction returns 1 if the file lists the messages of a chat oldest first, -1 if it lists them newest first, and 0 if it has no order.
func (d *orderDetector) direction(nested bool) int {
	const maxExceptions = 0.1
	const roles = 3
	switch {
	case d.roleChanges <= roles && d.rows > 2*roles: // the file is sorted by role
		return 0
	case !nested && exceeds(min(d.chat.up, d.chat.down), d.chat.up+d.chat.down, maxExceptions):
		return 0
	case d.reversed(nested) || d.chat.down > d.chat.up:
		return -1
	}
	return 1
}

// positionsAgree reports whether the positions rise with the time. Message IDs may be random, so they need evidence.
func (d *orderDetector) positionsAgree(areIDs bool) bool {
	if areIDs && d.positions.up == 0 {
		return false
	}
	return 20*d.positions.down <= d.positions.up
}

// orderTies puts the rows with equal times into the order of the conversation.
func (a *assembler) orderTies(rows []entry) {
	for len(rows) > 0 {
		n := 1
		positioned := a.usePositions && rows[0].is(hasPosition)
		for ; n < len(rows) && rows[n].at == rows[0].at; n++ {
			positioned = positioned && rows[n].is(hasPosition)
		}
		if a.reversed {
			slices.Reverse(rows[:n])
		}
		if positioned && n > 1 {
			// If a question and its answer share the number of their turn, the question comes first.
			slices.SortStableFunc(rows[:n], func(x, y entry) int {
				return cmp.Or(cmp.Compare(x.position, y.position), cmp.Compare(x.role, y.role))
			})
		}
		rows = rows[n:]
	}
}

// maxEarliness is how much earlier than its question an answer can be dated, because different servers date the two.
const maxEarliness = int64(time.Second)

// isJustBefore reports whether the first message is an answer that is dated a moment before the second message, which is a question.
func isJustBefore(first role, firstAt int64, second role, secondAt int64) bool {
	return first != roleUser && second == roleUser && firstAt < secondAt && secondAt-firstAt <= maxEarliness
}

// restoreEarlyAnswers moves each answer that is dated a moment before its question back behind that question, where the file lists it.
func (a *assembler) restoreEarlyAnswers(chat []entry) {
	const maxEarlyRows = 16 // per question; keeps the time linear
	for i := 1; i < len(chat); i++ {
		start := i
		for start > max(0, i-maxEarlyRows) && a.isEarlyAnswer(&chat[start-1], &chat[i]) {
			start--
		}
		if start == i {
			continue
		}
		question := chat[i]
		for j := i; j > start; j-- {
			chat[j] = chat[j-1]
			chat[j].at = question.at
		}
		chat[start] = question
		a.earlyAnswers++
	}
}

func (a *assembler) isEarlyAnswer(answer, question *entry) bool {
	if !isJustBefore(answer.role, answer.at, question.role, question.at) {
		return false
	}
	if a.usePositions && answer.is(hasPosition) && question.is(hasPosition) {
		return answer.position >= question.position
	}
	return cmp.Compare(answer.serial, question.serial) == a.direction
}

package chatlog

import (
	"encoding/binary"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// An entry is what is kept of a row, and later of a message. It never contains message text.
type entry struct {
	line     int64
	serial   int64 // rises in the order of the file; it is part of the sort key, and is not encoded
	at       int64 // Unix nanoseconds
	delay    int64 // response time in nanoseconds, if hasDelay is set
	position int64 // if hasPosition is set
	id       int64 // hash of the message ID, or zero

	flags       flags
	roleValue   uint8 // index into roleTable.values
	unknownKind uint8 // the kindValue.number of a kind that the reader does not know, or 0
	role        role
	input       event.Input
	rating      event.Rating
	score       uint8
	marks       [maxScoreColumns]mark

	chat, user, bot, channel, topic string
	segment                         string
	timeCell, answerTimeCell        string // until the format of the times is known
}

type flags uint32

const (
	hasText flags = 1 << iota // for a row with a question and an answer: it has a question
	hasAnswer
	hasMedia
	hasDelay
	hasPosition
	isFallback
	isPrivate
	isInternal    // the kind of the row or its content shows that it is not a message
	isUnknownKind // the row is a message only if it has content
	isChatRating  // the rating belongs to the chat in which the row is nested
	userIsChat
	isAutomated // a column other than the role shows that the bot wrote the row
	isManual    // a column other than the role shows that a human agent wrote the row
	isHandover  // the row says that the chat was handed over
	onlySegment // the row is not a message, and is kept only to give its chat a segment
	hasToolCall
	precedesRequest // the request for a human agent follows the message
	awaitsOperator  // the chat stays open after the message, because a human agent will reply
	mayBeHandover   // the handover column has an unknown value
)

func (e *entry) is(f flags) bool { return e.flags&f != 0 }

// hasQuestion reports whether a row has a message of the user.
func (e *entry) hasQuestion() bool {
	isPair := e.role == roleUnknown
	return e.role == roleUser || isPair && e.is(hasText)
}

// byBot reports whether a row has a message of the bot.
func (e *entry) byBot() bool { return e.role == roleBot || e.is(hasAnswer) }

func (e *entry) set(f flags, on bool) {
	if on {
		e.flags |= f
	}
}

func (e *entry) numbers() [5]*int64 {
	return [...]*int64{&e.line, &e.at, &e.delay, &e.position, &e.id}
}

func (e *entry) texts() [7]*string {
	return [...]*string{&e.chat, &e.user, &e.bot, &e.channel, &e.topic, &e.timeCell, &e.answerTimeCell}
}

// appendTo encodes e for a temporary file. No text of an entry is longer than 255 bytes.
func (e *entry) appendTo(b []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(e.flags))
	b = append(b, e.roleValue, byte(e.role), byte(e.input), byte(e.rating), e.score, e.unknownKind)
	for _, m := range e.marks {
		b = append(b, byte(m))
	}
	for _, n := range e.numbers() {
		b = binary.AppendVarint(b, *n)
	}
	for _, s := range e.texts() {
		b = append(append(b, byte(len(*s))), *s...)
	}
	// The segment comes last, so it needs no length and takes no space in a table without segments.
	return append(b, e.segment...)
}

// decode reverses appendTo. The entry does not share memory with b.
func (e *entry) decode(b []byte) {
	e.flags = flags(binary.LittleEndian.Uint32(b))
	b = b[4:]
	e.roleValue = b[0]
	e.role = role(b[1])
	e.input = event.Input(b[2])
	e.rating = event.Rating(b[3])
	e.score = b[4]
	e.unknownKind = b[5]
	b = b[6:]
	for i := range e.marks {
		e.marks[i] = mark(b[i])
	}
	b = b[len(e.marks):]
	for _, n := range e.numbers() {
		var size int
		*n, size = binary.Varint(b)
		b = b[size:]
	}
	rest := string(b)
	for _, s := range e.texts() {
		end := 1 + int(rest[0])
		*s = rest[1:end]
		rest = rest[end:]
	}
	e.segment = rest
}

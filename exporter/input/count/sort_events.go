package count

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/spool"
)

// applyFunc applies one message, which is either an event or a rejection.
type applyFunc func(stored int64, e *event.Event, reject *event.Reject)

// eventSorter sorts the messages of an event file by time. Events are encoded again, so the
// temporary file has none of the fields that the decoder ignores, such as message text.
type eventSorter struct {
	cfg    event.Config
	sorter spool.Sorter
	record []byte
	order  sequence // of the file

	inheritance *sortedInheritance // nil without a mapping
	prefix      codec.Writer       // scratch space

	tempFileErr error // why events had to be sorted in memory; set by each
}

// The first byte of a record is the reason of a rejection, or one of these values.
const (
	validEvent     = 0
	ignoredMessage = math.MaxUint8
)

func (s *eventSorter) add(stored int64, e *event.Event, reject *event.Reject) error {
	switch {
	case reject != nil:
		s.record = binary.AppendUvarint(append(s.record[:0], byte(reject.Reason), byte(reject.Kind)), reject.ReceiverRejected)
		if e != nil { // These fields show who sent the message.
			s.record = append(s.record, strings.Join([]string{e.Source, e.Version, e.Bot}, "\x00")...)
		}
	case e.IsTick() && e.Mapped:
		s.record = append(s.record[:0], ignoredMessage)
	case e.IsTick():
		return nil // Ticks cannot be encoded, and only a copy of a stream needs them.
	default:
		s.order.observe(stored, e)
		s.encodeEvent(stored, e)
	}
	return s.sorter.Add(spool.Key{stored, int64(s.sorter.Len())}, s.record)
}

// encodeEvent sets s.record. A prefix holds the fields that the schema lacks, and the ID of a mapped event, which the
// decoder would refuse if it is empty or long.
func (s *eventSorter) encodeEvent(stored int64, e *event.Event) {
	s.prefix.Reset()
	s.prefix.Bool(e.Untimed)
	if s.inheritance != nil {
		s.prefix.String(e.ID)
		s.prefix.String(e.Alias)
		s.prefix.Bool(e.InTranscript)
		s.inheritance.save(&s.prefix, stored, *e)
		e.ID = "-"
	}
	s.record = binary.AppendUvarint(append(s.record[:0], validEvent), uint64(len(s.prefix.Bytes())))
	s.record = append(s.record, s.prefix.Bytes()...)
	s.record = e.AppendJSON(s.record, s.cfg.TypePrefix)
}

// decodeEvent reads the output of encodeEvent.
func (s *eventSorter) decodeEvent(decoder *event.Decoder, stored int64, record []byte, e *event.Event) error {
	length, size := binary.Uvarint(record[1:])
	rest := record[1+size:]
	if err := decoder.Decode(nil, rest[length:], e); err != nil {
		return err
	}
	prefix := codec.NewReader(rest[:length])
	e.Untimed = prefix.Bool()
	if s.inheritance == nil {
		return prefix.Close()
	}
	e.ID = prefix.String()
	e.Alias = prefix.String()
	e.InTranscript = prefix.Bool()
	s.inheritance.complete(prefix, stored, e)
	return prefix.Close()
}

// each applies the messages in time order. Messages with equal times keep the order of the file, or
// the opposite order if the file starts with the newest event.
func (s *eventSorter) each(ctx context.Context, apply applyFunc) error {
	sorter := &s.sorter
	if s.order.newestFirst() {
		sorter = &spool.Sorter{}
		defer sorter.Close() //nolint:errcheck // only a temporary file is closed
		if err := s.sorter.Each(func(k spool.Key, record []byte) error { return sorter.Add(spool.Key{k[0], -k[1]}, record) }); err != nil {
			return err
		}
	}
	defer func() { s.tempFileErr = cmp.Or(s.sorter.FileError(), sorter.FileError()) }()
	s.cfg.MaxSize = math.MaxInt32 // the events have passed the size limit in their original form
	decoder := event.NewDecoder(s.cfg)
	var e event.Event
	return sorter.Each(func(k spool.Key, record []byte) error {
		switch record[0] {
		case validEvent:
			if err := s.decodeEvent(decoder, k[0], record, &e); err != nil {
				return fmt.Errorf("BUG: a valid event became invalid while it was sorted: %w", err)
			}
			apply(k[0], &e, nil)
		case ignoredMessage:
			e = event.Event{Mapped: true}
			apply(k[0], &e, nil)
		default:
			n, size := binary.Uvarint(record[2:])
			source, rest, _ := strings.Cut(string(record[2+size:]), "\x00")
			version, bot, _ := strings.Cut(rest, "\x00")
			e = event.Event{Source: source, Version: version, Bot: bot}
			apply(k[0], &e, &event.Reject{Reason: event.Reason(record[0]), Kind: event.Kind(record[1]), ReceiverRejected: n})
		}
		return ctx.Err()
	})
}

// sequence collects evidence about the order of events.
type sequence struct {
	forward, backward int // steps to a later and to an earlier time
	questions         int // user messages
	// A tie is a run of consecutive messages of one chat that have the same time. These fields count
	// the ties of user and bot messages by their first message.
	questionFirst, answerFirst int

	time    int64
	tieTime int64
	chat    []byte       // chat of the previous message
	sender  event.Sender // sender of the first message in the current tie; 0 once the tie has been counted
}

func (s *sequence) observe(at int64, e *event.Event) {
	switch {
	case s.time == 0:
	case at > s.time:
		s.forward++
	case at < s.time:
		s.backward++
	}
	s.time = at
	if e.Mapped && e.HasTime { // The events of a transcript share only their stored time.
		at = e.Time
	}
	if at != s.tieTime {
		s.tieTime = at
		s.chat = s.chat[:0]
	}
	sender := e.Kind.Sender()
	if sender == event.SenderUser {
		s.questions++
	}
	switch {
	case sender != event.SenderUser && sender != event.SenderBot:
	case e.Proactive:
	case string(s.chat) != e.Chat:
		s.chat = append(s.chat[:0], e.Chat...)
		s.sender = sender
	case s.sender == event.SenderUser && sender == event.SenderBot:
		s.questionFirst++
		s.sender = 0
	case s.sender == event.SenderBot && sender == event.SenderUser:
		s.answerFirst++
		s.sender = 0
	}
}

// newestFirst reports whether events with equal times are in reverse order. Mostly falling times are
// not enough, because a file can list the newest chat first and each chat from its start.
func (s *sequence) newestFirst() bool {
	return s.backward > s.forward && s.answerFirst >= s.questionFirst
}

// warnings describes a suspicious order of messages with equal times. With coarse times, an answer
// and the next question often coincide, but then so do a question and its answer.
func (s *sequence) warnings() []string {
	const (
		minCases            = 3
		maxUsualRatio       = 2 // of ties that start with the answer to ties that start with the question
		maxQuestionsPerCase = 10
	)
	isRare := s.answerFirst < minCases || s.questions > maxQuestionsPerCase*s.answerFirst
	if isRare || s.answerFirst <= maxUsualRatio*s.questionFirst {
		return nil
	}
	return []string{fmt.Sprintf("a bot message comes just before a user message with the same time in %d cases, so it does not count "+
		"as the answer, and chats may appear abandoned; put each question before its answer", s.answerFirst)}
}

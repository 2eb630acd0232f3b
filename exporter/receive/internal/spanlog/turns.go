package spanlog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// turnAssembler makes events from the messages of the span stream. Its clock is the stored time of those messages, so every receiver
// completes a turn at the same sequence. That is why one sequence in a mark can say which events are stored.
type turnAssembler struct {
	host    *Host
	chats   *traces.Chats
	earlier traces.Relations
	human   func(tool string) bool
	clock   int64 // Unix nanoseconds
}

func newTurnAssembler(host *Host, human func(tool string) bool) *turnAssembler {
	return &turnAssembler{host: host, chats: traces.NewChats(), human: human}
}

// output is what a batch of messages has produced and the reader has yet to store, in the order of the stream.
type output struct {
	events  []sequenced[*nats.Msg]
	rejects []sequenced[event.Reject]
}

// sequenced is a value together with the sequence of the message that produced it.
type sequenced[T any] struct {
	seq    uint64
	value  T
	voteAt int64 // for a vote, the stored time of that message in Unix nanoseconds
}

// freshVote is how long a vote is published even if a mark covers it. The receiver that wrote the mark may have started too recently to
// know the turn that the vote refers to. If it did publish the vote, the copy is recent enough to be deduplicated.
const freshVote = 5 * time.Second

// covered reports whether a mark that is done up to seq makes the value redundant.
func (s sequenced[T]) covered(seq uint64) bool {
	return s.seq <= seq && (s.voteAt == 0 || time.Since(time.Unix(0, s.voteAt)).Abs() > freshVote)
}

// dropThrough removes what a mark that is done up to seq covers.
func (o *output) dropThrough(seq uint64) {
	o.events = slices.DeleteFunc(o.events, func(s sequenced[*nats.Msg]) bool { return s.covered(seq) })
	o.rejects = slices.DeleteFunc(o.rejects, func(s sequenced[event.Reject]) bool { return s.covered(seq) })
}

// untilDue returns how far the clock must advance to complete the next turn. It reports false if nothing waits.
func (a *turnAssembler) untilDue() (time.Duration, bool) {
	due, ok := a.chats.Due()
	return time.Duration(due - a.clock), ok
}

// add advances the clock to a message and reads its spans. A message up to the sequence done only restores the state.
func (a *turnAssembler) add(m *stream.Message, out *output, done uint64) {
	for due, ok := a.chats.Due(); ok && due <= m.Time; due, ok = a.chats.Due() {
		whole := a.chats.Whole(due, a.human)
		a.host.Evicted(whole.Evicted)
		a.translate(whole, m, out, done)
	}
	a.clock = max(a.clock, m.Time)
	if m.Skip || !strings.HasSuffix(m.Subject, ".spans") {
		return
	}
	spans, err := traces.Unpack(m.Data)
	if err != nil {
		a.host.Unreadable()
		a.host.Log.Warn("left out spans of chats that cannot be read", "err", err, "message", m.Seq)
	}
	header := nats.Header(m.Header)
	a.chats.Take(spans, traces.Path{Bot: header.Get("Bot"), Channel: header.Get("Channel")}, m.Time)
}

// translate adds the events of complete turns to out.
func (a *turnAssembler) translate(whole *traces.Whole, m *stream.Message, out *output, done uint64) {
	replayed := m.Seq <= done
	t := traces.Translator{
		Config: a.host.Events,
		Keep: func(step *traces.Step, e *event.Event, payload []byte) {
			next := sequenced[*nats.Msg]{seq: m.Seq}
			if e.Kind == event.FeedbackGiven || e.Kind == event.CSATSubmitted {
				next.voteAt = m.Time
			}
			if next.covered(done) {
				return
			}
			payload = a.host.AddCost(e, payload, step.Bill())
			e.User = cmp.Or(e.User, step.Person()) // all events of a chat go to the same partition
			next.value = a.host.Publisher.Message(e, nil, payload)
			out.events = append(out.events, next)
		},
		Refuse: func(_ *traces.Step, why *event.Reject, _ string) {
			if !replayed {
				out.rejects = append(out.rejects, sequenced[event.Reject]{seq: m.Seq, value: *why})
			}
		},
	}
	steps := t.TranslateWhole(whole, &a.earlier)
	if !replayed {
		a.host.Translated(steps, whole.Turns())
	}
}

package spanlog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// turnAssembler assembles the messages of the span stream into conversation turns and derives their
// events. It uses the JetStream timestamps as its clock, so every receiver completes a turn at the
// same message. One sequence number in a progress mark is therefore enough to say which events are
// published.
type turnAssembler struct {
	*Store
	chats          *turns.Assembler
	memory         traces.Memory
	translator     traces.Translator
	isHandoverTool func(tool string) bool
	clock          int64 // Unix nanoseconds
}

func newTurnAssembler(s *Store) *turnAssembler {
	return &turnAssembler{
		Store: s, chats: turns.NewAssembler(), translator: traces.Translator{Config: s.host.Events},
		isHandoverTool: turns.HandoverToolMatcher(s.HandoverTools),
	}
}

// output holds the unpublished events and rejections that a batch of messages has produced, in
// stream order.
type output struct {
	events  []sequenced[*nats.Msg]
	rejects []sequenced[event.Reject]
}

// sequenced is an event or rejection, together with the sequence number of the span stream message
// that produced it.
type sequenced[T any] struct {
	seq           uint64
	value         T
	republishFrom int64 // JetStream timestamp in Unix nanoseconds if republishWindow applies; otherwise 0
}

// republishWindow is the age up to which some events are published even if a progress mark says
// that they already were. If they were, JetStream deduplicates the second copy. This applies to:
//
//   - User feedback. The reader that wrote the mark may have started too recently to know the rated
//     turn, and so may not have published the event.
//   - Turns that were completed early because of a memory limit. The reader that wrote the mark may
//     not have reached that limit, and so may still be waiting for the end of the grace period.
const republishWindow = turns.GracePeriod

// covered reports whether this event or rejection has already been handled, given that the span
// stream has been processed up to sequence number seq. See republishWindow for the exceptions.
func (s sequenced[T]) covered(seq uint64) bool {
	if s.seq > seq {
		return false
	}
	return s.republishFrom == 0 || time.Since(time.Unix(0, s.republishFrom)).Abs() > republishWindow
}

// dropThrough removes the events and rejections that need no handling because a receiver has
// already processed the span stream up to sequence number seq.
func (o *output) dropThrough(seq uint64) {
	o.events = slices.DeleteFunc(o.events, func(s sequenced[*nats.Msg]) bool { return s.covered(seq) })
	o.rejects = slices.DeleteFunc(o.rejects, func(s sequenced[event.Reject]) bool { return s.covered(seq) })
}

// untilDue returns the time from the last processed message's timestamp until the next buffered
// spans or feedback are due to be counted. It returns false if nothing is buffered.
func (a *turnAssembler) untilDue() (time.Duration, bool) {
	due, ok := a.chats.NextDeadline()
	return time.Duration(due - a.clock), ok
}

// add processes one message of the span stream. It first completes the turns that are due by the
// message's timestamp and collects their events, and then buffers the message's spans. The "done"
// argument is the sequence number up to which events are already published, so those messages only
// rebuild the state.
func (a *turnAssembler) add(m *stream.Message, out *output, done uint64) {
	a.completeUntil(m.Time, m, out, done)
	a.clock = max(a.clock, m.Time)
	if !holdsSpans(m) {
		return
	}
	spans, err := span.Unpack(m.Data)
	if err != nil && m.Seq > done {
		a.unreadable.Add(1)
		a.host.Unreadable()
		a.host.Log.Warn("failed to decode spans in the span stream; skipping them", "err", err, "message", m.Seq)
	}
	header := nats.Header(m.Header)
	a.chats.Add(spans, span.Path{Bot: header.Get("Bot"), Channel: header.Get("Channel")}, m.Time)
	a.completeUntil(m.Time, m, out, done) // the new spans may exceed the memory limit
}

func holdsSpans(m *stream.Message) bool { return !m.Skip && strings.HasSuffix(m.Subject, ".spans") }

// flush completes the turns whose root span has arrived, without waiting for further spans. The
// argument seq is the sequence number of the last processed message.
func (a *turnAssembler) flush(seq uint64, out *output) {
	end := a.clock + int64(turns.GracePeriod)
	a.completeUntil(end, &stream.Message{Seq: seq + 1, Time: end}, out, 0)
}

// completeUntil completes the turns that are due by the given time, and attributes their events to
// the message m.
func (a *turnAssembler) completeUntil(end int64, m *stream.Message, out *output, done uint64) {
	for {
		due, ok := a.chats.NextDeadline()
		if !ok {
			return
		}
		if due > end && !a.chats.OverLimit() {
			return
		}
		completed := a.chats.Complete(due, a.isHandoverTool)
		if m.Seq > done {
			a.host.Evicted(completed.Evicted)
		}
		if (sequenced[*nats.Msg]{seq: m.Seq, republishFrom: m.Time}).covered(done) { // no event would be published
			completed.Deduplicate(&a.memory.Deduplicator)
			continue
		}
		a.translate(completed, m, out, done)
	}
}

// translate converts completed turns into events and appends them to out.events. It skips the
// events that are already published.
func (a *turnAssembler) translate(completed *turns.Completed, m *stream.Message, out *output, done uint64) {
	replayed := m.Seq <= done
	var outcome traces.Outcome
	a.translator.Emit = func(step *traces.Step, e *event.Event, payload []byte) {
		next := sequenced[*nats.Msg]{seq: m.Seq}
		if completed.Early || e.Kind == event.FeedbackGiven || e.Kind == event.CSATSubmitted {
			next.republishFrom = m.Time
		}
		if next.covered(done) {
			return
		}
		size := len(payload)
		payload = a.host.AddCost(e, payload, step.PricingDetails())
		outcome.Add(step, e, len(payload) != size)
		e.User = cmp.Or(e.User, step.User()) // all events of a chat go to the same partition
		next.value = a.host.Publisher.Message(e, payload)
		out.events = append(out.events, next)
	}
	a.translator.Reject = func(_ *traces.Step, why *event.Reject, _ string) {
		if !replayed {
			out.rejects = append(out.rejects, sequenced[event.Reject]{seq: m.Seq, value: *why})
		}
	}
	if a.MaxPast > 0 {
		completed.CorrectClocks(time.Now(), a.MaxPast, a.MaxFuture)
	}
	outcome.Steps = a.translator.TranslateCompleted(completed, &a.memory)
	if !replayed {
		outcome.Turns = completed.Turns()
		a.host.Translated(&outcome)
	}
}

package traces

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// These ranks order the events of a turn that have the same timestamp.
const (
	rankUserMessage = iota
	rankWork
	rankAnswer
	rankVote
)

// position orders events with the same timestamp, so that one turn's reply comes before the next turn's user message.
type position struct {
	turnStart uint64
	rank      int
}

// pendingEvent is a valid event that waits to be sorted.
type pendingEvent struct {
	position
	step    *Step
	event   event.Event
	payload []byte
}

// turnWriter collects the events of completed turns.
type turnWriter struct {
	*Translator
	next    position // of the events that are written next
	pending []*pendingEvent
}

// TranslateCompleted converts completed turns and their spans into events, and emits the events in
// chronological order.
func (t *Translator) TranslateCompleted(completed *turns.Completed, memory *Memory) []*Step {
	completed.Deduplicate(&memory.Deduplicator)

	w := t.newTurnWriter()
	steps := make([]*Step, len(completed.Steps))
	for i, s := range completed.Steps {
		steps[i] = assembledStep(s)
		w.writeWork(steps[i])
	}
	for _, h := range completed.Handovers {
		w.writeHandover(h)
	}
	for _, v := range completed.Votes {
		w.writeVote(v)
	}
	for _, e := range completed.Exchanges {
		if e.Asked {
			w.writeUserMessage(e)
		}
		if e.Answered {
			w.writeAnswer(e)
		}
	}

	slices.SortStableFunc(w.pending, func(a, b *pendingEvent) int {
		return cmp.Or(cmp.Compare(a.event.Time, b.event.Time), cmp.Compare(a.turnStart, b.turnStart), cmp.Compare(a.rank, b.rank))
	})
	for _, p := range w.pending {
		t.Emit(p.step, &p.event, p.payload)
	}
	for _, score := range completed.Scores() {
		steps = append(steps, assembledStep(score))
	}
	return steps
}

func (t *Translator) newTurnWriter() *turnWriter {
	t.prepare()
	w := &turnWriter{Translator: new(*t)}
	w.Emit = func(s *Step, e *event.Event, payload []byte) {
		w.pending = append(w.pending, &pendingEvent{w.next, s, *e, payload})
	}
	return w
}

// turnStart returns the start time of the step's turn, or of the step itself if it has no turn.
func (s *Step) turnStart() uint64 {
	if !s.InTurn() {
		return s.Start()
	}
	return s.turn.Start()
}

// writeWork writes the events of a span, and of the tools that only its messages show.
func (w *turnWriter) writeWork(s *Step) {
	w.next = position{s.turnStart(), rankWork}
	w.write(s)
	for i, tool := range s.assembled.RanTools() {
		e := event.Event{Kind: event.ToolCalled, Tool: tool, Agent: s.actingAgent()}
		w.writeStepEvent(s, "/tool/"+strconv.Itoa(i), s.Start(), &e)
	}
}

// writeHandover reports a handover as a support ticket, because traces never show whether a human agent joined the chat.
func (w *turnWriter) writeHandover(h turns.Handover) {
	w.next = position{h.Turn.Start(), rankWork}
	e := event.Event{Kind: event.HandoverRequested, ID: h.Turn.ID() + "/human", Via: event.ViaTicket}
	w.writeTurnEvent(h.Turn, assembledStep(h.Step), h.At, &e)
}

func (w *turnWriter) writeUserMessage(x *turns.Exchange) {
	w.next = position{x.Start(), rankUserMessage}
	e := event.Event{Kind: event.MessageUser, ID: x.ID() + "/user", User: x.UserID(), Language: span.TruncateName(x.Language)}
	if x.IsVoice() {
		e.Input = event.InputVoice
	}
	w.writeTurnEvent(x.Turn, assembledStep(x.Step), x.AskedAt, &e)
}

func (w *turnWriter) writeAnswer(x *turns.Exchange) {
	w.next = position{x.Start(), rankAnswer}
	e := event.Event{Kind: event.MessageBot, ID: x.ID() + "/bot", Message: x.ID()}
	if x.Agent != nil {
		e.Agent = assembledStep(x.Agent).actingAgent()
	}
	w.writeTurnEvent(x.Turn, assembledStep(x.Step), x.AnsweredAt, &e)
}

// writeVote writes the event for a user's rating: feedback for thumbs up or down, or CSAT for a
// score on a scale. It writes an evaluation event instead if the rated turn is unknown or the value
// cannot be interpreted.
func (w *turnWriter) writeVote(v turns.Vote) {
	s := assembledStep(v.Step)
	if v.Turn == nil {
		w.next = position{s.turnStart(), rankVote}
		w.writeEvaluation(s, v.Index)
		return
	}
	w.next = position{v.Turn.Start(), rankVote}
	var e event.Event
	thumbs, score, scale := s.Evaluations()[v.Index].Rating()
	switch {
	case score > 0:
		e = event.Event{Kind: event.CSATSubmitted, Score: uint8(score), Scale: uint8(scale)}
	case thumbs != event.Unrated:
		e = event.Event{Kind: event.FeedbackGiven, Message: v.Turn.ID(), Rating: thumbs}
	default:
		w.writeEvaluation(s, v.Index)
		return
	}
	e.ID = s.ID() + "/vote"
	e.User = v.Turn.UserID()
	e.Segment = s.NearestSegment().String() // used only if the rated turn has no segment
	w.writeTurnEvent(v.Turn, s, s.End(), &e)
}

// writeTurnEvent writes an event about a turn, and attributes it to the step s.
func (w *turnWriter) writeTurnEvent(turn *turns.Turn, s *Step, at uint64, e *event.Event) {
	origin := turn.Origin()
	e.Bot = origin.Bot
	e.Env = origin.Environment
	e.Channel = origin.Channel
	e.Version = origin.Version
	e.Chat = turn.ChatID()
	e.Segment = cmp.Or(turn.EventSegment(), e.Segment)
	w.writeEvent(s, turn.Corrected(at), e)
}

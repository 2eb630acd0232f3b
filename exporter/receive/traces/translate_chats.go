package traces

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// TranslateCompleted converts completed turns and their spans into events, and emits the events in
// chronological order.
func (t *Translator) TranslateCompleted(w *turns.Completed, memory *Memory) []*Step {
	type pendingEvent struct {
		step      *Step
		event     event.Event
		payload   []byte
		turnStart uint64
		rank      int // orders the events of a turn that have the same timestamp
	}
	var (
		all       []*pendingEvent
		turnStart uint64
		rank      = 1
	)
	if t.decoder == nil {
		t.decoder = event.NewDecoder(t.Config)
	}
	sorted := Translator{Config: t.Config, Reject: t.Reject, decoder: t.decoder, Emit: func(s *Step, e *event.Event, payload []byte) {
		all = append(all, &pendingEvent{s, *e, payload, turnStart, rank})
	}}
	w.Deduplicate(&memory.Deduplicator)
	steps := make([]*Step, 0, len(w.Steps))
	for _, assembled := range w.Steps {
		s := assembledStep(assembled)
		steps = append(steps, s)
		turnStart = s.turnStart()
		sorted.write(s)
		for i, tool := range assembled.RanTools() {
			sorted.writeStepEvent(s, event.ToolCalled, "/tool/"+strconv.Itoa(i), s.Start(), eventData{tool: tool, agent: s.actingAgent()})
		}
	}
	for _, h := range w.Handovers {
		// Report the handover as a support ticket, because traces never show whether a human agent
		// joined the chat.
		turnStart = h.Turn.Start()
		sorted.writeTurnEvent(h.Turn, h.Step, event.HandoverRequested, h.Turn.ID()+"/human", h.At, eventData{via: event.ViaTicket.String()})
	}
	rank = 3
	for _, v := range w.Votes {
		if turnStart = assembledStep(v.Step).turnStart(); v.Turn != nil {
			turnStart = v.Turn.Start()
		}
		sorted.writeVote(v)
	}
	for _, e := range w.Exchanges {
		who := eventData{user: e.UserID(), language: span.TruncateName(e.Language)}
		if turnStart = e.Start(); e.IsVoice() {
			who.input = event.InputVoice.String()
		}
		if rank = 0; e.Asked {
			sorted.writeTurnEvent(e.Turn, e.Step, event.MessageUser, e.ID()+"/user", e.AskedAt, who)
		}
		if rank = 2; e.Answered {
			answer := eventData{message: e.ID()}
			if e.Agent != nil {
				answer.agent = assembledStep(e.Agent).actingAgent()
			}
			sorted.writeTurnEvent(e.Turn, e.Step, event.MessageBot, e.ID()+"/bot", e.AnsweredAt, answer)
		}
	}
	slices.SortStableFunc(all, func(a, b *pendingEvent) int {
		return cmp.Or(cmp.Compare(a.event.Time, b.event.Time), cmp.Compare(a.turnStart, b.turnStart), cmp.Compare(a.rank, b.rank))
	})
	for _, p := range all {
		t.Emit(p.step, &p.event, p.payload)
	}
	for _, score := range w.Scores() {
		steps = append(steps, assembledStep(score))
	}
	return steps
}

// turnStart returns the start time of the step's conversation turn, or of the step itself if it has
// no turn. It is a sort key for events with equal timestamps, so that one turn's reply comes before
// the next turn's user message.
func (s *Step) turnStart() uint64 {
	if s.turn == nil {
		return s.Start()
	}
	return s.turn.Start()
}

// writeTurnEvent emits an event about a turn, and attributes it to the step s.
func (t *Translator) writeTurnEvent(of *turns.Turn, s *turns.Step, kind event.Kind, id string, at uint64, d eventData) {
	from := of.Origin()
	d.bot, d.env, d.channel, d.chat = from.Bot, from.Environment, from.Channel, of.ChatID()
	d.version, d.segment = from.Version, cmp.Or(of.EventSegment(), d.segment)
	t.writeEvent(assembledStep(s), kind, id, of.Corrected(at), d)
}

// writeVote emits the event for a user's rating: feedback for thumbs up or down, or CSAT for a
// score on a scale. It emits an evaluation event instead if the rated turn is unknown or the value
// cannot be interpreted.
func (t *Translator) writeVote(v turns.Vote) {
	thumbs, score, scale := v.Step.Evaluations()[v.Index].Rating()
	switch {
	case v.Turn == nil || thumbs == 0 && score == 0:
		t.writeEvaluation(assembledStep(v.Step), v.Index)
	case score > 0:
		t.writeVoteEvent(v, event.CSATSubmitted, eventData{surveyScore: float64(score), scale: float64(scale)})
	default:
		t.writeVoteEvent(v, event.FeedbackGiven, eventData{message: v.Turn.ID(), rating: thumbs.String()})
	}
}

func (t *Translator) writeVoteEvent(v turns.Vote, kind event.Kind, d eventData) {
	d.user = v.Turn.UserID()
	d.segment = v.Step.Deduplicated().NearestSegment().String() // used only if the rated turn has no segment
	t.writeTurnEvent(v.Turn, v.Step, kind, v.Step.ID()+"/vote", v.Step.End(), d)
}

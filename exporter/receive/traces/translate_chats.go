package traces

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// TranslateCompleted converts completed turns and their spans into events, and emits the events in
// chronological order.
func (t *Translator) TranslateCompleted(w *Completed, memory *Memory) []*Step {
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
	w.Remember(&memory.Deduplicator)
	steps := make([]*Step, 0, len(w.steps))
	for _, assembled := range w.steps {
		s := assembledStep(assembled)
		steps = append(steps, s)
		turnStart = s.turnStart()
		sorted.write(s)
		for i, tool := range assembled.ranTools {
			sorted.writeStepEvent(s, event.ToolCalled, "/tool/"+strconv.Itoa(i), s.start, eventData{tool: tool, agent: s.actingAgent()})
		}
	}
	for _, h := range w.handovers {
		// Report the handover as a support ticket, because traces never show whether a human agent
		// joined the chat.
		turnStart = h.turn.start
		sorted.writeTurnEvent(h.turn, h.step, event.HandoverRequested, h.turn.id+"/human", h.at, eventData{via: event.ViaTicket.String()})
	}
	rank = 3
	for _, v := range w.votes {
		if turnStart = assembledStep(v.step).turnStart(); v.turn != nil {
			turnStart = v.turn.start
		}
		sorted.writeVote(v)
	}
	for _, e := range w.exchanges {
		who := eventData{user: e.userID(), language: TruncateName(e.language)}
		if turnStart = e.start; e.voice {
			who.input = event.InputVoice.String()
		}
		if rank = 0; e.asked {
			sorted.writeTurnEvent(e.turn, e.step, event.MessageUser, e.id+"/user", e.askedAt, who)
		}
		if rank = 2; e.answered {
			answer := eventData{message: e.id}
			if e.agent != nil {
				answer.agent = assembledStep(e.agent).actingAgent()
			}
			sorted.writeTurnEvent(e.turn, e.step, event.MessageBot, e.id+"/bot", e.answeredAt, answer)
		}
	}
	slices.SortStableFunc(all, func(a, b *pendingEvent) int {
		return cmp.Or(cmp.Compare(a.event.Time, b.event.Time), cmp.Compare(a.turnStart, b.turnStart), cmp.Compare(a.rank, b.rank))
	})
	for _, p := range all {
		t.Emit(p.step, &p.event, p.payload)
	}
	for _, score := range w.scores() {
		steps = append(steps, assembledStep(score))
	}
	return steps
}

// turnStart returns the start time of the step's conversation turn, or of the step itself if it has
// no turn. It is a sort key for events with equal timestamps, so that one turn's reply comes before
// the next turn's user message.
func (s *Step) turnStart() uint64 {
	if s.turn == nil {
		return s.start
	}
	return s.turn.start
}

// writeTurnEvent emits an event about a turn, and attributes it to the step s.
func (t *Translator) writeTurnEvent(of *turn, s *chatStep, kind event.Kind, id string, at uint64, d eventData) {
	from := of.source()
	d.bot, d.env, d.channel, d.chat = from.bot, from.environment, from.channel, of.chatID()
	d.version, d.segment = from.version, cmp.Or(of.eventSegment(), d.segment)
	t.writeEvent(assembledStep(s), kind, id, of.corrected(at), d)
}

// writeVote emits the event for a user's rating: feedback for thumbs up or down, or CSAT for a
// score on a scale. It emits an evaluation event instead if the rated turn is unknown or the value
// cannot be interpreted.
func (t *Translator) writeVote(v vote) {
	thumbs, score, scale := v.step.evaluations[v.index].rating()
	switch {
	case v.turn == nil || thumbs == 0 && score == 0:
		t.writeEvaluation(assembledStep(v.step), v.index)
	case score > 0:
		t.writeVoteEvent(v, event.CSATSubmitted, eventData{surveyScore: float64(score), scale: float64(scale)})
	default:
		t.writeVoteEvent(v, event.FeedbackGiven, eventData{message: v.turn.id, rating: thumbs.String()})
	}
}

func (t *Translator) writeVoteEvent(v vote, kind event.Kind, d eventData) {
	d.user = v.turn.userID()
	d.segment = v.step.deduplicated().segment.String() // used only if the rated turn has no segment
	t.writeTurnEvent(v.turn, v.step, kind, v.step.id+"/vote", v.step.end, d)
}

package traces

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// TranslateCompleted converts completed turns and their spans into events, and emits the events in
// chronological order.
func (t *Translator) TranslateCompleted(w *Completed, dedup *Deduplicator) []*Step {
	type pendingEvent struct {
		step    *Step
		event   event.Event
		payload []byte
		rank    int // orders events that have the same timestamp
	}
	var all []pendingEvent
	rank := 1
	sorted := Translator{Config: t.Config, Reject: t.Reject, Emit: func(s *Step, e *event.Event, payload []byte) {
		all = append(all, pendingEvent{s, *e, payload, rank})
	}}
	dedup.deduplicate(w.steps, alreadyStored)
	for _, s := range w.steps {
		sorted.write(s)
	}
	for _, s := range w.handovers {
		// Report the handover as a support ticket, because traces never show whether a human agent
		// joined the chat.
		sorted.writeTurnEvent(s.turn, event.HandoverRequested, "/human", s.start, eventData{via: event.ViaTicket.String()})
	}
	rank = 3
	for _, v := range w.votes {
		sorted.writeVote(v)
	}
	for _, of := range w.turns {
		who := eventData{user: of.first.User(), language: TruncateName(of.language)}
		if of.voice {
			who.input = event.InputVoice.String()
		}
		if rank = 0; of.asked {
			sorted.writeTurnEvent(of, event.MessageUser, "/user", of.askedAt, who)
		}
		if rank = 2; of.answered {
			answer := eventData{message: of.id}
			if of.agent != nil {
				answer.agent = of.agent.actingAgent()
			}
			sorted.writeTurnEvent(of, event.MessageBot, "/bot", of.answeredAt, answer)
		}
	}
	slices.SortStableFunc(all, func(a, b pendingEvent) int {
		return cmp.Or(cmp.Compare(a.event.Time, b.event.Time), cmp.Compare(a.step.turnStart(), b.step.turnStart()), cmp.Compare(a.rank, b.rank))
	})
	for i := range all {
		t.Emit(all[i].step, &all[i].event, all[i].payload)
	}
	return w.steps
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

// User returns the user of the step's turn, or the chat ID if the user is unknown. It returns "" if
// the step is not in a turn.
func (s *Step) User() string {
	if s.turn == nil {
		return ""
	}
	return shortenID(cmp.Or(s.turn.user, s.turn.chat))
}

// alreadyStored is a Delivery that has already succeeded. It is used for spans that are already
// stored, such as those from the span stream, so that their duplicates need not wait.
var alreadyStored = func() *Delivery {
	d := NewDelivery()
	d.stored = true
	close(d.done)
	return d
}()

// writeTurnEvent emits an event about a turn.
func (t *Translator) writeTurnEvent(of *turn, kind event.Kind, suffix string, at uint64, d eventData) {
	d.channel, d.chat = of.channel(), shortenID(of.chat)
	t.writeEvent(of.first, kind, of.id+suffix, at, d)
}

// writeVote emits the event for a user's rating: feedback for thumbs up or down, or CSAT for a
// score on a scale. It emits an evaluation event instead if the rated turn is unknown or the value
// cannot be interpreted.
func (t *Translator) writeVote(v vote) {
	thumbs, score, scale := v.step.evaluations[v.index].rating()
	switch {
	case v.turn == nil || thumbs == 0 && score == 0:
		t.writeEvaluation(v.step, v.index)
	case score > 0:
		t.writeVoteEvent(v, event.CSATSubmitted, eventData{surveyScore: float64(score), scale: float64(scale)})
	default:
		t.writeVoteEvent(v, event.FeedbackGiven, eventData{message: v.turn.id, rating: thumbs.String()})
	}
}

func (t *Translator) writeVoteEvent(v vote, kind event.Kind, d eventData) {
	d.channel, d.chat, d.user = v.turn.channel(), shortenID(v.turn.chat), shortenID(cmp.Or(v.turn.user, v.turn.chat))
	t.writeEvent(v.turn.first, kind, v.step.id+"/vote", v.step.end, d)
}

func (t *turn) channel() string {
	if t.voice {
		return cmp.Or(t.first.channel, "voice")
	}
	return cmp.Or(t.first.channel, "web")
}

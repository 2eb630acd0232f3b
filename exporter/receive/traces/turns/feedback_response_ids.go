package turns

import "github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"

// The GenAI conventions let an evaluation name the evaluated reply by gen_ai.response.id if the ID of
// the reply's span is not available.

// response identifies a response of an LLM. It includes the bot, because some local model servers
// generate short IDs that repeat.
type response struct{ bot, id key }

// indexResponses records the turns of the responses in the given steps. It reports whether a pending
// vote refers to any of them. An entry is removed together with the trace of its turn.
func (a *Assembler) indexResponses(steps []*Step) (awaited bool) {
	for _, s := range steps {
		if s.turn == nil || s.OnlyEvaluates() {
			continue
		}
		id := s.Text(span.ResponseID)
		t := a.traces[s.turn.trace]
		if id == "" || t == nil {
			continue
		}
		r := response{keyOf(s.turn.conversation.bot), keyOf(id)}
		if a.responses[r] != s.turn {
			a.responses[r] = s.turn
			t.responses = append(t.responses, r)
			t.queue.put(t)
		}
		awaited = awaited || a.votes.awaited[r.id]
	}
	return awaited
}

// forgetResponses removes the responses of a dropped trace, unless a later turn has reused their IDs.
func (a *Assembler) forgetResponses(t *traceTree) {
	for _, r := range t.responses {
		if of := a.responses[r]; of != nil && a.traces[of.trace] == nil {
			delete(a.responses, r)
		}
	}
}

// turnOfResponse returns the turn whose response the step's evaluation with the given index names, or
// nil. A service without turns of its own, such as a feedback API, can name a response of any bot.
func (a *Assembler) turnOfResponse(s *Step, index int) (found *Turn) {
	named := s.Evaluations()[index].Response()
	if named == "" {
		return nil
	}
	id := keyOf(named)
	state := a.bots.Peek(s.Bot())
	hasTurns := state != nil && state.hasTurns
	if own := a.responses[response{keyOf(s.Bot()), id}]; own != nil || hasTurns {
		return own
	}
	for bot := range a.bots.All() {
		if t := a.responses[response{keyOf(bot), id}]; t != nil {
			if found != nil {
				return nil // the ID is ambiguous
			}
			found = t
		}
	}
	return found
}

// attachEvaluations assigns automatic evaluations to the turns whose responses they name, so that their
// events get the turn's chat and channel. Unlike votes, they do not wait for the turn.
func (a *Assembler) attachEvaluations(steps []*Step) {
	for _, s := range steps {
		if s.turn == nil && s.OnlyEvaluates() && len(s.Evaluations()) > 0 && !s.Evaluations()[0].ByUser() {
			s.turn = a.turnOfResponse(s, 0)
		}
	}
}

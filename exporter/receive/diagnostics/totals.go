package diagnostics

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// This file compares the totals of a service: its LLM calls inside and outside turns, its turns with and without LLM calls, and
// its tools requested and counted. The comparisons depend on no framework, so they also find mistakes in unknown software.

// minFixTime is the shortest pause in which somebody can read a warning and restart the service.
const minFixTime = 15 * time.Second

// minCallTime is shorter than any turn with an LLM call.
const minCallTime = 50 * time.Millisecond

const (
	// minBurstGap is the pause that separates two bursts of spans.
	minBurstGap = uint64(time.Second)
	// maxBurstTime ends a burst in a service that is never idle.
	maxBurstTime = uint64(time.Minute)
	// maxStartupBursts is the number of bursts that a slow startup or a few restarts can explain.
	maxStartupBursts = 4
)

// maxOpenRequests limits totals.openRequests.
const maxOpenRequests = 64

// totals holds the state of the comparisons, apart from their evidence.
type totals struct {
	active      bool // a span has produced an event
	awaited     awaitedTraces
	missedTurn  bool          // a call outside any turn has looked like the work on a message
	failedTurns int           // turns that have failed without LLM calls
	hasMarks    bool          // a call has been marked as background work
	usualTurn   time.Duration // moving average of the turns with LLM calls and without tools
	bursts      int           // bursts of spans without any sign of a user
	burst       span.Interval // the latest burst
	// openRequests holds the hashes of the latest conversations whose last turn had an uncounted tool request.
	openRequests bounded.Map[uint64, bool]
}

// hasPassed reports whether a check has passed in this receiver.
func (s *service) hasPassed(name tracesummary.Check) bool {
	c := s.checks[name]
	return c != nil && c.Passed
}

// compare adds a result to a comparison. If the first pass follows a pause, the service has probably been fixed, so its earlier
// failures no longer count. Without a pause, the pass may only be the second message of a chat.
func (s *service) compare(name tracesummary.Check, failed bool, arrival time.Time) {
	c := s.checks[name]
	isFirstPass := !failed && c != nil && !c.Passed
	if isFirstPass && arrival.Sub(time.UnixMilli(c.Last)) >= minFixTime {
		s.restart(name, arrival)
	}
	s.record(name, failed, arrival)
}

// compareCall records whether an LLM call belongs to a turn. Once a service has turns, a call without any sign of a user is
// taken for a background job.
func (s *service) compareCall(step *traces.Step, arrival time.Time) {
	const name = tracesummary.CallOutsideTurn
	if !step.InChats() {
		return
	}
	purpose := step.Assembled().Purpose()
	switch {
	case step.InTurn():
		s.passCall(arrival)
	case purpose == turns.ServesUser:
		s.totals.missedTurn = true
		s.record(tracesummary.CallAfterTurn, step.Assembled().IsAfterTurn(), arrival)
		s.compare(name, true, arrival)
	case s.hasPassed(name):
	case purpose == turns.UnknownPurpose:
		s.compare(name, true, arrival)
	case purpose == turns.Background && !s.totals.hasMarks: // the sender has followed the warning's advice
		s.totals.hasMarks = true
		s.restart(name, arrival)
	}
}

// passCall records work inside a turn.
func (s *service) passCall(arrival time.Time) {
	const name = tracesummary.CallOutsideTurn
	if !s.hasPassed(name) && !s.totals.missedTurn { // the failures so far were background jobs
		s.restart(name, arrival)
	}
	s.compare(name, false, arrival)
}

// compareTurn records whether a turn has LLM calls. Once some turn has had calls, a turn without them counts only if it has
// failed, or if it is too slow for a canned reply and no other work explains the time.
func (s *service) compareTurn(t *turns.Summary, arrival time.Time) {
	const name = tracesummary.TurnWithoutCalls
	if t.Answered && t.Duration < minCallTime {
		s.Counts.InstantReplies++
	}
	usual := s.totals.usualTurn
	isSlow := usual > 0 && t.Duration >= usual*3/4
	switch {
	case t.HasCalls:
		if !s.hasPassed(name) { // the answered turns so far may have been canned replies
			s.restart(name, arrival)
			for range s.totals.failedTurns {
				s.record(name, true, arrival)
			}
		}
		s.record(name, false, arrival)
		if t.Answered && t.ToolRequests == 0 {
			s.totals.usualTurn = movingAverage(usual, t.Duration)
		}
		if !t.Answered && s.checks[tracesummary.LostCall] != nil { // the instrumentation now reports failed calls
			s.record(tracesummary.LostCall, false, arrival)
		}
	case t.LostSpan, t.FailedWithoutCalls && t.Duration >= minCallTime:
		s.totals.failedTurns++
		s.record(name, true, arrival)
		if t.LostSpan {
			s.record(tracesummary.LostCall, true, arrival)
		}
	case !t.Answered:
	case !s.hasPassed(name), isSlow && t.Asked && !t.HasOtherWork:
		s.record(name, true, arrival)
	}
}

func movingAverage(average, next time.Duration) time.Duration {
	const weight = 4
	if average == 0 {
		return next
	}
	return average + (next-average)/weight
}

// observeLateCall records a call that has arrived after its turn. The other turns without calls may then get theirs too.
func (s *service) observeLateCall(arrival time.Time) {
	s.restart(tracesummary.TurnWithoutCalls, arrival)
	s.record(tracesummary.TurnWithoutCalls, false, arrival)
	s.record(tracesummary.LostCall, false, arrival)
}

// compareTools records whether the tools that the model has requested in a turn are counted.
func (s *service) compareTools(t *turns.Summary, conversation uint64, arrival time.Time) {
	if !t.Answered { // the turn is still running, or has failed before it could run the tools
		return
	}
	if t.ExtraTools && s.totals.openRequests.Peek(conversation) { // the tool has waited for the user's confirmation
		s.checks[tracesummary.UncountedTool].Retract()
		s.Counts.UncountedTools--
	}
	s.totals.openRequests.Delete(conversation)
	for i := range t.ToolRequests {
		uncounted := i < t.UncountedRequests
		s.compare(tracesummary.UncountedTool, uncounted, arrival)
		if uncounted {
			s.Counts.UncountedTools++
			s.totals.openRequests.Put(conversation, true, maxOpenRequests)
		}
	}
}

// observeActivity notices the first span that produces an event. A service that only runs tools or evaluations needs no LLM calls.
func (s *service) observeActivity(step *traces.Step, arrival time.Time) {
	if s.totals.active || step.Ignored() {
		return
	}
	s.totals.active = true
	if !s.hasPassed(tracesummary.NoCalls) {
		s.restart(tracesummary.NoCalls, arrival)
	}
}

// suggestsMessage reports whether a span that produces no event can be work on a user message, rather than a part of the
// service's startup. Spans that show no sign of a user qualify only if they keep coming.
func (s *service) suggestsMessage(step *traces.Step) bool {
	conversation, _ := step.Conversation()
	hasID := conversation != "" || len(s.Names.UnreadConversation) > 0
	if hasID || step.HasRemoteParent() || step.IsOutgoingPost() {
		return true
	}
	burst := &s.totals.burst
	if step.Start() > min(burst.End+minBurstGap, burst.Start+maxBurstTime) {
		s.totals.bursts++
		*burst = step.Interval()
	}
	burst.End = max(burst.End, step.End())
	return s.totals.bursts > maxStartupBursts
}

// expectCalls records a span that should have come with LLM calls. Any LLM call of the service or the trace passes the check.
func (s *service) expectCalls(step *traces.Step, trace uint64, arrival time.Time) {
	s.totals.awaited.add(trace, arrival)
	delay := slowSettleTime                      // the span may be a part of a slow first turn
	if step.IsAgent() || step.MayBeWholeTurn() { // its LLM calls would have ended by now
		delay = settleTime + turns.GracePeriod // the calls of another service may wait for their turn
	}
	s.recordWithDelay(tracesummary.NoCalls, true, arrival, delay)
}

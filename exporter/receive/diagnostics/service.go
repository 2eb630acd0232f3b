package diagnostics

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// service holds what a Tracker knows about one service.
type service struct {
	tracesummary.Summary // without Evidence and the distinct counts, which snapshot fills in
	checks               map[tracesummary.Check]*check

	chats, users distinctSet
	sampling     samplingDetector
	shared       conversationRun
	inspected    int // spans received since the last flush
	totals       totals

	// promptTurnAt and lateTurnAt are when the last turn was counted with and without its parent span.
	promptTurnAt, lateTurnAt time.Time

	changed bool // the summary has changed since the last flush
	delivery
}

// check holds the results of one check.
type check struct {
	tracesummary.Evidence
	settlesAt time.Time // zero until the first failure
}

func newService(receiver, name string, now time.Time) *service {
	return &service{
		Summary: tracesummary.Summary{Receiver: receiver, Service: name, FirstSeen: now.UnixMilli()},
		checks:  map[tracesummary.Check]*check{},
	}
}

// snapshot returns a summary that later changes do not affect.
func (s *service) snapshot() tracesummary.Summary {
	summary := s.Summary
	summary.Counts.Chats = uint64(len(s.chats))
	summary.Counts.Users = uint64(len(s.users))
	summary.Counts.LowerBound = len(s.chats) == maxDistinct || len(s.users) == maxDistinct
	summary.Evidence = make(map[tracesummary.Check]tracesummary.Evidence, len(s.checks))
	for name, c := range s.checks {
		summary.Evidence[name] = c.Evidence
	}
	return summary
}

// record adds the result of a check on a span that arrived at the given time.
func (s *service) record(name tracesummary.Check, failed bool, arrival time.Time) {
	s.recordWithDelay(name, failed, arrival, settleTime)
	s.changed = true
}

// recordWithDelay adds the result of a check. A failure can cause a warning once the delay has passed.
func (s *service) recordWithDelay(name tracesummary.Check, failed bool, arrival time.Time, delay time.Duration) {
	c := s.checks[name]
	if c == nil {
		c = &check{}
		s.checks[name] = c
	}
	c.Add(failed, arrival.UnixMilli())
	if !failed || c.Settled {
		return
	}
	if at := arrival.Add(delay); c.settlesAt.IsZero() || at.Before(c.settlesAt) {
		c.settlesAt = at
	}
}

// restart discards the results of a check.
func (s *service) restart(name tracesummary.Check, arrival time.Time) {
	s.checks[name] = &check{Evidence: tracesummary.Evidence{Last: arrival.UnixMilli()}}
}

// addName adds a name to a list of the summary. It copies the name, which may share memory with a request.
func addName(list *[]string, name string) {
	if name == "" || slices.Contains(*list, name) {
		return
	}
	name = span.TruncateName(name)
	if name != "" {
		*list = tracesummary.WithName(*list, strings.Clone(name))
	}
}

// inspect records which attributes a span has, and whether it opts in to chat metrics.
func (s *service) inspect(decoded *span.Span, chats bool, now time.Time) {
	switch {
	case chats:
		s.ChatMode = tracesummary.ChatsEnabled
	case decoded.OptedOut():
		s.ChatMode = tracesummary.ChatsDisabled
	default:
		s.ChatMode = tracesummary.ChatsUnset
	}
	_, version := decoded.Version()
	addName(&s.Names.Version, version)
	_, segment := decoded.Segment()
	addName(&s.Names.Segment, segment)
	for _, id := range decoded.UnreadIDs() {
		if id.User {
			addName(&s.Names.UnreadUser, id.Attribute)
		} else {
			addName(&s.Names.UnreadConversation, id.Attribute)
		}
	}
	if s.ChatMode != tracesummary.ChatsUnset {
		s.record(tracesummary.ChatsNotEnabled, false, now)
	}
	if chats { // the turns say which attributes were used
		return
	}
	_, user := decoded.UserID()
	addName(&s.Names.User, user)
	if id, attribute := decoded.Conversation(); id != "" {
		addName(&s.Names.Conversation, attribute)
		if s.ChatMode == tracesummary.ChatsUnset && !decoded.HasIncidentalID() {
			s.record(tracesummary.ChatsNotEnabled, true, now)
		}
	}
}

func (s *service) observeStep(step *traces.Step, arrival time.Time) {
	s.Counts.Translated++
	s.changed = true
	s.observeKnownScales(step, arrival)
	s.observeSampling(step, arrival)
	s.observeActivity(step, arrival)
	if s.Counts.ToolCalls == 0 {
		addName(&s.Names.UnrecognizedTool, step.UnrecognizedToolAttribute())
	}
	if !step.InChats() {
		return
	}
	s.ChatMode = tracesummary.ChatsEnabled
	assembled := step.Assembled()
	if assembled.IsStrayHandover() && len(s.chats) > 0 { // without any turns, the handover is not the mistake
		s.record(tracesummary.StrayHandover, true, arrival)
	}
	if assembled.IsLateCall() {
		s.observeLateCall(arrival)
	}
	if attribute := assembled.IgnoredID(); attribute != "" && step.IsRoot() && !step.IsRoutine() {
		addName(&s.Names.IgnoredID, attribute)
	}
	switch {
	case !step.InTurn():
	case assembled.Turn().IsLate():
		s.lateTurnAt = arrival
	default:
		s.promptTurnAt = arrival
	}
}

// observeKnownScales clears the names whose scale is no longer guessed. The first such score also counts as a pass, which clears
// a warning from before a restart.
func (s *service) observeKnownScales(step *traces.Step, arrival time.Time) {
	names := &s.Names.UnknownScale
	for name, known := range step.Scores() {
		if !known {
			continue
		}
		isFirstScore := s.checks[tracesummary.UnknownScale] == nil
		if isFirstScore || slices.Contains(*names, name) {
			*names = slices.DeleteFunc(slices.Clone(*names), func(n string) bool { return n == name }) // snapshots share the list
			s.recordWithDelay(tracesummary.UnknownScale, len(*names) > 0, arrival, 0)
		}
	}
}

// observeUnknownScales records the names whose scale is guessed.
func (s *service) observeUnknownScales(step *traces.Step, arrival time.Time) {
	for name, known := range step.Scores() {
		if !known {
			addName(&s.Names.UnknownScale, name)
			s.recordWithDelay(tracesummary.UnknownScale, true, arrival, 0)
		}
	}
}

func (s *service) observeEvent(e *traces.Emitted, isHandoverTool func(string) bool, arrival time.Time) {
	s.changed = true
	switch e.Kind {
	case event.MessageUser:
		s.Counts.UserMessages++
	case event.MessageBot:
		s.Counts.BotMessages++
	case event.FeedbackGiven, event.CSATSubmitted:
		s.Counts.Ratings++
	case event.HandoverRequested:
		s.Counts.Handovers++
		s.record(tracesummary.StrayHandover, false, arrival)
		s.record(tracesummary.UnlistedHandoverTool, false, arrival)
	case event.ToolCalled:
		s.Counts.ToolCalls++
		// A bot that has a known handover tool is unlikely to have a second handover tool.
		if e.Step.InChats() && s.Counts.Handovers == 0 && suggestsHandover(e.Name) && !isHandoverTool(e.Name) {
			addName(&s.Names.UnlistedTools, e.Name)
			s.record(tracesummary.UnlistedHandoverTool, true, arrival)
		}
	case event.AgentFinished:
		if s.Counts.Calls == 0 { // another service may report the calls
			s.compareCall(e.Step, arrival)
		}
	case event.LLMCalled:
		s.observeCall(e, arrival)
	}
}

func (s *service) observeCall(e *traces.Emitted, arrival time.Time) {
	s.Counts.Calls++
	s.Counts.InputTokens += e.InputTokens
	s.Counts.OutputTokens += e.OutputTokens
	if e.Priced {
		s.Counts.PricedCalls++
	}
	s.record(tracesummary.NoCalls, false, arrival)
	// Embeddings and similar calls often run outside chats, and many providers report no tokens for them.
	if e.Operation == event.OperationEmbeddings || e.Operation == event.OperationOther {
		return
	}
	s.compareCall(e.Step, arrival)
	if e.Step.InChats() && !e.Step.InTurn() {
		s.Counts.CallsOutsideTurns++
	}
	if e.HasChat && !e.Step.InChats() && s.ChatMode == tracesummary.ChatsUnset {
		s.record(tracesummary.ChatsNotEnabled, true, arrival)
	}
	if e.Step.Succeeded() {
		missing := e.InputTokens+e.OutputTokens == 0
		s.record(tracesummary.CallWithoutTokens, missing, arrival)
		if missing {
			addName(&s.Names.ModelsNoTokens, e.Name)
		}
	}
}

// observeTurn records a turn, given the hashes of its conversation ID and user ID.
func (s *service) observeTurn(t *turns.Summary, conversation, user uint64, arrival time.Time) {
	s.compareTools(t, conversation, arrival)
	if t.Resumed {
		return
	}
	s.compareTurn(t, arrival)
	s.chats.add(conversation)
	s.users.add(user)
	addName(&s.Names.Conversation, t.ConversationAttribute)
	addName(&s.Names.User, t.UserAttribute)
	s.record(tracesummary.ConnectionTurn, t.Connection, arrival)
	s.record(tracesummary.SeveralMessages, t.SeveralMessages, arrival)
	if t.Asked || t.Answered {
		s.record(tracesummary.AnswerWithoutMessage, !t.Asked, arrival)
	}
	if t.Asked {
		delay := settleTime
		if s.checks[tracesummary.NoUser] == nil { // the first visitor may log in before the second message
			delay = slowSettleTime
		}
		s.recordWithDelay(tracesummary.NoUser, user == 0, arrival, delay)
		s.record(tracesummary.SharedConversation, s.shared.add(conversation, user), arrival)
	}
}

// These limits say when spans have waited suspiciously long for their parent.
const (
	longWait          = 5 * time.Minute
	longWaitOfMany    = time.Minute // applies if at least manyWaitingTraces traces wait
	manyWaitingTraces = 3
)

// observeWait records the spans that wait for their parent. The spans of a slow turn also wait, so waiting alone is no failure.
func (s *service) observeWait(w turns.Wait, now time.Time) {
	manyWait := w.Traces >= manyWaitingTraces && w.Longest >= longWaitOfMany
	suspicious := w.Repeated || manyWait || w.Longest >= longWait
	// Once a service has sent a complete turn, only a turn that has timed out since then shows that it has stopped doing so.
	timedOutSince := s.lateTurnAt.After(s.promptTurnAt) && now.Sub(s.promptTurnAt) >= w.Longest
	worksNow := !s.promptTurnAt.IsZero() && !timedOutSince
	failed := suspicious && !worksNow
	previous := s.checks[tracesummary.MissingParent]
	resultChanged := previous != nil && previous.Failing() != failed
	if resultChanged || s.Counts.Waiting != uint64(w.Traces) {
		s.changed = true
	}
	s.Counts.Waiting = uint64(w.Traces)
	s.recordWithDelay(tracesummary.MissingParent, failed, now, 0)
}

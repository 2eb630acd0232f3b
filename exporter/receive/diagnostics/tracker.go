package diagnostics

import (
	"crypto/rand"
	"hash/maphash"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

const (
	// settleTime is how long after a span's arrival a failed check can first cause a warning. SDKs export a batch every five seconds,
	// and the next batch may hold the spans that were missing.
	settleTime = 7 * time.Second
	// slowSettleTime replaces settleTime if a correct service often fails a check for a while.
	slowSettleTime = time.Minute
	// maxInspected is the number of spans per service and flushInterval whose attribute names are recorded.
	maxInspected = 2000
)

// Tracker implements traces.Observer. It is safe for concurrent use. Its memory is bounded, because it tracks at most
// tracesummary.MaxServices services, and each list and set of a service has a limit.
type Tracker struct {
	id             string
	now            func() time.Time
	seed           maphash.Seed
	isHandoverTool func(tool string) bool

	mu       sync.Mutex
	services map[string]*service
	// chatEvents holds no summaries. It only remembers which bots send their chats as events.
	chatEvents tracesummary.Board
	// tracesWithCalls holds the recent traces of all services that had an LLM call.
	tracesWithCalls recentTraces
}

// New returns a Tracker that reads the time from the function "now".
func New(handoverTools []string, now func() time.Time) *Tracker {
	return &Tracker{
		id: rand.Text(), now: now, seed: maphash.MakeSeed(), isHandoverTool: turns.HandoverToolMatcher(handoverTools),
		services: map[string]*service{},
	}
}

// ExplainFile runs the explainer on a file of saved requests, and returns a report for each service in the file.
func ExplainFile(e traces.Explainer, saved []byte, report func(traces.Explanation)) ([]tracesummary.Report, error) {
	now := time.Now()
	t := New(e.HandoverTools, func() time.Time { return now })
	e.Observer = fileObserver{t}
	if err := e.Explain(saved, report); err != nil {
		return nil, err
	}
	now = now.Add(time.Hour) // no further spans will arrive, so all evidence is settled
	return t.Reports(), nil
}

// fileObserver inspects the spans of every request, because no flush resets the limit while a file is read.
type fileObserver struct{ *Tracker }

func (o fileObserver) Received(spans []*span.Span, path span.Path, chats bool) {
	o.receive(spans, path, chats, false)
}

// service returns the state of a service that has just sent a span, or nil if too many services are tracked.
func (t *Tracker) service(name string, now time.Time) *service {
	s := t.services[name]
	if s == nil {
		if len(t.services) >= tracesummary.MaxServices {
			return nil
		}
		s = newService(t.id, strings.Clone(name), now)
		t.services[s.Service] = s
	}
	s.LastSeen = now.UnixMilli()
	return s
}

// serviceCache avoids a map lookup for each span, because consecutive spans usually belong to the same service.
type serviceCache struct {
	*Tracker
	at   time.Time
	last *service
}

func (c *serviceCache) get(name string) *service {
	if c.last == nil || c.last.Service != name {
		c.last = c.service(name, c.at)
	}
	return c.last
}

// Received records the spans of a request, which must come directly from a decoder. The argument "chats" says whether they go to the
// turn assembler.
func (t *Tracker) Received(spans []*span.Span, path span.Path, chats bool) {
	t.receive(spans, path, chats, true)
}

func (t *Tracker) receive(spans []*span.Span, path span.Path, chats, limited bool) {
	if len(spans) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	services := serviceCache{Tracker: t, at: t.now()}
	for _, decoded := range spans {
		s := services.get(decoded.ResolveBot(path))
		if s == nil {
			continue
		}
		s.Counts.Spans++
		s.changed = true
		s.inspected++
		if s.inspected <= maxInspected || !limited {
			s.inspect(decoded, chats, services.at)
		}
	}
}

// Translated records the result of translating spans into events.
func (t *Tracker) Translated(o *traces.Outcome) {
	if len(o.Steps)+len(o.Events)+len(o.Turns) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	services := serviceCache{Tracker: t, at: t.now()}
	arrival := services.at
	if len(o.Steps) == 0 || o.Steps[0].InChats() { // the spans have already waited for late spans
		arrival = arrival.Add(-turns.GracePeriod)
	}
	for i := range o.Turns {
		turn := &o.Turns[i]
		if s := services.get(turn.Service); s != nil {
			s.observeTurn(turn, t.hash(turn.Conversation), t.hash(turn.User), arrival)
			if !turn.HasCalls && s.Counts.Calls == 0 {
				s.totals.awaited.add(t.hash(turn.Trace), arrival)
			}
		}
	}
	t.observeSteps(o.Steps, &services, arrival)
	observeToolLoops(o.Steps, &services, arrival)
	for i := range o.Events {
		e := &o.Events[i]
		if s := services.get(e.Bot); s != nil {
			s.observeEvent(e, t.isHandoverTool, arrival)
		}
	}
}

func (t *Tracker) observeSteps(steps []*traces.Step, services *serviceCache, arrival time.Time) {
	var routine map[uint64]bool // traces of health checks and the like, in services that have shown no activity yet
	for _, step := range steps {
		s := services.get(step.Bot())
		if s == nil {
			continue
		}
		if step.IsCall() {
			t.tracesWithCalls.add(t.hash(step.Trace()))
		}
		s.observeStep(step, arrival)
		if !s.totals.active && step.IsRoutine() {
			if routine == nil {
				routine = map[uint64]bool{}
			}
			routine[t.hash(step.Trace())] = true
		}
	}
	for _, step := range steps {
		s := services.get(step.Bot())
		if s == nil {
			continue
		}
		s.observeUnknownScales(step, arrival) // after all known scales, so that their order does not matter
		if !s.hasPassed(tracesummary.NoCalls) {
			addName(&s.Names.Instrumentations, step.Scope())
		}
		isAgentRun := step.IsAgent() && !step.IsCall() && step.Succeeded()
		isUnexplained := !s.totals.active && !routine[t.hash(step.Trace())] && s.suggestsMessage(step)
		if isAgentRun || isUnexplained {
			s.expectCalls(step, t.hash(step.Trace()), arrival)
		}
	}
}

// hash returns the hash of an ID, or 0 if the ID is empty. The Tracker keeps no IDs.
func (t *Tracker) hash(id string) uint64 {
	if id == "" {
		return 0
	}
	return maphash.String(t.seed, id)
}

// Waiting records which spans currently wait for their parent. It replaces the result of the previous call.
func (t *Tracker) Waiting(waits map[string]turns.Wait) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	for name := range waits {
		if t.services[name] != nil {
			continue
		}
		if s := t.service(name, now); s != nil { // another receiver has accepted the spans
			s.ChatMode = tracesummary.ChatsEnabled
		}
	}
	for name, s := range t.services {
		if s.ChatMode == tracesummary.ChatsEnabled || s.Counts.Waiting > 0 {
			s.observeWait(waits[name], now)
		}
	}
}

// ChatEvent records that a bot has sent a user message as an event.
func (t *Tracker) ChatEvent(bot string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.chatEvents.AddChatEvent(bot)
}

// Reports returns a report for each service, based on what this Tracker has seen.
func (t *Tracker) Reports() []tracesummary.Report {
	t.mu.Lock()
	now := t.now()
	board := t.chatEvents.Clone()
	for _, s := range t.services {
		t.settle(s, now)
		board.Add(s.snapshot(), time.UnixMilli(s.LastSeen))
	}
	t.mu.Unlock()
	return board.Reports(now)
}

// settle updates the evidence that changes without new spans from the service.
func (t *Tracker) settle(s *service, now time.Time) {
	// A service needs no LLM calls of its own if another service, such as a gateway, reports the calls of its traces.
	if slices.ContainsFunc(s.totals.awaited.hashes, t.tracesWithCalls.contains) {
		s.record(tracesummary.NoCalls, false, now)
		s.totals.awaited = awaitedTraces{}
	}
	for _, c := range s.checks {
		if !c.Settled && !c.settlesAt.IsZero() && !now.Before(c.settlesAt) {
			c.Settled = true
			s.changed = true
		}
	}
}

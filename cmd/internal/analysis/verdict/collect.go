package verdict

import (
	"hash/maphash"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// side says which release an event belongs to. When comparing periods, all events have noSide.
type side uint8

const (
	noSide side = iota
	oldSide
	newSide
)

// counter is an index into part.counts.
type counter uint8

const (
	userMessages counter = iota
	repeatedMessages
	botMessages
	fallbacks
	positiveRatings
	negativeRatings
	llmCalls
	failedLLMCalls
	unpricedCalls
	tokens
	toolCalls
	failedToolCalls
	guardrailChecks
	blockedChecks
	agentRuns
	successfulRuns
	numCounters
)

// part holds what one release did in a chat. A chat has two parts if a load balancer sent some of
// its requests to each version.
type part struct {
	side    side
	kinds   uint32 // bit set of the event kinds that occurred
	counts  [numCounters]float32
	replies []float32 // response times in seconds
	costs   []cost
	scores  []evaluatorScores
}

type cost struct {
	currency string
	amount   float64
}

// chat is one chat, or a group of events that belong to no chat. Such a group is never started.
type chat struct {
	bot, channel, language, topic string

	user        uint64 // hash of the user ID; 0 if unknown
	start, last int64  // Unix nanoseconds
	parts       []part
	membership  *chats.Membership
	// These are indexes into parts. The owner handled the last turn before the chat ended or was
	// handed over, so the outcome is attributed to it. If requests are routed at random, so is the
	// last turn, which keeps the comparison fair.
	current, replier, owner uint8

	started, handover bool
	missed            bool // no human agent accepted the chat's handover request
	outcome           session.Outcome
	score             event.Score
	source, version   string // the latest version that an event named, and the source of that event
}

// segment returns the chat's segment as an index into chats.Reader.Values, or 0 if it has none.
func (ch *chat) segment() uint32 {
	switch {
	case ch.membership == nil:
		return 0
	case ch.started:
		return ch.membership.Counted
	}
	return ch.membership.OfEvents()
}

// looseInterval is the length of the intervals by which events without a chat are grouped.
const looseInterval = int64(10 * time.Second)

type looseKey struct {
	bot      string
	side     side
	interval int64
}

// Collector gathers the chats and rejected events from which [Collector.Judge] reaches a verdict.
type Collector struct {
	*chats.Reader
	old, new string

	all      []*chat // in the order of their first events
	open     map[*chats.Chat]*chat
	ended    map[uint32]*chat // keyed by session number, because ratings arrive late
	loose    map[looseKey]*chat
	rejected map[rejectKey]float64

	sources, versions map[string]bool // of the events in chats
	newSources        map[string]bool // sources of the new release's events
	names             map[string]string
	seed              maphash.Seed
	location          *time.Location
}

// NewCollector returns a Collector and the collectors.Set that feeds it. The caller applies all
// events to the set. The releases are versions or CloudEvents sources, or empty to compare periods.
func NewCollector(cfg collectors.Config, oldRelease, newRelease string) (*Collector, *collectors.Set) {
	reader, set := chats.New(cfg)
	c := &Collector{
		Reader: reader, old: oldRelease, new: newRelease, seed: maphash.MakeSeed(), location: cfg.Session.Location,
		open: map[*chats.Chat]*chat{}, ended: map[uint32]*chat{}, loose: map[looseKey]*chat{}, rejected: map[rejectKey]float64{},
		sources: map[string]bool{}, versions: map[string]bool{}, newSources: map[string]bool{}, names: map[string]string{},
	}
	c.ForgetEnded, c.OnFact, c.OnEnd = true, c.onFact, c.onEnd
	set.OnReject(c.onReject)
	return c, set
}

// intern returns a shared copy of a string, because the strings of an event are reused.
func (c *Collector) intern(s string) string {
	shared, ok := c.names[s]
	if !ok {
		shared = strings.Clone(s)
		c.names[shared] = shared
	}
	return shared
}

// sideOf returns the release that an event belongs to. Its version takes precedence over its source.
func (c *Collector) sideOf(version, source string) side {
	for _, name := range [...]string{version, source} {
		switch name {
		case "":
		case c.old:
			return oldSide
		case c.new:
			return newSide
		}
	}
	return noSide
}

func (c *Collector) chatFor(tracked *chats.Chat, f *session.Fact) *chat {
	create := func() *chat {
		ch := &chat{bot: c.intern(f.Bot), channel: c.intern(f.Channel), start: f.At, last: f.Clock, parts: make([]part, 1)}
		ch.membership = tracked.Membership
		c.all = append(c.all, ch)
		return ch
	}
	switch {
	case f.Chat == "" && !c.Selects(tracked.Membership.OfEvents()):
		return nil
	case f.Chat == "":
		key := looseKey{c.intern(f.Bot), c.sideOf(f.Version, f.Source), f.At / looseInterval}
		if c.loose[key] == nil {
			c.loose[key] = create()
		}
		return c.loose[key]
	case tracked.Ended:
		return c.ended[tracked.Session()]
	case c.open[tracked] == nil:
		c.open[tracked] = create()
	}
	return c.open[tracked]
}

func (c *Collector) onFact(tracked *chats.Chat, f *session.Fact) {
	ch := c.chatFor(tracked, f)
	if ch == nil {
		return
	}
	if f.Version != "" {
		ch.source, ch.version = c.intern(f.Source), c.intern(f.Version)
	}
	from := c.sideOf(f.Version, f.Source)
	if f.Source == ch.source {
		from = c.sideOf(ch.version, f.Source)
	}
	if from == newSide {
		c.newSources[c.intern(f.Source)] = true
	}
	if f.Session != 0 {
		ch.membership = tracked.Membership // can change when the chat opens
		c.describe(ch, f)
	}
	if f.Kind == event.MessageUser && !f.IsContinuation && !f.IsQuestion && !ch.handover {
		ch.parts[ch.current].counts[repeatedMessages]++ // blames the release that had the previous message
	}
	ch.route(from, f.Kind)
	ch.handover = ch.handover || f.Kind == event.HandoverRequested
	if f.FirstCSAT || f.PreviousCSAT != 0 {
		ch.score = f.CSAT
	}
	p := &ch.parts[ch.current]
	if f.Kind == event.FeedbackGiven {
		p = &ch.parts[ch.replier]
	}
	p.count(f)
	if f.Kind == event.LLMCalled && f.HasCost {
		p.addCost(c.intern(f.Currency), float64(f.Cost)/1e9)
	}
	if f.Kind == event.EvaluationGiven && f.HasGrade {
		ch.parts[ch.replier].addScore(c.intern(f.Evaluator), float64(f.Grade)/1e9)
	}
}

// describe records the attributes that an event reveals about its open chat.
func (c *Collector) describe(ch *chat, f *session.Fact) {
	ch.start, ch.last = min(ch.start, f.At), f.Clock
	c.sources[c.intern(f.Source)] = true
	if f.Version != "" {
		c.versions[ch.version] = true
	}
	if f.User != "" {
		ch.user = maphash.Comparable(c.seed, [3]string{f.Bot, f.Channel, f.User})
	}
	if ch.language == "" {
		ch.language = c.intern(f.Language)
	}
	if ch.topic == "" { // the first topic is the reason why the user made contact
		ch.topic = c.intern(f.Topic)
	}
}

func (c *Collector) onEnd(tracked *chats.Chat, end *session.Chat) {
	ch := c.open[tracked]
	delete(c.open, tracked)
	ch.started, ch.outcome, ch.missed, c.ended[end.Session] = end.Started, end.Outcome, end.Unanswered, ch
}

// route selects the part that an event counts for. Only an event that shows who handles the turn
// moves the chat to the other release. Other events, such as ratings or the events of a chat widget
// that both releases share, stay with the release that served the chat last.
func (ch *chat) route(from side, kind event.Kind) {
	switch current := &ch.parts[ch.current]; {
	case from == noSide || from == current.side:
	case current.side == noSide:
		current.side = from
	case servesTurn(kind):
		if len(ch.parts) == 1 {
			ch.parts = append(ch.parts, part{side: from})
		}
		ch.current = 1 - ch.current
	}
	if kind == event.MessageBot {
		ch.replier = ch.current
	}
	if !ch.handover && ch.outcome == 0 {
		ch.owner = ch.current
	}
}

func servesTurn(kind event.Kind) bool {
	const kinds = 1<<event.MessageUser | 1<<event.MessageBot | 1<<event.HandoverRequested | 1<<event.LLMCalled | 1<<event.ToolCalled |
		1<<event.GuardrailChecked | 1<<event.AgentFinished
	return kinds&(uint32(1)<<kind) != 0
}

func (p *part) count(f *session.Fact) {
	p.kinds |= 1 << f.Kind
	add := func(n counter, yes bool) {
		if yes {
			p.counts[n]++
		}
	}
	add(userMessages, f.Kind == event.MessageUser && !f.IsContinuation)
	add(botMessages, f.Kind == event.MessageBot && !f.IsContinuation)
	add(fallbacks, f.NewFallback)
	add(toolCalls, f.Kind == event.ToolCalled)
	add(failedToolCalls, f.Kind == event.ToolCalled && f.Error != "")
	add(guardrailChecks, f.Kind == event.GuardrailChecked)
	add(blockedChecks, f.Kind == event.GuardrailChecked && f.Verdict == event.Blocked)
	add(agentRuns, f.Kind == event.AgentFinished)
	add(successfulRuns, f.Kind == event.AgentFinished && f.Result == event.Success)
	if f.Kind == event.LLMCalled {
		used := f.Tokens.Input + f.Tokens.Output
		p.counts[llmCalls]++
		p.counts[tokens] += float32(used)
		add(failedLLMCalls, f.Error != "")
		add(unpricedCalls, !f.HasCost && used > 0)
	}
	if f.FirstRating || f.ChangedFrom != 0 {
		p.rate(f.ChangedFrom, -1)
		p.rate(f.Rating, 1)
	}
	if f.IsFirstAnswer && f.Kind != event.MessageOperator {
		p.replies = append(p.replies, float32(time.Duration(f.Response).Seconds()))
	}
}

func (p *part) rate(r event.Rating, delta float32) {
	if r == event.Positive {
		p.counts[positiveRatings] = max(0, p.counts[positiveRatings]+delta)
	} else if r == event.Negative {
		p.counts[negativeRatings] = max(0, p.counts[negativeRatings]+delta)
	}
}

func (p *part) addCost(currency string, amount float64) {
	for i := range p.costs {
		if p.costs[i].currency == currency {
			p.costs[i].amount += amount
			return
		}
	}
	p.costs = append(p.costs, cost{currency, amount})
}

package collectors

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// production remembers which bots run in production, so that their staging and development copies are ignored. The events of
// such environments count as long as a bot has no others, as in a trial or on an exporter for staging.
type production struct {
	maxBots int
	bots    map[string]*productionEvidence
}

// productionEvidence describes the events of one bot that were neither tests nor from staging.
type productionEvidence struct {
	isNamed bool      // the bot has named its environment production
	events  [32]uint8 // the number of events of each kind, up to enoughEvents
	total   uint64    // the number of all events, up to lastingEvents
	latest  int64     // the stream time of the last of those events
}

const (
	enoughEvents  = 5   // exceeds the examples that someone sends by hand in a trial
	lastingEvents = 100 // exceeds a few chats that have reached an exporter for staging by mistake
)

// hasExpired reports whether production has stopped a day ago, after only a few events.
func (v *productionEvidence) hasExpired(clock int64) bool {
	return v.total < lastingEvents && clock-v.latest > int64(24*time.Hour)
}

// ignores reports whether an event is a test, or comes from the staging copy of a bot that runs in production.
func (s *Set) ignores(e *event.Event) bool {
	if s.cfg.IncludeTest || e.Env == "" {
		return false
	}
	return e.IsTest() || e.IsStaging() && s.production.bots[e.Bot].excludesStaging(e.Kind, s.Clock())
}

// observe adds an event to the evidence. One help desk often serves all environments, so its events are no evidence.
func (p *production) observe(e *event.Event, clock int64) {
	evidence := p.bots[e.Bot]
	isSettled := evidence != nil && evidence.isNamed && evidence.total == lastingEvents
	if isSettled || e.Kind.Has(event.FollowsUp) || e.IsStaging() {
		return
	}
	if evidence == nil {
		if len(p.bots) >= p.maxBots {
			return
		}
		evidence = &productionEvidence{}
		p.bots[strings.Clone(e.Bot)] = evidence
	}
	if evidence.hasExpired(clock) {
		*evidence = productionEvidence{}
	}
	evidence.isNamed = evidence.isNamed || e.IsProduction()
	evidence.total = min(evidence.total+1, lastingEvents)
	evidence.latest = clock
	evidence.events[e.Kind] = min(evidence.events[e.Kind]+1, enoughEvents)
}

// excludesStaging reports whether production sends the events of a kind. Events without an environment show that only for
// their own part of the bot, because its traces can lack the name that its chats have, and a help desk can relay user messages.
func (v *productionEvidence) excludesStaging(kind event.Kind, clock int64) bool {
	if v == nil || v.hasExpired(clock) {
		return false
	}
	has := func(kind event.Kind) bool { return v.events[kind] >= enoughEvents }
	hasChats := has(event.MessageUser) && has(event.MessageBot)
	switch {
	case v.isNamed:
		return true
	case kind.Has(event.Standalone):
		return has(kind)
	case kind == event.AgentTriggered, kind == event.AgentFinished:
		return has(kind) || hasChats
	}
	return hasChats
}

// Save implements [metric.Saver].
func (p *production) Save(w *codec.Writer) {
	w.Uint(uint64(len(p.bots)))
	for _, bot := range slices.Sorted(maps.Keys(p.bots)) {
		w.String(bot)
		evidence := p.bots[bot]
		w.Bool(evidence.isNamed)
		w.Uint(evidence.total)
		w.Int(evidence.latest)
		w.String(string(evidence.events[:]))
	}
}

// Load implements [metric.Saver].
func (p *production) Load(r *codec.Reader) {
	for range r.Len(3) {
		bot := r.String()
		evidence := &productionEvidence{isNamed: r.Bool(), total: r.Uint(), latest: r.Int()}
		copy(evidence.events[:], r.String())
		p.bots[bot] = evidence
	}
}

package collectors

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// zoneVotes decides for each stream whether the times without a zone are in UTC or in the exporter's zone. One of these readings
// is earlier than the other. A late message can mean either, but prompt messages show which reading the senders use.
type zoneVotes struct {
	maxFuture time.Duration
	streams   map[string]*zoneVote
}

type zoneVote struct {
	forEarlier int64    // the lead of the earlier reading among the latest prompt messages; negative if the later reading leads
	ownZone    [32]int8 // for each kind of event, how many more messages were prompt in the later reading than were late
	lateUntil  int64    // until this stored time, the senders seem to catch up on a backlog
}

const (
	maxZoneLead = 50 // keeps the decision through a backlog, but lets it follow a sender that changes its zone
	maxOwnLead  = 10
	promptDelay = 2 * time.Minute // includes the usual difference between two clocks
)

// resolve moves an event to the earlier reading of its time if its stream uses that reading.
func (z *zoneVotes) resolve(e *event.Event) {
	choice := e.Zone
	if choice.Earlier == 0 {
		return
	}
	e.Zone = event.ZoneChoice{}
	vote := z.streams[choice.Stream]
	if vote == nil {
		vote = &zoneVote{}
		z.streams[strings.Clone(choice.Stream)] = vote
	}
	if e.Time == choice.Earlier { // The later reading is impossible.
		vote.forEarlier = min(vote.forEarlier+1, maxZoneLead)
		if choice.Delay > promptDelay && !e.InTranscript {
			vote.countOwn(e.Kind, -1)
		}
	} else if vote.choosesEarlier(e, choice.Delay, z.maxFuture) {
		e.Time = choice.Earlier
	}
}

// choosesEarlier decides for an event whose time is possible in both readings. The delay applies to the later reading.
func (v *zoneVote) choosesEarlier(e *event.Event, delay, maxFuture time.Duration) bool {
	stored := e.Time + int64(delay)
	// A message that is late by the zone's offset also seems prompt, so a transcript or a backlog cannot overturn a lead.
	mayBeLate := v.forEarlier > 0 && (e.InTranscript || stored < v.lateUntil)
	isPrompt := delay.Abs() <= promptDelay && !mayBeLate
	switch {
	case isPrompt:
		v.countOwn(e.Kind, 1)
	case !e.InTranscript:
		v.countOwn(e.Kind, -1)
	}
	hasOwnZone := v.ownZone[e.Kind] > 0 // Another service sends this kind, such as a help desk.
	switch {
	case isPrompt && (hasOwnZone || v.forEarlier <= 0):
		v.forEarlier = max(v.forEarlier-1, -maxZoneLead)
		return false
	case v.forEarlier == 0:
		return e.InTranscript && -delay > maxFuture // The later times would all be discarded.
	case v.forEarlier < 0, hasOwnZone:
		return false
	}
	if delay > promptDelay && !e.InTranscript {
		v.lateUntil = stored + int64(promptDelay)
	}
	return true
}

func (v *zoneVote) countOwn(kind event.Kind, change int8) {
	v.ownZone[kind] = max(-maxOwnLead, min(v.ownZone[kind]+change, maxOwnLead))
}

// Save implements [metric.Saver].
func (z *zoneVotes) Save(w *codec.Writer) {
	w.Uint(uint64(len(z.streams)))
	for _, name := range slices.Sorted(maps.Keys(z.streams)) {
		w.String(name)
		vote := z.streams[name]
		w.Int(vote.forEarlier)
		w.Int(vote.lateUntil)
		for _, lead := range vote.ownZone {
			w.Int(int64(lead))
		}
	}
}

// Load implements [metric.Saver].
func (z *zoneVotes) Load(r *codec.Reader) {
	for range r.Len(3) {
		name := r.String()
		vote := &zoneVote{forEarlier: r.Int(), lateUntil: r.Int()}
		for i := range vote.ownZone {
			vote.ownZone[i] = int8(r.Int())
		}
		z.streams[name] = vote
	}
}

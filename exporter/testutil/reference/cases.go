package reference

import (
	"slices"
	"time"
)

const (
	caseLifetime = 7 * day          // how long a case and its missed request are remembered, in stream time
	longestQueue = 3 * day          // how long after a missed request the user counts as queued
	transferTime = 30 * time.Second // a chat.ended event this soon after a request or an acceptance belongs to it
	shortWait    = time.Hour        // the longest late acceptance that counts as short
)

// deskCase is a conversation that stays with the help desk after its chat has closed. model.cases is ordered from oldest to newest.
type deskCase struct {
	key          ChatKey
	renewed      time.Time // stream time
	missed       *missedRequest
	lastOperator time.Time // zero if no human agent has acted since the last miss
	closed       bool      // chat.ended has followed that event, and the user and the agent have not resumed their conversation
}

// missedRequest is a takeover request that was still waiting when its chat closed.
type missedRequest struct {
	at         time.Time // event time of the request
	missedAt   time.Time // stream time when the chat closed
	leftAt     time.Time // event time at which the user left, or zero
	acceptedAt time.Time // the first event of a human agent in the open chat, until the acceptance is counted; else zero
}

// caseOf returns the case with the given key, or nil.
func (f *model) caseOf(key ChatKey) *deskCase {
	for _, k := range f.cases {
		if k.key == key {
			return k
		}
	}
	return nil
}

func (f *model) forgetCase(key ChatKey) {
	f.cases = slices.DeleteFunc(f.cases, func(k *deskCase) bool { return k.key == key })
}

func (f *model) renewCase(k *deskCase) {
	k.renewed = f.clock
	f.forgetCase(k.key)
	f.cases = latest(append(f.cases, k), f.opt.MaxChats)
}

func (f *model) expireCases() {
	f.cases = slices.DeleteFunc(f.cases, func(k *deskCase) bool { return f.hasPassed(k.renewed, caseLifetime) })
	for _, k := range f.cases {
		if k.missed != nil && k.missed.acceptedAt.IsZero() && f.hasPassed(k.missed.missedAt, caseLifetime) {
			k.missed = nil
		}
	}
}

func (c *chat) isInCase() bool { return !c.started && (c.openedInCase || len(c.operatorEvents) > 0) }

// isQueued reports whether the user is still waiting for the missed request of the chat's case.
func (f *model) isQueued(c *chat, ev timedEvent) bool {
	k := f.caseOf(c.key)
	return k != nil && k.missed != nil && k.missed.leftAt.IsZero() && ev.at.Sub(k.missed.at) <= longestQueue
}

// caseHadOperator reports whether the chat's case remembers an event of a human agent.
func (f *model) caseHadOperator(c *chat) bool {
	k := f.caseOf(c.key)
	return k != nil && !k.lastOperator.IsZero()
}

func (f *model) isCaseClosed(c *chat) bool {
	k := f.caseOf(c.key)
	return k != nil && k.closed
}

// leaveCase separates a chat that has just started from the earlier events of human agents, and from its case.
func (f *model) leaveCase(c *chat, ev timedEvent) {
	if len(c.operatorEvents) > 0 && c.operatorEvents[0].at.Before(c.first) {
		f.countLateAcceptanceUnlessLeft(c)
		c.operatorEvents = nil
		c.steppedIn = nil
		c.askedForTakeover = false
		c.operatorReplied = false
	}
	if !f.isQueued(c, ev) {
		f.forgetCase(c.key)
	}
}

// updateCase records a chat that is closing in its case, which it creates if necessary. end is the chat.ended event, or nil.
func (f *model) updateCase(c *chat, end *timedEvent) {
	k := f.caseOf(c.key)
	if c.waits || len(c.operatorEvents) > 0 {
		if k == nil {
			k = &deskCase{key: c.key}
		}
		f.renewCase(k)
	}
	switch {
	case k == nil:
		return
	case c.waits:
		k.missed = &missedRequest{at: c.waitingSince, missedAt: f.clock}
		k.lastOperator = time.Time{}
	case len(c.operatorEvents) > 0:
		k.lastOperator = c.lastOperatorTime()
	}
	if end != nil && k.missed != nil && k.missed.leftAt.IsZero() && end.at.Sub(k.missed.at) > transferTime {
		k.missed.leftAt = end.at
	}
	if end != nil && !k.lastOperator.IsZero() {
		k.closed = true
	}
	if end == nil && c.userWrote && len(c.operatorEvents) > 0 {
		k.closed = false
	}
}

// acceptMissedRequest applies an event of a human agent to the missed request of the chat's case, if there is one.
//
// Decision: The first such event renews the case, and makes the missed request the chat's first takeover request.
func (f *model) acceptMissedRequest(c *chat, ev timedEvent) {
	k := f.caseOf(c.key)
	if k == nil || k.missed == nil {
		return
	}
	if k.missed.acceptedAt.IsZero() {
		k.missed.acceptedAt = ev.at
		f.renewCase(k)
		c.askedForTakeover = true
		c.firstTakeover = k.missed.at
	}
	switch {
	case c.userWrote:
		f.countLateAcceptance(c)
	case k.missed.isShort(), ev.kind == "message.operator" && f.opt.isMessenger(ev.Channel):
		f.countLateAcceptanceUnlessLeft(c)
	}
}

// acceptedRequest returns the missed request that a human agent has accepted in the chat, or nil if there is none left to count.
//
// Decision: An acceptance that has not been counted is forgotten with its case.
func (f *model) acceptedRequest(c *chat) *missedRequest {
	if k := f.caseOf(c.key); k != nil && k.missed != nil && !k.missed.acceptedAt.IsZero() {
		return k.missed
	}
	return nil
}

// settleLateAcceptance counts or drops the pending acceptance of a chat that is closing. end is the chat.ended event, or nil.
//
// Decision: If the acceptance does not count, a later chat can accept the request again.
func (f *model) settleLateAcceptance(c *chat, end *timedEvent) {
	request := f.acceptedRequest(c)
	switch {
	case request == nil:
		return
	case c.userWrote:
		f.countLateAcceptance(c)
	case end == nil || end.at.Sub(request.acceptedAt) > transferTime:
		f.countLateAcceptanceUnlessLeft(c)
	}
	request.acceptedAt = time.Time{}
}

func (r *missedRequest) isShort() bool { return r.acceptedAt.Sub(r.at) <= shortWait }

func (f *model) countLateAcceptanceUnlessLeft(c *chat) {
	request := f.acceptedRequest(c)
	if request == nil {
		return
	}
	hadLeft := !request.leftAt.IsZero() && request.leftAt.Before(request.acceptedAt)
	if !hadLeft {
		f.countLateAcceptance(c)
	}
}

// countLateAcceptance counts the chat's late acceptance. The case no longer has a missed request afterwards.
func (f *model) countLateAcceptance(c *chat) {
	request := f.acceptedRequest(c)
	f.caseOf(c.key).missed = nil
	wait := "long"
	if request.isShort() {
		wait = "short"
	}
	f.series.add("bot_handover_late_total", c.pair.labels(labels{"wait": wait}), 1)
	if request.acceptedAt.Sub(request.at) < time.Millisecond {
		f.series.add("bot_handover_untimed_total", c.pair.labels(labels{"by": "acceptance"}), 1)
		return
	}
	f.series.observe("bot_handover_wait_seconds", c.pair.labels(nil), secondsBetween(request.at, request.acceptedAt))
}

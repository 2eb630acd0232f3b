package simulate

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// BadRelease is a release of one bot that breaks one of its tools. Most replies that need the tool
// become fallbacks, and many of the affected users request a handover. The bot announces the
// release with the custom event "release", and its end with the custom event "rollback".
type BadRelease struct {
	Bot          string
	Tool         string // such as "orders" for a Shop, or "cards" for a Bank
	At, Rollback time.Time
}

// Effects of a BadRelease, from 0 to 1.
const (
	brokenToolShare     = 0.9 // fraction of the replies on the tool's topics that fail
	brokenHandoverShare = 0.7 // fraction of the failed replies after which the user requests a handover
)

// announceReleases schedules the custom events of the bad releases. They share the queue of the AI
// events, because they are not steps of a chat either.
func (s *Simulator) announceReleases() {
	announce := func(bot, key string, at time.Time) {
		if at.Before(s.cfg.Start) {
			return
		}
		e := event.Event{
			Kind: event.Custom, ID: s.ai.ids.new(), Source: source(bot), Bot: bot, Channel: channels[web].name, Key: key,
			HasTime: true, Time: at.UnixNano(),
		}
		s.ai.queue.push(task{e.Time, s.ai.pending.put(&aiEvent{event: e})})
	}
	for _, r := range s.cfg.BadReleases {
		announce(r.Bot, "release", r.At)
		announce(r.Bot, "rollback", r.Rollback)
	}
}

// applyBadReleases decides whether a bad release breaks the chat's next reply, and whether the user
// then requests a handover. It draws random numbers only for the topics that a release affects.
func (s *Simulator) applyBadReleases(c *chat) {
	c.toolBroken = slices.ContainsFunc(s.cfg.BadReleases, func(r BadRelease) bool {
		return r.Bot == c.botChannel.bot && r.Tool == c.topic.tool && r.At.UnixNano() <= s.now && s.now < r.Rollback.UnixNano()
	}) && s.chance(brokenToolShare)
	if c.toolBroken && !c.requested && s.chance(brokenHandoverShare) {
		c.handoverTurn = c.turn
		c.cause = event.CauseAfterFallback
		c.via = event.ViaTakeover
	}
}

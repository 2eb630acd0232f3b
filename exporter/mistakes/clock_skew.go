package mistakes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const (
	// lateThreshold is the age at which an event counts as late. The age is the time from the
	// event's timestamp until the broker stored it. Many late events suggest that the bot has a
	// wrong clock or time zone.
	lateThreshold = time.Hour
	// minConsecutiveLate is the number of late events needed for a warning about a bot that has sent
	// no timely events. A few late events are normal, because phones sometimes deliver events late.
	minConsecutiveLate = 10
	// skewWindow is the number of a bot's most recent events that are examined.
	skewWindow = 200
	// If a bot also sends timely events, a warning needs minSkewedPercent suspicious events that
	// belong to minSkewedChats different chats. The share alone is not enough, because one device
	// with a wrong clock can send most of the events of a quiet bot.
	minSkewedPercent = 20
	minSkewedChats   = 5

	maxSkewedBots = 1000           // maximum number of bots whose timestamps are tracked
	skewIdleTime  = 24 * time.Hour // time without events after which a bot gives up its place to another bot
)

// PastChatsAdvice is the advice for someone who sends old events in order to see their history. The exporter cannot count events in the
// past, but the analysis commands can.
const PastChatsAdvice = "to analyze past chats, run bot-exporter report FILE or bot-exporter backfill FILE instead of sending them " +
	"as events (see deploy/docs/tutorials/analyze-chat-logs.md)"

// botSkew describes the timestamps of one bot's recent events.
type botSkew struct {
	bot string
	// recent is a ring buffer with an element for each event. The element is 0 if the event was
	// timely, and a hash of its chat ID if it was suspicious.
	recent     [skewWindow]uint32
	events     uint64 // number of events ever written to recent
	suspicious int    // number of nonzero elements in recent
	lastEvent  int64  // when the broker stored the last event, in Unix nanoseconds

	stored int64         // when the broker stored the last suspicious event, in Unix nanoseconds
	age    time.Duration // age of the last suspicious event when the broker stored it; negative if dated in the future
	// outOfBounds is true if the last suspicious timestamp was further off than the time.max_past or
	// time.max_future setting allows. Such an event is counted at the time when the broker stored it.
	outOfBounds bool
	warned      bool // the last result of needsWarning
}

// checkClock checks whether a counted event's timestamp is suspiciously far from the time at which the
// broker stored the event. The last two arguments are the largest allowed differences, from the
// settings time.max_past and time.max_future.
func (d *Detector) checkClock(e *event.Event, stored int64, past, future time.Duration) {
	if !e.HasTime {
		return
	}
	skew := d.clockOf(e.Bot, stored)
	if skew == nil {
		return
	}
	age := time.Unix(0, stored).Sub(time.Unix(0, e.Time)) // Sub saturates instead of overflowing
	outOfBounds := age > past || age < -future
	if !outOfBounds && (age < lateThreshold || e.InTranscript) {
		skew.add(0, stored)
		if skew.warned {
			d.updateClockWarning(skew)
		}
		return
	}
	expired := stored-skew.stored >= int64(warningTTL)
	if expired && skew.lastEvent > skew.stored {
		// The bot has recovered, so its old events must not let a single device revive the warning.
		skew.recent = [skewWindow]uint32{}
		skew.suspicious = 0
	}
	skew.add(uint32(xxhash.Sum64String(e.Chat))|1, stored)
	skew.stored = stored
	skew.age = age
	skew.outOfBounds = outOfBounds
	d.updateClockWarning(skew)
}

// updateClockWarning raises or withdraws the warning about a bot's clock.
func (d *Detector) updateClockWarning(skew *botSkew) {
	key := warningKey{bot: skew.bot}
	skew.warned = skew.needsWarning()
	if !skew.warned {
		d.warnings[Timestamps].Delete(key)
		return
	}
	if w := d.warnings.raise(Timestamps, key, skew.stored); w != nil {
		w.text = skew.describe
	}
}

// clockOf returns the state of a bot, or nil if too many other bots are active.
func (d *Detector) clockOf(bot string, now int64) *botSkew {
	if skew, ok := d.clocks.Get(bot); ok {
		return skew
	}
	isIdle := func(s *botSkew) bool { return now-s.lastEvent >= int64(skewIdleTime) }
	if !d.clocks.MakeRoom(maxSkewedBots, isIdle) {
		return nil
	}
	skew := &botSkew{bot: strings.Clone(bot)}
	d.clocks.Put(skew.bot, skew, maxSkewedBots)
	return skew
}

// add replaces the oldest element of s.recent.
func (s *botSkew) add(chatHash uint32, stored int64) {
	oldest := &s.recent[s.events%skewWindow]
	if *oldest != 0 {
		s.suspicious--
	}
	if chatHash != 0 {
		s.suspicious++
	}
	*oldest = chatHash
	s.lastEvent = stored
	s.events++
}

// needsWarning reports whether enough of the bot's recent events are suspicious.
func (s *botSkew) needsWarning() bool {
	examined := int(min(s.events, skewWindow))
	if 100*s.suspicious < minSkewedPercent*examined {
		return false
	}
	if s.suspicious == examined {
		return s.outOfBounds || s.suspicious >= minConsecutiveLate
	}
	chats := make([]uint32, 0, minSkewedChats)
	for _, hash := range s.recent[:] {
		if hash != 0 && len(chats) < minSkewedChats && !slices.Contains(chats, hash) {
			chats = append(chats, hash)
		}
	}
	return len(chats) == minSkewedChats && s.suspicious >= minConsecutiveLate
}

// describe returns the text of the warning.
func (s *botSkew) describe() string {
	direction := "past"
	if s.age < 0 {
		direction = "future"
	}
	text := fmt.Sprintf("Events from bot %s have timestamps about %s in the %s", s.bot, formatApproximate(s.age.Abs()), direction)
	if s.outOfBounds {
		text += ", so they are counted at the time they were received"
	}
	text += ". Check the bot's clock and time zone"
	if s.age > 0 {
		text += ". If you want " + PastChatsAdvice
	}
	return text
}

// formatApproximate formats d as a rounded number of days, hours or minutes.
func formatApproximate(d time.Duration) string {
	switch hours := d.Round(time.Hour).Hours(); {
	case hours >= 48:
		return fmt.Sprintf("%.0f days", hours/24)
	case hours >= 2:
		return fmt.Sprintf("%.0f hours", hours)
	}
	minutes := d.Round(time.Minute).Minutes()
	if minutes == 1 {
		return "1 minute"
	}
	return fmt.Sprintf("%.0f minutes", minutes)
}

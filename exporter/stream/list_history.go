package stream

import (
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Kinds is a set of event kinds. It is stored in checkpoints.
type Kinds uint64

// KindsOf returns the set of the given kinds.
func KindsOf(kinds ...event.Kind) (set Kinds) {
	for _, kind := range kinds {
		set |= 1 << kind
	}
	return set
}

// HistoryLimit names the stream because of which the older messages of the other streams are not counted. It is zero if there is none.
type HistoryLimit struct {
	Stream string
	Since  int64 // when the history begins, in Unix nanoseconds
}

// Gap is a time in which the other streams of a list were counted without one stream. Its times are in Unix nanoseconds.
type Gap struct {
	Stream string
	From   int64 // 0 if the stream had never been counted
	Until  int64 // Ongoing while the stream is not in the list
}

// Ongoing is the end of a Gap that has not ended.
const Ongoing = math.MaxInt64

// MinGap is the length up to which a Gap is not worth mentioning. It equals the resolution of the report history.
const MinGap = 15 * time.Minute

// within returns the part of the gap that lies between two times.
func (g Gap) within(from, until int64) Gap {
	return Gap{g.Stream, max(g.From, from), min(g.Until, until)}
}

func (g Gap) length() time.Duration { return time.Duration(g.Until - g.From) }

// Describe returns a clause that can follow the word "stream".
func (g Gap) Describe(zone *time.Location) string {
	switch {
	case g.From == 0:
		return fmt.Sprintf("%s was not counted before %s", g.Stream, formatTime(g.Until, zone))
	case g.Until == Ongoing:
		return fmt.Sprintf("%s has not been counted since %s", g.Stream, formatTime(g.From, zone))
	}
	return fmt.Sprintf("%s was not counted from %s to %s", g.Stream, formatTime(g.From, zone), formatTime(g.Until, zone))
}

func formatTime(t int64, zone *time.Location) string {
	return time.Unix(0, t).In(zone).Format("2006-01-02 15:04 MST")
}

// bounds returns a period in Unix nanoseconds. A zero time leaves that side open.
func bounds(period timetext.TimeRange) (from, until int64) {
	if period.From.Unix() > 0 {
		from = period.From.UnixNano()
	}
	if period.To.IsZero() {
		return from, Ongoing
	}
	return from, period.To.UnixNano()
}

// GapFor returns a gap that leaves more than tolerance of the period without any of the streams that yield one of the kinds. It returns
// nil if there is none. The Cursor may be nil.
func (c *Cursor) GapFor(kinds Kinds, period timetext.TimeRange, tolerance time.Duration) (found *Gap) {
	if c == nil || len(c.Gaps) == 0 {
		return nil
	}
	from, until := bounds(period)
	for _, part := range slices.Concat(c.Parts, c.Removed) {
		if part.Kinds&kinds == 0 {
			continue
		}
		i := slices.IndexFunc(c.Gaps, func(g Gap) bool { return g.Stream == part.Stream && g.within(from, until).length() > tolerance })
		if i < 0 {
			return nil
		}
		found = &c.Gaps[i]
		from = max(from, found.From)
		until = min(until, found.Until)
	}
	return found
}

// HasGapAt reports whether a time lies in a gap after which a stream has returned. The Cursor may be nil.
func (c *Cursor) HasGapAt(t int64) bool {
	return c != nil && slices.ContainsFunc(c.Gaps, func(g Gap) bool { return g.From != 0 && g.From <= t && t < g.Until && g.Until != Ongoing })
}

// HistoryWarnings names the streams because of which messages of the period are not counted. The Cursor may be nil.
func (c *Cursor) HistoryWarnings(period timetext.TimeRange, zone *time.Location) (warnings []string) {
	c.eachWarning(period, zone, func(_, _, text string) { warnings = append(warnings, text) })
	return warnings
}

// LogHistoryWarnings logs the HistoryWarnings.
func (c *Cursor) LogHistoryWarnings(log *slog.Logger, period timetext.TimeRange, zone *time.Location) {
	c.eachWarning(period, zone, func(summary, name, text string) { log.Warn(summary, "stream", name, "details", text) })
}

func (c *Cursor) eachWarning(period timetext.TimeRange, zone *time.Location, warn func(summary, name, text string)) {
	if c == nil {
		return
	}
	from, until := bounds(period)
	if limit := c.Limit; from < limit.Since {
		warn("one stream limits the history", limit.Stream, fmt.Sprintf("The history begins on %s, because stream %s does not reach "+
			"back further. The older messages of the other streams are not counted.", formatTime(limit.Since, zone), limit.Stream))
	}
	for _, g := range c.Gaps {
		isReplaced := g.Until == Ongoing && from > g.From && c.suppliesKindsOf(g.Stream)
		if g.within(from, until).length() > MinGap && !isReplaced {
			effect := ", so the KPIs of that time lack its events."
			if g.From != 0 && g.Until != Ongoing {
				effect += " Any messages that it has kept count at the end of that time."
			}
			warn("one stream lacks a part of the history", g.Stream, "Stream "+g.Describe(zone)+effect)
		}
	}
}

// suppliesKindsOf reports whether the listed streams yield every kind of event that a removed stream has yielded.
func (c *Cursor) suppliesKindsOf(removed string) bool {
	lacking := c.Find(removed).Kinds
	for _, part := range c.Parts {
		lacking &^= part.Kinds
	}
	return lacking == 0
}

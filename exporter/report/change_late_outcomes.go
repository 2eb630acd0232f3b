package report

import (
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// On messengers and email, a chat closes when the help desk ends it, a day after an unanswered message, or after the timeout. The
// outcomes of a day therefore come from the traffic of different days. This file keeps that distortion out of the findings.

// slowChannels returns the channels of a bot, or of allBots, whose chats can close later than escalated chats do by default. It also
// returns their longest timeout.
func (r *Report) slowChannels(bot string) (channels []string, delay time.Duration) {
	for _, p := range r.result.Pairs {
		timeout := r.timeouts(p.Channel).Operator
		if timeout > defaultEscalationDelay && r.filter.Matches(p) && (Pair{Bot: bot}).Matches(p) {
			channels = appendNew(channels, p.Channel)
			delay = max(delay, timeout)
		}
	}
	slices.Sort(channels)
	return channels, delay
}

// lateOutcomesNote says that long timeouts distort the outcomes of less than a week, or returns "".
func (r *Report) lateOutcomesNote() string {
	channels, delay := r.slowChannels(allBots)
	coversAWeek := math.Round(daysIn(r.Period.TimeRange)) >= 7 && !slices.Contains(r.By, string(Day))
	if channels == nil || coversAWeek {
		return ""
	}
	return "Chats on " + joinWords(channels, "and") + " get their outcomes up to " + formatWindow(delay) + " after their last message, " +
		"so the outcomes of a day belong partly to earlier days. For reliable containment and abandonment rates, use whole weeks."
}

// isDueToEarlierTraffic reports whether a change of the containment or abandonment rate disappears if the outcomes are compared with
// the chats that started some days earlier, instead of with the chats that closed.
func (r *Report) isDueToEarlierTraffic(c *change, tests int) bool {
	if c.KPI != collectors.Containment.Name && c.KPI != collectors.AbandonedChats.Name {
		return false
	}
	changed := r.timeline.spanOf(c.steps)
	usual := c.series.usualSpans
	if c.series.usual.cases == 0 {
		usual = r.timeline.spans[:c.steps.first]
	}
	_, delay := r.slowChannels(c.bot())
	for lag := 1; lag <= wholeDaysIn(delay); lag++ {
		now := c.now
		now.cases = max(now.sum, now.cases*r.startsPerClosedChat(c.bot(), lag, changed))
		before := c.before
		before.cases = max(before.sum, before.cases*r.startsPerClosedChat(c.bot(), lag, usual...))
		direction := math.Copysign(1, c.now.value()-c.before.value())
		isAdjusted := now != c.now || before != c.before
		if isAdjusted && direction*c.series.rise(now, before) < threshold(tests) {
			return true
		}
	}
	return false
}

// startsPerClosedChat divides the chats that started lag days before the days of the spans by the chats that closed on those days. No
// channel has a longer lag than its timeout. The result is 1 as far as the report lacks the earlier days.
func (r *Report) startsPerClosedChat(bot string, lag int, spans ...timetext.TimeRange) float64 {
	days := r.progress.spans
	isWholeDay := func(i int) bool {
		return i < len(days) && isWholeDays(days[i]) && daysBetween(days[i].From, days[i].To) == 1
	}
	started, closed := 1.0, 1.0 // so that days without chats change nothing
	for p, counts := range r.progressOf(Pair{Bot: bot}) {
		ownLag := min(lag, wholeDaysIn(r.timeouts(p.Channel).Idle))
		for i, day := range days {
			if !slices.ContainsFunc(spans, func(s timetext.TimeRange) bool { return s.Overlap(day).Length() > 0 }) {
				continue
			}
			closed += counts(chatsClosed, i)
			earlier := i - ownLag
			if earlier < 0 {
				earlier += 7
			}
			if ownLag > 0 && earlier >= 0 && isWholeDay(i) && isWholeDay(earlier) {
				started += counts(chatsStarted, earlier)
			} else {
				started += counts(chatsClosed, i)
			}
		}
	}
	return started / closed
}

func wholeDaysIn(d time.Duration) int { return int(d / (24 * time.Hour)) }

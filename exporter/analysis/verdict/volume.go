package verdict

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	// maxSilentChats is how many chats the baseline may have in the time since the bot's last chat.
	maxSilentChats = 100

	volumeTolerance  = 0.25
	weekendTolerance = 0.6 // applies if a weekend can only be compared with working days, or the reverse

	volumeName = "Chats with a user message"
)

// compareVolume checks that users still start as many chats as before, and that they have not
// stopped doing so.
func (c *comparer) compareVolume(alpha float64) {
	count := func(p *period, since time.Time) measurement {
		from := lookback.DaysEarlier(timetext.TimeRange{From: since, To: since}, p.days).From.UnixNano()
		m := measurement{period: p, n: 1}
		for i := range p.samples {
			s := &p.samples[i]
			m.value += oneIf(engaged(s) && s.Start >= from)
		}
		return m
	}
	k := &kpi{
		KPI:   collectors.KPI{Name: volumeName, Unit: collectors.UnitCount, LowIsBad: true},
		scale: frequency{}, tolerance: relative(volumeTolerance, 0),
	}
	if !slices.ContainsFunc(c.baseline, func(p *period) bool { return sameKindOfDay(p, c.new) }) {
		k.tolerance = relative(weekendTolerance, 0)
	}
	start := c.new.From
	lastChat := start
	for i := range c.new.samples {
		if s := &c.new.samples[i]; s.owns {
			lastChat = time.Unix(0, s.Start).In(c.location)
		}
	}
	all := baseline{k: k}
	active := baseline{k: k}
	silence := baseline{k: k}
	for _, p := range c.baseline {
		day := count(p, start)
		all.days = append(all.days, day)
		silence.days = append(silence.days, count(p, lastChat))
		if !p.blank {
			active.days = append(active.days, day)
		}
	}
	if len(active.days) == 0 || !c.new.To.After(c.new.From) {
		return
	}
	// A period without any chats may be a gap in the data or a day on which the service is closed. A
	// drop is certain only if it holds either way.
	now := count(c.new, start)
	typical := active.typical(c.new, c.previousRelease)
	t := c.test(typical, &now, 0, alpha)
	if t.Assessment == Better && len(typical.days) < minDaysForOutliers { // the few earlier days may have had an outage
		t.Assessment = Changed
	}
	if t.Assessment == Worse && c.test(all.typical(c.new, c.previousRelease), &now, 0, alpha).Assessment != Worse {
		c.passingDoubt(k.Name, "There are far fewer chats than on the earlier days that had any.")
		return
	}
	if t.Assessment != Worse && !t.suspect && !t.undecided {
		c.reviewTrafficGaps(active, &now, &t, alpha)
	}
	c.reviewPossibleDayOff(k, &t, func(day *period) (test, bool) {
		return c.test(baseline{k, []measurement{count(day, start)}}, &now, 0, alpha), true
	})
	if t.readings != "" {
		c.doubt(k.Name, "%s", t.readings)
	}
	c.record(k, &t)
	usual := silence.typical(c.new, c.previousRelease).middleDay().value
	if t.Assessment != Worse {
		c.doubtSilence(lastChat, usual)
	}
}

// doubtSilence raises a doubt if the time since the last chat usually has many chats.
func (c *comparer) doubtSilence(lastChat time.Time, usual float64) {
	if usual > maxSilentChats {
		c.passingDoubt(volumeName, "No chat has started since %s, although these hours usually have %.0f chats. "+
			"If the bot was closed, set --to to that time.", lastChat.UTC().Format(time.RFC3339), usual)
	}
}

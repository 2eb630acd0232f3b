package history

import (
	"maps"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// tally holds the increases by which two counts of the same time are compared, keyed like Day.Series.
type tally map[string]int64

// outcomes lists the metrics that have one increase for each event, whether it was counted or not.
var outcomes = []string{
	collectors.Events.Name, collectors.EventsRejected.Name, collectors.EventsDuplicate.Name, collectors.EventsIgnored.Name,
}

// compared lists the metrics of a tally.
var compared = append([]string{
	messagesSeries, casesSeries, repeatsSeries, collectors.Messages.Name, collectors.ChatsOutcome.Name,
	collectors.ChatsRecontacted.Name, collectors.CSATScore.Name, collectors.Feedback.Name, collectors.LabelOverflow.Name,
}, outcomes...)

// The names under which a tally has the visits, the badly rated chats and the late acceptances.
const (
	activeUsers   = "active_users"
	recentUsers   = "recent_users" // the active users whose previous visit was recent enough for any replay to know it
	handoverUsers = "handover_users"
	badRatings    = "bad_ratings"
	acceptedLate  = "late_acceptances"
)

// Series of a tally.
var (
	ignoredByMapping = collectors.EventsIgnored.Name + labelSeparator + collectors.IgnoredByMapping
	ofUnknownChats   = collectors.EventsIgnored.Name + labelSeparator + collectors.IgnoredUnknownChat
	ignoredTests     = collectors.EventsIgnored.Name + labelSeparator + collectors.IgnoredTest
)

func eventsOf(kind event.Kind) string { return collectors.Events.Name + labelSeparator + kind.String() }

func pairKey(bot, channel string) string { return bot + labelSeparator + channel }

func metricOf(series string) string {
	name, _, _ := strings.Cut(series, labelSeparator)
	return name
}

func (t tally) add(other tally) {
	for series, n := range other {
		t[series] += n
	}
}

// sum adds up all series of the metrics.
func (t tally) sum(metrics ...string) (n int64) {
	for series, increase := range t {
		if slices.Contains(metrics, metricOf(series)) {
			n += increase
		}
	}
	return n
}

// only returns the series of a metric.
func (t tally) only(metric string) tally {
	selected := maps.Clone(t)
	maps.DeleteFunc(selected, func(series string, _ int64) bool { return metricOf(series) != metric })
	return selected
}

// exceeds reports whether any series of a metric is higher than in the other tally.
func (t tally) exceeds(other tally, metric string) bool {
	for series, n := range t {
		if metricOf(series) == metric && n > other[series] {
			return true
		}
	}
	return false
}

// changedPairs returns the bots and channels for which any series of a metric differs from the other tally.
func (t tally) changedPairs(other tally, metric string) map[string]bool {
	pairs := map[string]bool{}
	for _, side := range []tally{t, other} {
		for series := range side {
			if name, labels := SplitSeries(series); name == metric && t[series] != other[series] {
				pairs[pairKey(labels[0], labels[1])] = true
			}
		}
	}
	return pairs
}

// hasEventsMissingIn reports whether the other tally has fewer events of some kind, or fewer messages of some bot, channel and sender.
func (t tally) hasEventsMissingIn(other tally) bool {
	return t.exceeds(other, collectors.Events.Name) || t.exceeds(other, collectors.Messages.Name)
}

// messages returns the number of messages, apart from ticks and messages that a mapping ignores. Unlike the number of counted
// events, it depends neither on the settings nor on earlier messages.
func (t tally) messages() int64 { return t.sum(outcomes...) - t[ignoredByMapping] }

// stepTallies holds the tally of each step.
type stepTallies map[Step]tally

// tallies returns the tallies of the day.
func (d *Day) tallies() stepTallies {
	s := stepTallies{}
	s.add(d)
	return s
}

func (s stepTallies) add(d *Day) {
	isSelected := make([]bool, len(d.Series))
	for i, series := range d.Series {
		isSelected[i] = slices.Contains(compared, metricOf(series))
	}
	for _, p := range d.Changes {
		if series, _ := p.Series(); isSelected[series] {
			s.addPoint(d.Series[series], p)
		}
	}
	for _, p := range d.Visits {
		const recentDays = 2
		group, date, previous := d.Visit(p)
		g := d.Groups[group]
		pair := labelSeparator + pairKey(g.Bot, g.Channel)
		switch g.Cohort {
		case session.CohortRequestedHandover:
			s.addPoint(handoverUsers+pair, p)
		case session.CohortActive:
			s.addPoint(activeUsers+pair, p)
			if previous >= date-recentDays {
				s.addPoint(recentUsers+pair, p)
			}
		default:
		}
	}
	for _, p := range d.BadRatings {
		s.addPoint(badRatings, p)
	}
	for _, p := range d.LateAcceptances {
		group, _ := d.LateAcceptance(p)
		s.addPoint(acceptedLate+labelSeparator+pairKey(d.Groups[group].Bot, d.Groups[group].Channel), p)
	}
}

func (s stepTallies) addPoint(series string, p Point) {
	if s[p.Step] == nil {
		s[p.Step] = tally{}
	}
	s[p.Step][series] += p.N
}

// during adds up the steps that r touches.
func (s stepTallies) during(r Range) tally {
	sum := tally{}
	for step, t := range s {
		if r.touches(step) {
			sum.add(t)
		}
	}
	return sum
}

// hasMessagesOf reports whether s has every message that other has in r. It compares only the steps after the
// first step in which s has recorded its messages, because an earlier release may have counted up to then.
func (s stepTallies) hasMessagesOf(other stepTallies, r Range) bool {
	for step := stepOf(r.From + 1); r.touches(step); step++ {
		if s[step].sum(messagesSeries) > 0 {
			r.From = (step + 1).Start()
			return !other.during(r).exceeds(s.during(r), messagesSeries)
		}
	}
	return false
}

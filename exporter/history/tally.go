package history

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// tally holds the increases of the series that account for every message, keyed like Day.Series.
type tally map[string]int64

// outcomes lists the metrics that have one increase for each event, whether it was counted or not.
var outcomes = []string{
	collectors.Events.Name, collectors.EventsRejected.Name, collectors.EventsDuplicate.Name, collectors.EventsIgnored.Name,
}

// Series of a tally.
var (
	ignoredByMapping = collectors.EventsIgnored.Name + labelSeparator + collectors.IgnoredByMapping
	ofUnknownChats   = collectors.EventsIgnored.Name + labelSeparator + collectors.IgnoredUnknownChat
)

func metricOf(series string) string {
	name, _, _ := strings.Cut(series, labelSeparator)
	return name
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

// exceeds reports whether any series of a metric is higher than in the other tally.
func (t tally) exceeds(other tally, metric string) bool {
	for series, n := range t {
		if metricOf(series) == metric && n > other[series] {
			return true
		}
	}
	return false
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
		name := metricOf(series)
		isSelected[i] = name == messagesSeries || slices.Contains(outcomes, name)
	}
	for _, p := range d.Changes {
		series, _ := p.Series()
		if !isSelected[series] {
			continue
		}
		if s[p.Step] == nil {
			s[p.Step] = tally{}
		}
		s[p.Step][d.Series[series]] += p.N
	}
}

// during adds up the steps that r touches.
func (s stepTallies) during(r Range) tally {
	sum := tally{}
	for step, t := range s {
		if !r.touches(step) {
			continue
		}
		for series, n := range t {
			sum[series] += n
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

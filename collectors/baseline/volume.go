package baseline

import (
	"cmp"
	"slices"
	"time"
)

// Any message ends a silence, so a trickle of messages would hide a loss of nearly all traffic. The collapse test finds that
// loss by comparing the messages with their usual number, instead of failures with observations. See [Spec.Volume].

const (
	// volumeFactor makes a fifth of the lowest usual volume a collapse, which is about 15% of the average volume.
	volumeFactor = 2
	// maxChatLength limits the estimated number of messages in a chat, which arrive together.
	maxChatLength = 20
)

// judgeVolume passes the messages of a minute to the detector, and reports whether they opened an incident.
func (s *Subject) judgeVolume(observed tally) (opened bool) {
	d := &s.detectors[0]
	minute := minuteOf(s.last)
	previous := cmp.Or(s.judged, minute)                         // it is 0 after an upgrade
	gap := float64(min(max(minute-previous, 1), minutesPerHour)) // a longer gap is a silence, which has its own gauges
	s.judged = minute

	usual := s.usualVolume(minute) * gap / minutesPerHour
	// If the trickle is as high as the traffic of a usual night, that night is no recovery.
	least := 0.0
	if in := &d.incident; in.isOpen() && minute-in.since < 3*maxIdle {
		least = in.observed / in.span * gap / collapseShare / volumeFactor
	}
	usual = max(usual, least)
	latest := evidence{since: minute, span: gap, count: usual, observed: float64(observed.count), expected: usual}
	d.watchCollapse(latest, collapse{plausible: volumeFactor, cluster: volumeFactor * s.chatLength()})
	return d.incident.opened == minute
}

// chatLength returns the number of messages for each chat in the last day.
func (s *Subject) chatLength() float64 {
	chats := s.sibling(chatCounts)
	if chats == nil {
		return maxChatLength
	}
	from := s.last - int64(hoursPerDay*time.Hour)
	messages, _ := s.Sum(from, s.last)
	count, _ := chats.Sum(from, s.last)
	return min(max(messages/max(count, 1), 1), maxChatLength)
}

// usualVolume returns a low estimate of the usual number of observations per hour at a minute.
func (s *Subject) usualVolume(minute int64) float64 {
	p := s.profile
	part := float64(minute%minutesPerHour) / minutesPerHour
	now := partOfHour{minute / minutesPerHour, part, part}
	loss := &s.detectors[0].incident
	lastDay := int64(hoursPerDay) // the number of hours since this time on the last day before the loss
	if loss.isOpen() {
		const margin = 6 // hours, because the loss may be older than its estimated start
		lastDay += (now.hour - loss.since/minutesPerHour + margin) / hoursPerDay * hoursPerDay
	}
	days := p.countsAround(make([]float64, daysPerWeek-1), now, lastDay, hoursPerDay, 0)
	weeks := p.countsAround(make([]float64, Days/daysPerWeek), now, hoursPerWeek, hoursPerWeek, s.launch())
	switch {
	case len(days) == 0:
		return 0
	case len(weeks) == 0 && loss.isOpen():
		return days[0]
	case len(weeks) == 0: // today may be the first weekend, so it must have begun like yesterday
		return min(days[0], p.countBefore(now.hour)/busyHours)
	}
	lastWeek := weeks[0]
	afterGrowth := min(lastWeek, lowMedian(days))
	// The last days limit the result, because the earlier weeks may have had a campaign.
	return min(max(usualOfWeeks(weeks), afterGrowth), slices.Max(days))
}

// countsAround fills counts with the results of [Profile.leastAround] for earlier times since the hour from, latest first. It
// returns the part that it could fill. The arguments ago and step are in hours.
func (p *Profile) countsAround(counts []float64, now partOfHour, ago, step, from int64) []float64 {
	for i := range counts {
		count, known := p.leastAround(now, ago)
		if !known || now.hour-ago < from {
			return counts[:i]
		}
		counts[i] = count
		ago += step
	}
	return counts
}

// lowMedian sorts the values, and returns the lower of the middle values.
func lowMedian(values []float64) float64 {
	slices.Sort(values)
	return values[(len(values)-1)/2]
}

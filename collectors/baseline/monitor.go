package baseline

import (
	"slices"
	"time"
)

// Monitor tests the observations of its subjects at the end of each minute. Its result does not depend on the order of
// the observations within a minute. The zero value is ready to use.
type Monitor struct {
	minute   int64
	pending  []*Subject            // the subjects that have observations in this minute
	troubled map[string][]*Subject // for each bot, the subjects that have had an incident
	open     []*Subject            // the subjects that have an open incident
}

// Add returns a new subject that has learned nothing.
func (m *Monitor) Add(spec *Spec, bot, channel string) *Subject {
	return &Subject{monitor: m, spec: spec, bot: bot, channel: channel, profile: NewProfile(spec.Scale)}
}

// Remove forgets a subject and its incidents.
func (m *Monitor) Remove(s *Subject) {
	same := func(other *Subject) bool { return other == s }
	m.pending = slices.DeleteFunc(m.pending, same)
	m.open = slices.DeleteFunc(m.open, same)
	if list, ok := m.troubled[s.bot]; ok {
		m.troubled[s.bot] = slices.DeleteFunc(list, same)
	}
}

// Advance moves the monitor to a time in Unix nanoseconds, unless that is in the past. It reports whether an incident opened.
func (m *Monitor) Advance(now int64) (opened bool) {
	minute := minuteOf(now)
	return minute > m.minute && m.startMinute(minute)
}

func (m *Monitor) startMinute(minute int64) (opened bool) {
	m.minute = minute
	for _, s := range m.pending {
		if s.judge() {
			m.track(s)
			opened = true
		}
	}
	m.pending = m.pending[:0]

	for _, s := range m.open {
		s.expire(minute)
	}
	for _, s := range m.open {
		s.explain(minute)
	}
	m.open = slices.DeleteFunc(m.open, func(s *Subject) bool { return !s.hasOpenIncident() })
	return opened
}

// track adds a subject that has had an incident to the monitor's lists.
func (m *Monitor) track(s *Subject) {
	if s.hasOpenIncident() && !slices.Contains(m.open, s) {
		m.open = append(m.open, s)
	}
	if m.troubled == nil {
		m.troubled = map[string][]*Subject{}
	}
	if !slices.Contains(m.troubled[s.bot], s) {
		m.troubled[s.bot] = append(m.troubled[s.bot], s)
	}
}

func (s *Subject) hasOpenIncident() bool {
	return s.detectors[0].incident.isOpen() || s.detectors[1].incident.isOpen()
}

// HasHadIncident reports whether the test with the given index has ever found an incident.
func (s *Subject) HasHadIncident(test int) bool { return s.detectors[test].incident.exists() }

// expire closes the incidents of a subject that has had no observations for a week.
func (s *Subject) expire(minute int64) {
	end := minuteOf(s.last) + maxIdle
	for i := range s.detectors {
		if d := &s.detectors[i]; d.incident.isOpen() && minute > end {
			d.close(end)
		}
	}
}

// Review tests the last week in the profiles of the subjects, hour by hour. It finds the current incidents after the
// profiles were seeded, or were loaded without their detectors. The list must have all subjects.
func (m *Monitor) Review(subjects []*Subject, now int64) {
	*m = Monitor{}
	lastHour := now / int64(time.Hour)
	firstDay := lastHour/hoursPerDay - daysPerWeek
	complete := make([]*Profile, len(subjects))
	for i, s := range subjects {
		complete[i] = s.edit()
		s.profile = s.profile.before(firstDay)
		s.state = state{}
	}
	for hour := max(firstDay*hoursPerDay, 0); hour <= lastHour; hour++ {
		start := hour * int64(time.Hour)
		m.Advance(start)
		for i, s := range subjects {
			if t := complete[i].at(hour); t != (tally{}) {
				s.Observe(start, t.count, t.sum)
			}
		}
	}
	m.startMinute(minuteOf(now))
	for i, s := range subjects {
		s.profile = complete[i]
		// The profile does not know the minute of its latest observation.
		s.last = min((s.profile.hour+1)*int64(time.Hour)-1, now)
	}
}

package baseline

import (
	"math"
	"slices"
	"time"
)

// A pilot is a period in which only a few testers use a bot. It says nothing about the users who follow.

// launchFactor returns the growth in traffic that makes a period with the given number of observations a pilot. It rises
// with that number, so that a campaign or a load test does not discredit the past of an established bot.
func (s Scale) launchFactor(observations float64) float64 {
	const minFactor, perObservation, established = 6, 1.0 / 60, 4000
	if s == Rating {
		observations *= 4 // few chats have a rating
	}
	if observations >= established {
		return math.Inf(1)
	}
	return max(minFactor, perObservation*observations)
}

// withoutPilot returns the days after the longest initial period that is a pilot, compared with the last three days.
func withoutPilot(scale Scale, days []lesson) []lesson {
	const recentDays = 3
	var recent float64
	for i := max(len(days)-recentDays, 0); i < len(days); i++ {
		recent = max(recent, days[i].sustainedSize())
	}
	launch := 0
	var seen float64
	for i := range days {
		size := days[i].total.size
		seen += size
		average := seen / float64(i+1)
		if recent >= max(scale.launchFactor(seen)*average, 3*size, minObservations) {
			launch = i + 1
		}
	}
	return days[launch:]
}

// sustainedSize returns the day's number of observations, but limits its two busiest hours, which may be a load test.
func (l *lesson) sustainedSize() float64 {
	sizes := l.sortedSizes()
	limit := sizes[hoursPerDay-3]
	return l.total.size - sizes[hoursPerDay-1] - sizes[hoursPerDay-2] + 2*limit
}

func (l *lesson) sortedSizes() (sizes rhythm) {
	for hour, s := range &l.hours {
		sizes[hour] = s.size
	}
	slices.Sort(sizes[:])
	return sizes
}

// launchSize holds the numbers of observations in an hour and in a day that suggest that some days were a pilot. They are
// half of what proves it, because the first hours of a launch are enough for a false alarm.
type launchSize struct{ hourly, daily float64 }

func launchSizeAfter(scale Scale, days []lesson) launchSize {
	var peaks, total float64
	for i := range days {
		peaks += days[i].sortedSizes()[hoursPerDay-1]
		total += days[i].total.size
	}
	factor := scale.launchFactor(total) / 2 / float64(len(days))
	return launchSize{factor * peaks, factor * total}
}

// mayBeLaunching reports whether the traffic of the last 24 hours suggests that a forecast was learned from a pilot.
func (p *Profile) mayBeLaunching(f *forecast) bool {
	if math.IsInf(f.launch.daily, 1) {
		return false
	}
	busiest := max(p.at(p.hour).count, p.at(p.hour-1).count)
	return float64(busiest) >= f.launch.hourly || p.latest(hoursPerDay*time.Hour).size >= f.launch.daily
}

// closeIncidentsOfLaunch closes the incidents that were found by comparing the day of a launch with its pilot.
func (s *Subject) closeIncidentsOfLaunch() {
	f := s.profile.currentForecast()
	for i := range s.detectors {
		d := &s.detectors[i]
		if d.incident.isOpen() && f.pilotDays >= firstDays && d.incident.since/minutesPerHour < f.from+hoursPerDay {
			d.close(minuteOf(s.last))
		}
	}
}

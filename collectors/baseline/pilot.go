package baseline

import (
	"math"
	"slices"
	"time"
)

// A pilot is a period in which only a few testers use a bot. It says nothing about the users who follow.

// launchFactor returns the growth in traffic that makes some days a pilot. It rises with their observations, so that
// a campaign or a load test does not discredit the past of an established bot.
func (s Scale) launchFactor(days []lesson) float64 {
	const minFactor, typicalPilot, established = 6, 330, 4000
	const minDays = 10 // a few busy days are no pilot either
	observations := sizeOf(days) * max(minDays/float64(len(days)), 1)
	if s == Rating {
		observations *= 5 // few chats have a rating
	}
	if observations >= established {
		return math.Inf(1)
	}
	return max(minFactor, square(observations/typicalPilot))
}

// withoutPilot returns the days since the latest launch. A launch is a step up to about the traffic of the last three days.
func withoutPilot(scale Scale, days []lesson) []lesson {
	const recentDays, about = 3, 1.0 / 3
	var recent float64
	for i := max(len(days)-recentDays, 0); i < len(days); i++ {
		recent = max(recent, days[i].sustainedSize())
	}
	launch := 0
	for i := 1; i < len(days); i++ {
		isStep := days[i-1].total.size < about*recent && days[i].total.size >= about*recent
		if isStep && recent >= max(scale.launchFactor(days[:i])*sizeOf(days[:i])/float64(i), minObservations) {
			launch = i
		}
	}
	return days[launch:]
}

// sustainedSize returns the day's number of observations, but limits its two busiest hours, which may be a load test.
func (l *lesson) sustainedSize() (size float64) {
	var sizes rhythm
	for hour, s := range &l.hours {
		sizes[hour] = s.size
	}
	slices.Sort(sizes[:])
	for _, hourly := range &sizes {
		size += min(hourly, sizes[hoursPerDay-3])
	}
	return size
}

// launchSigns holds numbers of observations that suggest that some days were a pilot. They are lower than what proves it,
// because the first hours of a launch are enough for a false alarm. They are 0 if the days cannot be a pilot.
type launchSigns struct {
	inDay      float64
	inSixHours rhythm // by the last of those hours
}

func launchSignsAfter(scale Scale, days []lesson) (signs launchSigns) {
	const lowerBy, byChance = 3, 2
	factor := scale.launchFactor(days) - lowerBy
	if math.IsInf(factor, 1) {
		return signs
	}
	count := float64(len(days))
	signs.inDay = factor * (sizeOf(days)/count + byChance)
	for last := range hoursPerDay {
		var seen float64
		for i := range days {
			for ago := range 6 {
				seen += days[i].hours[wrap(last-ago)].size
			}
		}
		signs.inSixHours[last] = factor * (seen/count + byChance)
	}
	return signs
}

// mayBeLaunching reports whether the latest traffic suggests that the forecast was learned from a pilot.
func (p *Profile) mayBeLaunching() bool {
	f := p.currentForecast()
	if f.launch.inDay == 0 {
		return false
	}
	knowsAllHours := f.days > firstDays
	if knowsAllHours && p.latest(5*time.Hour).size >= f.launch.inSixHours[p.hour%hoursPerDay] {
		return true
	}
	return p.latest(hoursPerDay*time.Hour).size >= f.launch.inDay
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

package baseline

import (
	"math"
	"slices"
	"time"
)

// A pilot is a period in which only a few testers use a bot. It says nothing about the users who follow.

// launchFactor returns the growth in traffic that makes a period with the given number of observations a pilot. It rises
// steeply with that number, so that a campaign or a load test does not discredit the past of an established bot.
func (s Scale) launchFactor(observations float64) float64 {
	const minFactor, largePilot, established = 6, 500, 2000
	if s == Rating {
		observations *= 5 // few chats have a rating
	}
	if observations >= established {
		return math.Inf(1)
	}
	return minFactor * math.Pow(max(observations/largePilot, 1), 3)
}

// traffic returns the number of observations that can prove a launch. Retries multiply only the failures.
func (spec *Spec) traffic(s sample) float64 {
	if spec.Repeats {
		return max(s.size-s.failures, 0)
	}
	return s.size
}

func (spec *Spec) trafficOf(days []lesson) (total float64) {
	for i := range days {
		total += spec.traffic(days[i].total)
	}
	return total
}

// withoutPilot returns the days since the latest launch. A launch is a step up to about the traffic of the last three days.
func (spec *Spec) withoutPilot(days []lesson) []lesson {
	const recentDays, matureDays, about = 3, 18, 1.0 / 3
	var recent float64
	for i := max(len(days)-recentDays, 0); i < len(days); i++ {
		recent = max(recent, spec.sustainedTraffic(&days[i]))
	}
	launch := 0
	for i := 1; i < len(days); i++ {
		isStep := spec.traffic(days[i-1].total) < about*recent && spec.traffic(days[i].total) >= about*recent
		if !isStep {
			continue
		}
		seen := spec.trafficOf(days[:i])
		maturity := min(float64(i)/matureDays, 1) // a short past is a pilot even if it was busy
		if recent >= max(spec.Scale.launchFactor(maturity*seen)*seen/float64(i), minObservations) {
			launch = i
		}
	}
	return days[launch:]
}

// sustainedTraffic returns the traffic of a day, but limits its two busiest hours, which may be a load test.
func (spec *Spec) sustainedTraffic(l *lesson) (size float64) {
	var sizes rhythm
	for hour, s := range &l.hours {
		sizes[hour] = spec.traffic(s)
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

func (spec *Spec) launchSignsAfter(days []lesson) (signs launchSigns) {
	const lowerBy, byChance = 3, 2
	const minDays = 10 // a busy bot must not be doubted during its first outage
	count := float64(len(days))
	factor := spec.Scale.launchFactor(sizeOf(days)*max(minDays/count, 1)) - lowerBy
	if math.IsInf(factor, 1) {
		return signs
	}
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
	if knowsAllHours && p.spec.traffic(p.latest(5*time.Hour)) >= f.launch.inSixHours[p.hour%hoursPerDay] {
		return true
	}
	return p.spec.traffic(p.latest(hoursPerDay*time.Hour)) >= f.launch.inDay
}

// launch returns the hour in which the subject's pilot ended, or 0 if it had none. Testers have longer chats and give more
// ratings than users, so the growth in the channel's chats counts too.
func (s *Subject) launch() (hour int64) {
	for _, witness := range []*Subject{s, s.sibling(chatCounts)} {
		if witness != nil && witness.profile.currentForecast().pilotDays >= firstDays {
			hour = max(hour, witness.profile.currentForecast().from)
		}
	}
	return hour
}

// closeIncidentsOfLaunch closes the incidents that were found by comparing the day of a launch with its pilot.
func (s *Subject) closeIncidentsOfLaunch() {
	for i := range s.detectors {
		d := &s.detectors[i]
		if d.incident.isOpen() && s.launch() > 0 && d.incident.since/minutesPerHour < s.launch()+hoursPerDay {
			d.close(1) // long ago, so that the default threshold applies at once
		}
	}
}

package baseline

import "slices"

// After a service has closed for the weekend, few users come and most of them fail. One day has too few observations to show
// that, and its busy hours hide it, so the functions in this file pool the same hours of several weeks.

// closedRate returns the rate that three out of four of the given days reached around an hour. It is 0 unless that rate
// is far above the daily rhythm, by more than chance explains. The argument weekly is the hour's rate in the weekly rhythm.
func closedRate(weeks []*lesson, hour int, daily *rhythm, weekly float64, n noise) float64 {
	const (
		minWeeks    = 2
		minRise     = 0.25 // share of the way from a slightly bad day to the worst value
		minLogRatio = 5
	)
	if len(weeks) < minWeeks {
		return 0
	}
	first, last := quietStretch(weeks, hour)
	rates := make([]float64, 0, Days)
	var expected, wholeDays sample
	for _, week := range weeks {
		wholeDays.add(week.total)
		var seen sample
		for h := first; h <= last; h++ {
			s := week.hours[h]
			seen.add(s)
			expected.add(sample{s.size, s.size * daily[h]})
		}
		if seen.size == 0 {
			seen = sample{size: 1} // a day without observations does not confirm a habit
		}
		rates = append(rates, seen.rate())
	}
	slices.Sort(rates)
	rate := rates[len(rates)/4]
	if rate == 0 {
		return 0
	}
	ordinary := clampRate(raised(expected.rate(), min(n.swing, maxSwing)))
	logRatio := expected.size / n.dispersion * divergence(clampRate(rate), ordinary)
	if rate < ordinary+minRise*(1-ordinary) || logRatio < minLogRatio {
		return 0
	}
	// If the whole day is bad, some of its hours are worse by chance.
	level := clampRate(max(wholeDays.rate(), weekly))
	if expected.size/n.dispersion*divergence(clampRate(rate), level) < minLogRatio {
		return min(rate, level)
	}
	return rate
}

// quietStretch returns the first and the last of the hours around an hour that have enough observations on the given days.
// It grows toward the quieter side, so that it does not cross a closing time.
func quietStretch(weeks []*lesson, hour int) (first, last int) {
	const enoughPerDay, maxHours = 5, 8
	sizeAt := func(hour int) (size float64) {
		for _, week := range weeks {
			size += week.hours[hour].size
		}
		return size
	}
	first, last = hour, hour
	missing := float64(enoughPerDay*len(weeks)) - sizeAt(hour)
	for missing > 0 && last-first+1 < maxHours {
		if last == hoursPerDay-1 || first > 0 && sizeAt(first-1) < sizeAt(last+1) {
			first--
			missing -= sizeAt(first)
		} else {
			last++
			missing -= sizeAt(last)
		}
	}
	return first, last
}

// hides reports whether the service is closed, and about as bad as in an open incident. Its usual rate is then no sign of a recovery.
func (u *usual) hides(in *incident) bool {
	return u.closed && in.isOpen() && u.value > in.usualRate()+in.size()/2
}

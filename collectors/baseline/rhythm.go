package baseline

// rhythm holds a value for each hour of a day.
type rhythm [hoursPerDay]float64

// lowestRateAround returns the lowest average of an hour and of its neighbors. Unlike the daily rhythm, it does not spread a
// batch of events over the hours around it.
func lowestRateAround(days []*lesson, hour int) float64 {
	lowest := 1.0
	for offset := -1; offset <= 1; offset++ {
		var all sample
		for _, d := range days {
			all.add(d.hours[wrap(hour+offset)])
		}
		if all.size > 0 {
			lowest = min(lowest, all.rate())
		}
	}
	return lowest
}

// dailyRhythm returns the average rate in each hour. An hour with few observations stays close to its neighbors,
// and they stay close to the overall rate.
func dailyRhythm(days []*lesson, overall float64) (rates rhythm) {
	var hours [hoursPerDay]sample
	for _, d := range days {
		for hour, s := range &d.hours {
			hours[hour].add(s)
		}
	}
	const assumedFailures = 5
	assumed := assumedFailures / variance(overall)
	for hour, own := range &hours {
		nearby := sample{assumed, assumed * overall}
		for offset := -2; offset <= 2; offset++ {
			nearby.add(hours[wrap(hour+offset)])
		}
		own.add(sample{assumed, assumed * nearby.rate()})
		rates[hour] = own.rate()
	}
	return rates
}

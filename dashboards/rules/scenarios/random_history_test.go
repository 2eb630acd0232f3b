package scenarios

import (
	"math/rand/v2"
	"time"
)

// randomHistory holds random samples of a scenario's inputs. Conditions read it as a rule reads Prometheus.
type randomHistory struct {
	step   time.Duration
	values map[string][]float64 // by the name of the input
	now    int                  // index of the current sample
}

// random returns a history in which each input changes at random times, to a multiple of its typical value. That
// is the value before the problem if severity is 0, and the value during the problem if it is 1.
func (s scenario) random(samples int, severity float64, rng *rand.Rand) randomHistory {
	h := randomHistory{step: s.step, values: map[string][]float64{}}
	pace := []int{3, 10, 30}[rng.IntN(3)]
	begins := 0
	if rng.IntN(3) == 0 { // a third of the histories model a new bot, whose traffic starts late
		begins = rng.IntN(samples)
	}
	for _, name := range s.inputs.names() {
		in := s.inputs[name]
		typical := in.before + severity*(in.during-in.before)
		if in.kind == timerKind {
			typical = s.lasts.Seconds()
		}
		level := typical
		total := 1e6 // far from 0, where Prometheus extrapolates differently
		for i := range samples {
			if rng.IntN(pace) == 0 {
				level = typical * []float64{0, 0, 0.3, 0.6, 0.8, 1, 1.25, 1.6, 3}[rng.IntN(9)]
			}
			value := 0.0
			if i >= begins {
				value = level * (0.9 + 0.2*rng.Float64())
			}
			if in.kind == counterKind {
				total += value * s.step.Hours()
				value = total
			}
			h.values[name] = append(h.values[name], value)
		}
	}
	return h
}

func (h randomHistory) samples(d time.Duration) int { return int(d / h.step) }

// ago returns the history as it was earlier.
func (h randomHistory) ago(d time.Duration) randomHistory {
	h.now -= h.samples(d)
	return h
}

// value returns the current sample of an input.
func (h randomHistory) value(name string) float64 {
	if h.values[name] == nil {
		panic("the scenario has no input " + name)
	}
	return h.values[name][h.now]
}

// increase returns the total increase of counters in a window.
func (h randomHistory) increase(window time.Duration, names ...string) float64 {
	return h.sampledIncrease(window, h.step, names)
}

// share returns the first counter's part of the total increase of the counters.
func (h randomHistory) share(window time.Duration, names ...string) float64 {
	return h.increase(window, names[0]) / h.increase(window, names...)
}

// week returns the total increase of counters in a week that is sampled hourly.
func (h randomHistory) week(names ...string) float64 { return h.sampledIncrease(week, hour, names) }

// sampledIncrease reads only the samples at multiples of step. Like Prometheus, it extrapolates over the step
// before the window's first sample.
func (h randomHistory) sampledIncrease(window, step time.Duration, names []string) (total float64) {
	h.now -= h.now % h.samples(step)
	for _, name := range names {
		total += h.value(name) - h.ago(window-step).value(name)
	}
	return total * window.Hours() / (window - step).Hours()
}

// increases emulates a subquery. It returns a counter's increase in each window that ends on a multiple of step
// within the period.
func (h randomHistory) increases(window time.Duration, name string, period, step time.Duration) (list []float64) {
	for start := h.ago(period).now; h.now > start; h.now-- {
		if h.now%h.samples(step) == 0 {
			list = append(list, h.increase(window, name))
		}
	}
	return list
}

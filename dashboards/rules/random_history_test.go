package rules

import (
	"slices"
	"testing"
	"time"
)

// randomHistory holds the simulated quantities for one bot and channel. The field now is the index
// of the current sample.
type randomHistory struct {
	t        *testing.T
	interval time.Duration
	sums     map[string][]float64 // cumulative value of each quantity at each sample
	now      int
}

// increase returns a quantity's increase over a window with optional offsets. Like Prometheus, it
// extrapolates over the interval before the window's first sample.
func (p *randomHistory) increase(window, quantity string, ago ...string) float64 {
	end := p.now
	for _, a := range ago {
		end -= p.samples(a)
	}
	n := p.samples(window)
	return (p.sums[quantity][end] - p.sums[quantity][end-n+1]) * float64(n) / float64(n-1)
}

// sampled emulates increase over a subquery with the given step.
func (p *randomHistory) sampled(window, step, quantity, ago string) float64 {
	stride := p.samples(step)
	n := p.samples(window) / stride
	last := (p.now - p.samples(ago)) / stride * stride
	return (p.sums[quantity][last] - p.sums[quantity][last-(n-1)*stride]) * float64(n) / float64(n-1)
}

// weekBefore returns a quantity's increase over the week that ended the given time ago.
func (p *randomHistory) weekBefore(ago, quantity string) float64 {
	return p.sampled(day7, "1h", quantity, ago)
}

func (p *randomHistory) samples(text string) int {
	d, err := time.ParseDuration(text)
	if err != nil { // parseDuration is too slow for the inner loops
		p.t.Fatal(err)
	}
	return int(d / p.interval)
}

// gauge returns the current value of a quantity that is used as a gauge.
func (p *randomHistory) gauge(quantity string) float64 {
	return p.sums[quantity][p.now] - p.sums[quantity][p.now-1]
}

// lowest emulates min_over_time(increase(...)) with a subquery step of 30 minutes.
func (p *randomHistory) lowest(window, quantity, within, ago string) float64 {
	return slices.Min(p.over(window, quantity, within, "30m", ago))
}

// over emulates a subquery. It returns the increase for each window that ends on a multiple of step
// within the given period.
func (p *randomHistory) over(window, quantity, within, step, ago string) (list []float64) {
	for end := p.now - p.samples(ago); end > p.now-p.samples(ago)-p.samples(within); end-- {
		if end%p.samples(step) == 0 {
			at := *p
			at.now = end
			list = append(list, at.increase(window, quantity))
		}
	}
	return list
}

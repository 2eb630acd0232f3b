package simulate

import (
	"math"
	"math/rand/v2"
)

// rng is a seeded random number generator with helpers for the distributions that the simulation
// uses.
type rng struct{ *rand.Rand }

func newRNG(seed uint64) rng { return rng{rand.New(rand.NewPCG(seed, 0x626f74))} } //nolint:gosec // simulations must be reproducible

func (d rng) chance(p float64) bool { return d.Float64() < p }

// wait returns a log-normally distributed duration in nanoseconds, capped at 100 times the median.
// The median is in seconds.
func (d rng) wait(median, sigma float64) int64 {
	return int64(median * min(math.Exp(sigma*d.NormFloat64()), 100) * float64(second))
}

// between returns a uniformly distributed duration in nanoseconds. The bounds are in seconds.
func (d rng) between(low, high float64) int64 {
	return int64((low + (high-low)*d.Float64()) * float64(second))
}

// distribution is a discrete probability distribution, stored as cumulative weights that end at 1.
type distribution []float64

func weights(w ...float64) distribution {
	sum := 0.0
	for i := range w {
		sum += w[i]
		w[i] = sum
	}
	for i := range w {
		w[i] /= sum
	}
	return w
}

func (d rng) pick(w distribution) int { return w.at(d.Float64()) }

func (w distribution) at(x float64) int {
	for i, up := range w {
		if x < up {
			return i
		}
	}
	return len(w) - 1
}

// mix hashes x with splitmix64. It provides pseudo-random values that do not depend on the state of
// a generator.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// idGenerator turns a counter into random-looking IDs such as "c-7k2m9x4qa". Each character encodes
// 5 bits, so IDs with n characters repeat only after 32^n of them have been generated.
type idGenerator struct {
	prefix byte
	chars  uint // number of characters after the prefix and the hyphen; at most 12
	key    uint64
	next   uint64
}

func (s *idGenerator) new() string {
	s.next++
	return s.idFor(s.next)
}

func (s *idGenerator) idFor(n uint64) string {
	bits := 5 * s.chars
	mask := uint64(1)<<bits - 1
	n = (n + s.key) & mask
	for range 2 {
		n = n * 0x9e3779b97f4a7c15 & mask
		n ^= n >> (bits / 2)
	}
	var b [14]byte
	b[0] = s.prefix
	b[1] = '-'
	for i := range s.chars {
		b[2+i] = "0123456789abcdefghjkmnpqrstvwxyz"[n>>(5*i)&31]
	}
	return string(b[:2+s.chars])
}

// scores holds one probability distribution of survey scores for each mean from 1 to 5, in steps of
// 0.05. All derive from a typical survey result, in which 5 is most common, then 4, and 2 is
// rarest. That shape is weighted toward high or low scores (exponential tilting) until it has the
// required mean.
var scores = func() (table [81]distribution) {
	shape := [5]float64{0.10, 0.05, 0.10, 0.27, 0.48}
	tilt := func(by float64) (w []float64, mean float64) {
		sum := 0.0
		for i, p := range shape {
			p *= math.Exp(by * float64(i))
			w = append(w, p)
			sum += p
			mean += p * float64(i+1)
		}
		return w, mean / sum
	}
	for i := range table {
		low := -20.0
		high := 20.0
		for range 50 {
			if _, mean := tilt((low + high) / 2); mean < 1+float64(i)/20 {
				low = (low + high) / 2
			} else {
				high = (low + high) / 2
			}
		}
		w, _ := tilt(low)
		table[i] = weights(w...)
	}
	return table
}()

// score returns a random survey score from 1 to 5 with the given mean.
func (d rng) score(mean float64) int {
	i := math.Round((mean - 1) * 20)
	return 1 + d.pick(scores[int(min(max(i, 0), 80))])
}

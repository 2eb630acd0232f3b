package baseline

// evidence holds consecutive observations, together with what was usual for them. Each observation is on a scale
// from 0 to 1, on which a detector looks for higher values.
type evidence struct {
	since     int64 // minute of the first observation
	count     float64
	observed  float64
	expected  float64
	variance  float64 // of the observed total, if only chance is at work
	tolerance float64 // the excess of an ordinary bad day
}

func (e *evidence) isEmpty() bool { return e.count == 0 && e.observed == 0 }

// add appends later observations.
func (e *evidence) add(later *evidence) {
	if e.isEmpty() {
		e.since = later.since
	}
	e.count += later.count
	e.observed += later.observed
	e.expected += later.expected
	e.variance += later.variance
	e.tolerance += later.tolerance
}

func (e *evidence) excess() float64 { return e.observed - e.expected }

// size returns the excess of an average observation.
func (e *evidence) size() float64 { return e.excess() / max(e.count, 1) }

// mirrored returns the same observations on the opposite scale.
func (e evidence) mirrored() evidence {
	e.observed = e.count - e.observed
	e.expected = e.count - e.expected
	return e
}

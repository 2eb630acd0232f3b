package baseline

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Snapshot holds the state of a subject at one moment. It may be saved while the subject changes.
type Snapshot struct {
	Profile *Profile
	state   state
}

// Snapshot returns the subject's current state.
func (s *Subject) Snapshot() Snapshot {
	s.frozen = true
	return Snapshot{s.profile, s.state}
}

// SaveDetectors writes everything except the profile.
func (s *Snapshot) SaveDetectors(w *codec.Writer) {
	s.state.visit(
		func(v *int64) { w.Int(*v) },
		func(v *float64) {
			w.Bool(*v != 0) // most values are 0
			if *v != 0 {
				w.Word(math.Float64bits(*v))
			}
		},
	)
}

// LoadProfile reads the output of [Profile.Save] into a new subject.
func (s *Subject) LoadProfile(r *codec.Reader) { s.profile.Load(r) }

// LoadDetectors reads the output of [Snapshot.SaveDetectors] into a subject that has had no observations. The monitor
// must have advanced to the time of the snapshot.
func (s *Subject) LoadDetectors(r *codec.Reader) {
	s.state.visit(
		func(v *int64) { *v = r.Int() },
		func(v *float64) {
			if r.Bool() {
				*v = math.Float64frombits(r.Word())
			}
			if math.IsNaN(*v) || math.IsInf(*v, 0) {
				r.Fail()
			}
		},
	)
	s.monitor.resume(s)
}

// visit passes each stored field to a function that reads or writes it.
func (s *state) visit(integer func(*int64), float func(*float64)) {
	count, sum := int64(s.pending.count), int64(s.pending.sum)
	for _, v := range []*int64{&s.last, &s.judged, &count, &sum} {
		integer(v)
	}
	s.pending = tally{uint32(count), uint32(sum)}
	float(&s.overdue)
	for i := range s.detectors {
		s.detectors[i].visit(integer, float)
	}
}

func (d *detector) visit(integer func(*int64), float func(*float64)) {
	for i := range d.runs {
		d.runs[i].visit(integer, float)
		float(&d.runs[i].overdue)
	}
	float(&d.deviation)

	in := &d.incident
	in.visit(integer, float)
	in.recovery.visit(integer, float)
	float(&in.peak)
	integer(&in.opened)
	integer(&in.closed)
	for _, flag := range []*bool{&in.explained, &in.hasReturned} {
		var v int64
		if *flag {
			v = 1
		}
		integer(&v)
		*flag = v != 0
	}
}

func (e *evidence) visit(integer func(*int64), float func(*float64)) {
	integer(&e.since)
	for _, v := range []*float64{&e.span, &e.count, &e.observed, &e.expected, &e.variance, &e.tolerance} {
		float(v)
	}
}

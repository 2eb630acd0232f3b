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

// SaveDetectors writes the state of the tests in Spec.Tests.
func (s *Snapshot) SaveDetectors(w *codec.Writer) { save(w, s.state.visit) }

// SaveWorsenings writes the rest of the state, which releases up to 0.8.0 do not have.
func (s *Snapshot) SaveWorsenings(w *codec.Writer) { save(w, s.state.visitWorsenings) }

// A visitor passes each stored field to a function that reads or writes it.
type visitor func(integer func(*int64), float func(*float64))

func save(w *codec.Writer, visit visitor) {
	visit(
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
	load(r, s.state.visit)
	s.monitor.resume(s)
}

// LoadWorsenings reads the output of [Snapshot.SaveWorsenings], after [Subject.LoadDetectors].
func (s *Subject) LoadWorsenings(r *codec.Reader) { load(r, s.state.visitWorsenings) }

func load(r *codec.Reader, visit visitor) {
	visit(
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
}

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

func (s *state) visitWorsenings(integer func(*int64), float func(*float64)) {
	visitFlag(&s.wasReset, integer)
	for i := range s.worsenings {
		w := &s.worsenings[i]
		isUsed := *w != worsening{}
		visitFlag(&isUsed, integer)
		if isUsed {
			w.visit(integer, float)
			float(&w.level)
		}
	}
}

func visitFlag(flag *bool, integer func(*int64)) {
	var v int64
	if *flag {
		v = 1
	}
	integer(&v)
	*flag = v != 0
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
	visitFlag(&in.explained, integer)
	visitFlag(&in.hasReturned, integer)
}

func (e *evidence) visit(integer func(*int64), float func(*float64)) {
	integer(&e.since)
	for _, v := range []*float64{&e.span, &e.count, &e.observed, &e.expected, &e.variance, &e.tolerance} {
		float(v)
	}
}

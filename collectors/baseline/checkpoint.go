package baseline

import (
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// MinSavedBytes is a lower bound for the size of the output of [Profile.Save].
const MinSavedBytes = 2 * hoursPerDay

// clone returns a copy that can change while p is being saved.
func (p *Profile) clone() *Profile {
	clone := *p
	clone.past = slices.Clone(p.past)
	return &clone
}

// Save writes the totals and the observations. The forecast is derived from them, so a release can
// change how it learns without changing this encoding.
func (p *Profile) Save(w *codec.Writer) {
	for _, total := range p.totals.fields() {
		w.Word(math.Float64bits(*total))
	}
	w.Int(p.hour)
	p.today.save(w)
	w.Uint(uint64(len(p.past)))
	for i := range p.past {
		p.past[i].save(w)
	}
}

// Load reads the output of Save into a new profile.
func (p *Profile) Load(r *codec.Reader) {
	for _, total := range p.totals.fields() {
		*total = math.Float64frombits(r.Word())
		if *total < 0 || math.IsNaN(*total) || math.IsInf(*total, 0) {
			r.Fail()
		}
	}
	p.hour = r.Int()
	p.today.load(r)
	days := r.Len(2 * hoursPerDay)
	if p.hour < 0 || p.today.number != p.hour/hoursPerDay || days > Days {
		r.Fail()
		return
	}
	p.past = make([]day, days)
	for i := range p.past {
		p.past[i].load(r)
		if number := p.past[i].number; number < 0 || number >= p.today.number {
			r.Fail()
		}
	}
}

func (t *Totals) fields() []*float64 {
	return []*float64{&t.Observations, &t.Observed, &t.Expected, &t.Variance, &t.Tolerance}
}

func (d *day) save(w *codec.Writer) {
	w.Int(d.number)
	for _, t := range &d.hours {
		w.Uint(uint64(t.count))
		w.Uint(uint64(t.sum))
	}
}

func (d *day) load(r *codec.Reader) {
	d.number = r.Int()
	for i := range d.hours {
		d.hours[i].count = uint32(r.Uint())
		d.hours[i].sum = uint32(r.Uint())
	}
}

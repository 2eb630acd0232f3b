package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// BaselinesSection is the name of the checkpoint section that holds the profiles of the baselines. Releases up to 0.6.0
// do not write it, and they ignore it when they read a checkpoint.
const BaselinesSection = "baselines"

// section takes a snapshot of the profiles, which are copy-on-write.
func (p *profiles) section() codec.Section {
	snapshot := make([]subject, len(p.subjects))
	for i, s := range p.subjects {
		s.frozen = true
		snapshot[i] = *s
	}
	return codec.Section{Name: BaselinesSection, Version: moduleVersion, Write: func(w *codec.Writer) {
		w.Uint(uint64(len(snapshot)))
		for _, s := range snapshot {
			w.String(s.learner.Name)
			w.String(s.learner.outcome)
			w.Uint(uint64(s.pair))
			w.String(s.item)
			w.Int(s.start)
			s.profile.Save(w)
		}
	}}
}

// load restores the output of section.
func (p *profiles) load(r *codec.Reader) {
	for range r.Len(baseline.MinSavedBytes) {
		kpi := r.String()
		outcome := r.String()
		key := subjectKey{metric.Pair(r.Uint()), r.String()}
		start := r.Int()
		l := p.learner(kpi, outcome)
		if l == nil { // this release has no such baseline, so skip its profile
			baseline.NewProfile(baseline.Rate).Load(r)
			continue
		}
		if int(key.pair) >= p.pairs.Len() || l.find(key) != nil {
			r.Fail()
			return
		}
		profile := baseline.NewProfile(l.Scale)
		profile.Load(r)
		p.add(&subject{subjectKey: key, learner: l, start: start, profile: profile})
	}
}

// adopt takes over the profiles from before a settings change.
func (p *profiles) adopt(old *profiles) {
	p.stopped = old.stopped
	p.withheld = old.withheld
	for _, s := range old.subjects {
		s.learner = p.learner(s.learner.Name, s.learner.outcome)
		p.add(s)
	}
}

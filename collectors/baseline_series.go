package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// baselineFamily exports one of the totals of every profile. It implements [metric.Scalars].
type baselineFamily struct {
	profiles *profiles
	def      *metric.Def
	total    func(baseline.Totals) float64
}

func (p *profiles) families() []metric.Family {
	return []metric.Family{
		&baselineFamily{p, BaselineObservations, func(t baseline.Totals) float64 { return t.Observations }},
		&baselineFamily{p, BaselineObserved, func(t baseline.Totals) float64 { return t.Observed }},
		&baselineFamily{p, BaselineExpected, func(t baseline.Totals) float64 { return t.Expected }},
		&baselineFamily{p, BaselineVariance, func(t baseline.Totals) float64 { return t.Variance }},
		&baselineFamily{p, BaselineTolerance, func(t baseline.Totals) float64 { return t.Tolerance }},
	}
}

// exported returns the subjects that have series.
func (p *profiles) exported() []*subject {
	if p.stopped || p.withheld {
		return nil
	}
	return p.subjects
}

func (f *baselineFamily) Def() *metric.Def  { return f.def }
func (f *baselineFamily) Len() int          { return len(f.profiles.exported()) }
func (f *baselineFamily) Start(i int) int64 { return f.profiles.subjects[i].start }

func (f *baselineFamily) Labels(dst []string, i int) []string {
	s := f.profiles.subjects[i]
	bot, channel := f.profiles.pairs.Labels(s.pair)
	var tool, segment string
	if s.learner.isPer(&Tool) {
		tool = s.item
	} else {
		segment = s.item
	}
	return append(dst, bot, channel, s.learner.Name, tool, segment, s.learner.outcome)
}

func (f *baselineFamily) Read(dst []float64, _ int64) []float64 {
	for _, s := range f.profiles.exported() {
		dst = append(dst, f.total(s.profile.Totals()))
	}
	return dst
}

package history

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// BaselineSeeds yields the observations of the last [baseline.Days] days up to a stream time, file by file and ordered by
// time. It calls damaged for each file that it cannot read, and skips that file.
func BaselineSeeds(files []File, until int64, damaged func(Label, error)) iter.Seq[[]collectors.BaselineSeed] {
	return func(yield func([]collectors.BaselineSeed) bool) {
		terms := baselineTerms()
		unread := Range{max(0, until-int64(baseline.Days*24*time.Hour)), until}
		var decoder Decoder
		for _, f := range Select(files) {
			if !f.Overlaps(unread) {
				continue
			}
			day, err := decoder.Decode(f, true)
			if err != nil {
				damaged(f.Label, err)
				continue
			}
			if !yield(day.seeds(terms, unread)) {
				return
			}
			unread.From = f.To // the next file may overlap this file
		}
	}
}

// baselineTerm is a term of the numerator or the denominator of a baseline's measure.
type baselineTerm struct {
	collectors.Series
	baseline    *collectors.Baseline
	outcome     string
	isNumerator bool
}

func baselineTerms() (terms []baselineTerm) {
	for _, module := range collectors.Catalog() {
		for _, b := range module.Baselines {
			for i := range b.Measures {
				m := &b.Measures[i]
				for _, s := range m.KPI.Numerator.Series {
					terms = append(terms, baselineTerm{Series: s, baseline: b, outcome: m.Outcome, isNumerator: true})
				}
				for _, s := range m.KPI.Denominator.Series {
					terms = append(terms, baselineTerm{Series: s, baseline: b, outcome: m.Outcome})
				}
			}
		}
	}
	return terms
}

// amount converts the change of a field to the term's increase, in the unit of the baseline's scale.
func (t *baselineTerm) amount(field Field, change int64) int64 {
	isScore := t.baseline.Scale == baseline.Score
	switch {
	case (field == observations) != (t.Read == collectors.ReadCount):
		return 0
	case isScore && field == whole:
		return change * 100
	case isScore && field == billionths: // negative if the sum has passed a whole number
		return int64(math.Round(float64(change) / 1e7))
	case field == billionths:
		return 0
	}
	return max(change, 0)
}

// subject returns the subject to which a series contributes, or nil if the term does not select the series.
func (t *baselineTerm) subject(name string, labels []string) *collectors.BaselineSubject {
	if name != t.Metric.Name || len(labels) != len(t.Metric.Labels) {
		return nil
	}
	names := t.Metric.LabelNames()
	valueOf := func(label string) string { return labels[slices.Index(names, label)] }
	for _, m := range t.Where {
		if slices.Contains(m.Values, valueOf(m.Label.Name)) == m.Not {
			return nil
		}
	}
	subject := &collectors.BaselineSubject{
		Bot: valueOf(metric.Bot.Name), Channel: valueOf(metric.Channel.Name), KPI: t.baseline.Name, Outcome: t.outcome,
	}
	if len(t.baseline.Per) > 0 {
		subject.Item = valueOf(t.baseline.Per[0].Name)
	}
	return subject
}

// seedTarget says to which subject a term adds the changes of a series.
type seedTarget struct {
	term    *baselineTerm
	subject *collectors.BaselineSubject
}

// seedTargets returns the targets of each element of d.Series.
func (d *Day) seedTargets(terms []baselineTerm) [][]seedTarget {
	targets := make([][]seedTarget, len(d.Series))
	for i, series := range d.Series {
		name, labels := SplitSeries(series)
		for k := range terms {
			if subject := terms[k].subject(name, labels); subject != nil {
				targets[i] = append(targets[i], seedTarget{&terms[k], subject})
			}
		}
	}
	return targets
}

// seeds returns the day's observations within r, ordered by time.
func (d *Day) seeds(terms []baselineTerm, r Range) (seeds []collectors.BaselineSeed) {
	targets := d.seedTargets(terms)
	for _, p := range d.Changes {
		if !r.touches(p.Step) {
			continue
		}
		series, field := p.Series()
		for _, target := range targets[series] {
			amount := target.term.amount(field, p.N)
			if amount == 0 || amount > math.MaxUint32 {
				continue
			}
			if target.term.Minus {
				amount = -amount
			}
			seed := collectors.BaselineSeed{BaselineSubject: target.subject, At: p.Step.Start()}
			if target.term.isNumerator {
				seed.Sum = uint32(amount) // a negative amount wraps around, and so does the sum to which it is added
			} else {
				seed.Count = uint32(amount)
			}
			seeds = append(seeds, seed)
		}
	}
	slices.SortFunc(seeds, func(a, b collectors.BaselineSeed) int { return cmp.Compare(a.At, b.At) })
	return seeds
}

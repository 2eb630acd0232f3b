package verdict

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	minStratumChats = 20 // chats that a stratum needs in the baseline before the mix is adjusted for it
	// minStratumContainment separates difficult topics from labels for failure, such as out_of_scope.
	// If more chats get such a label, the release is the likely cause, so the mix does not excuse it.
	minStratumContainment = 0.25
)

// measurement is the value of a KPI in one period.
type measurement struct {
	*period
	value    float64
	variance float64 // sampling variance of value
	total    float64 // sum of the denominators
	users    float64 // effective number of users, by Kish's formula
	expected float64 // the value that the period's mix of chats predicts
	n        float64 // effective sample size
}

// terms holds the numerator and the denominator that a sample adds to a KPI.
type terms struct{ numerator, denominator float64 }

// termsOf returns the unweighted terms of each sample. Reading them from the records takes most of a comparison's time, so the period
// keeps them until it is asked for another KPI.
func (p *period) termsOf(k *kpi) []terms {
	if p.termsKPI == k {
		return p.terms
	}
	p.termsKPI = k
	p.terms = slices.Grow(p.terms[:0], len(p.samples))
	skipped := k.skipped.in(p)
	for i := range p.samples {
		var t terms
		if s := &p.samples[i]; skipped == 0 || !skipped.has(p.slotOf(s)) {
			t.numerator, t.denominator = k.of(s)
		}
		p.terms = append(p.terms, t)
	}
	return p.terms
}

// measure returns the value of a KPI in a period. The predictions, which may be nil, give the
// usual value for each stratum. Variation that they explain does not count as sampling error.
func (k *kpi) measure(p *period, predictions []float64) measurement {
	type sums struct{ numerator, denominator, predicted float64 }
	users := make([]sums, p.clusters)
	var all sums
	for i, t := range p.termsOf(k) {
		s := &p.samples[i]
		x := t.numerator * s.weight
		y := t.denominator * s.weight
		predicted := 0.0
		if predictions != nil {
			predicted = y * predictions[s.stratum]
		}
		u := &users[s.cluster]
		*u = sums{u.numerator + x, u.denominator + y, u.predicted + predicted}
		all = sums{all.numerator + x, all.denominator + y, all.predicted + predicted}
	}
	m := measurement{period: p, total: all.denominator}
	if m.total == 0 {
		return m
	}
	m.value = k.scale.clamp(all.numerator / m.total)
	m.expected = all.predicted / m.total
	var squares float64
	for _, u := range users {
		residual := (u.numerator - u.predicted - u.denominator*(m.value-m.expected)) / m.total
		m.variance += residual * residual
		squares += u.denominator * u.denominator
	}
	m.users = m.total * m.total / squares
	m.n = k.scale.size(&m)
	return m
}

// strata divides chats into nested groups of similar chats: by bot, then by channel, language and
// topic, and then by segment. A chat belongs to the smallest of its groups that is useful. The chats
// of a canary are divided by bot and then by the routing.
type strata struct {
	parent []int // for each stratum, the stratum that contains it; a bot's stratum is its own parent
}

// stratumKey identifies a stratum below that of a bot. The segment is empty for all segments together.
type stratumKey struct{ bot, channel, language, topic, segment string }

// eachStratumKey calls do for the groups of a sample, starting with the larger group.
func eachStratumKey(s *sample, do func(stratumKey)) {
	key := stratumKey{s.bot(), s.value(chats.Channel), s.value(chats.Language), s.value(chats.Topic), ""}
	do(key)
	key.segment = s.value(chats.Segment)
	if key.segment != "" {
		do(key)
	}
}

// stratify sets the stratum of each sample. Unless adjust is set, each bot has only one stratum.
func stratify(p *periods, containment kpi, adjust bool) strata {
	type tally struct{ contained, engaged float64 }
	tallies := map[stratumKey]tally{}
	for _, b := range p.baseline {
		for i := 0; i < len(b.samples) && adjust; i++ {
			s := &b.samples[i]
			x, y := containment.of(s)
			eachStratumKey(s, func(key stratumKey) {
				t := tallies[key]
				tallies[key] = tally{t.contained + x*s.weight, t.engaged + y*s.weight}
			})
		}
	}
	var result strata
	bots := map[string]int{}
	groups := map[stratumKey]int{}
	for _, period := range p.all() {
		for i := range period.samples {
			s := &period.samples[i]
			if _, ok := bots[s.bot()]; !ok {
				bots[s.bot()] = len(result.parent)
				result.parent = append(result.parent, len(result.parent))
			}
			s.stratum = bots[s.bot()]
			eachStratumKey(s, func(key stratumKey) {
				if t := tallies[key]; t.engaged >= minStratumChats && t.contained >= minStratumContainment*t.engaged {
					if _, ok := groups[key]; !ok {
						groups[key] = len(result.parent)
						result.parent = append(result.parent, s.stratum)
					}
					s.stratum = groups[key]
				}
			})
		}
	}
	return result
}

// predict returns the baseline's value of a KPI for each stratum. It also returns the share by which
// the sampling variance of the baseline grows if it is reweighted to the new period's mix.
func (st strata) predict(k *kpi, p *periods) (predictions []float64, inflation float64) {
	n := len(st.parent)
	// These sums cover the baseline, and include the nested strata.
	numerators := make([]float64, n)
	denominators := make([]float64, n)
	// These are the denominators of each side without the nested strata.
	old := make([]float64, n)
	now := make([]float64, n)
	var sum, total, totalNow float64
	for _, period := range p.all() {
		for i, t := range period.termsOf(k) {
			s := &period.samples[i]
			x := t.numerator * s.weight
			y := t.denominator * s.weight
			if period == p.new {
				now[s.stratum] += y
				totalNow += y
				continue
			}
			sum += x
			total += y
			old[s.stratum] += y
			for j := s.stratum; ; j = st.parent[j] {
				numerators[j] += x
				denominators[j] += y
				if st.parent[j] == j { // the outermost stratum is its own parent
					break
				}
			}
		}
	}
	if total == 0 || totalNow == 0 {
		return nil, 0
	}
	predictions = make([]float64, n)
	for i, parent := range st.parent { // a stratum precedes those nested in it
		// The small strata of a canary count too, because together they can make up most of one side.
		isRouted := p.canary && parent != i && denominators[i] > 0
		switch {
		case denominators[i] >= minStratumChats || isRouted:
			predictions[i] = numerators[i] / denominators[i]
			if shift := now[i]/totalNow - old[i]/total; parent != i || p.canary {
				inflation += shift * shift * total / denominators[i]
			}
		case parent != i:
			predictions[i] = predictions[parent]
		case denominators[i] > 0:
			predictions[i] = numerators[i] / denominators[i]
		default:
			predictions[i] = sum / total
		}
	}
	return predictions, inflation
}

// findShifts returns up to three dimension values, such as a topic, whose share of the chats
// changed significantly and by at least 10 percentage points.
func findShifts(p *periods) []Shift {
	const maxShifts, minShift = 3, 0.1
	list := []Shift{}
	for _, dimension := range append([]chats.Dimension{chats.Bot, chats.Topic}, userDimensions...) {
		counts, totals := p.countBy(dimension)
		for name, n := range counts {
			if dimension != chats.Segment && !isTechnical(dimension) {
				name = cmp.Or(name, "unknown")
			}
			shift := Shift{chats.DimensionValue{Dimension: dimension, Name: name}.String(), n[0] / totals[0], n[1] / totals[1]}
			isLarge := min(totals[0], totals[1]) >= minUsers && math.Abs(shift.New-shift.Old) >= minShift
			if name != "" && isLarge && isShift(n, totals) {
				list = append(list, shift)
			}
		}
	}
	slices.SortFunc(list, func(a, b Shift) int {
		return cmp.Or(cmp.Compare(math.Abs(b.New-b.Old), math.Abs(a.New-a.Old)), strings.Compare(a.Name, b.Name))
	})
	return list[:min(len(list), maxShifts)]
}

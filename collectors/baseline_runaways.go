package collectors

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// runawayFailures is the number of failures from which a chat is a runaway, if no other chats fail as often. It is far above
// MaxFailuresPerChat, because the few chats of a small bot have no peers even in an outage.
const runawayFailures = 10

// Runaways lets reports leave out the failures of a runaway chat, as the baselines do.
var Runaways = metric.Counter("bot_baseline_runaways_total",
	"Number of chats that failed at least ten times, or of their failures that the alerts ignored, depending on the label unit.",
	KPILabel(func(b *Baseline) bool { return b.Repeats }), metric.OneOf("unit", UnitFailures, UnitChats))

// The values of the label unit in [Runaways].
const (
	UnitFailures = "failures"
	UnitChats    = "chats"
)

// RunawayList lists the [Runaways] of all KPIs, so that a report needs only one query for them.
// NoDirection makes the report read the list for each step of its charts.
var RunawayList = KPI{
	Name: "Runaway chats", Unit: UnitCount, NoDirection: true,
	Numerator: All(Runaways), GroupBy: []metric.Label{Runaways.Label("kpi"), Runaways.Label("unit")},
}

// RunawayItem returns the item of [RunawayList] for the KPI with the given name and a unit, and reports whether there can be one.
func RunawayItem(kpi, unit string) (string, bool) {
	for _, b := range Baselines {
		if b.Repeats && b.Measures[0].Title == kpi {
			return RunawayList.ItemName([]string{b.Name, unit}), true
		}
	}
	return "", false
}

// StopOtherBaselines is like [Set.StopBaselines], but keeps the baselines that count the [Runaways].
func (s *Set) StopOtherBaselines() {
	p := s.profiles
	p.ofChats = nil
	for kind, learners := range p.byKind {
		p.byKind[kind] = slices.DeleteFunc(learners, func(l *learner) bool { return !l.Repeats })
	}
}

// runawayCount is shared by the subjects of one KPI in one bot and channel, such as all tools.
type runawayCount struct {
	runawayKey
	start           int64
	failures, chats uint64
}

type runawayKey struct {
	pair metric.Pair
	kpi  string
}

// addUntested counts the nth failure of a chat, which was not tested.
func (c *runawayCount) addUntested(n uint64) {
	switch {
	case n == runawayFailures: // The earlier repeats only now turn out to belong to a runaway chat.
		c.failures += runawayFailures - MaxFailuresPerChat
	case n > runawayFailures:
		c.failures++
	}
}

// runawayFamily exports the [Runaways], with two series for each count. It implements [metric.Scalars].
type runawayFamily struct {
	pairs  *metric.Pairs
	counts []*runawayCount
	byKey  map[runawayKey]*runawayCount
}

// countOf returns a count, and creates it if necessary. Its series must exist before a chat runs away, because Prometheus cannot
// see the increase that creates a series.
func (f *runawayFamily) countOf(key runawayKey, now int64) *runawayCount {
	if f.byKey[key] == nil {
		f.byKey[key] = &runawayCount{runawayKey: key, start: now}
		f.counts = append(f.counts, f.byKey[key])
	}
	return f.byKey[key]
}

func (f *runawayFamily) Def() *metric.Def  { return Runaways }
func (f *runawayFamily) Len() int          { return 2 * len(f.counts) }
func (f *runawayFamily) Start(i int) int64 { return f.counts[i/2].start }

func (f *runawayFamily) Labels(dst []string, i int) []string {
	c := f.counts[i/2]
	bot, channel := f.pairs.Labels(c.pair)
	return append(dst, bot, channel, c.kpi, Runaways.Label("unit").Values[i%2])
}

func (f *runawayFamily) Read(dst []float64, _ int64) []float64 {
	for _, c := range f.counts {
		dst = append(dst, float64(c.failures), float64(c.chats))
	}
	return dst
}

func (f *runawayFamily) save(w *codec.Writer) {
	w.Uint(uint64(len(f.counts)))
	for _, c := range f.counts {
		w.Uint(uint64(c.pair))
		w.String(c.kpi)
		w.Int(c.start)
		w.Uint(c.failures)
		w.Uint(c.chats)
	}
}

func (f *runawayFamily) load(r *codec.Reader) {
	for range r.Len(5) {
		pair := r.Uint()
		if pair >= uint64(f.pairs.Len()) {
			r.Fail()
			return
		}
		key := runawayKey{metric.Pair(pair), r.String()}
		c := f.countOf(key, r.Int())
		c.failures = r.Uint()
		c.chats = r.Uint()
	}
}

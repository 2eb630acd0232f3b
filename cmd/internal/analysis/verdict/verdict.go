// Package verdict says whether a bot got worse with a release, and how sure that is.
package verdict

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

const (
	doubt  = 0.04 // how often any KPI may seem to have changed where none did
	daily  = 0.03 // by how much the odds of a KPI differ from day to day where nothing changed: half a point of 80 %
	harm   = 0.05 // the change of containment that there must be enough chats to see
	fewest = 50   // people on each side, for a difference to say anything
)

// kpis are those that chats have a value of. That of handovers is named, so that its module can be deleted.
var kpis = [...]collectors.KPI{
	collectors.Containment, {Name: "Handover rate of chats", Unit: collectors.UnitRatio}, collectors.AverageScore,
}

// aspects are what tells kinds of chats apart. Chats are compared with their kind: a campaign for a harder topic is no fault of a release.
var aspects = [...]chats.Aspect{chats.Channel, chats.Language, chats.Topic, chats.Bot}

type kind [len(aspects)]string

type sample struct {
	person uint64
	kind   kind
	values [len(kpis)]float64 // not a number where a KPI does not count the chat
}

// Sides are the chats of before and of now.
type Sides [2][]sample

// Add adds a chat to the old side, 0, or the new one, 1.
func (s *Sides) Add(side int, r *chats.Row) {
	in := sample{person: r.Person, values: [...]float64{math.NaN(), 0, math.NaN()}}
	for i, a := range aspects {
		in.kind[i], _, _ = strings.Cut(r.Names[a], "; ") // the first topic is what the user came for
	}
	if r.End.Outcome != session.Unengaged {
		in.values[0] = 1
		if r.End.Outcome == session.Escalated || r.End.Outcome == session.Abandoned {
			in.values[0] = 0
		}
	}
	if r.Numbers[chats.Requests] > 0 {
		in.values[1] = 1
	}
	if vote := r.Numbers[chats.CSAT]; vote > 0 {
		in.values[2] = float64(vote)
	}
	s[side] = append(s[side], in)
}

// Answer is how two sides differ. Its verdict is "worse", "too few chats" or "may stay".
type Answer struct {
	Verdict string   `json:"verdict"`
	Old     int      `json:"old_chats"`
	New     int      `json:"new_chats"`
	More    int      `json:"more_chats_needed"`
	KPIs    []Change `json:"kpis"`
	Moved   []Moved  `json:"moved"`
}

// Change is that of a KPI, among chats of the same kind: worse, better or not seen. The margin is on either side of the difference.
type Change struct {
	collectors.KPI `json:"-"`
	Name           string  `json:"kpi"`
	Old            float64 `json:"old"`
	New            float64 `json:"new"`
	Difference     float64 `json:"difference"`
	Margin         float64 `json:"margin"`
	Says           string  `json:"says"`
}

// Moved is a kind of chats that became more or less common.
type Moved struct {
	What string  `json:"what"`
	Old  float64 `json:"old_share"`
	New  float64 `json:"new_share"`
}

// Compare compares both sides; days says that they are of different days.
func (s *Sides) Compare(days bool) Answer {
	a := Answer{Verdict: "may stay", Old: len(s[0]), New: len(s[1]), KPIs: []Change{}}
	a.Moved = s.mix()
	sure := math.Sqrt2 * math.Erfinv(1-doubt/float64(len(kpis)))
	for i := range kpis {
		kpi := &kpis[i]
		c, drawn, spread := s.change(i)
		if drawn == 0 {
			if i == 0 {
				a.Verdict, a.More = "too few chats", max(fewest, a.New)
			}
			continue
		}
		c.KPI, c.Name, c.Says = *kpi, kpi.Name, "no change seen"
		day := 0.0
		if days {
			day = 2 * daily * daily * spread * spread
		}
		c.Margin = sure * math.Sqrt(drawn+day)
		if math.Abs(c.Difference) > c.Margin {
			c.Says = "better"
			if (c.Difference < 0) == kpi.Low {
				c.Says, a.Verdict = "worse", "worse"
			}
		}
		if i == 0 && c.Margin > harm && a.Verdict != "worse" {
			a.Verdict, a.More = "too few chats", int(math.Ceil(float64(a.New)*(drawn/(harm*harm/sure/sure-day)-1)))
		}
		a.KPIs = append(a.KPIs, c)
	}
	return a
}

// moments add up what people had on average.
type moments struct{ n, sum, squares float64 }

// change compares a KPI within each kind of chats. Each person counts once there, however many chats they had: a robot has hundreds. It
// returns the variance of the difference, 0 where too few people say anything, and that between people.
func (s *Sides) change(kpi int) (c Change, drawn, spread float64) {
	type unit struct {
		person uint64
		kind   kind
	}
	kinds := map[kind]*[2]moments{}
	for side, list := range s {
		people := map[unit]moments{}
		for i, in := range list {
			if v := in.values[kpi]; !math.IsNaN(v) {
				u := unit{cmp.Or(in.person, uint64(i)), in.kind}
				people[u] = moments{n: people[u].n + 1, sum: people[u].sum + v}
			}
		}
		for u, m := range people {
			if kinds[u.kind] == nil {
				kinds[u.kind] = &[2]moments{}
			}
			k, v := &kinds[u.kind][side], m.sum/m.n
			*k = moments{k.n + 1, k.sum + v, k.squares + v*v}
		}
	}
	var weights, free float64
	each := func(do func(old, now *moments, n, weight, rest float64)) {
		for _, k := range kinds {
			if old, now := &k[0], &k[1]; old.n > 0 && now.n > 0 {
				n := old.n + now.n
				do(old, now, n, old.n*now.n/n, max(0, old.squares-old.sum*old.sum/old.n+now.squares-now.sum*now.sum/now.n))
			}
		}
	}
	each(func(_, _ *moments, n, weight, rest float64) {
		weights, free, spread = weights+weight, free+n-2, spread+rest
	})
	if weights < fewest/2 { // that of as many on each side
		return c, 0, 0
	}
	spread /= free
	each(func(old, now *moments, n, weight, rest float64) {
		c.Old += weight / weights * old.sum / old.n
		c.New += weight / weights * now.sum / now.n
		drawn += weight / weights / weights * (rest + 2*spread) / n // few of a kind say little of how much they differ
	})
	c.Difference = c.New - c.Old
	return c, drawn, spread
}

// mix names up to three kinds whose share of the chats changed by a tenth or more, for sure. An aspect that more chats than before do not
// tell makes no kinds any more: that a silent bot names no topic is its fault.
func (s *Sides) mix() []Moved {
	list, old, now := []Moved{}, float64(len(s[0])), float64(len(s[1]))
	for i, aspect := range aspects {
		count := map[string]*[2]float64{}
		for side := range s {
			for _, in := range s[side] {
				if count[in.kind[i]] == nil {
					count[in.kind[i]] = &[2]float64{}
				}
				count[in.kind[i]][side]++
			}
		}
		for name, n := range count {
			m, both := Moved{aspect.String() + " " + cmp.Or(name, "unknown"), n[0] / max(1, old), n[1] / max(1, now)}, (n[0]+n[1])/(old+now)
			sigmas := (m.New - m.Old) / math.Sqrt(both*(1-both)*(1/old+1/now))
			if min(old, now) >= fewest && math.Abs(m.New-m.Old) >= 0.1 && math.Abs(sigmas) > 4 {
				list = append(list, m)
			}
			for side := 0; side < 2 && name == "" && sigmas > 2; side++ {
				for j := range s[side] {
					s[side][j].kind[i] = ""
				}
			}
		}
	}
	slices.SortFunc(list, func(a, b Moved) int {
		return cmp.Or(cmp.Compare(math.Abs(b.New-b.Old), math.Abs(a.New-a.Old)), strings.Compare(a.What, b.What))
	})
	return list[:min(len(list), 3)]
}

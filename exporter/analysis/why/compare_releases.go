package why

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

func isRelease(v chats.DimensionValue) bool {
	return v.Dimension == chats.Version || v.Dimension == chats.Source
}

// compareReleases looks for a cause in a version or source that is new since the given index. Such a release has no past, and the
// events of a canary may have none at all, so its baseline is the other releases that served the same bots and channels at the same time.
func (s *sample) compareReleases(a *Answer, from int) {
	id := s.worstNewRelease(from)
	if id == 0 {
		return
	}
	release := candidate{factors: []uint32{id}}
	own, others := s.splitByRelease(release, from)
	if len(own) == 0 || len(others) == 0 {
		return
	}
	a.SideBySide = true
	sides := newSample(slices.Concat(others, own), s.values)
	sides.calls = s.calls
	sides.universal = s.universal
	sides.byRelease = true
	found := sides.bestCandidate(len(others), keepAll)
	if found.score == 0 {
		return
	}
	found.factors = append(found.factors, id)
	a.Causes = []Cause{{Values: s.attributes(found), Share: share(own, found), Chats: exampleChats(own, found), found: found}}
	a.Rest = &Group{Status: Unaffected, Now: share(others, candidate{})}
	if rest := sides.rest([]candidate{found}, len(others)); rest != nil {
		a.Rest = &Group{Status: rest.Status, Now: rest.Now.Plus(rest.Before)}
	}
}

// worstNewRelease returns the ID of the release that fails most clearly among those that are new since the given index.
// It returns 0 if none of them fails more often than the other cases.
func (s *sample) worstNewRelease(from int) (worst uint32) {
	now, all := s.count(from, len(s.cases), nil)
	before, _ := s.count(0, from, nil)
	var highest float64
	for id, v := range s.values {
		rest := all.minus(now[id])
		if !isRelease(v) || before[id].all > 0 || now[id].rate() <= rest.rate() {
			continue
		}
		if score := differenceScore(now[id], rest); score > highest {
			worst = uint32(id)
			highest = score
		}
	}
	return worst
}

// splitByRelease returns the cases of a release since the given index, and the other cases of its bots and channels. It keeps
// only the time in which both had cases, because failure rates also depend on the hour.
func (s *sample) splitByRelease(release candidate, from int) (own, others []judgedCase) {
	served := map[uint32]bool{}
	for _, in := range s.cases[from:] {
		if !release.matches(&in) {
			others = append(others, in)
			continue
		}
		own = append(own, in)
		for _, id := range in.factors {
			served[id] = true
		}
	}
	isElsewhere := func(id uint32) bool { return s.values[id].Dimension <= chats.Channel && !served[id] }
	others = slices.DeleteFunc(others, func(in judgedCase) bool { return slices.ContainsFunc(in.factors, isElsewhere) })
	return during(own, others), during(others, own)
}

// during returns the cases that lie between the first and the last case of span. Both lists must be sorted by time.
func during(cases, span []judgedCase) []judgedCase {
	if len(span) == 0 {
		return nil
	}
	s := sample{cases: cases}
	first := s.index(span[0].at)
	end := s.index(span[len(span)-1].at + 1)
	return cases[first:end]
}

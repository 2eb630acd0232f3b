package why

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// A rating can arrive days after its chat, which a sample of the stream may lack. Such a rating says nothing about the attributes
// of that chat.

// hides reports whether a case may have a value in a dimension without showing it.
func (s *sample) hides(in *judgedCase, d chats.Dimension) bool {
	return in.lacksChat && !slices.ContainsFunc(in.factors, func(n uint32) bool { return s.values[n].Dimension == d })
}

// mayMatchAny reports whether a case matches one of the causes, or may do so in a chat that was not read.
func (s *sample) mayMatchAny(causes []candidate, in *judgedCase) bool {
	isRuledOut := func(n uint32) bool { return !slices.Contains(in.factors, n) && !s.hides(in, s.values[n].Dimension) }
	return slices.ContainsFunc(causes, func(c candidate) bool { return !slices.ContainsFunc(c.factors, isRuledOut) })
}

// bestCandidate is like rankCandidates, but first tries only the cases whose chats were read. The other cases would make any
// problem look widespread.
func (s *sample) bestCandidate(from int, keep func(*judgedCase) bool) candidate {
	if slices.ContainsFunc(s.cases[from:], func(in judgedCase) bool { return in.lacksChat }) {
		found := s.rankCandidates(from, func(in *judgedCase) bool { return !in.lacksChat && keep(in) })
		if s.attributes(found).isSpecific() {
			return found
		}
	}
	return s.rankCandidates(from, keep)
}

package jetstream

import "github.com/nats-io/nats.go/jetstream"

// KeptMapping describes the mapping that an exporter has taken from its checkpoint, because --mapping.file is not set.
type KeptMapping struct {
	IsInEffect func() bool // nil if the exporter has never used a mapping
	Subjects   []string    // the subjects that the mapping has read; empty unless Options.Subjects is only a default
	IsFallback bool        // whether Subjects applies only to a stream that stores none of the default subjects
}

// MappingIsInEffect reports whether a configured or kept mapping currently translates the stream's messages.
func (o *Options) MappingIsInEffect() bool {
	return o.MappingIsConfigured || o.Kept.IsInEffect != nil && o.Kept.IsInEffect()
}

// wantedFilter returns the subjects that the options select in a stream. The subjects of the kept mapping replace the default
// subjects, unless that could hide the events of a team that has moved to the default subjects.
func (s *Source) wantedFilter(c *jetstream.StreamConfig) []string {
	kept := s.opts.Kept
	if len(kept.Subjects) == 0 || covers(s.filter, c) {
		return s.filter
	}
	includesDefault := !kept.IsFallback && coversAll(kept.Subjects, s.filter)
	if includesDefault || s.hasOnlyKeptSubjects(c) {
		return canonical(kept.Subjects)
	}
	return s.filter
}

// hasOnlyKeptSubjects reports whether the kept mapping has subjects, and the stream stores none of the default subjects.
func (s *Source) hasOnlyKeptSubjects(c *jetstream.StreamConfig) bool {
	return len(s.opts.Kept.Subjects) > 0 && !HasSources(c) && matchesNothing(s.filter, StoredSubjects(c))
}

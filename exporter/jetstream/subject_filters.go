package jetstream

import (
	"cmp"
	"slices"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
)

// canonical normalizes a subject filter. It sorts the subjects and removes redundant subjects, such
// as a.b next to a.>. It returns nil for a filter that matches everything.
func canonical(subjects []string) []string {
	var out []string
	for i, s := range subjects {
		included := slices.ContainsFunc(subjects[:i], func(o string) bool { return subset(s, o) }) ||
			slices.ContainsFunc(subjects[i+1:], func(o string) bool { return o != s && subset(s, o) })
		if !included {
			out = append(out, s)
		}
	}
	if slices.Equal(out, []string{">"}) {
		return nil
	}
	slices.Sort(out)
	return out
}

// consumerFilter returns the subject filter to set on the JetStream consumer, or nil to read the
// whole stream. Reading the whole stream is preferred, because every gap in the sequence numbers
// then means a lost message. It is chosen if the configured filter is expected to match all of the
// stream's messages. Any that do not match are skipped on the client side.
func consumerFilter(filter []string, c *jetstream.StreamConfig) []string {
	switch {
	case isFilteredMirror(c): // a filtered mirror has normal gaps; setting a filter keeps them from counting as losses
		if len(filter) == 0 {
			return []string{">"}
		}
		return filter
	case covers(filter, c), HasSources(c) && coversAll(filter, StoredSubjects(c)):
		return nil // assume that messages from other streams match; the puller skips any that do not
	}
	return filter
}

// covers reports whether the filter matches every subject that the stream can hold. Messages copied
// from other streams are assumed to have arbitrary subjects.
func covers(filter []string, c *jetstream.StreamConfig) bool {
	if len(filter) == 0 {
		return true
	}
	return !HasSources(c) && len(c.Subjects) > 0 && coversAll(filter, StoredSubjects(c))
}

func coversAll(filter, subjects []string) bool {
	return !slices.ContainsFunc(subjects, func(s string) bool {
		return !slices.ContainsFunc(filter, func(f string) bool { return subset(s, f) })
	})
}

// unmatchedFilters returns the filter subjects that match none of the subjects that the stream can
// hold.
func unmatchedFilters(filter, possible []string) (out []string) {
	for _, f := range filter {
		if !slices.ContainsFunc(possible, func(s string) bool { return server.SubjectsCollide(s, f) }) {
			out = append(out, f)
		}
	}
	return out
}

// MatchesNothing reports whether the stream, as of the last Open or Check, cannot hold any of the subjects that the source reads.
func (s *Source) MatchesNothing() bool {
	current := s.latest.Load()
	return current != nil && matchesNothing(s.wantedFilter(&current.Config), possibleSubjects(&current.Config, s.originConfig))
}

func matchesNothing(filter, possible []string) bool {
	return len(filter) > 0 && len(unmatchedFilters(filter, possible)) == len(filter)
}

// possibleSubjects returns the subjects that the stream can hold, including subjects that it copies
// from upstream streams. The callback returns the configuration of an upstream stream, or nil if it
// is unknown.
func possibleSubjects(c *jetstream.StreamConfig, origin func(name string) *jetstream.StreamConfig) []string {
	if !HasSources(c) {
		return StoredSubjects(c)
	}
	list := c.Sources
	out := slices.Clone(c.Subjects)
	if c.Mirror != nil {
		list = []*jetstream.StreamSource{c.Mirror}
	}
	for _, o := range list {
		from := []string{">"}
		if known := origin(o.Name); known != nil && o.External == nil && !HasSources(known) {
			from = StoredSubjects(known)
		}
		out = append(out, copiedSubjects(o, from)...)
	}
	return applyTransform(c.SubjectTransform, out)
}

// copiedSubjects returns the subjects under which messages from an upstream stream are stored. It
// takes the upstream stream's subjects, and applies the filter and subject transforms of the mirror
// or source definition o.
func copiedSubjects(o *jetstream.StreamSource, from []string) (out []string) {
	transforms := o.SubjectTransforms
	if len(transforms) == 0 {
		transforms = []jetstream.SubjectTransformConfig{{Source: o.FilterSubject}}
	}
	for _, t := range transforms {
		source := cmp.Or(t.Source, ">")
		for _, s := range from {
			switch {
			case !server.SubjectsCollide(s, source):
			case t.Destination != "":
				out = append(out, destinationPattern(t.Destination))
			case subset(source, s):
				out = append(out, source)
			default:
				out = append(out, s)
			}
		}
	}
	return out
}

// HasSources reports whether the stream copies messages from other streams, as a mirror or through
// sources.
func HasSources(c *jetstream.StreamConfig) bool { return c.Mirror != nil || len(c.Sources) > 0 }

// isFilteredMirror reports whether the stream is a mirror with a subject filter or subject
// transforms, so that it may copy only some messages. Its sequence numbers can then have gaps,
// because a mirror keeps the numbers of its upstream stream.
func isFilteredMirror(c *jetstream.StreamConfig) bool {
	return c.Mirror != nil && (c.Mirror.FilterSubject != "" || len(c.Mirror.SubjectTransforms) > 0)
}

// StoredSubjects returns the stream's subjects after its subject transform is applied.
func StoredSubjects(c *jetstream.StreamConfig) []string {
	return applyTransform(c.SubjectTransform, c.Subjects)
}

func applyTransform(t *jetstream.SubjectTransformConfig, subjects []string) []string {
	if t == nil {
		return subjects
	}
	var out []string
	for _, s := range subjects {
		source := cmp.Or(t.Source, ">")
		if !subset(s, source) {
			out = append(out, s) // the transform does not cover the whole pattern, so some messages keep their subject
		}
		if server.SubjectsCollide(s, source) {
			out = append(out, destinationPattern(t.Destination))
		}
	}
	return out
}

// destinationPattern returns a wildcard subject that matches everything that a transform's
// destination can produce.
func destinationPattern(destination string) string {
	tokens := strings.Split(destination, ".")
	for i, token := range tokens {
		switch {
		case strings.HasPrefix(token, "$"), strings.HasPrefix(token, "{{"):
			tokens[i] = "*"
			// The mapping functions whose names start with "s" (split and slice) can produce
			// several tokens, so only > matches their result.
			if name := strings.ToLower(strings.TrimLeft(token, "{ ")); strings.HasPrefix(name, "s") {
				return strings.Join(append(tokens[:i], ">"), ".")
			}
		case strings.Contains(token, "{{"):
			tokens[i] = "*"
		}
	}
	return strings.Join(tokens, ".")
}

// sameFilter reports whether two subject filters are known to select the same messages. This is the
// case if they are equal, or if both match the whole stream.
func sameFilter(a, b []string, c *jetstream.StreamConfig) bool {
	return slices.Equal(a, b) || (covers(a, c) && covers(b, c))
}

// matches reports whether the filter matches the subject. An empty filter matches everything.
func matches(filter []string, subject string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return matchesPrefix(subject, f) || subset(subject, f) })
}

// matchesPrefix is a fast check for filters such as bot.events.>, whose only wildcard is a final >.
// It needs just one string comparison. For other filters, it may return false although the subject
// matches.
func matchesPrefix(subject, filter string) bool {
	n := len(filter) - 1
	return len(subject) > n && filter[n] == '>' && subject[:n] == filter[:n]
}

// subset reports whether filter matches every subject that s matches. Both may contain wildcards.
func subset(s, filter string) bool { return server.SubjectMatchesFilter(s, filter) }

// validSubject reports whether s is a valid subject. It is stricter than the server, which treats a
// wildcard inside a token as a literal character.
func validSubject(s string) bool {
	return server.IsValidSubject(s) && !slices.ContainsFunc(strings.Split(s, "."), func(token string) bool {
		return len(token) > 1 && strings.ContainsAny(token, "*>")
	})
}

// literalSubject reports whether s is a valid subject without wildcards.
func literalSubject(s string) bool { return validSubject(s) && !strings.ContainsAny(s, "*>") }

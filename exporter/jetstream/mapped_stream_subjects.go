package jetstream

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// These values are stored in the streams that the exporter has created for a mapping, so they must never change.
const (
	foreignDescription = "copies of the bots' messages, for the bot exporter" // identifies such a stream
	subjectsKey        = "bot_exporter_subjects"                              // metadata entry with the subjects that the exporter has set
)

// A SubjectStore remembers across restarts which configured subjects were last applied to the stream.
type SubjectStore interface {
	Subjects() []string // empty if they are unknown
	SetSubjects([]string)
}

// appliedSubjects returns the configured subjects as they were last applied to the stream, or nothing if they are unknown. A new data
// directory depends on the metadata, which NATS 2.9 and the streams of earlier releases lack.
func (s *Source) appliedSubjects(c *jetstream.StreamConfig) []string {
	if s.opts.Applied != nil && len(s.opts.Applied.Subjects()) > 0 {
		return s.opts.Applied.Subjects()
	}
	return strings.Fields(c.Metadata[subjectsKey])
}

// newSubjects returns the configured subjects that the stream lacks, except those that an administrator has removed.
func (s *Source) newSubjects(c *jetstream.StreamConfig) []string {
	return slices.DeleteFunc(slices.Clone(s.wantedFilter(c)), func(subject string) bool {
		return slices.Contains(s.appliedSubjects(c), subject) || coversAll(c.Subjects, []string{subject})
	})
}

// addSubjects adds newly configured subjects to a stream that the exporter has created for a mapping, and reports whether it did.
func (s *Source) addSubjects(ctx context.Context, c jetstream.StreamConfig) bool {
	if !s.opts.MappingIsConfigured || s.opts.Create == nil || s.opts.Applied == nil || c.Description != foreignDescription {
		return false
	}
	added := s.newSubjects(&c)
	// Without a record, the only sign of an administrator's edit is that "nats stream edit" clears NoAck by default.
	mayHaveBeenRemoved := len(s.appliedSubjects(&c)) == 0 && !c.NoAck
	if len(added) == 0 || mayHaveBeenRemoved {
		s.addFailure = Failure{}
		s.opts.Applied.SetSubjects(s.filter)
		return false
	}
	c.Subjects = canonical(slices.Concat(c.Subjects, added))
	c.Metadata = withSubjects(c.Metadata, s.filter)
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	_, err := s.js.UpdateStream(ctx, c)
	if s.addFailure.Changed(err) {
		s.opts.Logger.Warn("failed to add subjects to the stream; will retry", "stream", c.Name, "subjects", added, "err", err)
	}
	if err != nil {
		return false
	}
	s.opts.Logger.Info("added subjects to the stream", "stream", c.Name, "subjects", c.Subjects)
	s.opts.Applied.SetSubjects(s.filter)
	return true
}

func withSubjects(metadata map[string]string, subjects []string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, metadata)
	out[subjectsKey] = strings.Join(subjects, " ")
	return out
}

// adviseOnCreatedSubjects compares the configured subjects with a stream that the exporter has created for a mapping. The advice
// fires an alert only if a new subject is missing, or if no message can arrive at all.
func (s *Source) adviseOnCreatedSubjects(c *jetstream.StreamConfig) []stream.Advice {
	filter := s.wantedFilter(c)
	if len(filter) == 0 || slices.Equal(filter, canonical(c.Subjects)) {
		return nil
	}
	setting := "stored_subjects"
	if len(s.newSubjects(c)) > 0 || matchesNothing(filter, c.Subjects) {
		setting = stream.AdviceSubjects
	}
	remedy := fmt.Sprintf("correct --nats.subjects, or run %s --subjects='%s'", editCommand(c), strings.Join(filter, ","))
	if errors.Is(s.addFailure.err, &jetstream.APIError{ErrorCode: codeOverlap}) {
		remedy = "another stream already stores a missing subject, so correct --nats.subjects, or list both streams in --nats.stream"
	}
	reason := fmt.Sprintf("the stream stores %s, but the exporter reads %s; %s", subjectList(c.Subjects), subjectList(filter), remedy)
	return []stream.Advice{{Setting: setting, Reason: reason}}
}

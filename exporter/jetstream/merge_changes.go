package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// verify completes a position with its cursor, and surveys each stream from there.
//
// A stream that was added, re-created or rolled back continues with its first message that is newer than the counted messages. The
// caller must agree to that, so verify returns the new position in a *stream.Mismatch.
func (m *merger) verify(ctx context.Context, at stream.Position) (stream.Position, error) {
	at, err := m.locate(ctx, at)
	if err != nil {
		return at, err
	}
	var mismatch *stream.Mismatch
	if !at.IsMerged() || at.Stream != m.opts.Stream {
		mismatch = &stream.Mismatch{Field: stream.FieldStreams, Want: at.Stream, Have: m.opts.Stream}
	}
	newest := newestCounted(at)
	known := cursorOf(at)
	cursor := changeList(known, stream.SplitList(m.opts.Stream), newest)
	keepsAStream := false
	for i, in := range m.inputs {
		in.subjects = at.Subjects
		in.readUntil = max(in.readUntil, newest, known.IdleUntil)
		was := known.Find(in.opts.Stream)
		change, err := m.findPlace(ctx, in, at, was)
		if err != nil {
			return at, in.blame(err)
		}
		if change != nil && (mismatch == nil || !mismatch.IsUnrelated) {
			mismatch = change
		}
		isReplaced := change != nil && change.Field == "created"
		isProven := was != nil && (was.Seq > 0 || was.Created.Equal(in.received.Created)) // any stream continues one that was empty
		keepsAStream = keepsAStream || isProven && !isReplaced
		in.kinds |= cursor.Parts[i].Kinds
		cursor.Parts[i] = in.received
		cursor.Parts[i].Kinds = in.kinds
		if isReplaced || in.isOvertaken() {
			in.noteLoss(cursor, max(newest, known.IdleUntil))
		}
	}
	resume := at
	resume.Stream = m.opts.Stream
	resume.Created = stream.MergedCreated
	resume.Cursor = cursor
	switch {
	case mismatch == nil:
		return resume, nil
	case !keepsAStream:
		return at, m.replaceAll(ctx, at, &resume)
	}
	mismatch.Resume = &resume
	return at, mismatch
}

// cursorOf returns the cursor of a position, even if the position is in a single stream.
func cursorOf(at stream.Position) *stream.Cursor {
	if at.IsMerged() {
		return at.Cursor
	}
	c := &stream.Cursor{First: 1, Parts: []stream.Part{{Stream: at.Stream, Created: at.Created, Seq: at.Seq, Time: at.Time}}}
	if at.Cursor != nil { // the stream is the rest of a list
		c.Parts[0].Kinds = at.Cursor.Parts[0].Kinds
		c.Removed = at.Cursor.Removed
		c.Gaps = at.Cursor.Gaps
	}
	return c
}

// changeList returns a cursor for the named streams, and records which streams join or leave the list at the given time.
func changeList(known *stream.Cursor, names []string, now int64) *stream.Cursor {
	c := &stream.Cursor{First: known.First, Limit: known.Limit, GapUntil: known.GapUntil, IdleUntil: known.IdleUntil}
	c.HasAllChats = known.HasAllChats
	for _, g := range known.Gaps {
		if g.Until == stream.Ongoing && slices.Contains(names, g.Stream) {
			g.Until = now
		}
		c.Gaps = append(c.Gaps, g)
	}
	for _, name := range names {
		part := known.Find(name)
		if part == nil {
			part = &stream.Part{Stream: name}
			c.Gaps = append(c.Gaps, stream.Gap{Stream: name, Until: now})
		}
		c.Parts = append(c.Parts, *part)
	}
	for i, part := range slices.Concat(known.Parts, known.Removed) {
		if slices.Contains(names, part.Stream) {
			continue
		}
		c.Removed = append(c.Removed, part)
		if i < len(known.Parts) {
			c.Gaps = append(c.Gaps, stream.Gap{Stream: part.Stream, From: now, Until: stream.Ongoing})
		}
	}
	return c
}

// newestCounted returns the time, in Unix nanoseconds, after which no message of any stream has been counted.
func newestCounted(at stream.Position) int64 {
	newest := at.Time
	if at.Cursor != nil {
		for _, part := range at.Cursor.Parts {
			newest = max(newest, part.Newest())
		}
	}
	return newest
}

// findPlace surveys a stream from where counting continues. The argument was is nil if the stream has never been counted. The returned
// mismatch says how the stream has changed since, if at all.
func (m *merger) findPlace(ctx context.Context, in *input, at stream.Position, was *stream.Part) (*stream.Mismatch, error) {
	newest := newestCounted(at)
	if was == nil || m.skipsExcluded(at, was) {
		return nil, in.surveyAfter(ctx, newest)
	}
	var change *stream.Mismatch
	if err := in.surveyFrom(ctx, *was); !errors.As(err, &change) {
		return nil, err
	}
	if change.Field == "created" {
		isCounted, info, err := stream.IsCounted(ctx, in.Source, was.Position(in.subjects), newest)
		if err != nil {
			return nil, err
		}
		if isCounted {
			in.received.Created = info.Created
			return nil, in.survey(ctx)
		}
	}
	return change, in.rejoin(ctx, change)
}

// skipsExcluded reports whether a new filter has just taken effect, and the old filter has excluded the stream's latest messages. The
// messages that a stream has stored while it was not in the list are not skipped.
func (m *merger) skipsExcluded(at stream.Position, was *stream.Part) bool {
	newest := newestCounted(at)
	if !m.hasOldFilter || !slices.Equal(at.Subjects, m.opts.Subjects) || was.Newest() >= newest {
		return false
	}
	hasJustReturned := func(g stream.Gap) bool { return g.Stream == was.Stream && g.From != 0 && g.Until >= newest }
	return !slices.ContainsFunc(cursorOf(at).Gaps, hasJustReturned)
}

func (in *input) surveyFrom(ctx context.Context, at stream.Part) error {
	in.received = at
	return in.survey(ctx)
}

func (in *input) surveyAfter(ctx context.Context, t int64) error {
	part, err := in.partAfter(ctx, t)
	if err != nil {
		return err
	}
	return in.surveyFrom(ctx, part)
}

// partAfter returns the position before the first message that was stored after t.
func (in *input) partAfter(ctx context.Context, t int64) (stream.Part, error) {
	seq, err := in.SeqBefore(ctx, time.Unix(0, t+1))
	if err != nil {
		return stream.Part{}, err
	}
	leader := in.latest.Load()
	return stream.Part{Stream: in.opts.Stream, Created: leader.Created, Seq: seq, Joined: leader.State.LastSeq, After: t, Kinds: in.kinds}, nil
}

const resumeAdvice = "to continue with its first message that is newer than the counted ones, restart with --on-stream-mismatch="

// rejoin finds the position in a stream that no longer matches the received position, and explains the change in the mismatch.
func (in *input) rejoin(ctx context.Context, change *stream.Mismatch) error {
	was := in.received
	if err := in.surveyAfter(ctx, was.Newest()); err != nil {
		return err
	}
	change.Stream = was.Stream
	created := in.received.Created
	switch {
	case created.Equal(was.Created):
		in.received.Joined = max(in.received.Joined, was.Seq) // a new leader may yet find the counted messages
		change.Details = fmt.Sprintf("stream %s has lost its newest messages; %sresume", was.Stream, resumeAdvice)
	case created.UnixNano() > was.Newest():
		change.Details = fmt.Sprintf("stream %s was re-created; %sresume", was.Stream, resumeAdvice)
	default: // It existed at the same time as the counted stream, so it is probably on another server.
		change.IsUnrelated = true
		change.Details = fmt.Sprintf("stream %s is not the stream that was counted; check --nats.url; %srebase", was.Stream, resumeAdvice)
	}
	return nil
}

// replaceAll returns the mismatch for a list that has none of the counted streams. Only the origins of a counted copy continue it.
func (m *merger) replaceAll(ctx context.Context, at stream.Position, resume *stream.Position) error {
	mismatch := unrelatedStreams(at.Stream, m.opts.Stream)
	if at.IsMerged() {
		return mismatch
	}
	resume.Cursor.Gaps = nil
	resume.Cursor.Removed = nil
	counted, err := m.inputs[0].lookUp(ctx, at.Stream)
	switch {
	case err != nil:
		return err
	case counted == nil: // It may have been a copy, whose messages must not be counted again.
		mismatch.Resume = resume
		mismatch.Details += "; in this case, rebase counts only the messages that are newer than the counted ones"
	case counted.Created.Equal(at.Created) && m.listsOriginOf(&counted.Config):
		return &stream.Mismatch{Field: stream.FieldStreams, Want: at.Stream, Have: m.opts.Stream, Resume: resume}
	}
	return mismatch
}

// listsOriginOf reports whether a stream copies its messages from a listed stream.
func (m *merger) listsOriginOf(c *jetstream.StreamConfig) bool {
	isListed := func(s *jetstream.StreamSource) bool {
		return s != nil && slices.Contains(stream.SplitList(m.opts.Stream), s.Name)
	}
	return isListed(c.Mirror) || slices.ContainsFunc(c.Sources, isListed)
}

func unrelatedStreams(counted, configured string) *stream.Mismatch {
	return &stream.Mismatch{Field: "created", Want: counted, Have: configured, IsUnrelated: true, Details: fmt.Sprintf(
		"the exporter has counted %s, and %s has none of these streams; correct --nats.url or --nats.stream, or %s",
		counted, configured, stream.StartOverAdvice)}
}

// leaveList returns the mismatch between a position in a merged stream and a single stream.
func leaveList(at stream.Position, name string) *stream.Mismatch {
	part := at.Cursor.Find(name)
	if part == nil {
		return unrelatedStreams(at.Stream, name)
	}
	resume := part.Position(at.Subjects)
	resume.Count = at.Count
	newest := newestCounted(at)
	rest := changeList(at.Cursor, []string{name}, newest)
	// The other streams may have had newer messages, which a stream that is added later must not precede.
	resume.Cursor = &stream.Cursor{Parts: []stream.Part{{After: newest, Kinds: part.Kinds}}, Removed: rest.Removed, Gaps: rest.Gaps}
	return &stream.Mismatch{Field: stream.FieldStreams, Want: at.Stream, Have: name, Resume: &resume}
}

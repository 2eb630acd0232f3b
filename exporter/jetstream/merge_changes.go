package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// verify completes a position with its cursor, and surveys each stream from there.
//
// One rule covers every change: a stream that was added, re-created or rolled back continues with its first message that is newer than
// the counted messages. The caller must agree to that, so verify returns the new position in a *stream.Mismatch.
func (m *merger) verify(ctx context.Context, at stream.Position) (stream.Position, error) {
	at, err := m.locate(ctx, at)
	if err != nil {
		return at, err
	}
	known := at.Cursor
	var mismatch *stream.Mismatch
	if !at.IsMerged() {
		known = &stream.Cursor{First: 1, Parts: []stream.Part{{Stream: at.Stream, Created: at.Created, Seq: at.Seq, Time: at.Time}}}
	}
	if !at.IsMerged() || at.Stream != m.opts.Stream {
		mismatch = &stream.Mismatch{Field: stream.FieldStreams, Want: at.Stream, Have: m.opts.Stream}
	}
	newest := newestCounted(at)
	hasNewFilter := m.hasOldFilter && slices.Equal(at.Subjects, m.opts.Subjects)
	cursor := &stream.Cursor{First: known.First, Limit: known.Limit, GapUntil: known.GapUntil, IdleUntil: known.IdleUntil}
	// If all streams are new, they replace a stream that combined them, so nothing was counted without them.
	keepsAStream := slices.ContainsFunc(m.inputs, func(in *input) bool { return findPart(known, in.opts.Stream) != nil })
	for _, in := range m.inputs {
		in.subjects = at.Subjects
		in.readUntil = max(in.readUntil, newest, known.IdleUntil)
		was := findPart(known, in.opts.Stream)
		if was == nil || hasNewFilter && was.Newest() < newest { // The old filter has excluded the messages in between.
			err = in.surveyAfter(ctx, newest)
		} else {
			err = in.surveyFrom(ctx, *was)
		}
		var change *stream.Mismatch
		if errors.As(err, &change) {
			err = in.rejoin(ctx, change)
			cursor.GapUntil = max(cursor.GapUntil, in.latest.Load().completeSince(in.mark))
			if mismatch == nil || !mismatch.IsUnrelated {
				mismatch = change
			}
		}
		if err != nil {
			return at, in.blame(err)
		}
		part := in.received
		if was != nil {
			part.Added = was.Added
		} else if keepsAStream {
			part.Added = newest
		}
		cursor.Parts = append(cursor.Parts, part)
	}
	if mismatch != nil || hasNewFilter {
		at.Cursor = cursor
	}
	if mismatch == nil {
		return at, nil
	}
	at.Stream = m.opts.Stream
	at.Created = stream.MergedCreated
	mismatch.Resume = &at
	return at, mismatch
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

func findPart(c *stream.Cursor, name string) *stream.Part {
	i := slices.IndexFunc(c.Parts, func(p stream.Part) bool { return p.Stream == name })
	if i < 0 {
		return nil
	}
	return &c.Parts[i]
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
	return stream.Part{Stream: in.opts.Stream, Created: leader.Created, Seq: seq, Joined: leader.State.LastSeq, After: t}, nil
}

// rejoin finds the position in a stream that no longer matches the received position, and explains the change in the mismatch.
func (in *input) rejoin(ctx context.Context, change *stream.Mismatch) error {
	was := in.received
	if err := in.surveyAfter(ctx, was.Newest()); err != nil {
		return err
	}
	change.Stream = was.Stream
	created := in.received.Created
	const resume = "to continue with its first message that is newer than the counted ones, restart with --on-stream-mismatch="
	switch {
	case created.Equal(was.Created):
		in.received.Joined = max(in.received.Joined, was.Seq) // a new leader may yet find the counted messages
		change.Details = fmt.Sprintf("stream %s has lost its newest messages; %sresume", was.Stream, resume)
	case created.UnixNano() > was.Newest():
		change.Details = fmt.Sprintf("stream %s was re-created; %sresume", was.Stream, resume)
	default: // It existed at the same time as the counted stream, so it is probably on another server.
		change.IsUnrelated = true
		change.Details = fmt.Sprintf("stream %s is not the stream that was counted; check --nats.url; %srebase", was.Stream, resume)
	}
	return nil
}

// leaveList returns the mismatch between a position in a merged stream and a single stream.
func leaveList(at stream.Position, name string) *stream.Mismatch {
	part := findPart(at.Cursor, name)
	if part == nil {
		return &stream.Mismatch{Field: "created", Want: at.Stream, Have: name, IsUnrelated: true, Details: fmt.Sprintf(
			"stream %s is not among the counted streams %s; correct --nats.stream, or restart with --on-stream-mismatch=rebase (count "+
				"all its messages in addition to the totals) or reset (discard the totals)", name, at.Stream)}
	}
	resume := part.Position(at.Subjects)
	resume.Count = at.Count
	// The other streams may have had newer messages, which a return to the list must not count again.
	resume.Cursor = &stream.Cursor{Parts: []stream.Part{{After: newestCounted(at)}}}
	return &stream.Mismatch{Field: stream.FieldStreams, Want: at.Stream, Have: name, Resume: &resume}
}

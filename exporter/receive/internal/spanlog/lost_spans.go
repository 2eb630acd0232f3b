package spanlog

import (
	"context"
	"errors"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// countGap reports the messages before seq that the span stream dropped before any receiver had
// processed them. The count is a lower bound for the lost spans, because one message can hold many.
// A gap goes unnoticed if the stream has also dropped all progress marks and all receivers have restarted.
func (r *spanReader) countGap(seq uint64) {
	if previous := max(r.accounted, r.done); seq > previous+1 {
		r.reportDropped(seq-previous-1, "the span stream dropped them before they were read; increase its size limit")
	}
	r.accounted = max(r.accounted, seq)
}

func (r *spanReader) reportDropped(count uint64, cause string) {
	r.dropped.Add(count)
	r.host.Log.Error("spans were lost, so their chats are not counted", "stream", r.stream.Name, "at_least", count, "cause", cause)
}

// abandonStream handles an error that shows that the span stream no longer holds the spans that
// the reader has read, and reports whether err is such an error.
//
// The complete turns now exist only in memory, so they are published without waiting for their
// grace period. All other state is discarded, to be rebuilt from whatever the stream holds.
func (r *spanReader) abandonStream(ctx context.Context, err error) bool {
	var mismatch *stream.Mismatch
	gone := errors.Is(err, stream.ErrNoStream)
	if !gone && !errors.As(err, &mismatch) {
		return false
	}
	if r.turns == nil {
		return true
	}
	unpublished := r.flush(ctx)
	if gone || mismatch.Field == "created" {
		unread := max(r.progressOf(r.position.Created).last, r.accounted) - r.accounted
		if lost := unread + uint64(r.turns.chats.Waiting()+unpublished); lost > 0 {
			r.reportDropped(lost, "the span stream was deleted")
		}
	}
	r.turns = nil
	r.unmarked = false
	return true
}

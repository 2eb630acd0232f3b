package stream

import (
	"context"
	"time"
)

// Extent says which messages a stream holds.
type Extent struct {
	Created     time.Time // when the stream was created
	From, To    time.Time // when the first and the last message were stored
	Now         time.Time // by the server's clock, if the server reports it
	First, Last uint64    // sequence numbers of these messages
	Messages    uint64    // messages that a reader receives; fewer than the sequence numbers if some are deleted or filtered out
}

// Seeker is a Source that can find a position by time.
type Seeker interface {
	Source
	// SeqBefore returns the sequence number after which to read in order to get the messages that
	// were stored at t or later.
	SeqBefore(ctx context.Context, t time.Time) (uint64, error)
}

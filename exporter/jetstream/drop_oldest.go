package jetstream

import (
	"errors"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

var errOldestUnsaved = errors.New("the oldest events are not in a checkpoint yet")

// CheckDrop returns an error unless the stream has messages before the position saved, and they may be dropped.
func (r Retention) CheckDrop(saved stream.Position) error {
	if r.info.Config.Discard != jetstream.DiscardOld {
		return errors.New("the stream's discard policy forbids dropping old events")
	}
	state := r.info.State
	describesStream := saved.Created.Equal(r.info.Created) && saved.Seq <= state.LastSeq
	if !describesStream || saved.Seq <= state.FirstSeq {
		return errOldestUnsaved
	}
	return nil
}

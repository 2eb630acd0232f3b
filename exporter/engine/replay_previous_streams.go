package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// replayTimeout is how long the previous streams may take to deliver their next batch. The user may have removed a stream because it
// does not work, so the engine must not wait for it indefinitely.
const replayTimeout = 30 * time.Second

// openSource opens the source at the current position.
//
// If the list of streams has changed after a crash, it first replays the scraped messages from the previous streams. The new streams
// could lead to lower counters, because they lack some of these messages or have stored them at other times.
func (e *Engine) openSource(ctx context.Context) (stream.Info, error) {
	at := e.Position()
	info, err := e.source.Open(ctx, at)
	var change *stream.Mismatch
	scrapedSeq := e.gate.watermarkIn(at).Seq
	if !errors.As(err, &change) || change.Previous == nil || scrapedSeq <= at.Seq {
		return info, err
	}
	e.log.Info("replaying the scraped messages from the previous streams", "stream", at.Stream)
	if err := e.replay(ctx, change.Previous, scrapedSeq); err != nil && ctx.Err() == nil {
		e.log.Warn("failed to replay the scraped messages from the previous streams; counters may decrease", "err", err)
	}
	_ = change.Previous.Close() // The consumers expire if this fails.
	return e.source.Open(ctx, e.Position())
}

// replay applies the source's messages up to a sequence number, with the checkpoint's settings.
func (e *Engine) replay(ctx context.Context, source stream.Source, last uint64) error {
	at := e.Position()
	info, err := source.Open(ctx, at)
	if err != nil {
		return err
	}
	if info.First > at.Seq+1 || info.Last < last {
		return fmt.Errorf("%s no longer has all messages from %d to %d", at.Stream, at.Seq+1, last)
	}
	e.mu.Lock()
	e.status.stream = info
	e.gate.streamOpened(at, len(info.Subjects) > 0)
	e.mu.Unlock()

	var b decodedBatch
	for e.Position().Seq < last {
		waiting, cancel := context.WithTimeout(ctx, replayTimeout)
		b.Batch, err = source.Next(waiting)
		cancel()
		if err != nil {
			return err
		}
		if end := slices.IndexFunc(b.Messages, func(m stream.Message) bool { return m.Seq > last }); end >= 0 {
			b.Messages = b.Messages[:end]
			e.replayBatch(&b)
			return nil
		}
		e.replayBatch(&b)
	}
	return nil
}

func (e *Engine) replayBatch(b *decodedBatch) {
	e.mu.Lock()
	defer e.mu.Unlock()
	b.decoded = b.decoded[:0]
	for i := range b.Messages {
		if m := &b.Messages[i]; m.Seq > e.position.Seq {
			e.noteGapBefore(m)
			e.applyMessage(m, e.decodeNext(b, i))
		}
	}
}

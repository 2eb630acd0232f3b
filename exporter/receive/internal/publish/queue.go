package publish

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	// maxBatchMessages is the maximum number of messages in a batch. It limits how long other
	// requests wait. The server's own limit is 1000.
	maxBatchMessages = 500
	// maxBatchBytes limits the payload size of a batch, because the server holds the batch in
	// memory. A single message may exceed it.
	maxBatchBytes = 1 << 20
)

// chunk holds consecutive messages of one request, at most as many as fit in a batch.
type chunk struct {
	ctx      context.Context // the request's context
	messages []*nats.Msg
	size     int         // total payload size in bytes
	done     chan result // receives the result if the chunk was queued
}

// result is the outcome of publishing a chunk.
type result struct {
	settled   int         // number of leading messages that were stored or are oversized
	oversized []*nats.Msg // among the settled messages
	err       error       // why the next message failed, or nil if all are settled
}

// chunks splits the messages of a request into chunks, none of which is empty.
func chunks(ctx context.Context, messages iter.Seq[*nats.Msg]) iter.Seq[*chunk] {
	return func(yield func(*chunk) bool) {
		c := &chunk{ctx: ctx}
		for m := range messages {
			isFull := len(c.messages) == maxBatchMessages || c.size+len(m.Data) > maxBatchBytes
			if isFull && len(c.messages) > 0 {
				if !yield(c) {
					return
				}
				c = &chunk{ctx: ctx}
			}
			c.messages = append(c.messages, m)
			c.size += len(m.Data)
		}
		if len(c.messages) > 0 {
			yield(c)
		}
	}
}

// queue collects the messages of concurrent requests for one stream, so that they can share a batch.
type queue struct {
	publisher *Publisher
	rule      *batchRule

	mu         sync.Mutex
	waiting    []*chunk
	unfinished int  // number of messages in all running calls of publish
	draining   bool // whether a drain goroutine is running
	batching   bool // whether the current round is large enough for a batch
}

// publish publishes a chunk and waits for the result. The chunk bypasses the queue if there are too
// few messages for a batch.
func (q *queue) publish(c *chunk) result {
	defer func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.unfinished -= len(c.messages)
		q.waiting = slices.DeleteFunc(q.waiting, func(other *chunk) bool { return other == c }) // if the request was canceled
	}()
	q.mu.Lock()
	q.unfinished += len(c.messages)
	if !q.batching && q.unfinished < q.rule.minMessages() {
		q.mu.Unlock()
		return q.publisher.publishEach(c)
	}
	c.done = make(chan result, 1)
	q.waiting = append(q.waiting, c)
	if !q.draining {
		q.draining = true
		go q.drain()
	}
	q.mu.Unlock()
	select {
	case r := <-c.done:
		return r
	case <-c.ctx.Done():
		return result{err: c.ctx.Err()}
	}
}

// drain publishes the waiting chunks in rounds until none is left. Each round combines the requests
// that arrived during the previous round.
func (q *queue) drain() {
	for round := q.nextRound(); len(round) > 0; round = q.nextRound() {
		begin := time.Now()
		if q.publishRound(round) {
			// Senders that just got a response send their next request immediately. Wait briefly to
			// include those requests in the next batch, because a small batch takes as long as a
			// large batch.
			time.Sleep(time.Since(begin) / 8)
		}
	}
}

// nextRound removes as many chunks from the queue as fit in a batch.
func (q *queue) nextRound() (round []*chunk) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := 0
	size := 0
	for _, c := range q.waiting {
		isFull := n+len(c.messages) > maxBatchMessages || size+c.size > maxBatchBytes
		if isFull && n > 0 {
			break
		}
		round = append(round, c)
		n += len(c.messages)
		size += c.size
	}
	q.waiting = slices.Delete(q.waiting, 0, len(round))
	q.draining = n > 0
	q.batching = n >= q.rule.minMessages()
	return round
}

// publishRound publishes the chunks as one atomic batch if the rule allows it, and reports whether
// that batch was stored. Otherwise, and if the server rejects the batch, it publishes single messages
// with the same IDs.
func (q *queue) publishRound(round []*chunk) (batched bool) {
	var messages []*nats.Msg
	for _, c := range round {
		messages = append(messages, c.messages...)
	}
	err := q.tryBatch(messages)
	switch half := len(round) / 2; {
	case err == nil:
		for _, c := range round {
			c.done <- result{settled: len(c.messages)}
		}
	case errors.Is(err, errOutcomeUnknown):
		for _, c := range round {
			c.done <- result{err: q.publisher.explain(err)}
		}
	// Split the batch in half to isolate the duplicate, so that one retried request barely slows
	// down the other requests.
	case errors.Is(err, errDuplicate) && half > 0:
		q.publishRound(round[:half])
		q.publishRound(round[half:])
	default:
		var all sync.WaitGroup
		for _, c := range round {
			all.Go(func() { c.done <- q.publisher.publishEach(c) })
		}
		all.Wait()
	}
	return err == nil
}

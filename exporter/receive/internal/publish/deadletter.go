package publish

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// deadLetterQueue aggregates rejected events into dead letters. A dead letter is a message in the
// event stream that lets exporters count the rejections and lets the check command find them.
// Regardless of the request rate, at most one new dead letter per second is published for each
// combination of reason, field and event type.
type deadLetterQueue struct {
	mu      sync.Mutex
	pending map[event.Reject]uint64   // rejections that have not been sent yet
	bots    map[event.Reject][]uint32 // the bots of the pending rejections

	// Only the goroutine that calls FlushDeadLetters uses the following fields.
	source  string
	sent    map[event.Reject]int    // dead letters acknowledged so far for each cause; used to give the next a unique ID
	unacked map[event.Reject]uint64 // number of rejections in each dead letter that was sent but not acknowledged
}

const (
	deadLetterInterval = time.Second
	// deadLetterTimeout limits each flush. It is short because shutdown waits for the final flush.
	deadLetterTimeout = 2 * time.Second
)

// Reject queues a dead letter that reports the given number of events as rejected for the same
// reason.
func (p *Publisher) Reject(why event.Reject, count uint64) { p.deadLetters.add(why, count) }

// NameBots adds values of [event.BotHash] to the next dead letter for a reason, so that the status page can mark those bots.
func (p *Publisher) NameBots(why event.Reject, bots []uint32) {
	const maxBots = 50
	q := &p.deadLetters
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.bots == nil {
		q.bots = map[event.Reject][]uint32{}
	}
	for _, bot := range bots {
		if len(q.bots[why]) < maxBots && !slices.Contains(q.bots[why], bot) {
			q.bots[why] = append(q.bots[why], bot)
		}
	}
}

// takeBots returns and forgets the hashes that NameBots has added.
func (q *deadLetterQueue) takeBots(why event.Reject) []uint32 {
	q.mu.Lock()
	defer q.mu.Unlock()
	bots := q.bots[why]
	delete(q.bots, why)
	return bots
}

func (q *deadLetterQueue) add(why event.Reject, count uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.pending == nil {
		q.pending = map[event.Reject]uint64{}
	}
	q.pending[why] += count
}

// RunDeadLetters flushes the dead letters every second, and once more when the context ends.
func (p *Publisher) RunDeadLetters(ctx context.Context) {
	for last := false; !last; {
		select {
		case <-time.After(deadLetterInterval):
		case <-ctx.Done():
		}
		last = ctx.Err() != nil
		flushCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deadLetterTimeout)
		p.FlushDeadLetters(flushCtx)
		cancel()
	}
}

// FlushDeadLetters publishes one dead letter for each queued combination of reason, field and event
// type. Dead letters that fail are retried in the next call. It must not be called concurrently.
func (p *Publisher) FlushDeadLetters(ctx context.Context) {
	q := &p.deadLetters
	if q.source == "" {
		q.source = "/receive/" + rand.Text()
		q.sent = map[event.Reject]int{}
		q.unacked = map[event.Reject]uint64{}
	}
	// A dead letter may have been stored even if its acknowledgement was lost, so a retry must have
	// the same ID and the same count. New rejections wait for the next dead letter, because
	// JetStream could discard the retry as a duplicate.
	send := func(why event.Reject, count uint64) {
		q.unacked[why] = count
		if p.publishDeadLetter(ctx, why, count, fmt.Sprintf("%v %s %d", &why, why.Kind, q.sent[why])) == nil {
			delete(q.unacked, why)
			q.sent[why]++
		}
	}
	for why, count := range q.unacked {
		send(why, count)
	}
	q.mu.Lock()
	pending := q.pending
	q.pending = nil
	q.mu.Unlock()
	// The status page lists only the newest dead letters, so those with an invalid field are
	// published last. The valid events of a rejected batch would otherwise hide the cause.
	byField := func(a, b event.Reject) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Reason, b.Reason))
	}
	for _, why := range slices.SortedFunc(maps.Keys(pending), byField) {
		if _, waiting := q.unacked[why]; waiting {
			q.add(why, pending[why])
		} else {
			send(why, pending[why])
		}
	}
}

func (p *Publisher) publishDeadLetter(ctx context.Context, why event.Reject, count uint64, id string) error {
	bots := p.deadLetters.takeBots(why)
	why.ReceiverRejected = count
	payload, err := why.DeadLetter(p.deadLetters.source, id, bots...)
	if err != nil {
		return err
	}
	m := nats.NewMsg(p.subject + ".dead.receive." + event.SubjectToken(why.Reason.String()))
	m.Data = payload
	m.Header.Set(nats.MsgIdHdr, p.deadLetters.source+" "+id)
	_, err = p.js.PublishMsg(ctx, m)
	return err
}
